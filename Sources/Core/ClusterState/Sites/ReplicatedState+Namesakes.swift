import Inventory
import Records
import Zones

// Within a site, a running guest takes the name of a stopped one. Between sites, a test guest would
// replace production that way. So a name stays with the site that had it first, and a guest of
// another site is "web-lab" for as long as "web" is taken.
extension ReplicatedState {
    /// "web-lab" can be taken too, which the next round finds.
    private static let namesakeRounds = 4

    /// Decides which guests give way to another site, among those whose names have been touched.
    /// Called before the claims are committed to the zones. Returns whether a guest has changed.
    mutating func updateNamesakes() -> Bool {
        defer { guestIndex.doubtedNames = [] }
        guard !sites.others.isEmpty else { return false }
        var hasChanged = false
        for _ in 0..<Self.namesakeRounds {
            let names = zones.touchedClaimedNames.union(guestIndex.doubtedNames)
            let affected = names.flatMap { name in
                zones.guests(claiming: name)
                    .union(guestIndex.byYieldedLabel[name.firstLabelText] ?? [])
            }
            guard Set(affected).sorted().count(where: { updateNamesake($0) }) > 0 else { break }
            hasChanged = true
        }
        return hasChanged
    }

    /// Has the next `updateNamesakes` look at the guests that want a host's name.
    mutating func doubtHostNames() {
        guard !sites.others.isEmpty else { return }
        guestIndex.doubtedNames.formUnion(hostNames(under: settings).map(\.name))
    }

    private mutating func updateNamesake(_ id: GuestID) -> Bool {
        guard var entry = guests[id], entry.goneAtSeconds == nil else { return false }
        let claims = zones.unassignedClaims(of: id)
        let shared = Set(claims.filter { !$0.isHost }.map(\.name))
        var taken: Set<DomainName> = []
        var borrowed: Set<DomainName> = []
        for name in entry.yieldedNames.union(claims.map(\.name)) where isKept(name, from: id.site) {
            if mayBorrow(name, entry) {
                borrowed.insert(name)
            } else if !shared.contains(name) || isDormant(name) {
                // Against a guest that claims the name, an alias or a service loses by itself.
                taken.insert(name)
            }
        }
        guard (taken, borrowed) != (entry.yieldedNames, entry.borrowedNames) else { return false }
        for name in entry.yieldedNames.subtracting(taken) {
            entry.nameStamps[name] = GuestEntry.Stamp(order: order, seconds: clockSeconds)
        }
        leadFormerNames(of: id.site, yielded: entry.yieldedNames, now: taken)
        // These claims came too late, and must not count as old ones when a name changes hands.
        for name in taken { entry.nameStamps[name] = nil }
        entry.yieldedNames = taken
        entry.borrowedNames = borrowed
        deriveClaims(entry, atSeconds: clockSeconds)
        return true
    }

    /// Lets the aliases in a site's former domain follow its guest between "web" and "web-lab".
    private mutating func leadFormerNames(
        of site: SiteID, yielded old: Set<DomainName>, now new: Set<DomainName>
    ) {
        // If "web-lab" is yielded too, "web" decides.
        let moves = old.union(new).sorted { ($0.wire.count, $0) < ($1.wire.count, $1) }.map {
            (from: $0.givingWay(for: old, at: site), to: $0.givingWay(for: new, at: site))
        }
        for key in formerNames(of: site) {
            guard let alias = zones.statics.sets[key],
                let target = moves.first(where: { alias.data == [$0.from.wire] })?.to,
                alias.data != [target.wire]
            else { continue }
            let new = RecordSet(
                owner: key.owner, type: key.type, ttlSeconds: alias.ttlSeconds, data: [target.wire])
            setStatic(
                new, at: StaticKey(key), comment: SiteMerge.comment(forFormerNameOf: site), by: nil)
        }
    }

    /// Whether a name belongs to another site: to that of the host with it, else to that of the
    /// guest that had it first. That guest may be without names for now, as a stopped one can be.
    func isKept(_ name: DomainName, from site: SiteID) -> Bool {
        if let host = host(named: name) { return host.site != site }
        return seniorities(at: name).min().map { $0.guest.site != site } ?? false
    }

    private func host(named name: DomainName) -> Host? {
        let label = name.firstLabelText
        return hosts.first { $0.label?.text == label && hostName(of: $0, under: settings) == name }
    }

    private func seniorities(at name: DomainName) -> [NameSeniority] {
        let dormant = (guestIndex.byDormantLabel[name.firstLabelText] ?? []).flatMap { id in
            (guests[id]?.dormantNames ?? [:]).filter { isSame($0.key, as: name) }
                .map { NameSeniority(of: id, order: $1.order) }
        }
        return zones.seniorities(at: name) + dormant
    }

    /// Whether the guest that had a name first does not claim it now.
    private func isDormant(_ name: DomainName) -> Bool {
        seniorities(at: name).min().map { !zones.guests(claiming: name).contains($0.guest) }
            ?? false
    }

    /// Whether a guest stands in for all that have a name at its site.
    private func mayBorrow(_ name: DomainName, _ copy: GuestEntry) -> Bool {
        let rivals = seniorities(at: name)
        guard host(named: name) == nil, let site = rivals.min()?.guest.site else { return false }
        return rivals.filter { $0.guest.site == site }.allSatisfy {
            guests[$0.guest].map { copy.standsIn(for: $0, at: name) } ?? false
        }
    }

    /// Whether a guest's former name is this one, perhaps in a domain that has been given up since.
    private func isSame(_ former: DomainName, as name: DomainName) -> Bool {
        former == name
            || former.firstLabelText == name.firstLabelText
                && !settings.naming.mappings.contains { $0.domain == former.parent }
    }
}

extension DomainName {
    /// The name that a site's guest has in place of this one while it has yielded those.
    fileprivate func givingWay(for yielded: Set<DomainName>, at site: SiteID) -> DomainName {
        guard yielded.contains(self), let domain = parent,
            let marked = HostLabel(firstLabelText)?.marked(with: site).name(in: domain)
        else { return self }
        return marked.givingWay(for: yielded.subtracting([self]), at: site)
    }
}
