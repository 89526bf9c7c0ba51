package import ClusterState
package import Control
package import Inventory

/// A copy of the membership data in the replicated state, for cluster status and member changes.
package struct ClusterFacts: Sendable {
    /// The index of the last entry that this node has applied.
    package let index: UInt64
    /// The cluster's feature level, which decides the commands that members may use.
    package let level: UInt32
    /// Whether this node takes no changes until every member is upgraded.
    package let isPaused: Bool
    /// The members, sorted by name.
    package let list: [Member]
    /// The members by node id.
    package let members: [NodeID: Member]
    /// Proxmox's hosts.
    package let hosts: Set<HostID>
    package let sites: SiteTable
    package let pendingJoins: [PendingJoin]
    /// A change of settings that waits for the operator's approval.
    package let heldSettings: PendingSettings?

    /// Copies these values, since the state is only borrowed.
    package init(_ state: borrowing ReplicatedState) {
        index = state.index
        level = state.level
        isPaused = state.isPaused
        list = state.memberList
        members = state.members
        sites = state.sites
        hosts = Set(state.hosts.map(\.id))
        pendingJoins = state.pendingJoins.values.sorted { $0.request.node < $1.request.node }
        heldSettings = state.pendingSettings
    }

    /// The highest level that every member supports.
    package var commonLevel: UInt32 {
        list.filter { $0.successor == nil }.map(\.level).min() ?? level
    }

    /// The names of the other members whose upgrade a pause waits for.
    package func holdingUpPause(besides own: NodeID) -> [String] {
        guard isPaused else { return [] }
        return list.filter {
            $0.node != own && $0.successor == nil && $0.level < DerivationRules.latest.level
        }.map(\.name)
    }

    /// The member with this replica number; `nil` if there is none.
    package func node(of replica: UInt64) -> ClusterNode? {
        list.first { $0.replica == replica }.map { ClusterNode($0) }
    }

    /// The members that a person may mean by a name, an id, or the beginning of an id.
    ///
    /// - Parameter site: the one that a name without a site means.
    package func members(called text: String, at site: SiteID = .lone) -> [Member] {
        let named = list.filter { $0.host == HostID(text, usual: site) }
        guard named.isEmpty else { return named }
        guard text.utf8.count >= 4 else { return [] }
        return list.filter { $0.node.description.hasPrefix(text.lowercased()) }
    }
}

extension ClusterNode {
    /// The member's name and id, as the API shows them.
    package init(_ member: Member) {
        self.init(name: member.name, id: "\(member.node)")
    }
}
