/// A virtual machine or container as last known. `AddressSelection` and `Naming` decide which of
/// its addresses and names are published.
package struct Guest: Hashable, Sendable {
    /// How the guest is virtualised.
    package enum Kind: String, Hashable, Sendable {
        /// A virtual machine.
        case qemu
        /// A container.
        case lxc
    }

    /// Whether the guest runs; `unknown` if Proxmox cannot tell, as on a node that does not answer.
    package enum RunState: String, Hashable, Sendable {
        case running, stopped, paused, unknown
    }

    package var id: GuestID
    /// Virtual machine or container.
    package var kind: Kind
    /// The Proxmox node that owns the guest.
    package var node: String
    /// The name in the guest's configuration, as typed there; `nil` when it has none. It may equal
    /// `syntheticName`.
    package var name: String?
    /// The host name that the guest's operating system reports; `nil` if it never reported one. The
    /// tenant chooses it.
    package var hostName: String?
    package var runState: RunState = .unknown
    /// A template never runs and is never published.
    package var isTemplate = false
    /// Why Proxmox has locked the guest ("backup", "clone"); `nil` when it is not locked.
    package var lock: String?
    /// Virtual processors; 0 when not known.
    package var virtualCPUs = 0
    /// Memory in bytes; 0 when not known.
    package var memoryBytes: UInt64 = 0
    /// Disk in bytes; 0 when not known.
    package var diskBytes: UInt64 = 0
    /// The resource pool, `nil` when in none.
    package var pool: String?
    /// The guest's tags in Proxmox; sorted, no duplicates.
    package var tags: [String] = []
    /// The notes, as Proxmox's API returns them, without white space at the end; at most 64 KiB.
    package var comment = ""
    /// Whether the guest has notes that are left out of `comment`.
    package var isCommentWithheld = false
    /// The guest's NICs, sorted by `key`, no key twice.
    package var interfaces: [GuestInterface] = []
    /// Whether the addresses in use have been read, and no configuration change has replaced them
    /// since. While this is true, an address that is only configured is not published.
    package var hasBeenObserved = false
    /// The guest was read at least once while Proxmox was neither creating nor destroying it.
    package var isSettled = false
    /// Why the guest's addresses are unknown; `nil` when they are known.
    package var addressProblem: AddressSilence?
    /// The settings requested in the `pipam` block of the guest's notes.
    package var settings = GuestSettings()
    /// What is wrong with the `pipam` block in the notes; `nil` when nothing is.
    package var settingsProblem: String?
    /// The VM was started less than two minutes ago, and has no IPv4 address yet.
    package var isBooting = false
    /// Since when the guest is known to be stopped, in seconds since 1970; `nil` unless it has an
    /// address that may be leased.
    package var stoppedAtSeconds: UInt64?
    /// The names and addresses that the operator has set for the guest. Empty in reports.
    package internal(set) var overrides = GuestOverrides()

    /// A guest of which nothing else is known yet.
    package init(id: GuestID, kind: Kind, node: String) {
        self.id = id
        self.kind = kind
        self.node = node
    }

    /// The host that owns the guest.
    package var host: HostID { HostID(node, at: id.site) }

    /// "VM 103" or "CT201": what Proxmox shows for this guest when it has no name. Never published
    /// in DNS, even if somebody typed it.
    package var syntheticName: String {
        switch kind {
        case .qemu: "VM \(id.vmid.number)"
        case .lxc: "CT\(id.vmid.number)"
        }
    }

    /// Whether one of its NICs has the address, from any source.
    package func has(_ address: IPAddress) -> Bool { interfaces.contains { $0.has(address) } }

    /// The guest in a message: "haos (VM 202)".
    package var label: String {
        let number = "\(kind == .qemu ? "VM" : "CT") \(id.vmid)"
        return name.map { "\($0.prefix(Self.labelCharacters)) (\(number))" } ?? number
    }

    private static let labelCharacters = 40

    /// Proxmox is creating, destroying or rolling back this guest: its records stay as they are.
    package var isInTransition: Bool {
        switch lock {
        case "create", "clone", "destroyed", "rollback": true
        default: false
        }
    }

    /// Whether the guest runs and uses an address found on one of its interfaces: the address was
    /// seen there, or Proxmox itself sets it in the container.
    package func hasInUse(_ found: GuestAddress) -> Bool {
        runState == .running
            && (found.origin.isObserved || kind == .lxc && found.origin == .configured)
    }
}

