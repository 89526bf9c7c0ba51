package import Inventory
package import Records

/// Checks records before they are stored. It refuses what Knot's kzonecheck refuses, and has the
/// same warnings and some more.
package struct ZoneAudit: Sendable {
    /// The new version of each set; `nil` for a set to remove.
    package typealias Changes = [RecordSetKey: RecordSet?]

    /// The most octets of one set's records with their headers: what a TCP answer holds.
    package static let setOctetsLimit = 65_000
    /// The longest CNAME chain that is followed; no resolver follows longer ones.
    static let aliasLimit = 16

    private let zones: ZoneSet
    private let changes: Changes
    private let scope: Scope
    /// The record types in `changes`, keyed by owner name.
    private let typesByName: [DomainName: [RecordType]]

    /// The zones that the changes affect.
    package struct Scope: Hashable, Sendable {
        /// The zone that all changes are made in; `nil` for the zone that each one belongs to.
        package var zone: DomainName?
        /// A zone that would be added with the changes.
        package var newApex: DomainName?
        /// A zone that would be removed with the changes.
        package var formerApex: DomainName?
        /// The changes put back what was there, which may have been waiting for its zone.
        package var allowsOutsideZones = false

        package init(
            zone: DomainName? = nil, newApex: DomainName? = nil, formerApex: DomainName? = nil
        ) {
            self.zone = zone
            self.newApex = newApex
            self.formerApex = formerApex
        }
    }

    /// Prepares to check `changes` against the present `zones`.
    package init(_ changes: Changes, in zones: ZoneSet, scope: Scope = Scope()) {
        self.zones = zones
        self.changes = changes
        self.scope = scope
        typesByName = Dictionary(grouping: changes.keys, by: \.owner).mapValues { $0.map(\.type) }
    }

    /// Everything that is wrong, sorted by owner and type.
    package func errors() -> [RecordFinding] {
        var findings: [RecordFinding] = []
        for (name, types) in typesByName {
            let home = apex(of: name)
            let holders = types.map { holder(of: RecordSetKey(owner: name, type: $0), home) }
            for (type, holder) in zip(types, holders) {
                let key = RecordSetKey(owner: name, type: type)
                guard let set = changes[key] ?? nil else { continue }
                findings += objections(to: set, in: holder, home).map { RecordFinding($0, at: key) }
            }
            for holder in Set(holders) { findings += objections(at: name, in: holder, home) }
        }
        if let newApex = scope.newApex, isRedirected(newApex) {
            let key = RecordSetKey(owner: newApex, type: .ns)
            findings.append(RecordFinding(.belowRedirection, at: key))
        }
        // A set that only moves into the new zone is no change, and was not checked above.
        if let newApex = scope.newApex, zones.rules.replay.refusesAliasAtNewApex,
            typesByName[newApex] == nil, types(at: newApex).contains(.cname)
        {
            findings.append(RecordFinding(.aliasAtApex, at: .init(owner: newApex, type: .cname)))
        }
        return findings.sorted { $0.key < $1.key }
    }

    /// All warnings, sorted by owner and type.
    package func warnings() -> [RecordFinding] {
        var findings: [RecordFinding] = []
        if let newApex = scope.newApex {
            let key = RecordSetKey(owner: newApex, type: .soa)
            if newApex.isAskedByMulticast {
                findings.append(RecordFinding(.askedByMulticast, at: key))
            }
            if newApex.isPublicTopLevel { findings.append(RecordFinding(.publicTopLevel, at: key)) }
        }
        for (key, set) in changes {
            // Delegations in an outer zone are checked for errors only.
            guard let set, !isAtCut(key) else { continue }
            if division(above: key.owner, of: .ns) != nil, key.type != .a, key.type != .aaaa {
                findings.append(RecordFinding(.belowDelegation, at: key))
            }
            if drivesOutHost(set) { findings.append(RecordFinding(.hostName, at: key)) }
            if isNoHostName(key) { findings.append(RecordFinding(.noHostName, at: key)) }
            findings += Set(set.data.compactMap { remark(on: $0, of: key) })
                .map { RecordFinding($0, at: key) }
        }
        return findings.sorted { ($0.key, $0.description) < ($1.key, $1.description) }
    }
}

