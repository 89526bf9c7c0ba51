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
    /// The Proxmox node that owns it.
    package var node: String
    /// The name in its configuration, as typed there; `nil` when it has none. It may equal
    /// `syntheticName`.
    package var name: String?
    /// The host name that its operating system reports; `nil` if it never reported one. The tenant
    /// chooses it.
    package var hostName: String?
    package var runState: RunState
    /// A template never runs and is never published.
    package var isTemplate: Bool
    /// Why Proxmox has locked it ("backup", "clone"); `nil` when it is not locked.
    package var lock: String?
    /// Virtual processors; 0 when not known.
    package var virtualCPUs: Int
    /// Memory in bytes; 0 when not known.
    package var memoryBytes: UInt64
    /// Disk in bytes; 0 when not known.
    package var diskBytes: UInt64
    /// The resource pool, `nil` when in none.
    package var pool: String?
    /// Sorted, no duplicates.
    package var tags: [String]
    /// The notes, as Proxmox's API returns them, without white space at the end; at most 64 KiB.
    package var comment: String
    /// Sorted by `key`, no key twice.
    package var interfaces: [GuestInterface]
    /// The addresses in use were read, and the configuration has not taken their place since.
    /// Meanwhile an address that is only configured does not count.
    package var hasBeenObserved: Bool
    /// It was read at least once while Proxmox was neither creating nor destroying it.
    package var isSettled: Bool
    /// Why its addresses are unknown; `nil` when they are known.
    package var addressProblem: AddressSilence?
    /// What the block in the notes asks for.
    package var settings: GuestSettings
    /// What is wrong with the block in the notes; `nil` when nothing is.
    package var settingsProblem: String?
    /// What the operator has set. Empty in reports, and before level 4.
    package internal(set) var overrides = GuestOverrides()

    /// A guest of which nothing else is known yet.
    package init(id: GuestID, kind: Kind, node: String) {
        self.id = id
        self.kind = kind
        self.node = node
        runState = .unknown
        isTemplate = false
        virtualCPUs = 0
        memoryBytes = 0
        diskBytes = 0
        tags = []
        comment = ""
        interfaces = []
        hasBeenObserved = false
        isSettled = false
        settings = GuestSettings()
    }

    /// "VM 103" or "CT201": what Proxmox shows for this guest when it has no name. Never published
    /// in DNS, even if somebody typed it.
    package var syntheticName: String {
        switch kind {
        case .qemu: "VM \(id.vmid)"
        case .lxc: "CT\(id.vmid)"
        }
    }

    /// Proxmox is creating, destroying or rolling back this guest: its records stay as they are.
    package var isInTransition: Bool {
        switch lock {
        case "create", "clone", "destroyed", "rollback": true
        default: false
        }
    }

    /// The guest runs and uses an address found on one of its interfaces: the address was seen
    /// there, or Proxmox itself sets it in the container.
    package func hasInUse(_ found: GuestAddress) -> Bool {
        runState == .running
            && (found.origin.isObserved || kind == .lxc && found.origin == .configured)
    }
}

/// One network interface of a guest, with the addresses found on it: as Proxmox configures it
/// (netN), or one of the guest's other cards.
package struct GuestInterface: Hashable, Sendable {
    /// `net0`...`net31`, or `other:enp1s0`.
    package var key: String
    /// The hardware address, by which seen addresses are matched; `nil` when none is configured.
    package var mac: MACAddress?
    /// The interface's name inside the guest; `nil` when not known.
    package var guestName: String?
    /// The bridge or SDN vnet it is attached to; `nil` for user-mode NAT.
    package var bridge: String?
    /// The VLAN it is in; `nil` when untagged. What the host does counts, not what the
    /// configuration says.
    package var vlan: VLANID?
    /// The space that its addresses are unique in.
    package var routingDomain: RoutingDomain
    /// Its virtual cable is unplugged (`link_down` in Proxmox).
    package var isLinkDown: Bool
    /// How it was last connected in its host's network; `nil` if no host has reported it.
    package var attachment: Attachment?
    /// Sorted, no duplicates.
    package var addresses: [GuestAddress]
    /// The gateways in its configuration, sorted. Empty before level 3.
    package var gateways: [IPAddress] = []
    /// What was heard on its port, sorted by address, whether it counts or not. Empty before level
    /// 3, and while the guest reports its addresses itself.
    package var heard: [HeardAddress] = []
    /// The last question that was asked on its port. `nil` before level 4.
    package var question: AddressQuestion?
    /// Evidence against one of its addresses that has decided nothing yet. `nil` before level 4.
    package var doubt: AddressDoubt?

    /// An interface of which nothing but its key is known.
    package init(key: String) {
        self.key = key
        routingDomain = .global
        isLinkDown = false
        addresses = []
    }

    /// The guest's configuration gives the interface this address.
    package func isConfigured(_ address: IPAddress) -> Bool {
        addresses.contains {
            ($0.origin.isConfigured || $0.isAlsoConfigured) && $0.address.address == address
        }
    }

    /// The interface has the address because a DHCP server was heard to grant it.
    package func isLeased(_ address: IPAddress) -> Bool {
        heard.contains { $0.address == address && $0.evidence == .grant }
            && addresses.contains { $0.origin == .heard && $0.address.address == address }
    }

    /// The addresses of a family that were seen in use, without link-local ones.
    ///
    /// - `bitWidth`: 32 or 128.
    package func sightings(_ bitWidth: Int) -> [GuestAddress] {
        addresses.filter {
            $0.origin.isObserved && $0.address.address.bitWidth == bitWidth
                && !$0.address.address.isLinkLocal
        }
    }

    /// With another hardware address it is another interface.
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
    package enum Origin: UInt8, Hashable, Sendable, Comparable {
        /// The host heard it on the interface's port.
        case heard
        /// The host's neighbour table had it with the interface's hardware address: a hint about
        /// guests that do not report their addresses.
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

        package static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }

        /// The guest agent or the host saw it in use, or the operator says so.
        package var isObserved: Bool { self >= .agent }

        /// It is in the guest's configuration in Proxmox.
        package var isConfigured: Bool { self == .cloudInit || self == .configured }
    }

    /// The address and its on-link prefix.
    package var address: InterfaceAddress
    /// How it was found.
    package var origin: Origin
    /// The operating system's interface that carries it ("ens18.30"); empty when not known.
    package var device: String
    /// The hardware address of that interface when it differs from the configured one, as with
    /// a virtual router; `nil` otherwise.
    package var deviceMAC: MACAddress?
    /// It was seen in use, and stands for the same address in the configuration. `false` before
    /// level 4.
    package var isAlsoConfigured = false
    /// It is in the configuration, and the guest was heard to use another one in its place.
    /// `false` before level 4.
    package var isGivenUp = false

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
