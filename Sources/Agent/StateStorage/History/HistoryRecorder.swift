import ClusterState
import Control

/// Passes applied commands to the history log, in order and only once, even if a restart applies
/// them again.
struct HistoryRecorder: Sendable {
    let log: HistoryLog
    /// The index of the last entry that was passed on; `nil` before there is a cluster.
    private var seen: UInt64?

    init(_ log: HistoryLog) { self.log = log }

    /// Captures the state that each command may change, before the proposal is applied; `nil` if
    /// the history has this log entry already.
    func contexts(
        of proposal: Proposal, at index: UInt64, in state: ReplicatedState
    ) -> [CommandContext]? {
        guard index > (seen ?? 0) else { return nil }
        return proposal.commands.map { CommandContext($0, in: state) }
    }

    /// Records applied commands. `state` is the state after them.
    mutating func record(
        _ applied: Applied, _ contexts: [CommandContext]?, in state: ReplicatedState
    ) {
        // Nothing was changed before the cluster was founded.
        let isFoundation = applied.steps.contains {
            if case .found = $0.command.body { true } else { false }
        }
        let before = isFoundation ? 0 : applied.index - 1
        guard let contexts, begin(state, at: before), applied.index > (seen ?? 0) else { return }
        seen = applied.index
        // A repeated proposal has no steps.
        guard applied.steps.count == contexts.count else { return }
        let node = state.members[applied.node]?.name ?? "\(applied.node)"
        var work: [HistoryLog.Work] = []
        for (step, context) in zip(applied.steps, contexts) where step.outcome.refusal == nil {
            work.append(
                .step(AppliedStep(step, context, index: applied.index, node: node, in: state)))
        }
        log.put(work)
    }

    /// Records a change of the members. `state` is the state after it.
    mutating func record(
        _ change: MembershipChange, _ effect: MembershipEffect, in state: ReplicatedState
    ) {
        guard let step = MembershipStep(change, effect, index: state.index),
            begin(state, at: state.index - 1), state.index > (seen ?? 0)
        else { return }
        seen = state.index
        log.put(.members(step))
    }

    /// Records a recovery, which is in no log entry: the recovered node begins a new log.
    func record(_ recovery: MembershipStep) {
        guard seen != nil else { return }
        log.put(.members(recovery))
        log.put(.settle(recovery.index))
    }

    /// Called when a snapshot replaced the state. If the history does not reach that far, the
    /// entries in between are recorded as a gap.
    mutating func restored(_ state: ReplicatedState, atSeconds seconds: UInt64) {
        let isNew = seen == nil
        guard begin(state, at: state.index), let known = seen, known < state.index else { return }
        seen = state.index
        // A history that begins here has no gap: it names its beginning.
        guard !isNew || log.seen > 0 else { return }
        log.put(.gap(HistoryGap(after: known, until: state.index, time: seconds)))
    }

    /// Called when a snapshot is made: the log will not bring the entries before it again.
    func captured(_ index: UInt64) {
        if seen != nil { log.put(.settle(index)) }
    }

    /// Opens the files once the cluster is known; `false` before.
    private mutating func begin(_ state: ReplicatedState, at index: UInt64) -> Bool {
        guard seen == nil else { return true }
        guard let cluster = state.cluster else { return false }
        if let known = log.begin(cluster) {
            seen = known
        } else {
            seen = index
            log.put(.settle(index))
        }
        return true
    }
}
