import Inventory
import Records
import Zones

/// Reports each zone's SOA to one listener as zones are published, to trigger NOTIFY.
struct Announcer {
    /// Called with the present SOA sets of zones; `nil` for a zone that is gone.
    typealias Listener = @Sendable ([DomainName: RecordSet?]) -> Void

    /// Each zone's current SOA set, keyed by apex.
    private var authorities: [DomainName: RecordSet] = [:]
    private var listener: Listener?
    /// Zones that the listener is not told of, as if they did not exist.
    private var withheld: Set<DomainName> = []

    /// Sets the listener, and reports the SOA sets of all zones that are not withheld.
    mutating func begin(_ listener: @escaping Listener) {
        self.listener = listener
        listener(authorities.filter { !withheld.contains($0.key) }.mapValues(\.self))
    }

    /// Replaces the set of withheld zones. Newly withheld ones are reported as gone, and released
    /// ones with their SOA.
    mutating func withhold(_ apexes: Set<DomainName>) {
        var announced: [DomainName: RecordSet?] = [:]
        for apex in apexes.symmetricDifference(withheld) {
            announced[apex] = .some(apexes.contains(apex) ? nil : authorities[apex])
        }
        withheld = apexes
        if !announced.isEmpty { listener?(announced) }
    }

    mutating func end() {
        listener = nil
    }

    mutating func announce(_ changes: [ZoneChange]) {
        var announced: [DomainName: RecordSet?] = [:]
        for change in changes {
            let apex = change.apex
            let authority: RecordSet?
            switch change {
            case .removed: authority = nil
            case .replaced(_, let sets): authority = sets.first { $0.isAuthority(of: apex) }
            case .drafted: continue
            case .updated(let difference), .signed(let difference):
                authority = difference.changed.first { $0.isAuthority(of: apex) }
            }
            authorities[apex] = authority
            if !withheld.contains(apex) { announced[apex] = .some(authority) }
        }
        listener?(announced)
    }
}

extension RecordSet {
    /// Whether this is the SOA set of the zone.
    fileprivate func isAuthority(of apex: DomainName) -> Bool {
        key.type == .soa && key.owner == apex
    }
}