/// A guest's NIC and the addresses found on it. It is either configured in Proxmox (netN) or known
/// only from inside the guest, such as a passed-through NIC.
package struct GuestInterface: Hashable, Sendable {
    /// Identifies the NIC within its guest: `net0`...`net31`, or `other:enp1s0`.
    package var key: String
    /// The MAC address, by which seen addresses are matched; `nil` when none is configured.
    package var mac: MACAddress?
    /// The interface's name inside the guest; `nil` when not known.
    package var guestName: String?
    /// The bridge or SDN vnet it is attached to; `nil` for user-mode NAT.
    package var bridge: String?
    /// The VLAN that the host actually puts the NIC's frames in, which may differ from the
    /// configured tag; `nil` when untagged.
    package var vlan: VLANID?
    /// The bridge or vnet puts the NIC in `vlan`, and its configuration has no tag.
    package var inheritsVLAN = false
    /// The routing domain in which the NIC's addresses are unique.
    package var routingDomain: RoutingDomain = .global
    /// The NIC's virtual cable is unplugged (`link_down` in Proxmox).
    package var isLinkDown = false
    /// How the NIC was last connected in its host's network; `nil` if no host has reported it.
    package var attachment: Attachment?
    /// The addresses found on the NIC; sorted, no duplicates.
    package var addresses: [GuestAddress] = []
    /// The gateways in its configuration, sorted.
    package var gateways: [IPAddress] = []
    /// The addresses found in traffic on the NIC's bridge port, sorted, including rejected ones.
    /// Empty while the guest reports its addresses itself.
    package var heard: [HeardAddress] = []
    /// The last ARP probe sent on the NIC's bridge port, with its result.
    package var arpResult: ARPCheckResult?
    /// A suspected address change on this NIC that is not decided yet.
    package var unconfirmedChange: UnconfirmedAddressChange?
    /// The leases of the NIC's addresses, sorted. Also those of `ended` addresses that may return.
    package var leases: [Lease] = []
    /// Former addresses whose prefix or lease has ended, sorted.
    package var ended: [EndedAddress] = []
    /// The addresses that the running VM should have, and shows no sign of; sorted.
    package var silent: [IPAddress] = []
    /// The VM asks for a lease on this NIC, and no DHCP server answers.
    package var lacksDHCPAnswer = false
    /// Its configuration has `ip=dhcp`.
    package var usesDHCP = false
    /// The addresses that the NIC had before it moved to another link or IPv4 network, and that are
    /// not known to work on the new one. The most recent is last.
    package var addressesBeforeMove: [IPAddress] = []
    /// The addresses that the configuration gives it only from the guest's next start on; sorted.
    /// Empty before level 8.
    package var nextAddresses: [IPAddress] = []

    /// An interface of which nothing but its key is known.
    package init(key: String) {
        self.key = key
    }

    /// Replaces the configured VLAN with the one that the NIC's frames are actually in, and records
    /// whether that VLAN comes from the bridge or vnet.
    package mutating func place(in found: VLANID?) {
        inheritsVLAN = vlan == nil && found != nil
        vlan = found
    }

    /// The VLAN tag in its configuration; `nil` for none.
    package var configuredTag: VLANID? { inheritsVLAN ? nil : attachment.map(\.tag) ?? vlan }

    /// Whether it is configured for the same bridge and tag as another NIC.
    package func hasConfiguredLink(of other: GuestInterface) -> Bool {
        bridge == other.bridge && configuredTag == other.configuredTag
    }

    /// Whether its frames can leave the host without being routed; `nil` if that is not known.
    package var hasUplink: Bool? { attachment?.hasUplink }

    /// The addresses of a family, from any source.
    package func addresses(of family: AddressFamily) -> [GuestAddress] {
        addresses.filter { $0.address.address.family == family }
    }

    /// Whether it has the address, from any source.
    package func has(_ address: IPAddress) -> Bool {
        addresses.contains { $0.address.address == address }
    }

    /// Whether the guest's configuration gives the interface this address.
    package func isConfigured(_ address: IPAddress) -> Bool {
        addresses.contains {
            ($0.origin.isConfigured || $0.isAlsoConfigured) && $0.address.address == address
        }
    }

    /// Whether the interface has the address because a DHCP server granted it.
    package func isLeased(_ address: IPAddress) -> Bool {
        if let lease = lease(of: address) { return lease.isGranted }
        return heard.contains { $0.address == address && $0.evidence == .grant }
            && addresses.contains { $0.origin == .heard && $0.address.address == address }
    }

    /// The lease of one of the NIC's addresses; `nil` if none is known.
    package func lease(of address: IPAddress) -> Lease? { leases.first { $0.address == address } }

    /// The addresses of a family that were seen in use, without link-local ones.
    package func sightings(of family: AddressFamily) -> [GuestAddress] {
        addresses.filter {
            $0.origin.isObserved && $0.address.address.family == family
                && !$0.address.address.isLinkLocal
        }
    }

    /// Whether both have the same key and MAC address; a new MAC address makes it another NIC.
    package func isSameNIC(as other: GuestInterface) -> Bool {
        key == other.key && mac == other.mac
    }

    /// Adds addresses that were seen in use. Each replaces the same address from the configuration.
    package mutating func add(seen: some Collection<GuestAddress>) {
        let numbers = Set(seen.map(\.address.address))
        let configured = Set(addresses.filter(\.origin.isConfigured).map(\.address.address))
        let kept = addresses.filter {
            $0.origin.isObserved || !numbers.contains($0.address.address)
        }
        let marked = seen.map { found in
            var found = found
            found.isAlsoConfigured = configured.contains(found.address.address)
            return found
        }
        addresses = Set(kept + marked).sorted()
    }
}

