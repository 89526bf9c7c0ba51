import ClusterState
import Inventory
import Testing

// Several sites, whose guests and hosts have the same few numbers and names.
extension RandomLog {
    /// A log that goes on with many reports from several sites.
    static func withSites(seed: UInt64) throws -> RandomLog {
        let log = try RandomLog(seed: seed, levels: Level.v090...Level.v090)
        try log.add(.members(.addSite))
        for kind in EntryKind.Sightings.allCases.flatMap({ [$0, .guests, $0] }) {
            try log.add(.sightings(kind))
        }
        return log
    }

    /// Adds a site, and a member at it.
    func addSite() throws {
        let home = state.sites.home == .lone ? TwoSites.Site.office.id : state.sites.home
        let site = try #require(SiteID("site\(newNumber())"))
        try submit(.addSite(SiteAddition(site, beside: home)))
        guard state.sites.contains(site) else { return }
        let number = newNumber()
        let member = Member(
            node: ClusterUnderTest.node(number), replica: UInt64(100 + number), name: "pve1",
            site: site, level: state.level)
        let change = try MembershipChange(
            context: MembershipContext(timeSeconds: cluster.time, member: member).encoded(),
            voters: state.voters, learners: state.learners + [member.replica])
        try append(.membership(change), as: .log(.join))
    }
}

extension Command.Body {
    /// The command with its new guests at a site. Known guests stay at theirs.
    func placingGuests(at site: SiteID) -> Command.Body {
        guard case .reportGuests(var reports) = self else { return self }
        for place in reports.indices where reports[place].guest.id.site == .lone {
            let id = reports[place].guest.id
            reports[place].guest.id = GuestID(
                vmid: VMID(id.vmid.number, at: site), incarnation: id.incarnation)
        }
        return .reportGuests(reports)
    }
}
