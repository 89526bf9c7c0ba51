import ClusterState
import Inventory
import Migration
import Records
import Zones

/// One step that every node of a cluster takes alike.
enum LogEntry {
    case proposal([UInt8])
    case membership(MembershipChange)
    case soleMember(Member, replica: UInt64, serials: [DomainName: SerialNumber], seconds: UInt64)

    /// What applying an entry tells its caller.
    struct Effect {
        var refusal: ProposalRefusal?
        var firstIndex: UInt64 = 0
        var outcomes: [Outcome] = []
        var changes: [ZoneChange] = []
        var membership: MembershipEffect?

        /// The outcomes of a repeated proposal. Of a refusal, a snapshot keeps only the reason.
        var repeatedOutcomes: [Outcome] = []
        var repeatedRefusals: [Refusal.Reason?] = []

        /// What the history shows of the last command.
        var steps: [EditStep] = []
        var expiredClaims: Set<Claim> = []

        var isAccepted: Bool {
            refusal == nil && membership?.refusal == nil
                && outcomes.allSatisfy { outcome in
                    if case .dropped = outcome { false } else { outcome.refusal == nil }
                }
        }
    }

    func apply(to state: inout ReplicatedState) throws -> Effect {
        let index = state.index + 1
        switch self {
        case .proposal(let bytes):
            let proposal = try Proposal(decoding: bytes)
            let applied = try Migration.apply(proposal, at: index, to: &state)
            return Self.effect(of: applied, on: state)
        case .membership(let change):
            return Effect(membership: try state.apply(change, index: index))
        case .soleMember(let member, let replica, let serials, let seconds):
            state.becomeSoleMember(
                as: member.node, replica: replica, serials: serials, atSeconds: seconds)
            return Effect()
        }
    }

    private static func effect(of applied: Applied, on state: ReplicatedState) -> Effect {
        var effect = Effect(refusal: applied.refusal, firstIndex: applied.firstIndex)
        guard let last = applied.steps.last else {
            effect.repeatedOutcomes = applied.outcomes.filter { $0.refusal == nil }
            effect.repeatedRefusals = applied.outcomes.map(\.refusal?.reason)
            return effect
        }
        effect.outcomes = applied.outcomes
        effect.changes = applied.changes.map(\.sorted)
        effect.steps = state.lastSteps
        if last.command.body == .advance {
            effect.expiredClaims = Set(state.claimStore.lastExpired)
        }
        return effect
    }
}

extension ZoneChange {
    /// The change in a form that can be compared: the sets of a whole zone come in no order.
    var sorted: ZoneChange {
        guard case .replaced(let apex, let sets) = self else { return self }
        return .replaced(apex: apex, sets: sets.sorted { $0.key < $1.key })
    }
}
