import Inventory
import Planning
import Records

// The brake in our own zones. It counts the guests whose record sets are removed or changed, zone
// by zone. If they are too many, all of them are held: the zone keeps
// its records, and only additions pass. Every commit judges anew what is held, and lets through all
// of it or none.

// MARK: - What is held

extension ZoneSet {
    /// What the brake holds, zone by zone, sorted by name.
    package var held: [HeldZone] {
        brakes.sorted { $0.key < $1.key }.compactMap { apex, brake in
            brake.reason.map { reason in
                HeldZone(
                    apex: apex, sets: brake.held.values.sorted { $0.key < $1.key },
                    reason: reason, sinceSeconds: brake.sinceSeconds)
            }
        }
    }

    /// When the brake may next release held changes by itself, in seconds since 1970.
    package var nextDueSeconds: UInt64? {
        brakes.values.lazy.filter { !$0.held.isEmpty }.compactMap(\.nextChangeSeconds).min()
    }

    /// Lets through everything that is held, and forgets what was counted within the hour.
    package mutating func releaseBrake(atSeconds seconds: UInt64) -> [ZoneChange] {
        defer { brakes = [:] }
        origins = ChangeOrigins()
        return update(Set(brakes.keys), atSeconds: seconds) { zones, apex in
            zones.brakes[apex]?.releaseAll() ?? []
        }
    }

    /// The record set as it would be if the brake held back no change.
    func intendedSet(_ key: RecordSetKey) -> RecordSet? {
        guard let apex = apex(of: key.owner) else { return nil }
        if let held = brakes[apex]?.held[key] { return held.wanted }
        return zones[apex]?.set(key)
    }

    /// Whether a guest's claim was granted but is not published yet, because the brake holds it.
    func isBraked(_ claim: Publication.Claim) -> Bool {
        let type = claim.address?.address.recordType ?? .cname
        let key = RecordSetKey(owner: claim.name, type: type)
        guard let held = apex(of: key.owner).flatMap({ brakes[$0]?.held[key] }) else {
            return false
        }
        let data = claim.address?.address.octets ?? claim.target?.wire ?? []
        return held.wanted?.data.contains(data) ?? false
            && !(held.current?.data.contains(data) ?? false)
    }
}

// MARK: - Commits

extension ZoneSet {
    /// Tells each brake which guests were seen since the last commit.
    mutating func reportReturnsToBrakes(atSeconds seconds: UInt64) {
        guard !guestChanges.seenNames.isEmpty else { return }
        for apex in Array(brakes.keys) {
            brakes[apex]?.recordReturns(guestChanges, atSeconds: seconds)
            if brakes[apex]?.isEmpty == true { brakes[apex] = nil }
        }
    }

    /// Passes one zone's pending changes through the brake, which holds them if they are too many.
    ///
    /// - Parameter touched: every set that may have changed since the last time.
    /// - Parameter isOperators: the operator caused the changes, which the brake lets through
    ///   uncounted.
    ///
    /// Returns the changes to make.
    mutating func settle(
        _ apex: DomainName, _ touched: [HeldSet], isOperators: Bool, atSeconds seconds: UInt64
    ) -> [HeldSet] {
        // Removed from `brakes` meanwhile: a second reference would have everything held copied.
        var brake = brakes.removeValue(forKey: apex) ?? ZoneBrake()
        for set in touched {
            brake.release(set.key)
        }
        let open = touched.filter { $0.current != $0.wanted }
        for set in open where set.isCounted && !isOperators {
            brake.hold(set)
        }
        var steps: [HeldSet] = []
        for set in open where !set.isCounted || isOperators {
            // The operator's own sets have displaced what they exclude; those of keys have not.
            let mayWait = !isOperators || !isOwn(set.key)
            if set.current == nil, mayWait, brake.obstructs(set.key, among: KeyedRecords.types) {
                brake.hold(set)
            } else {
                steps.append(set)
            }
        }
        let additions = steps.count { $0.current == nil } + brake.waiting
        let moved = steps.count { $0.isSighting && $0.wanted == nil }
        let count = guestSetCount(apex) - brake.removals - moved + additions
        if !judge(&brake, of: apex, resultingIn: count, atSeconds: seconds) {
            steps += brake.releaseAll()
        }
        brakes[apex] = brake.isEmpty ? nil : brake
        return steps
    }

