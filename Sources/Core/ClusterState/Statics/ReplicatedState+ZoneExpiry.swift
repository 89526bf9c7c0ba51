import Inventory
import Zones

// Static zones that end at a given time, such as one that redirects a former domain's names to the
// present ones.

extension ReplicatedState {
    /// The static zone that ends next, and when, in seconds since 1970.
    var nextZoneExpiry: (seconds: UInt64, apex: DomainName)? {
        zones.statics.zones.compactMap { apex, zone in
            zone.endsAtSeconds.map { (seconds: $0, apex: apex) }
        }.min { ($0.seconds, $0.apex) < ($1.seconds, $1.apex) }
    }

    /// Removes a zone whose end has come, as if the operator did: it can be undone. If the settings
    /// name the zone by now, it stays with its static records.
    mutating func expireZone(_ apex: DomainName) -> CommandResult {
        guard !zones.isStaticZone(apex) else {
            return apply(ZoneRemoval(apex, withRecords: true), by: nil)
        }
        var zone = zones.statics.zones[apex]
        zone?.endsAtSeconds = nil
        zones.setStaticZone(zone, at: apex)
        staticIndex.version = index
        return (.done, [])
    }
}
