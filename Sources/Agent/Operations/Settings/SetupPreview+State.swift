import ClusterState
import Control
import Inventory
import Records
import Zones

extension SetupPreview {
    /// Tries the change on copies of the state.
    init(of change: SetupChange, in state: ReplicatedState) {
        let latest = state.latestFileSettings
        self.init(arrival: Arrival(of: change.wanted, in: latest))
        held = HeldSettings(in: state)
        providersWithoutDomain = change.providersWithoutDomain
        guard held != nil || arrival != .whole else { return }
        let earlier = change.renaming.flatMap { former, new in
            // The domain that an earlier change led to may have gone without a redirection.
            FormerDomains.isRedirectedBySetup(new, in: state)
                ? state.zones.statics.sets[.init(owner: new, type: .dname)]
                : state.zones.redirection(of: new, to: former)
        }
        var trial = state
        if let earlier {
            trial = applying(.editRecords(RecordEdit([.init(earlier.key, nil)])), to: trial)
        }
        otherRemovals = HeldSettings(in: applying(.configure(change.others), to: trial))
        trial = applying(.configure(change.wanted), to: trial)
        removals = HeldSettings(in: trial)
        if let removals {
            trial = applying(
                .settleSettings(version: removals.version, isApproved: true), to: trial)
        }
        if let (former, new) = change.renaming {
            var remains = FormerDomain(former, in: trial)
            remains.earlierRedirection = earlier?.presentations.first
            remains.lostNames = state.zones.names(under: former, lostIn: trial.zones, for: new)
            formerDomain = remains
        }

        // The leader has read something else: a later edit, or settings in its own file.
        if arrival == .mapping, held != nil, otherRemovals == nil {
            otherRemovals = HeldSettings(in: applying(.configure(latest), to: trial))
        }
    }
}

extension SetupPreview.Arrival {
    fileprivate init(of file: ClusterSettings, in cluster: ClusterSettings) {
        let hasMapping = file.naming.mappings.elementsEqual(cluster.naming.mappings) {
            $0.domain == $1.domain && $0.networks == $1.networks
        }
        self = file == cluster ? .whole : hasMapping ? .mapping : .absent
    }
}

extension FormerDomain {
    /// - Parameter state: with the new domain in force.
    fileprivate init(_ domain: DomainName, in state: ReplicatedState) {
        self.init(name: domain.undotted)
        let zones = state.zones
        let records = state.staticSets(movingTo: domain).map(\.key).sorted()
        let inner = zones.zones.keys.filter {
            $0.isAtOrBelow(domain) && ($0 != domain || !zones.isStaticZone(domain))
        }
        let guests = zones.holds(domain) ? state.displacedGuests(byZone: domain) : []
        var all = records.filter { $0.owner != domain || [.cname, .dname].contains($0.type) }
            .map { "\($0.owner.undotted) \($0.type)" }
        all += inner.sorted().map { "the zone \($0.undotted)" }
        all += domain.ancestors.filter { zones.statics.sets[.init(owner: $0, type: .dname)] != nil }
            .map { "\($0.undotted) DNAME" }
        all += guests.map { "a name of guest \($0.vmid)" }
        obstacles = Array(all.prefix(HeldSettings.listedNames))
        furtherObstacles = all.count - obstacles.count
        hasRecords = !records.isEmpty
        needsZone = all.isEmpty ? zones.zones[domain] == nil : hasRecords && !zones.holds(domain)
    }
}

/// The state as it would be after a command.
private func applying(_ body: Command.Body, to state: ReplicatedState) -> ReplicatedState {
    state.dryRun(Command(body, atSeconds: state.clockSeconds)).state
}

extension ZoneSet {
    /// The first names of guests under `former` that `next` has neither there nor under `new`.
    fileprivate func names(under former: DomainName, lostIn next: ZoneSet, for new: DomainName)
        -> [String]
    {
        let kept = Set(next.zones.values.flatMap(\.names))
        let lost = (apex(of: former).flatMap { zones[$0] }?.names ?? []).filter { name in
            name.isAtOrBelow(former) && !kept.contains(name)
                && name.moved(from: former, to: new).map(kept.contains) != true
                && !occupants(of: name).isEmpty
        }
        return lost.sorted().prefix(HeldSettings.listedNames).map(\.undotted)
    }

    /// The DNAME record of `domain`, if it leads to `end`, directly or through others.
    fileprivate func redirection(of domain: DomainName, to end: DomainName) -> RecordSet? {
        let set = { (name: DomainName) in statics.sets[.init(owner: name, type: .dname)] }
        var seen: Set<DomainName> = []
        var name = domain
        while name != end, seen.insert(name).inserted,
            let target = set(name)?.data.first.flatMap({ DomainName(wire: $0) })
        {
            name = target
        }
        return name == end ? set(domain) : nil
    }
}
