package import Inventory
package import Records

/// One use of an address, such as by a guest, a claim or a gateway.
package struct AddressUse: Hashable, Sendable {
    /// Who or what uses an address.
    package enum User: Hashable, Sendable {
        case host(HostID)
        /// The host of this name, on a link that guests' frames do not pass.
        case otherHostLink(HostID)
        /// A guest's interface, and how the address was found there.
        case guest(GuestID, interface: String, mac: MACAddress?, origin: GuestAddress.Origin)
        case reservation(Reservation)
        case claim(Claim)
        case entry(ManualEntry)
        case gateway(GatewayEvidence)
        case sdnEntry(SDNEntry)
        /// A record of the operator's, or one that Foreman made.
        case record(RecordSetKey, isProvisioned: Bool)
        /// An A or AAAA record from a dynamic update with the key of this name.
        case keyRecord(RecordSetKey, keyName: String)
        /// One that the settings name.
        case nameServer
        case device(Device)
        /// Something that sends from a guest's interface, whose address it is not. `seen` is `nil`
        /// if only the port's list has the address.
        case behind(GuestID, interface: String, seen: Device?)
        /// A range to keep away from.
        case range(AddressRange, RangePurpose)
    }

    /// Why an address is considered a gateway's.
    package enum GatewayEvidence: Hashable, Sendable {
        case declared
        /// A subnet of Proxmox's SDN has it.
        case sdn
        /// This many interfaces of guests are configured with it.
        case guests(Int)
        /// This host routes through it.
        case host(HostID)
    }

    /// Why claims keep away from a range.
    package enum RangePurpose: Hashable, Sendable {
        case dhcp, reserved
        /// It is the own or the broadcast address of this network.
        case edge(of: CIDR)
    }

    /// The kind of use, which ranks it and decides whom it blocks. Only `AddressTable` acts on it.
    let useKind: UseKind
    /// Who or what uses the address. Only the table decides by this; the control API words it.
    package let usedBy: User
    /// When the use began, in seconds since 1970; `nil` if that is not recorded.
    package var sinceSeconds: UInt64?

    init(_ useKind: UseKind, _ user: User, sinceSeconds: UInt64? = nil) {
        self.useKind = useKind
        usedBy = user
        self.sinceSeconds = sinceSeconds
    }

    /// The use by a guest that was seen with an address, and is about to be given it.
    init(heardOn interface: GuestInterface, of guest: GuestID) {
        self.init(
            .guest, .guest(guest, interface: interface.key, mac: interface.mac, origin: .heard))
    }

    /// The guest that uses the address; `nil` for other kinds of use.
    package var guest: GuestID? {
        guard case .guest(let id, _, _, _) = usedBy else { return nil }
        return id
    }

    /// The key of the guest's interface, and its MAC address.
    package var interface: (key: String, mac: MACAddress?)? {
        guard case .guest(_, let key, let mac, _) = usedBy else { return nil }
        return (key, mac)
    }

    /// The claim on the address; `nil` for other kinds of use.
    package var claim: Claim? {
        guard case .claim(let claim) = usedBy else { return nil }
        return claim
    }

    /// The operator's entry for the address; `nil` for other kinds of use.
    package var entry: ManualEntry? {
        guard case .entry(let entry) = usedBy else { return nil }
        return entry
    }

    /// Whether a guest or a host has the address, so that names may lead to it without an entry.
    package var isGuestOrHost: Bool { guest != nil || useKind == .host }

    /// Whether a guest has the address only from its next start on.
    package var beginsAtNextStart: Bool { useKind == .nextAddress }

    /// Whether `pipamctl address release` would end this use.
    package var canBeReleased: Bool { useKind == .claim || useKind == .reservation }

    /// The rest of a sentence that begins with its address: "belongs to guest 101".
    package var phrase: String { useKind == .range ? "is \(self)" : "belongs to \(self)" }

    /// Whether this use only marks the address as a gateway, without naming a holder.
    var isGateway: Bool { useKind == .gateway }

    /// Whether this use keeps a guest from having the address at an IPAM server.
    ///
    /// - Parameter isDestroyed: what waits for the end of a grace time is in no claim's way.
    func blocksAtIPAMServers(of id: GuestID, isDestroyed: Bool) -> Bool {
        guest.map { $0 != id } ?? (useKind == .host || canBeReleased && !isDestroyed)
    }
}

extension AddressUse: CustomStringConvertible {
    package var description: String {
        switch usedBy {
        case .host(let name), .otherHostLink(let name): "host \(name)"
        case .guest(let id, _, _, _): "guest \(id)"
        case .reservation(let reservation): "Foreman's reservation for \(reservation.key)"
        case .claim(let claim): "the claim of \(claim.holder)"
        case .entry(let entry): "your entry " + (entry.phrases.first ?? "without a name")
        case .gateway: "a gateway"
        case .sdnEntry(let entry):
            "the entry\(entry.owner.map { " for \($0)" } ?? "") in Proxmox's IPAM"
        case .record(let key, _): "the record \(key)"
        case .keyRecord(let key, let name): "the record \(key) of key \(name)"
        case .nameServer: "a name server"
        case .device(let device): "the device \(device.mac)"
        case .behind(let id, let key, _): "something behind \(key) of guest \(id)"
        case .range(let range, .dhcp): "in the DHCP range \(range)"
        case .range(let range, .reserved): "in the reserved range \(range)"
        case .range(let range, .edge(let prefix)):
            "the \(range.first == prefix.network ? "network" : "broadcast") address of \(prefix)"
        }
    }
}

/// One address of the address table, with its holder and its other uses.
package struct AddressEntry: Hashable, Sendable {
    package let address: ScopedAddress
    /// The use that holds the address; `nil` if unused, or if several guests have an equal right.
    package let holder: AddressUse?
    /// The uses of the address other than `holder`.
    package let others: [AddressUse]
    /// Whether the address has two users that cannot both have it.
    package let isConflict: Bool
}