// MARK: - Errors

extension ZoneAudit {
    /// The errors in one record set, regardless of the other sets at its name.
    ///
    /// - Parameter holder: the zone that the set is changed in.
    /// - Parameter home: the innermost zone that holds the name.
    private func objections(
        to set: RecordSet, in holder: DomainName?, _ home: DomainName?
    ) -> [RecordFinding.Kind] {
        let key = set.key
        var kinds: [RecordFinding.Kind] = []
        if home == nil, !scope.allowsOutsideZones { kinds.append(.outsideZones) }
        if key.type == .soa { kinds.append(.authority) }
        if key.type.isForSigning { kinds.append(.forSigning) }
        if key.type.isForMessages { kinds.append(.forMessages) }
        if key.type == .ds, holder == key.owner { kinds.append(.signerAtApex) }
        if let home, let holder, home != holder, !isDelegation(key, of: home, in: holder) {
            kinds.append(.ofInnerZone("\(home)"))
        }
        if key.type == .cname || key.type == .dname, set.data.count > 1 {
            kinds.append(.several(key.type))
        }
        if key.type.isDivision, key.owner.isWildcard { kinds.append(.wildcardDivision) }
        let octets = set.answerOctets
        if octets > Self.setOctetsLimit { kinds.append(.tooLarge(octets: octets)) }
        return kinds
    }

    /// The set may be part of an outer zone's delegation of an inner one.
    private func isDelegation(
        _ key: RecordSetKey, of inner: DomainName, in outer: DomainName
    ) -> Bool {
        switch key.type {
        case .a, .aaaa: true
        case .ns, .ds: key.owner == inner && inner.parent.flatMap(apex) == outer
        default: false
        }
    }

    /// What is wrong with a name as a whole, in one zone.
    private func objections(
        at name: DomainName, in holder: DomainName?, _ home: DomainName?
    ) -> [RecordFinding] {
        let types = holder == home ? types(at: name) : cutTypes(at: name, in: holder)
        guard let first = types.first else { return [] }
        var findings: [RecordFinding] = []
        let isApex = holder == name
        if types.contains(.cname) {
            let key = RecordSetKey(owner: name, type: .cname)
            if isApex { findings.append(RecordFinding(.aliasAtApex, at: key)) }
            if types.count > 1 { findings.append(RecordFinding(.aliasNotAlone, at: key)) }
        }
        if types.contains(.dname) {
            let key = RecordSetKey(owner: name, type: .dname)
            if types.contains(.ns), !isApex {
                findings.append(RecordFinding(.redirectionBesideDelegation, at: key))
            }
            if changes[key] != nil, hasNames(below: name) {
                findings.append(RecordFinding(.redirectionAboveNames, at: key))
            }
        }
        if types.contains(.ds), !types.contains(.ns), home != name {
            findings.append(
                RecordFinding(.signerWithoutDelegation, at: .init(owner: name, type: .ds)))
        }
        if holder == home, division(above: name, of: .dname) != nil {
            findings.append(RecordFinding(.belowRedirection, at: .init(owner: name, type: first)))
        }
        return findings
    }

    /// A new zone would be delegated below a name that a DNAME of the zone around it answers for.
    private func isRedirected(_ newApex: DomainName) -> Bool {
        guard zones.rules.replay.separatesZones, let outer = zones.apex(of: newApex) else {
            return false
        }
        return zones.statics.divisions(above: newApex).contains { name in
            zones.apex(of: name) == outer && staticSet(.init(owner: name, type: .dname)) != nil
        }
    }

    /// There are static records below a name in the same zone, or there is a zone below it.
    private func hasNames(below name: DomainName) -> Bool {
        let apex = apex(of: name)
        let isBelow = { (other: DomainName) in
            other != name && other.isAtOrBelow(name) && self.apex(of: other) == apex
                && !self.types(at: other).isEmpty
        }
        let isInside = { (inner: DomainName) in
            inner != apex && inner.isAtOrBelow(name) && self.zones.rules.replay.separatesZones
        }
        return typesByName.keys.contains(where: isBelow)
            || zones.statics.owners(below: [name]).contains(where: isBelow)
            || zones.zones.keys.contains(where: isInside)
    }
}

