import ClusterState
import Consensus
import Inventory
import StateStorage
import Synchronization

/// A log of one replica: a proposal is applied before `propose` returns. Logs of several replicas
/// are tested in the simulation.
final class ImmediateLog: CommandLog {
    private struct State {
        var index: UInt64 = 0
        var isLosing = false
        var obstacle: StateStoreError?
        var lead = Lead(term: 1, leader: ReplicaID(1), isOurs: true, isAlone: true)
        /// Applies the newest entry.
        var applying: Task<Void, Never>?
        var unread: (bodies: [Command.Body], seconds: UInt64)?
    }

    private let state = Mutex(State())
    private let stateStore: StateStore

    /// - Parameter index: that of the last entry that the store has applied.
    init(_ stateStore: StateStore, after index: UInt64 = 0) {
        self.stateStore = stateStore
        state.withLock { $0.index = index }
    }

    /// From now on, all proposals get lost, or none.
    func lose(_ isLosing: Bool) { state.withLock { $0.isLosing = isLosing } }

    /// Applies these commands only when somebody catches up, like the end of a log after a start.
    func leaveUnread(_ bodies: [Command.Body], atSeconds seconds: UInt64) {
        state.withLock { $0.unread = (bodies, seconds) }
    }

    /// The leader that the log reports.
    var lead: Lead {
        get { state.withLock { $0.lead } }
        set { state.withLock { $0.lead = newValue } }
    }

    var obstacle: StateStoreError? {
        get { state.withLock { $0.obstacle } }
        set { state.withLock { $0.obstacle = newValue } }
    }

    func awaitClearance() async -> Bool { true }

    func propose(_ octets: [UInt8]) async { await append(.command(octets)) }

    /// Appends a configuration in which these replicas vote.
    func change(_ context: MembershipContext, voters: [UInt64], learners: [UInt64] = []) async {
        let ids = voters.compactMap(ReplicaID.init)
        let learners = learners.compactMap(ReplicaID.init)
        guard let last = ids.last else { preconditionFailure("nobody votes") }
        await append(
            .configuration(
                change: learners.last.map { .addLearner($0) } ?? .addVoter(last),
                context: context.encoded(),
                now: ReplicaConfiguration(voters: ids, learners: learners), tookEffect: true))
    }

    /// Entries are applied in their order, also if several are proposed at once.
    private func append(_ content: CommittedEntry.Content) async {
        let applying: Task<Void, Never>? = state.withLock { [stateStore] state in
            guard !state.isLosing else { return nil }
            state.index += 1
            let entry = CommittedEntry(
                index: state.index, term: state.lead.term, content: content)
            let before = state.applying
            state.applying = Task {
                await before?.value
                do {
                    try await stateStore.apply([entry])
                } catch {
                    preconditionFailure("applying \(entry.index): \(error)")
                }
            }
            return state.applying
        }
        await applying?.value
    }

    func readIndex() async throws(ConsensusError) -> UInt64 {
        if let unread = state.withLock({ $0.unread.take() }) {
            do { try await stateStore.propose(unread.bodies, atSeconds: unread.seconds) } catch {
                preconditionFailure("applying the unread commands: \(error)")
            }
        }
        return state.withLock { $0.index }
    }
}

extension StateStore {
    /// The state store of a cluster with one member; it runs until the returned object is released.
    /// Its clock stands still, so that no submission is given up on a busy machine.
    static func alone(
        nowSeconds: UInt64, level: UInt32? = nil, publish: @escaping Publisher = { _ in }
    ) async throws -> AloneKeeper {
        let stateStore = StateStore(
            node: NodeID(high: 1, low: 1), incarnation: 1, elapsed: { .zero }, publish: publish)
        let log = ImmediateLog(stateStore)
        await stateStore.attach(log)
        let alone = AloneKeeper(stateStore: stateStore, log: log)
        let founder = level.map {
            Member(node: NodeID(high: 1, low: 1), replica: 1, name: "pve1", version: "1", level: $0)
        }
        try await stateStore.propose(
            [.found(ClusterID(high: 1, low: 2), founder: founder)], atSeconds: nowSeconds)
        return alone
    }
}

/// Runs a state store until the last reference to this object is gone.
final class AloneKeeper: Sendable {
    let stateStore: StateStore
    let log: ImmediateLog
    private let work: Task<Void, Never>

    init(stateStore: StateStore, log: ImmediateLog) {
        self.stateStore = stateStore
        self.log = log
        work = Task { await stateStore.run() }
    }

    deinit { work.cancel() }
}
