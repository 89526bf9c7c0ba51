import Consensus
import Logging
import NodeEnrolment
import Synchronization

/// Keeps out the members that run on an old copy of their data directory, as after a rollback of
/// their disk. Such a member has forgotten votes that it cast, and entries that it confirmed.
package final class OldCopies: Sendable {
    private let calls = Mutex(RecentCalls<UInt64, Void>())
    private let roster: RosterKeeper
    private let logger: Logger

    init(roster: RosterKeeper, logger: Logger) {
        self.roster = roster
        self.logger = logger
    }

    /// The replica numbers of those that have called lately.
    package var replicas: Set<UInt64> { Set(calls.withLock { $0.all(at: .now) }.keys) }

    /// The incarnation with which a replica has last connected.
    func latestStart(of replica: UInt64) -> UInt64? { roster.current.latestStart(of: replica) }

    /// Whether a member may connect with these starts.
    func admits(_ starts: StartHistory, of replica: ReplicaID) -> Bool {
        let isAdmitted = roster.update { $0.admit(starts, of: replica.number) }
        if !isAdmitted { recordCall(of: replica) }
        return isAdmitted
    }

    /// Notes that an old copy runs.
    func recordCall(of replica: ReplicaID) {
        let isNew = !replicas.contains(replica.number)
        calls.withLock { $0.record((), of: replica.number, at: .now) }
        guard isNew else { return }
        logger.error(
            """
            a member runs on an older copy of its disk and is refused; run pipam reset there to \
            empty its data_dir, so that it joins as a new node
            """, metadata: ["replica": "\(replica)"])
    }
}