// MARK: - Warnings

extension ZoneAudit {
    /// Whether the set would replace a record that pipam generates for a host or name server.
    private func drivesOutHost(_ set: RecordSet) -> Bool {
        FixedRecords.types.contains { type in
            let key = RecordSetKey(owner: set.key.owner, type: type)
            guard type != .ns, let fixed = zones.fixed.sets[key] else { return false }
            return set.key.type == .cname || set.key == key && set.data != fixed.data
        }
    }

    /// Whether an A, AAAA, CNAME or MX owner is an invalid host name, such as "#www" or
    /// "http://www". Underscores are allowed for services; non-ASCII letters are reported where the
    /// text is read.
    private func isNoHostName(_ key: RecordSetKey) -> Bool {
        [.a, .aaaa, .cname, .mx].contains(key.type)
            && !key.owner.labels.allSatisfy { label in
                label.elementsEqual("*".utf8)
                    || label.allSatisfy {
                        $0.isLetterOrDigit || "-_".utf8.contains($0) || $0 > 0x7F
                    }
            }
    }

    /// Following the alias leads back to it.
    private func isCircular(_ alias: DomainName, to target: DomainName) -> Bool {
        var name = target
        for _ in 0..<Self.aliasLimit where name != alias {
            guard
                let next = set(.init(owner: name, type: .cname))?.data.first.flatMap({
                    DomainName(wire: $0)
                })
            else { return false }
            name = next
        }
        return name == alias
    }

    /// A warning about the target of an NS, CNAME, MX or SRV record, such as that it does not
    /// exist.
    private func remark(on data: [UInt8], of key: RecordSetKey) -> RecordFinding.Kind? {
        guard let target = key.type.target(of: data), target != .root else { return nil }
        guard let apex = apex(of: target) else {
            // Nobody asks for the address of a reverse name, or of one such as _acme-challenge.
            let isHostAlias =
                key.type == .cname
                && !key.owner.labels.contains { label in
                    label.first == UInt8(ascii: "_") || label.elementsEqual("in-addr".utf8)
                        || label.elementsEqual("ip6".utf8)
                }
            return isHostAlias ? .targetElsewhere(target.description) : nil
        }
        if key.type == .cname, isCircular(key.owner, to: target) { return .circularAlias }
        // Only its own servers know what a delegated zone holds.
        let isDelegated = division(above: target, of: .ns) != nil || isDelegation(target)
        if isDelegated, key.type != .ns { return nil }
        let isAddressed = hasSet(target, .a) || hasSet(target, .aaaa)
        switch key.type {
        case .ns where isDelegated && !target.isAtOrBelow(key.owner): return nil
        case .ns where target.isAtOrBelow(key.owner) && apex != key.owner:
            return isAddressed ? nil : .glueMissing(target.description)
        case .ns, .mx, .srv:
            if hasSet(target, .cname) { return .targetIsAlias(target.description) }
            guard !isAddressed else { return nil }
            return exists(target)
                ? .targetWithoutAddress(target.description) : .targetMissing(target.description)
        default:
            return exists(target) ? nil : .targetMissing(target.description)
        }
    }

    /// There is such a set at the name, or at a wildcard that answers for it.
    private func hasSet(_ name: DomainName, _ type: RecordType) -> Bool {
        set(RecordSetKey(owner: answering(for: name), type: type)) != nil
    }

    /// Whether the name, or a wildcard that covers it, would have records after the changes.
    func exists(_ name: DomainName) -> Bool {
        let name = answering(for: name)
        return !types(at: name).isEmpty
            || [.a, .aaaa, .cname, .ptr, .ns].contains { set(.init(owner: name, type: $0)) != nil }
    }

