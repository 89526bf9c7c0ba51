package import Inventory
import Records
package import Zones

/// Which DS record the parent of a signed zone should get, and when. It needs only the replicated
/// state, so every node can tell.
package struct ParentSchedule {
    private let apex: DomainName
    private let zone: SignedZone
    private let seconds: UInt64

    /// The schedule of a zone at a time, in seconds since 1970.
    package init(_ apex: DomainName, _ zone: SignedZone, atSeconds seconds: UInt64) {
        self.apex = apex
        self.zone = zone
        self.seconds = seconds
    }

    /// The new key whose rollover waits until the parent has its DS record; `nil` if none does.
    package var awaitedKey: ZoneKey? {
        zone.keys.first { $0.stage == .published && isDue($0) }
    }

    /// The key whose DS record the parent should get now: a new one, or else the zone's first.
    package var dueKey: ZoneKey? {
        let isRolling = zone.keys.contains { $0.role.signsKeys && $0.stage != .active }
        return isRolling ? awaitedKey : zone.keys.first(where: isDue)
    }

    /// From when the parent may have a key's DS record, in seconds since 1970. Earlier, resolvers
    /// may still have the zone unsigned or without the key, and would reject it. `nil` if the time
    /// is not known yet, or the key is not for the parent.
    package func readySeconds(of key: ZoneKey) -> UInt64? {
        guard zone.isServed, !zone.policy.isLeaving, key.role.signsKeys else { return nil }
        switch key.stage {
        case .published:
            let keySet = zone.sets[RecordSetKey(owner: apex, type: .dnskey)]
            guard keySet?.listedTags.contains(key.tag) == true else { return nil }
            let known = caches(longestTTLSeconds: 0).knownSeconds(of: key, zone.policy)
            let isFirst = zone.keys.allSatisfy { $0.parentSinceSeconds == 0 }
            return isFirst ? max(known, signedSeconds) : known
        case .active: return signedSeconds
        case .presigning, .retired, .fading: return nil
        }
    }

    /// When no resolver has the zone unsigned any more.
    private var signedSeconds: UInt64 {
        let ttls = zone.sets.lazy.map(\.ttlSeconds)
        return caches(longestTTLSeconds: ttls.max() ?? 0).signedSeconds(zone.policy)
    }

    private func isDue(_ key: ZoneKey) -> Bool {
        guard key.parentSinceSeconds == 0, let ready = readySeconds(of: key) else { return false }
        return ready <= seconds
    }

    private func caches(longestTTLSeconds: @autoclosure () -> UInt32) -> CacheHorizon {
        zone.caches
            ?? .assumed(
                apex, zone.policy, zone.keys, published: zone.sets.byKey,
                longestTTLSeconds: longestTTLSeconds(), atSeconds: seconds)
    }
}
