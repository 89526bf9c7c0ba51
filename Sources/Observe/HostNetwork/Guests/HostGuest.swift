package import Inventory
package import ProxmoxGuests

/// A guest of this host, as its files and the kernel describe it. The privileged observer only
/// collects this data; the unprivileged agent interprets it.
package struct HostGuest: Hashable, Sendable {
    /// The guest's ID, unique in the Proxmox cluster.
    package let vmid: UInt32
    /// Whether the guest is a VM or a container.
    package var kind: Guest.Kind
    /// The part of the configuration that `GuestConfiguration` reads, by key.
    package var settings: [String: String]
    /// The resource pool, `nil` when in none.
    package var pool: String?
    /// Whether it runs. A VM that is paused counts as running.
    package var isRunning: Bool
    /// The interfaces inside a container; `nil` if not known, and for VMs.
    package var containerInterfaces: [ObservedInterface]?
    /// Each NIC's bridge, VLAN and uplinks, keyed by NIC (`net0`); only NICs that the kernel has.
    package var attachments: [String: Attachment]
    /// The addresses that Proxmox's SDN IPAM assigned, keyed by NIC (`net0`).
    package var assigned: [String: [InterfaceAddress]]
    /// A VM's IPv4 addresses from the host's neighbour table, keyed by NIC (`net0`); empty unless
    /// the agent asked for them.
    package var neighbours: [String: InterfaceAddress]
    /// The addresses seen in a VM's traffic, keyed by NIC (`net0`); empty unless the agent asked.
    package var heard: [String: HeardPort]

    /// Creates a guest's description. Omitted parts are absent or unknown.
    package init(
        vmid: UInt32, kind: Guest.Kind, settings: [String: String], pool: String? = nil,
        isRunning: Bool,
        inside: [ObservedInterface]? = nil, attachments: [String: Attachment] = [:],
        assigned: [String: [InterfaceAddress]] = [:], neighbours: [String: InterfaceAddress] = [:],
        heard: [String: HeardPort] = [:]
    ) {
        self.vmid = vmid
        self.kind = kind
        self.settings = settings
        self.pool = pool
        self.isRunning = isRunning
        self.containerInterfaces = inside
        self.attachments = attachments
        self.assigned = assigned
        self.neighbours = neighbours
        self.heard = heard
    }
}

/// Where the guests of the whole cluster are, as the host's copy of Proxmox's files has it.
package struct GuestLocations: Hashable, Sendable {
    /// The node that owns each guest, by VMID.
    package var nodes: [UInt32: String]
    /// The cluster has a quorum, so a VMID that is missing in `nodes` has no guest.
    package var hasQuorum: Bool

    /// Creates the map of guests to nodes. Without a quorum, `hasQuorum` has to be false.
    package init(nodes: [UInt32: String], hasQuorum: Bool) {
        self.nodes = nodes
        self.hasQuorum = hasQuorum
    }
}
