import Inventory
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
        let taken = entry.yieldedNames.union(zones.unassignedHostNames(of: id)).filter {
            isKept($0, from: id.site)
        }
        guard taken != entry.yieldedNames else { return false }
        for name in entry.yieldedNames.subtracting(taken) {
            entry.nameStamps[name] = GuestEntry.Stamp(order: order, seconds: clockSeconds)
        }
        // These claims came too late, and must not count as old ones when a name changes hands.
        for name in taken { entry.nameStamps[name] = nil }
        entry.yieldedNames = taken
        deriveClaims(entry, atSeconds: clockSeconds)
        return true
    }

    /// Whether a name belongs to another site: to that of the host with it, else to that of the
    /// guest that had it first. That guest may be without names for now, as a stopped one can be.
    func isKept(_ name: DomainName, from site: SiteID) -> Bool {
        let label = name.firstLabelText
        let host = hosts.first {
            $0.label?.text == label && hostName(of: $0, under: settings) == name
        }
        if let host { return host.site != site }
        let dormant = (guestIndex.byDormantLabel[label] ?? []).flatMap { id in
            (guests[id]?.dormantNames ?? [:]).filter { isSame($0.key, as: name) }
                .map { NameSeniority(of: id, order: $1.order) }
        }
        return (zones.seniorities(at: name) + dormant).min().map { $0.guest.site != site } ?? false
    }

    /// Whether a guest's former name is this one, perhaps in a domain that has been given up since.
    private func isSame(_ former: DomainName, as name: DomainName) -> Bool {
        former == name
            || former.firstLabelText == name.firstLabelText
                && !settings.naming.mappings.contains { $0.domain == former.parent }
    }
}
