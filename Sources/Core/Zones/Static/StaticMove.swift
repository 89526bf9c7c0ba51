import Inventory
import Records

/// A static record set that belongs to another zone once zones are added or removed.
package struct StaticMove: Hashable, Sendable {
    package let source: StaticKey
    /// The set's new key; `nil` for a delegation that is no longer needed.
    package let target: StaticKey?
    /// The set stays at its source, too.
    package let isCopy: Bool
}

/// Names of zones, to find out which one holds a name.
private struct Apexes {
    let names: Set<DomainName>

    func zone(of name: DomainName) -> DomainName? {
        name.selfAndAncestors.first(where: names.contains)
    }

    func zone(around apex: DomainName) -> DomainName? {
        apex.parent.flatMap { zone(of: $0) }
    }
}

extension ZoneSet {
    /// The static sets to move before zones are rebuilt with these settings. When an inner zone is
    /// added or removed, the outer one keeps its delegation. All other sets belong to the innermost
    /// zone that holds their name.
    package func staticMoves(under settings: ZoneSettings) -> [StaticMove] {
        guard settings.rules.replay.separatesZones else { return [] }
        let apexes = Apexes(
            names: Set(settings.forward + settings.reverse.map(\.apex))
                .union(statics.zones.keys))
        let isRising = !rules.replay.separatesZones
        let moved = statics.cuts.flatMap { outer, sets in
            sets.keys.compactMap { key -> StaticMove? in
                let source = StaticKey(key, outer: outer)
                let target = Self.target(of: source, among: apexes)
                return target == source
                    ? nil : StaticMove(source: source, target: target, isCopy: false)
            }
        }
        let delegations = apexes.names.flatMap { inner -> [StaticMove] in
            let home = apex(of: inner)
            guard home != nil, home != inner || isRising, let outer = apexes.zone(around: inner)
            else { return [] }
            return delegation(of: inner, to: outer, isRising: isRising)
        }
        return (moved + delegations + serversOfZonesThatGo(apexes))
            .sorted { $0.source < $1.source }
    }

    /// Moves for static NS sets of zones that leave the settings. They are put aside until the zone
    /// returns: in the zone around it, they would delegate the name.
    private func serversOfZonesThatGo(_ apexes: Apexes) -> [StaticMove] {
        configuredApexes.filter { !apexes.names.contains($0) }.compactMap { apex -> StaticMove? in
            let key = RecordSetKey(owner: apex, type: .ns)
            guard statics.sets[key] != nil else { return nil }
            return StaticMove(
                source: StaticKey(key), target: StaticKey(key, outer: apex), isCopy: false)
        }
    }

    /// Where a set belongs that an outer zone has as part of a delegation.
    private static func target(of source: StaticKey, among apexes: Apexes) -> StaticKey? {
        let key = source.key
        if key.owner == source.outer {
            return apexes.names.contains(key.owner) ? StaticKey(key) : source
        }
        guard let outer = source.outer, let home = apexes.zone(of: key.owner) else { return nil }
        let isDelegation = key.type == .ns || key.type == .ds
        guard isDelegation ? home == key.owner : home != outer && home.isAtOrBelow(outer) else {
            return StaticKey(key)
        }
        if !isDelegation, apexes.names.contains(outer) { return source }
        return apexes.zone(around: home).map { StaticKey(key, outer: $0) }
    }

    /// The moves that keep a delegation's DS, NS and glue in the outer zone when the delegated name
    /// becomes a zone here. `isRising` means that the zones were not separate so far.
    private func delegation(
        of inner: DomainName, to outer: DomainName, isRising: Bool
    ) -> [StaticMove] {
        var moves: [StaticMove] = []
        let add = { (key: RecordSetKey, isCopy: Bool) in
            guard self.statics.sets[key] != nil else { return }
            moves.append(
                StaticMove(
                    source: StaticKey(key), target: StaticKey(key, outer: outer), isCopy: isCopy))
        }
        add(RecordSetKey(owner: inner, type: .ds), false)
        // The two zones shared one NS set, which was the inner one's.
        let key = RecordSetKey(owner: inner, type: .ns)
        guard !isRising, let servers = statics.sets[key] else { return moves }
        add(key, true)
        for server in Set(servers.data.compactMap { DomainName(wire: $0) })
        where server.isAtOrBelow(inner) && apex(of: server) == apex(of: inner) {
            add(RecordSetKey(owner: server, type: .a), true)
            add(RecordSetKey(owner: server, type: .aaaa), true)
        }
        return moves
    }

    /// Moves a set. Takes effect at `configure`.
    package mutating func moveSet(_ move: StaticMove) {
        let set = statics[move.source]
        markOwnSetTouched(move.source.key)
        touched.names.insert(move.source.key.owner)
        if move.source.key.type.isDivision { touched.divisions.insert(move.source.key.owner) }
        if !move.isCopy { statics.replace(move.source, with: nil) }
        if let target = move.target { statics.replace(target, with: set) }
    }
}
