package import Inventory
import Zones

extension ReplicatedState {
    /// The site of a member. Home stands in for a node that is none, or for no node.
    package func site(of node: NodeID?) -> SiteID {
        node.flatMap { members[$0]?.host.site } ?? sites.home
    }

    /// The site that a command means. One that was made before home got its name means home.
    func site(meantBy site: SiteID) -> SiteID { site == .lone ? sites.home : site }

    /// The members at a site, sorted by name.
    package func members(at site: SiteID) -> [Member] { memberList.filter { $0.host.site == site } }

    /// The guests of a site, sorted.
    package func guests(at site: SiteID) -> [GuestID] {
        guests.keys.filter { $0.site == site }.sorted()
    }

    /// The guests of a site that were not destroyed, in the order in which they got their names.
    func guestsBySeniority(at site: SiteID) -> [GuestEntry] {
        let first = { (entry: GuestEntry) in
            (entry.nameStamps.values.map(\.order).min() ?? .max, entry.guest.id)
        }
        return guests.values.filter { $0.guest.id.site == site && $0.goneAtSeconds == nil }
            .sorted { first($0) < first($1) }
    }

    /// The names that are answered for a guest, sorted.
    package func publishedNames(of id: GuestID) -> [DomainName] {
        (guests[id]?.nameStamps ?? [:]).keys.filter { zones.occupants(of: $0).contains(id) }
            .sorted()
    }

    mutating func apply(_ addition: SiteAddition) -> CommandResult {
        do throws(Refusal) {
            let reader = SnapshotReader(knownLevels: knownLevels.lowerBound...level)
            let own =
                addition.parts == 0
                ? nil : try readStagedBackup(addition.stage, parts: addition.parts, by: reader)
            let merge = try SiteMerge(addition, bringing: own, into: self)
            guard merge.collisions.isEmpty else { throw .unusableSite(.collidingData) }
            self = merge.joint
            return (.done, merge.changes)
        } catch {
            return (.refused(error), [])
        }
    }

    /// Adds a site with its CAs, rules and networks.
    mutating func admit(_ addition: SiteAddition) throws(Refusal) -> [ZoneChange] {
        if let refusal = refusal(of: addition) { throw refusal }
        let site = addition.site
        var new = addition.networks.reduce(configuredSettings) { $0.applying($1) }
        new.naming.sites[site] = addition.content.rules
        do {
            _ = try new.withAddedNetworksMerged.resolvedZones(by: rules)
        } catch {
            throw .settingsUnusable(error)
        }
        if sites.home == .lone { self = renamingSite(.lone, to: addition.home) }
        sites.others.insert(site)
        sites[site].authorities = addition.content.authorities
        sites[site].networkNames.merge(addition.networkNames) { $1 }
        sites[sites.home].authorities = addition.homeAuthorities
        sites.formerAuthorities.removeAll(where: addition.content.authorities.contains)
        return replaceSettings(by: new, mayWait: false, as: .approved).changes
    }

    private func refusal(of addition: SiteAddition) -> Refusal? {
        let site = addition.site
        guard sites.home == .lone || sites.home == addition.home else {
            return .unknownSite(addition.home)
        }
        // What names no site would pass to a new one with the first site's name.
        guard site != addition.home, members(at: site).isEmpty,
            site != sites.first || sites.contains(site)
        else {
            return .unusableSite(.duplicateSite(site))
        }
        let authorities = Set(addition.content.authorities)
        let owners = sites.others.sorted().filter { $0 != site }.map { ($0, sites[$0].authorities) }
        for (owner, own) in [(addition.home, addition.homeAuthorities)] + owners
        where !authorities.isDisjoint(with: own) {
            return .unusableSite(.authorityOfSite(owner))
        }
        guard sites.contains(site) || sites.others.count + 1 < SiteTable.limit else {
            return .tooMany(.sites)
        }
        // The waiting settings know nothing of the site.
        if let pending = pendingSettings { return .settingsConflict(version: pending.version) }
        return addition.networks.lazy.compactMap(refusal).first
    }

    mutating func apply(_ change: SiteChange) -> CommandResult {
        if let site = change.site, !sites.others.contains(site) {
            return (
                .refused(site == sites.home ? .unusableSite(.home(site)) : .unknownSite(site)), []
            )
        }
        switch change {
        case .remove(let site): return remove(site)
        case .makeHome(let site): return makeHome(site)
        case .rules(let site, let rules):
            var new = latestSettings
            new.naming.sites[site] = rules
            return replaceSettings(by: new)
        case .logins(let site, let logins): sites[site].logins = logins
        case .attendance(let site, let attendance):
            let wasAway = sites[site].attendance.isAway
            sites[site].attendance = attendance
            for id in attendance.isAway == wasAway ? [] : guests(at: site) { deriveClaims(id) }
        case .close(let seconds): sites.closedUntilSeconds = seconds
        }
        return (.done, commitZones())
    }

    /// The names that home's guests have only since it is home: its declared services. Sorted.
    package func namesLost(withHomeAt site: SiteID) -> [DomainName] {
        var next = self
        _ = next.makeHome(site)
        let lost = guests(at: sites.home).flatMap {
            Set(publishedNames(of: $0)).subtracting(next.publishedNames(of: $0))
        }
        return Set(lost).sorted()
    }

    /// Moves home as planned, and with it the NS records.
    private mutating func makeHome(_ site: SiteID) -> CommandResult {
        // The waiting settings are those of the former home's file.
        if let pending = pendingSettings {
            return (.refused(.settingsConflict(version: pending.version)), [])
        }
        guard !members(at: site).isEmpty else { return (.refused(.unknownSite(site)), []) }
        moveHome(to: site)
        chooseNameServers()
        return (.done, rederive())
    }

    /// Makes one of the sites home. The settings are no longer those of the former home's file, so
    /// its guests get rules of their own.
    mutating func moveHome(to site: SiteID) {
        guard sites.others.contains(site) else { return }
        configuredSettings.naming.sites[sites.home] = settings.naming.rules(at: sites.home)
        pendingSettings = nil
        sites.moveHome(to: site)
    }

    /// The same state with another name for one of its sites. Its zones do not change.
    func renamingSite(_ old: SiteID, to new: SiteID) -> ReplicatedState {
        var reader = SnapshotReader(knownLevels: knownLevels)
        reader.renaming = SiteRenaming(old: old, new: new)
        var writer = snapshotChunks()
        do {
            while let chunk = writer.next() { try reader.append(chunk) }
            var renamed = try reader.finish()
            renamed.replay = replay
            renamed.derivesEverything = derivesEverything
            return renamed
        } catch {
            preconditionFailure("a state cannot read its own snapshot: \(error)")
        }
    }
}
