package import Inventory
import Planning

/// The guests of a zone whose removal or change the brake has let through within the hour. Each
/// counts once.
package struct PassedGuests: Hashable, Sendable {
    /// The last change of one guest.
    package struct Change: Hashable, Sendable {
        /// When it passed, in seconds since 1970.
        package var atSeconds: UInt64
        /// Changed settings were a cause, so that it still counts when the guest is seen again.
        package var isFromSettings: Bool

        package init(atSeconds: UInt64, isFromSettings: Bool) {
            self.atSeconds = atSeconds
            self.isFromSettings = isFromSettings
        }

        fileprivate var endSeconds: UInt64 {
            min(atSeconds, .max - Brake.windowSeconds) + Brake.windowSeconds
        }
    }

    /// The changes, keyed by the guest's name.
    package private(set) var changes: [DomainName: Change] = [:]
    /// How many changes expire at each time, so that a commit need not scan all of them.
    private var ends: [UInt64: Int] = [:]

    package init() {}

    /// When the next guest stops counting, in seconds since 1970; `nil` if none counts.
    var nextChangeSeconds: UInt64? { ends.keys.min() }

    /// Counts a guest for another hour.
    package mutating func add(_ name: DomainName, _ change: Change) {
        var change = change
        if remove(name)?.isFromSettings == true { change.isFromSettings = true }
        changes[name] = change
        ends[change.endSeconds, default: 0] += 1
    }

    /// Stops counting a guest that was seen again, unless new settings caused its change.
    mutating func forgive(_ name: DomainName) {
        if changes[name]?.isFromSettings == false { remove(name) }
    }

    /// Forgets the changes that are an hour old.
    mutating func prune(atSeconds now: UInt64) {
        guard (nextChangeSeconds ?? .max) <= now else { return }
        for name in changes.filter({ $0.value.endSeconds <= now }).keys { remove(name) }
    }

    /// Moves changes dated later than `now` to `now`, after the clock was set back.
    mutating func turnClockBack(to now: UInt64) {
        for (name, change) in changes where change.atSeconds > now {
            add(name, Change(atSeconds: now, isFromSettings: change.isFromSettings))
        }
    }

    @discardableResult
    private mutating func remove(_ name: DomainName) -> Change? {
        guard let change = changes.removeValue(forKey: name) else { return nil }
        ends[change.endSeconds] = ends[change.endSeconds].flatMap { $0 > 1 ? $0 - 1 : nil }
        return change
    }
}
