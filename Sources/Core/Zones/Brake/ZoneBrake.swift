package import Inventory
package import Planning
package import Records

/// A change of a record set; in `ZoneBrake.held`, one that the brake keeps from being made.
package struct HeldSet: Hashable, Sendable {
    package let key: RecordSetKey
    /// The set that is published; `nil` if there is none. A new set is held only if another held
    /// one, such as a CNAME, excludes it.
    package let current: RecordSet?
    /// The set that there would be without the brake; `nil` if it would be removed.
    package internal(set) var wanted: RecordSet?
    /// Data in `wanted` that no longer counts as a sighting: it was seen when the set was held, or
    /// follows from changed settings. Empty at level 1.
    package let known: [[UInt8]]
    /// Changed settings are the cause, not a guest.
    package let isFromSettings: Bool
    /// The change follows from a guest seen with another address. Never true of a held set.
    private(set) var isSighting = false

    /// A change that is not a sighting.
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

    /// The same change as a sighting, which the brake lets through.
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
    /// Removals and changes that were let through within the hour.
    package internal(set) var window = Brake.Window()
    /// The changes that are held back, keyed by owner and type.
    package private(set) var held: [RecordSetKey: HeldSet] = [:]
    /// Why sets are held; `nil` when none is.
    package internal(set) var reason: Brake.Reason?
    /// Since when something has been held, in seconds since 1970; 0 when nothing is.
    package internal(set) var sinceSeconds: UInt64 = 0

    // Kept up to date, so that a commit need not go through everything that is held.

    /// Removals and changes among `held`.
    private(set) var counted = 0
    /// Removals among `held`.
    private(set) var removals = 0
    /// How many of the removals and changes each guest has, by its name.
    private(set) var countedByGuest: [DomainName: Int] = [:]

    package init() {}

    /// Restores a brake from a snapshot.
    ///
    /// - `held`: the published sets; `ZoneSet.restore` finds out what is wanted in their place.
    package init(
        window: Brake.Window, held: [HeldSet], reason: Brake.Reason?, sinceSeconds: UInt64
    ) {
        self.window = window
        self.reason = reason
        self.sinceSeconds = sinceSeconds
        for set in held {
            hold(set)
        }
    }

    var isEmpty: Bool { held.isEmpty && window.events.isEmpty }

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
            (counted, removals, reason, sinceSeconds) = (0, 0, nil, 0)
        }
        return Array(held.values)
    }

    /// A held set of one of the types excludes this one.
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
