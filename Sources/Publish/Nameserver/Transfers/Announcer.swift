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
    /// Zones whose content is in doubt.
    private var withheld: Set<DomainName> = []
    /// The secondaries that do not get a zone, since they have a foreign copy of it.
    private(set) var held: [DomainName: Set<String>] = [:]

    /// Whether the listener is not told of a zone, as if it did not exist.
    func isWithheld(_ apex: DomainName) -> Bool { withheld.contains(apex) }

    /// Sets the listener, and reports the SOA sets of all zones that are not withheld.
    mutating func begin(_ listener: @escaping Listener) {
        self.listener = listener
        listener(authorities.filter { !isWithheld($0.key) }.mapValues(\.self))
    }

    /// Replaces the set of zones that are withheld.
    mutating func withhold(_ apexes: Set<DomainName>) {
        let former = self
        withheld = apexes
        announceDifferences(from: former)
    }

    /// Replaces `held`, and reports the zones again that a secondary may now copy.
    mutating func hold(_ new: [DomainName: Set<String>]) {
        let released = held.filter { !$1.isSubset(of: new[$0] ?? []) && !isWithheld($0) }
        held = new
        let announced = authorities.filter { released[$0.key] != nil }
        if !announced.isEmpty { listener?(announced.mapValues(\.self)) }
    }

    /// Reports newly withheld zones as gone, and released ones with their SOA.
    private func announceDifferences(from former: Announcer) {
        var announced: [DomainName: RecordSet?] = [:]
        for (apex, authority) in authorities where isWithheld(apex) != former.isWithheld(apex) {
            announced[apex] = .some(isWithheld(apex) ? nil : authority)
        }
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
            if !isWithheld(apex) { announced[apex] = .some(authority) }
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
