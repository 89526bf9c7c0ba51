package import ClusterState
package import Inventory
package import NodeEnrolment
import Threads

extension KnownSites {
    /// The sites beside a member's; `nil` if the node is none.
    package init?(_ state: borrowing ReplicatedState, of node: NodeID) {
        guard let own = state.members[node]?.host.site else { return nil }
        self.init(state, beside: own)
    }

    /// The sites beside one; `nil` before the cluster was founded.
    package init?(_ state: borrowing ReplicatedState, beside own: SiteID) {
        guard let cluster = state.cluster else { return nil }
        let sites = state.sites
        let members = state.memberList
        let others = sites.all.filter { $0 != own }.map { site in
            Site(
                name: site.name, authorities: sites[site].authorities,
                members: members.filter { $0.host.site == site }.map { .init($0, named: $0.name) })
        }
        self.init(
            cluster: cluster, ownBesideHome: own == sites.home ? nil : own.name, others: others,
            removedAuthorities: sites.formerAuthorities, sinceSeconds: WallClock.nowSeconds())
    }

    /// A recovery forgets all members. Those of another site may live, and let this host in again.
    func keepingMembers(of known: KnownSites?) -> KnownSites {
        let others = others.map { site in
            known?.others.first { $0.name == site.name && site.members.isEmpty }
                .map { Site(name: site.name, authorities: site.authorities, members: $0.members) }
                ?? site
        }
        return KnownSites(
            cluster: cluster, ownBesideHome: ownBesideHome, others: others,
            removedAuthorities: removedAuthorities,
            sinceSeconds: sinceSeconds)
    }
}

extension MemberRoster.Entry {
    init(_ member: Member, named name: String) {
        self.init(
            node: member.node, name: name, addresses: member.addresses, isVoter: member.isVoter,
            isWitness: member.kind == .witness)
    }
}
