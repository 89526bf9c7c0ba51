package import Inventory
import Records

// Zones out of a backup replace those that a new cluster has served so far.

extension ZoneSet {
    /// Added to the serials in a backup, since secondaries may have later ones from changes after
    /// it. It is enough for ten changes a second during a day.
    private static let serialsOfADay: UInt32 = 864_000

    /// Drops all signatures, which may have expired, and installs the same keys re-encrypted.
    package mutating func signAnew(by keys: [DomainName: [ZoneKey]]) {
        for (apex, zone) in signed {
            signed[apex] = SignedZone(
                policy: zone.policy, keys: keys[apex] ?? zone.keys, caches: zone.caches)
            openAll(of: apex)
        }
    }

    /// Prepares zones restored from a backup to replace `former`: raises their serials above any
    /// that secondaries may have of either.
    ///
    /// Returns the changes for those who have `former`.
    package mutating func succeed(_ former: ZoneSet, atSeconds seconds: UInt64) -> [ZoneChange] {
        serials = serials.mapValues { serial in
            SerialNumber(serial.next(atSeconds: seconds).number &+ Self.serialsOfADay)
        }
        serials.merge(former.serials) { own, other in other.isLater(than: own) ? other : own }
        journals = [:]
        return Set(former.zones.keys).union(zones.keys).sorted().map { apex in
            guard zones[apex] != nil else { return .removed(apex: apex) }
            // A repeated restore does not serve the zone unsigned for a moment.
            if former.isServedSigned(apex), let serial = former.serials[apex] {
                signed[apex] = former.signed[apex]
                journals[apex] = former.journals[apex]
                setSerial(serial, of: apex)
                openAll(of: apex)
                return draft(apex, since: former.zones[apex])
            }
            // The leader detects by these two whether its signer is out of date.
            if let begun = former.signed[apex] {
                signed[apex]?.version = begun.version + 1
                signed[apex]?.round = begun.round + 1
            }
            _ = advance(apex, atSeconds: seconds)
            updateJournal(apex, since: nil)
            openAll(of: apex)
            return .replaced(apex: apex, sets: zones[apex]?.allSets ?? [])
        }
    }
}
