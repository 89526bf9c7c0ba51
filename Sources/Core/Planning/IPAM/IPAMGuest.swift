package import Inventory

/// A guest as an IPAM server should show it: what is known of it, whichever names DNS has for it.
package struct IPAMGuest: Hashable, Sendable {
    /// A guest's NIC, with the addresses that the IPAM server should show.
    package struct Interface: Hashable, Sendable {
        /// `net0`...`net31`.
        package let key: String
        /// The NIC's MAC address; `nil` when it has none.
        package let mac: MACAddress?
        /// The NIC's VLAN; `nil` when untagged.
        package let vlan: VLANID?
        /// The NIC's virtual cable is plugged in.
        package let isEnabled: Bool
        /// The NIC's addresses; sorted, no duplicates.
        package let addresses: [Address]

        package init(
            key: String, mac: MACAddress?, vlan: VLANID?, isEnabled: Bool, addresses: [Address]
        ) {
            self.key = key
            self.mac = mac
            self.vlan = vlan
            self.isEnabled = isEnabled
            self.addresses = addresses
        }
    }

    /// An address on an interface.
    package struct Address: Hashable, Sendable {
        /// The address as the guest has it, in its routing domain.
        package let scoped: ScopedAddress
        /// The length of its on-link prefix, as the guest has it.
        package let prefixLength: Int
        /// The name that DNS has for the address; `nil` if it has none.
        package let name: DomainName?
        /// Who holds the address instead of this guest, such as "guest 101"; `nil` if this guest
        /// does.
        package let rival: String?

        package init(
            scoped: ScopedAddress, prefixLength: Int, name: DomainName?, rival: String? = nil
        ) {
            self.rival = rival
            self.scoped = scoped
            self.prefixLength = prefixLength
            self.name = name
        }
    }

    package let id: GuestID
    /// Virtual machine or container.
    package var kind: Guest.Kind
    /// The guest's name as Proxmox shows it; never empty.
    package var name: String
    package var runState: Guest.RunState
    /// The number of vCPUs; 0 when not known.
    package var virtualCPUs = 0
    /// Memory in bytes; 0 when not known.
    package var memoryBytes: UInt64 = 0
    /// Disk size in bytes; 0 when not known.
    package var diskBytes: UInt64 = 0
    /// The guest's tags; sorted, no duplicates.
    package var tags: [String] = []
    /// The guest's notes; `nil` if they are withheld.
    package var comment: String? = ""
    /// The guest's NICs, sorted by key.
    package var interfaces: [Interface] = []
    /// The guest's primary addresses: at most one of each family.
    package var primary: [ScopedAddress] = []
    /// Addresses that the guest lost a short while ago. Their objects stay as they are.
    package var missingAddresses: Set<IPAddress> = []
    /// Addresses whose prefix or lease has ended.
    package var endedAddresses: Set<IPAddress> = []
    /// The Proxmox host that the guest is on; empty when not known.
    package var node = ""
    /// The guest was destroyed, and its objects wait for the end of the grace time.
    package var isDestroyed = false

    /// Creates a guest without NICs, tags or resource sizes.
    package init(id: GuestID, kind: Guest.Kind, name: String, runState: Guest.RunState) {
        self.id = id
        self.kind = kind
        self.name = name
        self.runState = runState
    }

    /// Whether the guest was seen without an address, or the address has ended. The brake does not
    /// count its removal then.
    package func isKnownToLack(_ address: IPAddress) -> Bool {
        runState == .running || endedAddresses.contains(address)
    }

    /// Whether an IPv6 address is without a name while an IPv4 address, whose name it would
    /// inherit, has ended. The brake does not count that as a renaming.
    package func hasEndedName(_ address: Address) -> Bool {
        address.name == nil && address.scoped.address.isIPv6
            && endedAddresses.contains { $0.isIPv4 }
    }

    /// The guest by its name and number, for people.
    package var label: String { "\(name) (\(id.vmid))" }
}
