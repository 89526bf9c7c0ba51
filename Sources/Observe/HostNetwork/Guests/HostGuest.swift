package import Inventory
package import ProxmoxGuests

/// A guest of this host, as its files and the kernel describe it. The agent interprets it, since it
/// has no privileges.
package struct HostGuest: Hashable, Sendable {
    /// Unique in the Proxmox cluster.
    package let vmid: UInt32
    /// Virtual machine or container.
    package var kind: Guest.Kind
    /// The part of the configuration that `GuestConfiguration` reads, by key.
    package var settings: [String: String]
    /// The resource pool, `nil` when in none.
    package var pool: String?
    /// Whether it runs. A virtual machine that is paused counts as running.
    package var isRunning: Bool
    /// A container's interfaces inside; `nil` if not known, and for virtual machines.
    package var inside: [ObservedInterface]?
    /// How its interfaces are connected, by key (`net0`); only interfaces that the kernel has.
    package var attachments: [String: Attachment]
    /// What Proxmox's own IPAM gave its interfaces, by key.
    package var assigned: [String: [InterfaceAddress]]
    /// The IPv4 addresses that the host's neighbour table has for the interfaces of a virtual
    /// machine, by key; none unless the agent asked for them.
    package var neighbours: [String: InterfaceAddress]
    /// What was heard on the ports of a virtual machine, by key; nothing unless the agent asked.
    package var heard: [String: HeardPort] = [:]

    /// Parts that are not given are absent or unknown.
    package init(
        vmid: UInt32, kind: Guest.Kind, settings: [String: String], pool: String? = nil,
        isRunning: Bool,
        inside: [ObservedInterface]? = nil, attachments: [String: Attachment] = [:],
        assigned: [String: [InterfaceAddress]] = [:], neighbours: [String: InterfaceAddress] = [:]
    ) {
        self.vmid = vmid
        self.kind = kind
        self.settings = settings
        self.pool = pool
        self.isRunning = isRunning
        self.inside = inside
        self.attachments = attachments
        self.assigned = assigned
        self.neighbours = neighbours
    }
}

/// Where the guests of the whole cluster are, as the host's copy of Proxmox's files has it.
package struct GuestPlaces: Hashable, Sendable {
    /// The node that owns each guest, by VMID.
    package var nodes: [UInt32: String]
    /// The cluster has a quorum, so a VMID that is missing in `nodes` has no guest.
    package var isCertain: Bool

    /// Without a quorum, `isCertain` has to be false.
    package init(nodes: [UInt32: String], isCertain: Bool) {
        self.nodes = nodes
        self.isCertain = isCertain
    }
}
