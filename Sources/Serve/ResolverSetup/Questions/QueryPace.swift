import Synchronization

/// Limits how fast each resolver is asked.
///
/// AdGuard Home drops what exceeds 20 queries a second, counted for a whole /24. So a burst of ours
/// would cost the owner's computers their answers too.
final class QueryPace: Sendable {
    /// The rate limiter that the whole process shares.
    static let shared = QueryPace()
    /// The most queries to one resolver per `window`. It is half of AdGuard Home's limit, since the
    /// agent and `pipamctl` may query at the same time.
    static let limit = 10
    /// A second, and a margin for queries that are delayed on their way.
    static let window = Duration.milliseconds(1_100)

    /// When the queries of the last `window` were sent, the oldest first.
    private let sent = Mutex<[(server: NameServerEndpoint, time: ContinuousClock.Instant)]>([])

    /// Counts a query and returns `nil` if it may be sent now. Otherwise returns when to try again.
    func postponement(ofQueryTo server: NameServerEndpoint, at now: ContinuousClock.Instant)
        -> ContinuousClock.Instant?
    {
        sent.withLock { sent in
            sent.removeAll { $0.time + Self.window <= now }
            let recent = sent.filter { $0.server == server }
            guard recent.count < Self.limit else { return recent[0].time + Self.window }
            sent.append((server, now))
            return nil
        }
    }

    /// Resets the query count of a server that turned out to be unreachable.
    func forget(_ server: NameServerEndpoint) {
        sent.withLock { $0.removeAll { $0.server == server } }
    }
}
