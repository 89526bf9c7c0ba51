import ClusterState
import Consensus
import Inventory
import NodeEnrolment

/// Members that joined while this node was away. A node connects to the members in its own state.
/// If all of them were replaced meanwhile, it would refuse the new ones and never learn of the
/// change.
///
/// Therefore members introduce themselves to nodes that they cannot reach. A node that has a leader
/// ignores this, so that a removed or never admitted node cannot mislead it. The reasons and
/// remaining gaps are in docs/development/decisions/0019.
struct PeerIntroductions: Sendable {
    /// A list with more members is refused; no cluster has so many.
    static let maximumCount = 256

    /// What this node knows about itself and its cluster.
    struct Knowledge: Sendable {
        /// This node's id and replica number.
        let own: (node: NodeID, replica: UInt64)
        let cluster: ClusterID
        /// There is a leader, or there was one a moment ago.
        let hasLeader: Bool
        /// The members in this node's state.
        let members: Set<NodeID>
        /// The members that were removed, as far as this node knows.
        let former: Set<NodeID>
        /// The nodes that root has enrolled; `nil` unless the hosts share a directory.
        let enrolled: Set<NodeID>?
        /// The name of this node's site. The hosts of others are not enrolled here.
        var site: String?

        /// This node knows of no reason to refuse the member.
        func allows(_ node: NodeID, at other: String?) -> Bool {
            !former.contains(node) && (enrolled?.contains(node) != false || (other ?? site) != site)
        }
    }

    private var peers: [NodeID: Peer] = [:]

    /// There are no introduced members.
    var isEmpty: Bool { peers.isEmpty }

    /// Stores the list of members that an unknown node sent. Returns `true` if any of them is new.
    mutating func record(
        _ contacts: [JoinReply.Contact], from identity: String, _ knowledge: Knowledge
    ) -> Bool {
        guard !knowledge.hasLeader, knowledge.members.contains(knowledge.own.node),
            contacts.count <= Self.maximumCount,
            let caller = MemberURI(identity), caller.cluster == knowledge.cluster,
            !knowledge.members.contains(caller.node),
            knowledge.allows(caller.node, at: contacts.first { $0.identity == identity }?.site)
        else { return false }
        var reported: [NodeID: Peer] = [:]
        for contact in contacts {
            guard let uri = MemberURI(contact.identity), uri.cluster == knowledge.cluster,
                let peer = contact.peer
            else { return false }
            reported[uri.node] = peer
        }
        // A cluster in which this node is no member cannot bring it up to date.
        guard reported[caller.node] != nil,
            reported[knowledge.own.node]?.replica.number == knowledge.own.replica
        else { return false }
        let new = reported.filter { node, peer in
            !knowledge.members.contains(node) && knowledge.allows(node, at: peer.site)
        }
        let isChanged = new.contains { peers[$0.key] != $0.value }
        peers = new
        return isChanged
    }

    /// Forgets members that the state knows by now, even as former ones. Returns the others.
    mutating func left(members: Set<NodeID>, former: Set<NodeID>) -> [Peer] {
        peers = peers.filter { !members.contains($0.key) && !former.contains($0.key) }
        return Array(peers.values)
    }
}
