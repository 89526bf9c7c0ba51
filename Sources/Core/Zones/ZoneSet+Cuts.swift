package import Inventory
package import Records

// An inner zone is delegated in the zone around it, which would otherwise deny that its name exists
// (RFC 1034 section 4.2.1). Static records of the delegation belong to the outer zone. If there are
// none, the delegation follows from the inner zone, with the addresses of its name servers as glue.

/// A zone's delegations of the zones inside it.
struct ZoneCuts: Sendable {
    /// NS and DS sets, and glue.
    var sets: [RecordSetKey: RecordSet] = [:]
    /// The names that the delegations depend on: those of the inner zones and their name servers.
    var names: Set<DomainName> = []
}

extension ZoneSet {
    /// The zone directly around another one; `nil` if there is none.
    package func outerZone(of inner: DomainName) -> DomainName? { inner.parent.flatMap(apex) }

    /// The record sets by which the outer zone delegates an inner one, with glue.
    package func delegation(of inner: DomainName) -> [RecordSetKey] {
        guard let sets = outerZone(of: inner).flatMap({ zoneCuts[$0]?.sets }) else { return [] }
        return sets.keys.filter { $0.owner.isAtOrBelow(inner) }
    }

    /// The owners of all record sets in delegations of inner zones.
    var cutOwners: Set<DomainName> {
        zoneCuts.values.reduce(into: []) { $0.formUnion($1.sets.keys.map(\.owner)) }
    }

    /// Adds the delegations of inner zones to zones that were rebuilt.
    mutating func divideAll() {
        for outer in innerZones.keys {
            for step in divide(outer) {
                _ = zones[outer]?.replace(step.key, with: step.wanted)
            }
        }
    }

    /// Changes some zones, and the delegations in outer zones that follow from them. Each zone that
    /// changes gets its next serial; returns the changes in canonical order.
    ///
    /// - Parameter divided: zones in which the operator changed delegations of inner zones.
    /// - Parameter reviewed: the sets that were touched, keyed by zone.
    /// - Parameter makeSteps: gives the changes to make in one zone.
    mutating func update(
        _ apexes: Set<DomainName>, dividing divided: Set<DomainName> = [],
        reviewing reviewed: [DomainName: [HeldSet]] = [:], atSeconds seconds: UInt64,
        makeSteps: (inout ZoneSet, DomainName) -> [HeldSet]
    ) -> [ZoneChange] {
        var divided = divided
        var pending = apexes.union(divided)
        var changes: [ZoneChange] = []
        // Inner zones come first, since the outer one names their servers too.
        while let apex = pending.max() {
            pending.remove(apex)
            var steps = makeSteps(&self, apex)
            steps = addingPlaceholders(to: steps, reviewing: reviewed[apex] ?? [], in: apex)
            if divided.contains(apex) { steps += divide(apex) }
            let outer = zonesFollowing(steps, in: apex)
            divided.formUnion(outer)
            pending.formUnion(outer)
            changes = update(apex, with: steps, atSeconds: seconds) + changes
        }
        return changes
    }

    /// Works out a zone's delegations of inner zones anew, and returns the changes to make.
    mutating func divide(_ outer: DomainName) -> [HeldSet] {
        let former = zoneCuts[outer]?.sets ?? [:]
        let cuts = makeCuts(in: outer)
        zoneCuts[outer] = cuts
        fixedCounts[outer, default: 0] += cuts.sets.count - former.count
        return Set(former.keys).union(cuts.sets.keys).compactMap { key in
            let step = HeldSet(key: key, current: zones[outer]?.set(key), wanted: cuts.sets[key])
            return step.current == step.wanted ? nil : step
        }
    }

    /// Builds the NS, DS and glue sets by which a zone delegates the zones inside it.
    private func makeCuts(in outer: DomainName) -> ZoneCuts {
        var cuts = ZoneCuts(sets: statics.cuts[outer] ?? [:])
        for inner in innerZones[outer] ?? [] where !isHidden(inner, in: outer) {
            let key = RecordSetKey(owner: inner, type: .ns)
            cuts.names.insert(inner)
            guard let servers = cuts.sets[key] ?? zones[inner]?.set(key) else { continue }
            cuts.sets[key] = servers
            for server in servers.data.compactMap({ DomainName(wire: $0) }) {
                addGlue(of: server, in: outer, to: &cuts)
            }
        }
        return cuts
    }

    /// Adds the addresses of a name server in another zone inside this one, unless the operator
    /// gives some.
    private func addGlue(of server: DomainName, in outer: DomainName, to cuts: inout ZoneCuts) {
        guard server.isAtOrBelow(outer), apex(of: server) != outer else { return }
        cuts.names.insert(server)
        let keys = [RecordType.a, .aaaa].map { RecordSetKey(owner: server, type: $0) }
        guard keys.allSatisfy({ cuts.sets[$0] == nil }) else { return }
        for key in keys { cuts.sets[key] = set(key) }
    }

    /// The inner zone's name lies below another delegation or a redirection of the outer one.
    private func isHidden(_ inner: DomainName, in outer: DomainName) -> Bool {
        statics.divisions(above: inner).contains { division in
            division == outer
                ? statics.sets[RecordSetKey(owner: outer, type: .dname)] != nil
                : apex(of: division) == outer
        }
    }

    /// The outer zones whose delegations depend on sets that change in a zone.
    func zonesFollowing(_ steps: [HeldSet], in apex: DomainName) -> Set<DomainName> {
        var found: Set<DomainName> = []
        guard !zoneCuts.isEmpty, !steps.isEmpty else { return found }
        var outer = outerZone(of: apex)
        while let present = outer {
            if let names = zoneCuts[present]?.names,
                steps.contains(where: { names.contains($0.key.owner) })
            {
                found.insert(present)
            }
            outer = outerZone(of: present)
        }
        return found
    }
}
