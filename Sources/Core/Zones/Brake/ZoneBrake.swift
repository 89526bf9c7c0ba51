package import Inventory
package import Planning
package import Records

/// A pending change of a record set, from `current` to `wanted`. Those in `ZoneBrake.held` are held
/// back by the mass-change limit (`Brake`).
package struct HeldSet: Hashable, Sendable {
    package let key: RecordSetKey
    /// The set that is published; `nil` if there is none. A new set is held only if another held
    /// one, such as a CNAME, excludes it.
    package let current: RecordSet?
    /// The set that there would be without the brake; `nil` if it would be removed.
    package internal(set) var wanted: RecordSet?
    /// Record data that cannot exempt this change from the brake as a newly seen address: it was
    /// already seen when the set was held, or comes from changed settings.
    package let known: [[UInt8]]
    /// Changed settings are the cause, not a guest.
    package let isFromSettings: Bool
    /// Whether the change is exempt from the brake (a "sighting"), typically because a guest was
    /// seen with another address. Never true of a held set.
    private(set) var isSighting = false

    /// Creates a change that is not exempt from the brake.
    package init(
        key: RecordSetKey, current: RecordSet?, wanted: RecordSet?,
        known: [[UInt8]] = [], isFromSettings: Bool = false
    ) {
        self.key = key
        self.current = current
        self.wanted = wanted
        self.known = known
        self.isFromSettings = isFromSettings
    }

    /// A copy of the change that is marked as exempt from the brake.
    var asSighting: HeldSet {
        var set = HeldSet(key: key, current: current, wanted: wanted)
        set.isSighting = true
        return set
    }

    /// Whether the brake counts the change: a removal or change that is not a sighting. A change of
    /// the TTL alone does not count, since only the operator can make it.
    var isCounted: Bool {
        guard let current, !isSighting else { return false }
        return current.data != wanted?.data
    }

    /// The set would be removed.
    var isRemoval: Bool { current != nil && wanted == nil }
}

/// What the brake holds in one zone, for people.
package struct HeldZone: Hashable, Sendable {
    package let apex: DomainName
    /// The held changes, sorted by key; at least one.
    package let sets: [HeldSet]
    package let reason: Brake.Reason
    /// Since when something has been held there, in seconds since 1970.
    package let sinceSeconds: UInt64
}

