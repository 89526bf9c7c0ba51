package import Inventory
package import Records

/// One reason to take an address for used.
package struct AddressUse: Hashable, Sendable {
    /// Who or what uses it.
    package enum User: Hashable, Sendable {
        case host(String)
        /// A guest's interface, and how the address was found there.
        case guest(GuestID, interface: String, mac: MACAddress?, origin: GuestAddress.Origin)
        case reservation(Reservation)
        case claim(Claim)
        case gateway(GatewayEvidence)
        /// A record of the operator's, or one that Foreman made.
        case record(RecordSetKey, isProvisioned: Bool)
        /// One that the settings name.
        case nameServer
        /// A range to keep away from.
        case range(AddressRange, isDHCP: Bool)
    }

    /// Why an address is taken for a gateway's.
    package enum GatewayEvidence: Hashable, Sendable {
        case declared
        /// This many interfaces of guests are configured with it.
        case guests(Int)
        /// This host routes through it.
        case host(String)
    }

    package let user: User
    /// Since when, in seconds since 1970; `nil` if that is not kept.
    package var sinceSeconds: UInt64?

    init(_ user: User, sinceSeconds: UInt64? = nil) {
        self.user = user
        self.sinceSeconds = sinceSeconds
    }

    /// The guest, if it is one.
    package var guest: GuestID? {
        guard case .guest(let id, _, _, _) = user else { return nil }
        return id
    }
}

extension AddressUse.User: CustomStringConvertible {
    package var description: String {
        switch self {
        case .host(let name): "host \(name)"
        case .guest(let id, _, _, _): "guest \(id)"
        case .reservation(let reservation): "Foreman's reservation for \(reservation.key)"
        case .claim(let claim): "the claim of \(claim.key)"
        case .gateway: "a gateway"
        case .record(let key, _): "the record \(key)"
        case .nameServer: "a name server"
        case .range(let range, let isDHCP): "in the \(isDHCP ? "DHCP" : "reserved") range \(range)"
        }
    }
}

/// One address of the table.
package struct AddressEntry: Hashable, Sendable {
    package let address: ScopedAddress
    /// The use that holds it; `nil` if it has none, or if several guests have an equal right.
    package let holder: AddressUse?
    /// Every other use.
    package let others: [AddressUse]
    /// Two users cannot both have it.
    package let isConflict: Bool
}
