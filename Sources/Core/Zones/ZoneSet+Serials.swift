package import Inventory
package import Records

extension ZoneSet {
    /// Raises serials above those that others know, also of zones that do not exist yet.
    ///
    /// Returns the changes of existing zones. A signed zone changes when the leader has signed it.
    package mutating func goOn(
        above others: [DomainName: SerialNumber], atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        others.sorted { $0.key < $1.key }.compactMap { apex, other in
            // A zone that never existed has no serial to compare with.
            if let own = serials[apex], !other.isLater(than: own) { return nil }
            serials[apex] = other
            guard zones[apex] != nil else { return nil }
            guard !isServedSigned(apex) else {
                setSerial(other, of: apex)
                review([RecordSetKey(owner: apex, type: .soa)], in: apex)
                return nil
            }
            let authority = advance(apex, atSeconds: seconds)
            appendToJournal([], in: apex)
            review(authority.map(\.key), in: apex)
            return .updated(ZoneDifference(apex: apex, removed: [], changed: authority))
        }
    }

    /// Gives each zone its next serial, and `lead` more, whether it has changed or not. Secondaries
    /// then copy it whole. Zones that are served signed keep the serials that the leader signed.
    package mutating func skipSerials(by lead: UInt32 = 0, atSeconds seconds: UInt64) {
        for apex in Array(zones.keys) where !isServedSigned(apex) {
            let next = serials[apex, default: SerialNumber(0)].next(atSeconds: seconds)
            setSerial(SerialNumber(next.number &+ lead), of: apex)
            review([RecordSetKey(owner: apex, type: .soa)], in: apex)
            updateJournal(apex, since: nil)
        }
    }
}
