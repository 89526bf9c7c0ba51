import ClusterState

/// A host that was removed from the cluster, and whose agent runs with its old state.
package struct ReturnedHost: Hashable, Sendable {
    package let name: String
    /// Whether the host knows of its removal, and so makes no changes.
    package let isFenced: Bool
}

/// The former members that contacted this node recently. Only nodes in the state's bounded list of
/// former members are recorded.
struct ReturnedHosts: Sendable {
    /// How long a host stays listed after its last contact: a little more than two polling
    /// intervals.
    private static let memory = (fenced: Duration.seconds(12), other: Duration.seconds(25))
    /// How long a former member must keep making contact before it is listed. One that is just
    /// leaving may do so once or twice.
    private static let grace = Duration.seconds(8)

    /// When a former member last made contact, and from when on it is listed.
    private struct Calls {
        let host: ReturnedHost
        let shownFrom: ContinuousClock.Instant
        let last: ContinuousClock.Instant

        func isRecent(at now: ContinuousClock.Instant) -> Bool {
            now - last < (host.isFenced ? ReturnedHosts.memory.fenced : ReturnedHosts.memory.other)
        }
    }

    private var calls: [NodeID: Calls] = [:]

    /// Records that a former member has contacted this node.
    ///
    /// - Parameter isLost: a recovery left the node behind, so it is not just leaving.
    mutating func record(
        _ host: ReturnedHost, as node: NodeID, isLost: Bool, at now: ContinuousClock.Instant
    ) {
        calls = calls.filter { $0.value.isRecent(at: now) }
        let shownFrom = calls[node]?.shownFrom ?? (isLost ? now : now + Self.grace)
        calls[node] = Calls(host: host, shownFrom: shownFrom, last: now)
    }

    /// The former members that made contact recently and beyond the grace period, sorted by name.
    func hosts(at now: ContinuousClock.Instant) -> [ReturnedHost] {
        calls.values.filter { $0.isRecent(at: now) && $0.last >= $0.shownFrom }.map(\.host)
            .sorted { $0.name < $1.name }
    }
}