/// An address found on an interface, and how it was found.
package struct GuestAddress: Hashable, Sendable {
    /// How an address came to be known, the least trustworthy way first.
    package enum Origin: Hashable, Sendable, Comparable {
        /// The host found the address in traffic on the NIC's bridge port.
        case heard
        /// The host's neighbour table had the address with the interface's MAC address: a hint
        /// about guests that do not report their addresses.
        case neighbour
        /// Configured for cloud-init: in use only once the guest has applied it.
        case cloudInit
        /// Set by Proxmox in a container's network configuration.
        case configured
        /// Seen on the interface by the guest agent.
        case agent
        /// Seen on the interface by the host.
        case host
        /// Set by the operator. Never in a report.
        case assigned

        /// Whether the guest agent or the host saw the address in use, or the operator set it.
        package var isObserved: Bool { self >= .agent }

        /// The address is in the guest's configuration in Proxmox.
        package var isConfigured: Bool { self == .cloudInit || self == .configured }
    }

    /// The address and its on-link prefix.
    package var address: InterfaceAddress
    /// How the address was found.
    package var origin: Origin
    /// The operating system's interface that carries it ("ens18.30"); empty when not known.
    package var device: String
    /// The MAC address of `device` when it differs from the configured one, as with a virtual
    /// router; `nil` otherwise.
    package var deviceMAC: MACAddress?
    /// The address was seen in use and is in the guest's configuration too.
    package var isAlsoConfigured = false
    /// The address is in the configuration, and the guest was heard to use another one in its
    /// place.
    package var isGivenUp = false
    /// A Linux guest agent listed this address last of several in its IPv6 prefix. Linux lists the
    /// stable address after the temporary ones.
    package var isListedLast = false
    /// The guest reported the address after its prefix had run out, so that it does not depend on
    /// router advertisements.
    package var outlivesPrefix = false
    /// A Linux guest agent listed this address first of several in its IPv4 network, so the others
    /// were added to it. `false` before level 8.
    package var isPrimary = false

    package init(
        _ address: InterfaceAddress, origin: Origin, device: String = "",
        deviceMAC: MACAddress? = nil
    ) {
        self.address = address
        self.origin = origin
        self.device = device
        self.deviceMAC = deviceMAC
    }
}

extension GuestAddress: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.address, left.device, left.origin, left.deviceMAC?.bits ?? 0)
            < (right.address, right.device, right.origin, right.deviceMAC?.bits ?? 0)
    }
}

extension Guest {
    /// Leaves the notes out, since people keep passwords in them.
    package mutating func withholdComment(by rules: DerivationRules) {
        if !comment.isEmpty { isCommentWithheld = rules.withholdsNotes }
        comment = ""
    }
}