/// The brake's state for one zone: recent removals and changes, and those it holds back.
package struct ZoneBrake: Hashable, Sendable {
    /// How long held changes wait after a guest has got its address back.
    static let recoverySeconds: UInt64 = 600

    /// How many removals and changes were let through within the hour before 0.6.0.
    package internal(set) var window = Brake.Window()
    /// The guests that were let through within the hour.
    package internal(set) var passed = PassedGuests()
    /// The changes that are held back, keyed by owner and type.
    package private(set) var held: [RecordSetKey: HeldSet] = [:]
    /// Why sets are held; `nil` when none is.
    package internal(set) var reason: Brake.Reason?
    /// Since when something has been held, in seconds since 1970; 0 when nothing is.
    package internal(set) var sinceSeconds: UInt64 = 0
    /// The end of the grace period in which held changes stay held, however few they are, in
    /// seconds since 1970; `nil` unless guests are getting their addresses back.
    package internal(set) var recoveryEndSeconds: UInt64?

    // Kept up to date, so that a commit need not go through everything that is held.

    /// How many of the held changes remove or modify a record set.
    private(set) var counted = 0
    /// How many of the held changes remove a record set.
    private(set) var removals = 0
    /// How many of the removals and changes each guest has, by its name.
    private(set) var countedByGuest: [DomainName: Int] = [:]

    package init() {}

    /// Restores a brake from a snapshot.
    ///
    /// - Parameter held: the published sets; `ZoneSet.restore` finds out what is wanted in their
    ///   place.
    package init(
        window: Brake.Window, held: [HeldSet], reason: Brake.Reason?, sinceSeconds: UInt64,
        passed: PassedGuests = PassedGuests(), recoveryEndSeconds: UInt64? = nil
    ) {
        self.window = window
        self.passed = passed
        self.recoveryEndSeconds = recoveryEndSeconds
        self.reason = reason
        self.sinceSeconds = sinceSeconds
        for set in held {
            hold(set)
        }
    }

    var isEmpty: Bool { held.isEmpty && window.events.isEmpty && passed.changes.isEmpty }

    /// When held changes may next pass by themselves, in seconds since 1970.
    var nextChangeSeconds: UInt64? {
        [window.nextChangeSeconds, passed.nextChangeSeconds, recoveryEndSeconds]
            .compactMap(\.self).min()
    }

    /// How many distinct guests have a change that is held, or was let through within the hour.
    var guestCount: Int {
        let both =
            countedByGuest.count < passed.changes.count
            ? countedByGuest.keys.count { passed.changes[$0] != nil }
            : passed.changes.keys.count { countedByGuest[$0] != nil }
        return countedByGuest.count + passed.changes.count - both
    }

    /// How many new sets wait because a held one excludes them.
    var waiting: Int { held.count - counted }

    mutating func hold(_ set: HeldSet) {
        release(set.key)
        held[set.key] = set
        counted += set.isCounted ? 1 : 0
        removals += set.isRemoval ? 1 : 0
        if set.isCounted, let name = set.current?.hostName { countedByGuest[name, default: 0] += 1 }
    }

    mutating func release(_ key: RecordSetKey) {
        guard let set = held.removeValue(forKey: key) else { return }
        counted -= set.isCounted ? 1 : 0
        removals -= set.isRemoval ? 1 : 0
        guard set.isCounted, let name = set.current?.hostName else { return }
        countedByGuest[name] = countedByGuest[name].flatMap { $0 > 1 ? $0 - 1 : nil }
    }

    /// Removes everything that is held, and returns it.
    mutating func releaseAll() -> [HeldSet] {
        defer {
            held.removeAll()
            countedByGuest.removeAll()
            counted = 0
            removals = 0
            reason = nil
            sinceSeconds = 0
            recoveryEndSeconds = nil
        }
        return Array(held.values)
    }

    /// Counts the held guests as let through.
    mutating func countAsPassed(atSeconds now: UInt64) {
        for set in held.values where set.isCounted {
            guard let name = set.current?.hostName else { continue }
            passed.add(name, .init(atSeconds: now, isFromSettings: set.isFromSettings))
        }
    }

    /// Stops counting the guests that were seen again. If one regained an address while changes are
    /// held, restarts the grace period, so that the others have time to return too.
    mutating func recordReturns(_ changes: GuestChanges, atSeconds now: UInt64) {
        let isBack = changes.regainedNames.contains {
            countedByGuest[$0] != nil || passed.changes[$0] != nil
        }
        if isBack, reason != nil { recoveryEndSeconds = now &+ Self.recoverySeconds }
        for name in changes.seenNames { passed.forgive(name) }
    }

    /// Moves recorded times that lie after `now` back, after the clock was set back.
    mutating func turnClockBack(to now: UInt64) {
        window.turnClockBack(to: now)
        passed.turnClockBack(to: now)
        sinceSeconds = min(sinceSeconds, now)
        recoveryEndSeconds = recoveryEndSeconds.map { min($0, now &+ Self.recoverySeconds) }
    }

    /// Whether a published set that the brake keeps, of one of `types`, cannot coexist with `key`.
    func obstructs(_ key: RecordSetKey, among types: [RecordType]) -> Bool {
        guard !held.isEmpty else { return false }
        return types.contains { type in
            let other = RecordSetKey(owner: key.owner, type: type)
            return other.excludes(key) && held[other]?.current != nil
        }
    }
}

extension RecordSet {
    /// The name of the guest that the set is about: its owner, or what it points at. The brake
    /// distinguishes guests by it.
    package var hostName: DomainName {
        guard key.type == .ptr || key.type == .cname else { return key.owner }
        return data.first.flatMap { DomainName(wire: $0) } ?? key.owner
    }
}
