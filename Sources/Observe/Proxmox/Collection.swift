package import Inventory
package import Problems

/// How much of the cluster one poll of the Proxmox API reads.
package enum CollectionDepth: Hashable, Sendable {
    /// Known guests that are due to be read. Another agent reads the list of guests.
    case due
    /// The cluster's list of guests, and those guests that changed or are due. This takes one
    /// request if nothing happened.
    case changes
    /// Also hosts, networks, a share of the configurations, and proof of which guests are gone.
    case full
}

/// The part of the cluster that a collection reads: with an agent on each host, each reads its own
/// guests.
package struct CollectionScope: Hashable, Sendable {
    private enum Nodes: Hashable {
        case only(Set<String>)
        case allBut(Set<String>)
    }

    private let nodes: Nodes
    /// Whether the addresses of all hosts are read too.
    package let includesHosts: Bool

    /// All hosts and all guests.
    package static let cluster = CollectionScope(nodes: .allBut([]), includesHosts: true)

    /// The guests of these nodes.
    package static func only(_ nodes: Set<String>) -> CollectionScope {
        CollectionScope(nodes: .only(nodes), includesHosts: false)
    }

    /// The hosts, and the guests of all nodes but these, also of nodes that are not known yet.
    package static func allBut(_ nodes: Set<String>) -> CollectionScope {
        CollectionScope(nodes: .allBut(nodes), includesHosts: true)
    }

    /// Whether the guests of this node are read.
    package func contains(_ node: String) -> Bool {
        switch nodes {
        case .only(let names): names.contains(node)
        case .allBut(let names): !names.contains(node)
        }
    }
}

/// A guest's VMID, kind and last known node, which together address it in the Proxmox API.
package struct GuestPlace: Hashable, Sendable {
    /// The guest's ID, unique in the Proxmox cluster.
    package let vmid: UInt32
    /// Whether the guest is a VM or a container.
    package let kind: Guest.Kind
    /// The node that owns it.
    package let node: String

    package init(vmid: UInt32, kind: Guest.Kind, node: String) {
        self.vmid = vmid
        self.kind = kind
        self.node = node
    }

    /// The place that a guest was last reported at.
    package init(_ guest: Guest) {
        self.init(vmid: guest.id.vmid.number, kind: guest.kind, node: guest.node)
    }
}

/// The result of one poll of the Proxmox API. What it omits has not changed.
package struct Collection: Sendable {
    /// The cluster's hosts, sorted by name; empty until a full collection found them.
    package var hosts: [Host] = []
    /// The hosts as the last full collection found them, whatever its scope.
    package var hostList: ProxmoxHostList?
    /// Hosts whose interfaces are not reliably known, so that only their main address is certain.
    var partlySeenHosts: Set<String> = []
    /// Reports of the guests that were read, sorted by their ids.
    package var reports: [GuestReport] = []
    /// When the addresses in `reports` were read, by VMID. That may be minutes ago.
    package var pollTimes: [UInt32: ContinuousClock.Instant] = [:]
    /// The DNS zones that Proxmox's SDN plugins write to; `nil` until they could be read.
    package var sdnPublishing: SDNPublishing?
    /// The subnets of SDN and the entries of its IPAM; `nil` unless a full collection of the whole
    /// cluster ended.
    package var sdn: SDNReport?
    /// Known guests that provably no longer exist, sorted.
    package var gone: [GuestID] = []
    /// Whether this poll completes a full collection, whose other results came in earlier polls.
    package var endsFullCollection = false
    /// Whether a known guest is not in Proxmox's list. A full collection checks if it is gone.
    package var missesGuests = false
    /// What could not be read and why, sorted, no duplicates. At the end of a full collection, this
    /// has all problems that it met.
    package var problems: [Problem] = []
    /// The number of guests whose agent or interfaces are still being asked; their reports follow
    /// in a later collection.
    package var pendingGuests = 0
    /// Whether calls about new, changed or requested guests are still outstanding.
    package var awaitsGuests = false
    /// No call about a guest becomes due within `Collection.outlook`, unless a guest changes.
    package var isIdle = false
    /// How far `isIdle` looks ahead.
    package static let outlook = Duration.seconds(5)
    /// The size of Proxmox's guest list, in bytes; 0 if it was not requested.
    package var listOctets = 0
    /// A digest of each node's guest list, keyed by node, to detect changes. Empty if the scope has
    /// no hosts, or the list has an unusual form.
    package var guestLists: [String: UInt64] = [:]

    /// Creates a result with only guest reports and deleted guests.
    package init(reports: [GuestReport] = [], gone: [GuestID] = []) {
        self.reports = reports
        self.gone = gone
    }

    /// Keeps the known addresses of hosts that could be read only in part. An interface still has
    /// its addresses if it could not be read, or if a change of it is not applied yet.
    package mutating func completeHosts(from known: [Host]) {
        for index in hosts.indices where partlySeenHosts.contains(hosts[index].name) {
            guard let before = known.first(where: { $0.name == hosts[index].name }),
                Set(hosts[index].addresses).isSubset(of: before.addresses)
            else { continue }
            hosts[index].addresses = before.addresses
        }
    }
}
