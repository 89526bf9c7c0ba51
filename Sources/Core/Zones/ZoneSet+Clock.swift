extension ZoneSet {
    /// Clamps the times of brakes and keys to `now`. The leader checks all signatures again.
    package mutating func turnClockBack(to now: UInt64) {
        for apex in brakes.keys { brakes[apex]?.turnClockBack(to: now) }
        for apex in signed.keys {
            guard let policy = signed[apex]?.policy, var keys = signed[apex]?.keys else { continue }
            for place in keys.indices {
                keys[place].stageSinceSeconds = min(keys[place].stageSinceSeconds, now)
                keys[place].parentSinceSeconds = min(keys[place].parentSinceSeconds, now)
            }
            sign(apex, policy, by: keys)
            // No cache keeps a set for longer than its signature is valid.
            signed[apex]?.caches?.limit(toSeconds: now + UInt64(policy.signatureSeconds))
        }
    }
}