    /// Returns `true` if the zone's held changes must stay held. Otherwise counts them as passed.
    ///
    /// - Parameter count: how many guests' sets the zone would have if nothing were held.
    private func judge(
        _ brake: inout ZoneBrake, of apex: DomainName, resultingIn count: Int,
        atSeconds seconds: UInt64
    ) -> Bool {
        brake.window.prune(atSeconds: seconds)
        brake.passed.prune(atSeconds: seconds)
        if (brake.recoveryEndSeconds ?? .max) <= seconds { brake.recoveryEndSeconds = nil }
        if let reason = objection(to: brake, of: apex, resultingIn: count, atSeconds: seconds) {
            if brake.reason == nil { brake.sinceSeconds = seconds }
            brake.reason = reason
            return true
        }
        brake.countAsPassed(atSeconds: seconds)
        return false
    }

    /// Why the zone's held changes may not pass; `nil` if they may. `count` is as for `judge`.
    private func objection(
        to brake: ZoneBrake, of apex: DomainName, resultingIn count: Int, atSeconds seconds: UInt64
    ) -> Brake.Reason? {
        guard brake.counted > 0 else { return nil }
        let recent = brake.window.count(atSeconds: seconds)
        let held = brake.countedByGuest.count
        let entries = guestCount(apex, with: brake)
        // One guest may be the last to go.
        let mayEmpty = held == 1
        let reason = settings.brake.objection(
            asked: brake.guestCount, recent: recent, entries: entries + recent,
            remaining: brake.removals > 0 && !mayEmpty ? max(0, count - keyedCount(in: apex)) : 1)
        return switch reason {
        // Snapshots keep no more than these numbers.
        case .tooMany(let asked, let entries, let allowed, _)?:
            .tooMany(asked: asked, entries: entries, allowed: allowed)
        case .wouldEmpty(let entries)?: .wouldEmpty(entries: entries - brake.guestCount + held)
        case .recovering?, nil: brake.recoveryEndSeconds == nil ? nil : .recovering(waiting: held)
        }
    }

    /// Changes the sets of one zone; a zone that changes gets its next serial.
    mutating func update(
        _ apex: DomainName, with steps: [HeldSet], atSeconds seconds: UInt64
    ) -> [ZoneChange] {
        var removed: [RecordSetKey] = []
        var changed: [RecordSet] = []
        var journal: [ZoneJournal.Change] = []
        for step in steps.sorted(by: { $0.key < $1.key }) {
            let former = zones[apex]?.set(step.key)
            guard zones[apex]?.replace(step.key, with: step.wanted) ?? false else { continue }
            journal.append(ZoneJournal.Change(former: former, present: step.wanted))
            if let set = step.wanted {
                changed.append(set)
            } else {
                removed.append(step.key)
            }
        }
        guard !removed.isEmpty || !changed.isEmpty else { return [] }
        let isDraft = isServedSigned(apex)
        if !isDraft {
            changed += advance(apex, atSeconds: seconds)
            appendToJournal(journal, in: apex)
        }
        if signed[apex] != nil { review(changed.map(\.key) + removed, in: apex) }
        let difference = ZoneDifference(
            apex: apex, removed: removed.sorted(), changed: changed.sorted { $0.key < $1.key },
            former: journal.compactMap(\.former))
        return [isDraft ? .drafted(difference) : .updated(difference)]
    }

    /// The most sets of a zone that a commit goes through to count its guests.
    private static let countedSetLimit = 4_000

    /// How many guests have sets in a zone, those that the brake counts included. For a larger
    /// zone, where the brake's count decides and not its share, an estimate.
    private func guestCount(_ apex: DomainName, with brake: ZoneBrake) -> Int {
        guard let zone = zones[apex], zone.count <= Self.countedSetLimit else {
            return max(min(guestSetCount(apex), index.guestCount), brake.guestCount)
        }
        let sets = zone.sets.lazy.filter {
            RecordType.published.contains($0.key.type) && !isOwn($0.key) && !isKeyed($0)
                && !hasPlaceholder($0.key)
        }
        return Set(sets.map(\.hostName)).union(brake.countedByGuest.keys)
            .union(brake.passed.changes.keys).count
    }

