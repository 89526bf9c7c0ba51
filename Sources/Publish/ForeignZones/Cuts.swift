package import Inventory
package import Planning
package import Records

/// The zone cuts in a provider's zone, below which names are answered elsewhere: NS sets below the
/// apex delegate (RFC 1034 section 4.2.1), DNAME redirects (RFC 6672 section 2.4).
package struct Cuts: Sendable {
    private enum Kind { case delegation, redirection }

    package let apex: DomainName
    private var points: [DomainName: Kind] = [:]
    /// The name servers of delegations, by the delegated name.
    private var hosts: [DomainName: [DomainName]] = [:]
    /// Names whose record sets were all noted.
    private var known: Set<DomainName> = []
    /// All record sets of the zone were noted.
    private var isComplete = false
    /// When collecting began.
    private let begin: ContinuousClock.Instant

    /// How long the cuts are used before they are read again. Delegations are rare, and reading
    /// them with each change would cost more than the change.
    package static let lifetime: Duration = .seconds(600)

    package init(apex: DomainName, now: ContinuousClock.Instant) {
        self.apex = apex
        begin = now
    }

    /// Whether the cuts are older than `lifetime` and have to be read again.
    package func isOutdated(now: ContinuousClock.Instant) -> Bool { now - begin > Self.lifetime }

    /// Forgets what is known of these names. Called before they are read again.
    package mutating func forget(_ names: some Sequence<DomainName>) {
        for name in names {
            points[name] = nil
            hosts[name] = nil
            known.remove(name)
        }
    }

    /// Records the cut that an NS or DNAME set makes. A name with NS and DNAME records is
    /// delegated: a server looks for NS first (RFC 1034 section 4.3.2, RFC 6672 section 3.2).
    ///
    /// - Parameter names: the name servers of an NS record set.
    package mutating func recordSet(_ key: RecordSetKey, hosts names: [DomainName] = []) {
        if key.type == .ns, key.owner != apex {
            points[key.owner] = .delegation
            hosts[key.owner] = names
        } else if key.type == .dname, points[key.owner] == nil {
            points[key.owner] = .redirection
        }
    }

    /// Marks these names as known, once all their record sets were passed to `recordSet`.
    package mutating func finish(_ names: some Sequence<DomainName>) { known.formUnion(names) }

    /// Marks the whole zone as known, once all its record sets were passed to `recordSet`.
    package mutating func finishAll() { isComplete = true }

    /// The ancestors of `name` that have to be read to know whether a cut is above it.
    package func unknownAncestors(of name: DomainName) -> [DomainName] {
        guard !isComplete else { return [] }
        var names = name.ancestors.prefix { $0 != apex && $0.isAtOrBelow(apex) }
            .filter { !known.contains($0) }
        if !known.contains(apex), name != apex { names.append(apex) }
        return names
    }

    /// Why a record set at a name would not be served; `nil` if it would.
    package func objection(to name: DomainName) -> String? {
        guard !points.isEmpty else { return nil }
        for point in name.selfAndAncestors.prefix(while: { $0.isAtOrBelow(apex) }) {
            switch points[point] {
            case .delegation:
                return "\(point) is delegated by NS records in \(apex), so \(name) would not be "
                    + "served from there; publish it in the zone \(point), or remove the NS records"
            case .redirection where point != name:
                return "\(point) has a DNAME record, which redirects all names below it; delete "
                    + "that, or rename the guest"
            case .redirection, nil: break
            }
        }
        return nil
    }

    /// The entries without glue, the addresses of a delegated zone's name servers (RFC 9471 section
    /// 2). Glue stays, whoever wrote it, or nobody could find the delegated zone.
    package func withoutGlue(
        _ entries: [RecordSetKey: FoundEntry<RecordSet>]
    ) -> [RecordSetKey: FoundEntry<RecordSet>] {
        let hosts = Set(hosts.values.joined())
        guard !hosts.isEmpty else { return entries }
        var entries = entries
        for host in hosts where objection(to: host) != nil {
            for type in [RecordType.a, .aaaa] {
                entries[RecordSetKey(owner: host, type: type)] = nil
            }
        }
        return entries
    }
}
