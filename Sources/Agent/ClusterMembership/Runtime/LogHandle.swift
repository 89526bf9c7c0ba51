import Consensus
import StateStorage
import Synchronization

/// Gives other parts access to this node's replica. It exists before the log is open, since a node
/// may have to wait for its cluster.
///
/// Whatever commits or writes to a provider passes here, so this is where a node is held back that
/// was removed, or still has to check that.
final class LogHandle: CommandLog {
    private let host = Mutex<ReplicaHost?>(nil)
    private let last = Mutex(Lead())
    /// Why this node is fenced; `nil` if it is not.
    private let exclusion = Mutex<StateStoreError?>(nil)
    /// Opens when the node is fenced.
    let fencing = Latch()
    /// Opens when the node has checked at its start that it is still a member.
    let clearance = Latch()

    /// Uses this replica from now on.
    func attach(_ new: ReplicaHost) { host.withLock { $0 = new } }

    /// Shuts this node out of the cluster: it then reports no leader and proposes nothing.
    func fence(as reason: StateStoreError) {
        exclusion.withLock { $0 = reason }
        fencing.open()
        clearance.abandon()
    }

    var isFenced: Bool { fencing.isOpen }

    /// Whether incoming Raft messages are processed. A removed node ignores them. So does a sole
    /// voter until it has checked its membership, since it would commit forwarded proposals on its
    /// own.
    var acceptsMessages: Bool {
        guard !isFenced else { return false }
        return clearance.isOpen || !lead.isAlone
    }

    private var current: ReplicaHost? { host.withLock { $0 } }

    private static let missing = ConsensusError.noAnswer(
        reason: "this host has not joined its cluster yet")

    // MARK: CommandLog

    func propose(_ octets: [UInt8]) async {
        guard !isFenced else { return }
        // The state store repeats a command until it is applied.
        _ = await current?.propose(octets)
    }

    func readIndex() async throws(ConsensusError) -> UInt64 {
        guard let current else { throw Self.missing }
        guard await awaitClearance() else { throw .stopped }
        return try await current.readIndex()
    }

    var obstacle: StateStoreError? {
        exclusion.withLock { $0 } ?? current?.problem.map { .notWritable(reason: $0) }
    }

    /// Waits for the membership check at startup. Returns whether this node may propose changes.
    func awaitClearance() async -> Bool { await clearance.wait() && !isFenced }

    var lead: Lead {
        guard let status = current?.status, !isFenced else { return Lead() }
        return last.withLock { last in
            var now = Lead(status)
            now.since = last.since
            if now.isOurs {
                let isSameLead = last.isOurs && last.term == now.term
                now.inheritedIndex = isSameLead ? last.inheritedIndex : status.last
            }
            if now != last {
                now.since = .now
                last = now
            }
            return last
        }
    }

    // MARK: The leader's tasks

    /// How long members have to answer a new leader, before it shows and treats them as down.
    private static let firstAnswerTimeout = Duration.seconds(1)

    func status() async throws(ConsensusError) -> ReplicaStatus {
        let status = await current?.currentStatus(timeout: Self.firstAnswerTimeout) {
            $0.progress.keys.allSatisfy($0.isActive)
        }
        guard let status else { throw Self.missing }
        return isFenced ? status.withoutLead : status
    }

    func propose(_ change: ConfigurationChange, context: [UInt8]) async -> ChangeOutcome {
        guard clearance.isOpen, !isFenced else { return .notLeader }
        return await current?.change(change, context: context) ?? .notLeader
    }

    func transferLeadership(to successor: ReplicaID) { current?.transfer(to: successor) }
}

extension Lead {
    fileprivate init(_ status: ReplicaStatus) {
        self.init(
            term: status.term, leader: status.leader, isOurs: status.role == .leader,
            isAlone: status.configuration.voters == [status.id])
    }
}
