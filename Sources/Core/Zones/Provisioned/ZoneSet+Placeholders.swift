package import Inventory
package import Records

// A wildcard answers only for names that do not exist (RFC 4592 section 2.2). So where the wildcard
// of a key or of a guest's notes would answer for `wpad`, `isatap` or a reserved name, that name
// gets a placeholder, and queries for its addresses an empty answer. Being a record, this holds in
// signed zones and at secondaries too. It is a PTR record, since providers get no other type that
// leads to no address. Placeholders follow from what is published, so no brake of ours sees them.

extension DomainName {
    /// The data of every placeholder; it never exists (RFC 6761 section 6.4).
    fileprivate static let placeholderTarget = DomainName("reserved.invalid") ?? .root
}

extension RecordSet {
    /// Whether the set only keeps a wildcard from answering for its name.
    package var isPlaceholder: Bool {
        key.type == .ptr && data == [DomainName.placeholderTarget.wire]
    }
}

extension ZoneSet {
    /// Whether the zones have a placeholder under this key.
    package func hasPlaceholder(_ key: RecordSetKey) -> Bool {
        guard key.type == .ptr, !placeholders.isEmpty, let apex = apex(of: key.owner) else {
            return false
        }
        return placeholders[apex]?.contains(key.owner) ?? false
    }

    /// The names that a zone has only as placeholders.
    package func placeholderNames(in apex: DomainName) -> Set<DomainName> {
        (placeholders[apex] ?? []).filter { !statics.holds($0) }
    }

    /// The keys of the placeholders that may depend on the records at `name`.
    package func placeholderKeys(beside name: DomainName) -> [RecordSetKey] {
        guardedNames(beside: name).map { RecordSetKey(owner: $0, type: .ptr) }
    }

    /// The wildcards in its zone that could answer for a name which needs the operator's consent.
    package func wildcards(above name: DomainName) -> [DomainName] {
        guard let apex = apex(of: name) else { return [] }
        let depth = settings.reservedNames.contains(name) ? Int.max : 1
        return name.ancestors.prefix(depth).filter { $0.isAtOrBelow(apex) }
            .compactMap { DomainName(label: "*".utf8, in: $0) }
    }

    /// Adds the placeholders to zones that were rebuilt.
    mutating func addAllPlaceholders() {
        placeholders = [:]
        guard rules.guardsDiscoveryNames else { return }
        for apex in zones.keys {
            let wildcards = Array(zones[apex]?.wildcards ?? [])
            for step in placeholderSteps(around: wildcards, after: [], in: apex) {
                _ = zones[apex]?.replace(step.key, with: step.wanted)
            }
        }
    }

    /// Returns a zone's changes together with those of its placeholders.
    ///
    /// - Parameter reviewed: sets that may have another owner now, even if their data is the same.
    mutating func addingPlaceholders(
        to steps: [HeldSet], reviewing reviewed: [HeldSet], in apex: DomainName
    ) -> [HeldSet] {
        guard rules.guardsDiscoveryNames else { return steps }
        let keys = [steps, reviewed].joined().lazy.map(\.key)
        var names = Array(keys.map(\.owner).filter { [self] in $0.isWildcard || isGuarded($0) })
        if keys.contains(where: \.type.isDivision) { names += settings.reservedNames }
        guard !names.isEmpty else { return steps }
        let added = placeholderSteps(around: names, after: steps, in: apex)
        let addedKeys = Set(added.map(\.key))
        // A provider's brake that holds a wildcard has to hold its placeholders too.
        if !steps.contains(where: { $0.key.owner.isWildcard && !origins.sightings.contains($0.key) }
        ) {
            origins.sightings.formUnion(addedKeys)
        }
        return steps.filter { !addedKeys.contains($0.key) } + added
    }

    /// Updates `placeholders` at these names and beside these wildcards, for the zone as it will be
    /// after `steps`. Returns the changes to make.
    private mutating func placeholderSteps(
        around names: [DomainName], after steps: [HeldSet], in apex: DomainName
    ) -> [HeldSet] {
        let changed = Dictionary(steps.map { ($0.key, $0.wanted) }, uniquingKeysWith: { $1 })
        let candidates = Set(names.filter(isGuarded) + Set(names).flatMap(guardedNames))
        var result: [HeldSet] = []
        for name in candidates where self.apex(of: name) == apex && name != apex {
            let key = RecordSetKey(owner: name, type: .ptr)
            let current = zones[apex]?.set(key)
            // An equal record of the operator's takes its place without a step.
            let isThere =
                placeholders[apex]?.contains(name) == true && changed[key] == nil
                && statics.sets[key] == nil
            let isNeeded = needsPlaceholder(name) { other in
                other == key && isThere ? nil : changed[other] ?? zones[apex]?.set(other)
            }
            if isNeeded {
                placeholders[apex, default: []].insert(name)
            } else {
                placeholders[apex]?.remove(name)
                if placeholders[apex]?.isEmpty == true { placeholders[apex] = nil }
            }
            guard isNeeded != isThere else { continue }
            let set = RecordSet(
                owner: name, type: .ptr, ttlSeconds: settings.times.guest,
                data: [DomainName.placeholderTarget.wire])
            result.append(HeldSet(key: key, current: current, wanted: isNeeded ? set : nil))
        }
        return result
    }

    /// - Parameter published: looks up a set of the zone other than the name's placeholder.
    private func needsPlaceholder(
        _ name: DomainName, published: (RecordSetKey) -> RecordSet?
    ) -> Bool {
        let isUsed = (RecordType.published + [.ns]).contains {
            published(RecordSetKey(owner: name, type: $0)) != nil
        }
        guard !isUsed, division(above: name) == nil else { return false }
        return wildcards(above: name).contains { wildcard in
            let sets = KeyedRecords.types.compactMap {
                published(RecordSetKey(owner: wildcard, type: $0))
            }
            let isAssigned = index.holder(of: wildcard)?.isAssigned == true
            let isOperators = sets.contains { set in
                RecordType.published.contains(set.key.type)
                    && (isOwn(set.key) || isAssigned && !isKeyed(set))
            }
            return !isOperators && sets.contains { !isOwn($0.key) }
        }
    }

    private func isGuarded(_ name: DomainName) -> Bool {
        name.isDiscoveryName || settings.reservedNames.contains(name)
    }

    /// The names that a wildcard must not answer for; empty if `name` is no wildcard.
    private func guardedNames(beside name: DomainName) -> [DomainName] {
        guard rules.guardsDiscoveryNames, name.isWildcard, let base = name.parent else { return [] }
        return base.discoveryNames + settings.reservedNames.filter { $0.isAtOrBelow(base) }.sorted()
    }
}