    /// How many sets of guests are in a zone.
    private func guestSetCount(_ apex: DomainName) -> Int {
        (zones[apex]?.count ?? 0) - (fixedCounts[apex] ?? 0) - (placeholders[apex]?.count ?? 0)
    }
}

// MARK: - Rebuilt zones

extension ZoneSet {
    /// After zones were rebuilt, puts back their former records if too much would go or change.
    ///
    /// The brake ignores what the operator does: a zone that left the settings, other TTLs, and a
    /// name that now belongs to a host, a name server, a zone or a static record.
    mutating func hold(
        since before: [DomainName: Zone], fixedNames: Set<DomainName>, isOperators: Bool,
        atSeconds seconds: UInt64
    ) {
        var losses: [DomainName: [HeldSet]] = [:]
        for (apex, zone) in before {
            guard let rebuilt = zones[apex] else { continue }
            for set in zone.sets.sets(differentFrom: rebuilt.sets)
            where !fixedNames.contains(set.key.owner) {
                guard obstacle(at: set.key.owner, to: set.key.type) == nil,
                    let home = self.apex(of: set.key.owner)
                else { continue }
                let former = brakes[home]?.held[set.key]
                guard !isOperators || former != nil, !origins.sightings.contains(set.key),
                    !isKeyed(set)
                else { continue }
                let loss = loss(of: set, in: home, heldAs: former)
                if loss.isCounted { losses[home, default: []].append(loss) }
            }
        }
        let former = brakes
        brakes = [:]
        for apex in zones.keys.sorted() {
            var brake = former[apex] ?? ZoneBrake()
            let kept = (brake.reason, brake.sinceSeconds, brake.recoveryEndSeconds)
            _ = brake.releaseAll()
            (brake.reason, brake.sinceSeconds, brake.recoveryEndSeconds) = kept
            for loss in losses[apex] ?? [] {
                brake.hold(loss)
            }
            if judge(&brake, of: apex, resultingIn: guestSetCount(apex), atSeconds: seconds) {
                restore(apex, &brake)
            } else {
                _ = brake.releaseAll()
            }
            brakes[apex] = brake.isEmpty ? nil : brake
        }
    }

    /// Describes for the brake how a set changes in a rebuilt zone. Unless the same change was held
    /// before, it is attributed to the settings, and its new data cannot exempt it later.
    private func loss(of set: RecordSet, in apex: DomainName, heldAs former: HeldSet?) -> HeldSet {
        let wanted = zones[apex]?.set(set.key)
        let isSame = former.map { $0.wanted?.data == wanted?.data } ?? false
        return HeldSet(
            key: set.key, current: set, wanted: wanted,
            known: isSame ? former?.known ?? [] : wanted?.data ?? [],
            isFromSettings: isSame ? former?.isFromSettings ?? false : true)
    }

    /// Puts the held sets back in their place, and removes those that they exclude.
    private mutating func restore(_ apex: DomainName, _ brake: inout ZoneBrake) {
        for set in brake.held.values.sorted(by: { $0.key < $1.key }) {
            _ = zones[apex]?.replace(set.key, with: set.current)
            for type in KeyedRecords.types {
                let other = RecordSetKey(owner: set.key.owner, type: type)
                guard set.current != nil, set.key.excludes(other), brake.held[other] == nil,
                    let wanted = zones[apex]?.set(other)
                else { continue }
                brake.hold(HeldSet(key: other, current: nil, wanted: wanted))
                _ = zones[apex]?.replace(other, with: nil)
            }
        }
    }

    /// Puts back the held sets of a snapshot.
    mutating func restore(_ saved: [DomainName: ZoneBrake]) {
        brakes = [:]
        for (apex, saved) in saved where zones[apex] != nil {
            var brake = saved
            for var set in saved.held.values {
                set.wanted = zones[apex]?.set(set.key)
                if set.wanted == set.current {
                    brake.release(set.key)
                } else {
                    brake.hold(set)
                }
            }
            for set in brake.held.values {
                _ = zones[apex]?.replace(set.key, with: set.current)
            }
            if brake.held.isEmpty { _ = brake.releaseAll() }
            brakes[apex] = brake.isEmpty ? nil : brake
        }
    }
}
