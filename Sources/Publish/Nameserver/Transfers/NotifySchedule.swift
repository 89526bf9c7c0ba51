import Inventory
import Records

/// Decides when which secondary is notified of which zone (RFC 1996 section 3). Changes are
/// gathered for a while, and a NOTIFY is repeated with growing pauses until the secondary answers.
/// It has no clock: callers give the time in milliseconds.
struct NotifySchedule {
    /// A NOTIFY message for one secondary.
    struct Notify: Equatable {
        /// The secondary's index in the settings.
        let secondary: Int
        let apex: DomainName
        /// The zone's present SOA.
        let authority: RecordSet
        let id: UInt16
        /// Whether this is a retry of an unanswered NOTIFY.
        var isRepeated = false
    }

    private struct Key: Hashable {
        let secondary: Int
        let apex: DomainName
    }

    /// The retry state of a pending NOTIFY, for one zone and secondary.
    private struct Entry {
        /// How many NOTIFY messages were sent without an answer.
        var attempts = 0
        var dueMilliseconds: Int64
        /// The id of the last NOTIFY; `nil` if an answer to it no longer counts.
        var id: UInt16?
        /// The last NOTIFY was refused. It may still be accepted from another of our addresses.
        var isRefused = false
        /// How often the secondary refused.
        var refusals = 0
    }

    /// The delay before the first retry, in milliseconds; it doubles with each retry.
    private static let firstPause: Int64 = 1_000
    /// The longest retry delay, and the delay after a refusal, in milliseconds. It is short because
    /// only a NOTIFY shows that a secondary has recovered.
    private static let longestPause: Int64 = 10_000
    /// The most NOTIFY messages at once: at startup every secondary gets one for every zone.
    static let burst = 64

    private let secondaries: Int
    private let zones: [Int: Set<DomainName>]
    private let delay: Int64
    /// Each zone's current SOA set, keyed by apex.
    private var authorities: [DomainName: RecordSet] = [:]
    private var entries: [Key: Entry] = [:]

    /// Creates an empty schedule.
    ///
    /// - Parameter zones: by index, the zones of secondaries that are notified of these alone.
    init(
        secondaries: Int, zones: [Int: Set<DomainName>] = [:], delayMilliseconds: Int64
    ) {
        self.secondaries = secondaries
        self.zones = zones
        delay = delayMilliseconds
    }

    /// Records the current SOA sets of changed zones, and schedules NOTIFY messages for them.
    mutating func enqueue(_ changes: [DomainName: RecordSet?], now: Int64) {
        for (apex, authority) in changes {
            authorities[apex] = authority
            for secondary in 0..<secondaries where zones[secondary]?.contains(apex) ?? true {
                let key = Key(secondary: secondary, apex: apex)
                guard authority != nil else {
                    entries[key] = nil
                    continue
                }
                // The first NOTIFY is still to be sent, and will have the newest SOA.
                if let entry = entries[key], entry.attempts == 0 { continue }
                // After a refusal the pause goes on, since a change does not correct the cause.
                if (entries[key]?.refusals ?? 0) > 0 {
                    entries[key]?.id = nil
                    continue
                }
                entries[key] = Entry(dueMilliseconds: now + delay)
            }
        }
    }

    /// Schedules a NOTIFY without a change. One that is being repeated keeps its pauses.
    mutating func remind(
        _ secondary: Int, of apex: DomainName, _ reminder: ZoneCopy.Reminder, now: Int64
    ) {
        let key = Key(secondary: secondary, apex: apex)
        guard authorities[apex] != nil,
            entries[key].map({ $0.attempts == 0 && reminder == .urgent }) ?? true
        else { return }
        entries[key] = Entry(dueMilliseconds: now)
    }

    /// The NOTIFY messages that are due now, the longest overdue first.
    mutating func due(now: Int64, id: () -> UInt16) -> [Notify] {
        let due = entries.filter { $0.value.dueMilliseconds <= now }
            .sorted { left, right in
                (left.value.dueMilliseconds, left.key.secondary)
                    < (right.value.dueMilliseconds, right.key.secondary)
            }
        return due.prefix(Self.burst).compactMap { key, entry in
            guard let authority = authorities[key.apex] else { return nil }
            let pause = Self.firstPause << Int64(min(entry.attempts, 16))
            let fresh = id()
            entries[key] = Entry(
                attempts: entry.attempts + 1,
                dueMilliseconds: now + min(pause, Self.longestPause), id: fresh,
                refusals: entry.refusals)
            return Notify(
                secondary: key.secondary, apex: key.apex, authority: authority, id: fresh,
                isRepeated: entry.id != nil && !entry.isRefused)
        }
    }

    /// Records that a secondary accepted a NOTIFY; `false` if `id` is not the last one sent.
    mutating func acknowledge(_ apex: DomainName, secondary: Int, id: UInt16) -> Bool {
        let key = Key(secondary: secondary, apex: apex)
        guard entries[key]?.id == id else { return false }
        entries[key] = nil
        return true
    }

    /// Records that a secondary refused a NOTIFY, and backs off; `false` if `id` is not the last
    /// one sent, or was refused before.
    mutating func refuse(
        _ apex: DomainName, secondary: Int, id: UInt16, now: Int64
    ) -> Bool {
        let key = Key(secondary: secondary, apex: apex)
        guard var entry = entries[key], entry.id == id, !entry.isRefused else { return false }
        entry.isRefused = true
        entry.refusals += 1
        entry.dueMilliseconds = now + Self.longestPause
        entries[key] = entry
        return true
    }

    /// The zone of the NOTIFY with this id that a secondary has not answered.
    func zone(awaitedFrom secondary: Int, id: UInt16) -> DomainName? {
        entries.first { $0.key.secondary == secondary && $0.value.id == id }?.key.apex
    }

    /// Whether the NOTIFY with this id may still be accepted.
    func awaits(_ apex: DomainName, secondary: Int, id: UInt16) -> Bool {
        entries[Key(secondary: secondary, apex: apex)]?.id == id
    }

    /// A zone's present SOA; `nil` if there is no such zone.
    func authority(of apex: DomainName) -> RecordSet? { authorities[apex] }

    /// When the next NOTIFY is due; `nil` if there is none.
    var nextDueMilliseconds: Int64? { entries.values.lazy.map(\.dueMilliseconds).min() }
}
