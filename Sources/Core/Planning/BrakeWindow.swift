extension Brake {
    /// The removals and changes of the last hour, which the brake counts together with those that
    /// are due now.
    package struct Window: Hashable, Sendable {
        /// The removals and changes made within one second.
        package struct Event: Hashable, Sendable {
            /// When the changes were made, in seconds since 1970.
            package let atSeconds: UInt64
            /// How many removals and changes; at least one.
            package internal(set) var count: Int

            package init(atSeconds: UInt64, count: Int) {
                self.atSeconds = atSeconds
                self.count = count
            }

            /// Whether the event is still inside the brake's one-hour window.
            fileprivate func isRecent(atSeconds now: UInt64) -> Bool {
                now < atSeconds || now - atSeconds < Brake.windowSeconds
            }
        }

        /// The counted changes in order of time, one event for each second that had any.
        package private(set) var events: [Event]

        /// Makes an empty window, or restores one.
        ///
        /// - Parameter events: the `events` of the former one, in the same order.
        package init(events: [Event] = []) {
            self.events = events
        }

        /// How many removals and changes count at a given time.
        package func count(atSeconds now: UInt64) -> Int {
            events.reduce(0) { $1.isRecent(atSeconds: now) ? $0 + $1.count : $0 }
        }

        /// Records `count` changes at `now`, and drops events that have left the window.
        ///
        /// - Parameter now: never less than the last time.
        package mutating func add(_ count: Int, atSeconds now: UInt64) {
            prune(atSeconds: now)
            guard count > 0 else { return }
            if let last = events.indices.last, events[last].atSeconds >= now {
                events[last].count += count
            } else {
                events.append(Event(atSeconds: now, count: count))
            }
        }

        /// Drops the events that are older than the window.
        package mutating func prune(atSeconds now: UInt64) {
            if let first = events.first, !first.isRecent(atSeconds: now) {
                events.removeAll { !$0.isRecent(atSeconds: now) }
            }
        }

        /// Moves events dated later than `now` to `now`, after the clock was set back.
        package mutating func turnClockBack(to now: UInt64) {
            let later = events.filter { $0.atSeconds > now }
            events.removeLast(later.count)
            add(later.reduce(0) { $0 + $1.count }, atSeconds: now)
        }

        /// Forgets everything, so that the brake begins to count again.
        package mutating func clear() {
            events.removeAll()
        }

        /// When the window will have more room than now, in seconds since 1970; `nil` if it is
        /// empty.
        package var nextChangeSeconds: UInt64? {
            events.first.map { event in
                let (sum, overflow) = event.atSeconds.addingReportingOverflow(Brake.windowSeconds)
                return overflow ? .max : sum
            }
        }
    }
}
