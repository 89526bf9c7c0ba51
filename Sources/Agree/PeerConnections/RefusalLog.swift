import Consensus
import Logging
import NIOCore
import Synchronization

/// Counts events of the network, and logs refused connections. Each kind is logged at most once in
/// ten seconds, since anybody who can reach the port could fill the disk otherwise.
final class PeerLog: Sendable {
    /// The shortest time between two log lines about the same kind of refusal.
    private static let pause = TimeAmount.seconds(10)

    /// When a kind of refusal was last logged, and how many were suppressed since.
    private struct Reported {
        var time: NIODeadline
        var suppressed = 0
    }

    /// For this long, a joining node may dial members that do not know it yet.
    private static let nonMemberGracePeriod = TimeAmount.seconds(30)
    /// After a pause of this length, a refused node is treated as a new one.
    private static let nonMemberMemory = TimeAmount.seconds(120)
    private static let maximumNonMembers = 256

    private struct State {
        var counters = PeerCounters()
        var reported: [ConnectionRefusal: Reported] = [:]
        /// Nodes with a certificate that are no members, by name: the first and the last refusal.
        var nonMembers: [String: (first: NIODeadline, last: NIODeadline)] = [:]
    }

    private let logger: Logger
    private let state = Mutex(State())

    init(_ logger: Logger) {
        self.logger = logger
    }

    var counters: PeerCounters { state.withLock { $0.counters } }

    func count(_ change: @Sendable (inout PeerCounters) -> Void) {
        state.withLock { change(&$0.counters) }
    }

    /// Counts and logs a connection that was refused or cut. `peer` is a name or an address.
    func refused(_ refusal: ConnectionRefusal, peer: String, reason: String) {
        let suppressed: Int? = state.withLock { state in
            state.counters.refusals[refusal, default: 0] += 1
            let now = NIODeadline.now()
            if let reported = state.reported[refusal], reported.time + Self.pause > now {
                state.reported[refusal]?.suppressed += 1
                return nil
            }
            defer { state.reported[refusal] = Reported(time: now) }
            return state.reported[refusal]?.suppressed ?? 0
        }
        guard let suppressed else { return }
        // Connections are replaced whenever a member restarts or renews its certificate.
        logger.log(
            level: refusal == .replaced ? .debug : .warning,
            "connection between nodes refused or cut",
            metadata: [
                "peer": "\(peer)", "kind": "\(refusal)", "reason": "\(reason)",
                "suppressed": "\(suppressed)",
            ])
    }

    /// Counts a node that has a certificate of the cluster but is no member. That is normal for a
    /// short while after it joined; only after that it is logged as refused.
    func refusedNonMember(_ identity: String, peer: String, reason: String) {
        let now = NIODeadline.now()
        let isLasting = state.withLock { state in
            var seen = state.nonMembers[identity] ?? (now, now)
            if seen.last + Self.nonMemberMemory < now { seen.first = now }
            seen.last = now
            if state.nonMembers.count >= Self.maximumNonMembers { state.nonMembers = [:] }
            state.nonMembers[identity] = seen
            let isLasting = seen.first + Self.nonMemberGracePeriod <= now
            if !isLasting { state.counters.refusals[.membership, default: 0] += 1 }
            return isLasting
        }
        guard isLasting else { return logDetail("refused: \(reason)", peer: peer) }
        refused(
            .membership, peer: peer,
            reason: "\(reason); if it was removed, run pipam reset on it; if this host was away "
                + "while all others were replaced, run pipamctl cluster remove NAME there, then "
                + "pipam reset here")
    }

    /// Logs a detail for debugging.
    func logDetail(_ text: String, peer: String) {
        logger.debug("\(text)", metadata: ["peer": "\(peer)"])
    }
}
