import Synchronization

/// A shared tick for all periodic polls and checks. Separate timers would each wake several
/// threads, and keep a small host's processor from sleeping.
package enum Beat {
    /// The base interval of the tick; longer intervals should be multiples of it.
    package static let interval = Duration.seconds(5)

    /// The timer of one upcoming tick, and the signals that it sends.
    private typealias Moment = (timer: Task<Void, Never>, sleepers: [Signal])

    /// The instant from which all ticks are counted.
    private static let first = ContinuousClock.now
    private static let moments = Mutex<[ContinuousClock.Instant: Moment]>([:])

    /// The next multiple of an interval, counted from the same moment for the whole process.
    package static func next(every interval: Duration = interval) -> ContinuousClock.Instant {
        first + interval * (Int((.now - first) / interval) + 1)
    }

    /// Sends a signal at the next multiple, with one timer for all signals.
    static func schedule(_ signal: Signal, every interval: Duration) {
        let instant = next(every: interval)
        moments.withLock { moments in
            guard moments[instant]?.sleepers.contains(where: { $0 === signal }) != true else {
                return
            }
            moments[instant, default: (timer(for: instant), [])].sleepers.append(signal)
        }
    }

    private static func timer(for instant: ContinuousClock.Instant) -> Task<Void, Never> {
        let timer = Task.detached {
            try? await Task.sleep(until: instant)
            let moment = moments.withLock { $0.removeValue(forKey: instant) }
            for sleeper in moment?.sleepers ?? [] { sleeper.send() }
        }
        return timer
    }
}
