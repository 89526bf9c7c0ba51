import ClusterState
import Inventory
import Testing

// Several sites, whose guests and hosts have the same few numbers and names.
extension RandomLog {
    /// A log that goes on with many reports from several sites.
    static func withSites(seed: UInt64) throws -> RandomLog {
        let log = try RandomLog(seed: seed, levels: Level.v090...Level.v090)
        // No site is added while settings wait.
        if let pending = log.state.pendingSettings {
            try log.submit(.settleSettings(version: pending.version, isApproved: false))
        }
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
        var addition = SiteAddition(site, beside: home)
        addition.homeAuthorities = ["the CA of \(home)"]
        addition.content.authorities = ["the CA of \(site)"]
        addition.content.rules = SiteRules(state.settings.naming)
        addition.networkNames = ["lan": try pool()]
        var own = try ClusterUnderTest(["pve1"], level: state.level)
        try own.apply(
            .reportGuests([try ClusterUnderTest.report(100, on: "pve1", "\(address())")]), by: 1)
        addition.separatePorts = oneIn(2) ? ["vmbr9"] : []
        for command in addition.commands(bringing: own.state, as: 1) { try submit(command) }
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

    /// Changes a site in every way, and may then remove it.
    func changeSites() throws {
        guard let site = try pick(after: .members(.addSite), { state.sites.others.sorted() }) else {
            return
        }
        var rules = SiteRules(state.settings.naming)
        rules.filter = GuestFilter(skippedTags: [label()])
        rules.usesHostNames = oneIn(2)
        let seats = state.members(at: site).map {
            SiteAttendance.Seat($0.node, on: $0.host.name, silentSeconds: any(nil, 40, 4_000))
        }
        let changes: [SiteChange] = [
            .rules(site, rules), .logins(site, any(.look, .change)),
            .attendance(site, SiteAttendance().updated(by: seats, atSeconds: cluster.time)),
            .close(untilSeconds: cluster.time + 300), .close(untilSeconds: 0),
        ]
        for change in changes { try submit(.changeSite(change)) }
        if oneIn(3) {
            for next in [site, state.sites.home] { try submit(.changeSite(.makeHome(next))) }
        }
        let gone = Set(state.members(at: site).map(\.replica))
        guard oneIn(2), gone.isDisjoint(with: state.voters) else { return }
        let change = try MembershipChange(
            context: MembershipContext(timeSeconds: cluster.time).encoded(), voters: state.voters,
            learners: state.learners.filter { !gone.contains($0) })
        try append(.membership(change), as: .log(.leave))
        try submit(.changeSite(.remove(site)))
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