    /// The name itself, or the wildcard next above it if there is nothing at the name.
    func answering(for name: DomainName) -> DomainName {
        let isThere = { (name: DomainName) in
            !self.types(at: name).isEmpty
                || [.a, .aaaa, .cname].contains { self.set(.init(owner: name, type: $0)) != nil }
        }
        guard !isThere(name) else { return name }
        for ancestor in name.ancestors {
            guard apex(of: ancestor) != nil else { break }
            let wildcard = DomainName(label: [UInt8(ascii: "*")], in: ancestor)
            if let wildcard, isThere(wildcard) { return wildcard }
            if isThere(ancestor) { break }
        }
        return name
    }
}

// MARK: - The zones with the changes

extension ZoneAudit {
    /// The record set as it would be after the changes.
    private func set(_ key: RecordSetKey) -> RecordSet? {
        if let changed = changes[key] { return changed }
        return zones.set(key)
    }

    /// The operator's record set as it would be after the changes.
    private func staticSet(_ key: RecordSetKey) -> RecordSet? {
        if let changed = changes[key], !isAtCut(key) { return changed }
        return zones.statics.sets[key]
    }

    /// The types of the operator's records at a name after the changes, sorted.
    private func types(at name: DomainName) -> [RecordType] {
        let kept = zones.statics.types(at: name)
        guard let changed = typesByName[name] else { return kept }
        return Set(kept + changed).filter { staticSet(.init(owner: name, type: $0)) != nil }
            .sorted()
    }

    /// The types of the operator's delegation records (NS, DS and glue) that an outer zone would
    /// have at a name after the changes.
    private func cutTypes(at name: DomainName, in outer: DomainName?) -> [RecordType] {
        guard let outer else { return [] }
        return [RecordType.a, .ns, .aaaa, .ds].filter { type in
            let key = RecordSetKey(owner: name, type: type)
            return (changes[key] ?? zones.statics.cuts[outer]?[key]) != nil
        }
    }

    /// A change is made in an outer zone, not in the innermost one that holds its name.
    private func isAtCut(_ key: RecordSetKey) -> Bool {
        guard zones.rules.replay.separatesZones, scope.zone != nil || key.type == .ds else {
            return false
        }
        let home = apex(of: key.owner)
        return holder(of: key, home) != home
    }

    /// The zone that a set is changed in.
    ///
    /// - Parameter home: the innermost zone that holds its name.
    private func holder(of key: RecordSetKey, _ home: DomainName?) -> DomainName? {
        guard zones.rules.replay.separatesZones, let home else { return home }
        if let zone = scope.zone { return home.isAtOrBelow(zone) ? zone : home }
        guard key.type == .ds, key.owner == home else { return home }
        return home.parent.flatMap(apex) ?? home
    }

    private func apex(of name: DomainName) -> DomainName? {
        var apex = zones.apex(of: name)
        if let present = apex, present == scope.formerApex { apex = zones.outerZone(of: present) }
        guard let newApex = scope.newApex, name.isAtOrBelow(newApex) else { return apex }
        return apex.map { $0.isAtOrBelow(newApex) ? $0 : newApex } ?? newApex
    }

    /// The nearest name above another one, within its zone, that has a set of this type: NS or
    /// DNAME.
    private func division(above name: DomainName, of type: RecordType) -> DomainName? {
        guard let apex = apex(of: name), name != apex else { return nil }
        return name.ancestors.prefix { $0.isAtOrBelow(apex) }.first { ancestor in
            staticSet(.init(owner: ancestor, type: type)) != nil
                && (type == .dname || ancestor != apex)
        }
    }

    func isDelegation(_ name: DomainName) -> Bool {
        apex(of: name) != name && staticSet(.init(owner: name, type: .ns)) != nil
    }
}

extension RecordType {
    /// The name that a record points at, if the type has one that should exist.
    package func target(of data: [UInt8]) -> DomainName? {
        switch self {
        case .ns, .cname: DomainName(wire: data)
        case .mx: DomainName(wire: data.dropFirst(2))
        case .srv: DomainName(wire: data.dropFirst(6))
        default: nil
        }
    }
}
