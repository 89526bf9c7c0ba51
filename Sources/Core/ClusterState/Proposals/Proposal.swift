package import Zones

/// One log entry: commands that apply together, and the identifiers that detect a duplicate.
package struct Proposal: Hashable, Sendable {
    /// The proposing node.
    package let node: NodeID
    /// Identifies one start of the proposer's agent, and grows with each.
    package let incarnation: UInt64
    /// Numbers the proposals since the proposer's agent started, from 1.
    package let sequence: UInt64
    /// The lowest sequence number that the proposer still awaits; lower ones must not be applied.
    package let lowestOpen: UInt64
    /// The commands to apply, in order.
    package let commands: [Command]
}

/// Why a whole proposal was left out.
package enum ProposalRefusal: Hashable, Sendable {
    /// The proposer's agent was started again, and has proposed since.
    case staleIncarnation
    /// Its proposer no longer waits for it; see `Proposal.lowestOpen`.
    case closed
    /// The proposal is too far ahead of the first one that the proposer waits for.
    case tooFarAhead
    /// Its proposer is not a member, or no longer one.
    case notMember
}

/// The outcome of one entry of the log.
package struct Applied: Sendable {
    /// The result of one command of the log entry.
    package struct Step: Sendable {
        package let command: Command
        package let outcome: Outcome
        /// What happened to the zones.
        package let changes: [ZoneChange]
    }

    /// The index of the entry.
    package let index: UInt64
    /// The node that proposed the entry.
    package let node: NodeID
    package let incarnation: UInt64
    package let sequence: UInt64
    /// Whether the proposal had been applied before, at `firstIndex`, so that nothing changed.
    package internal(set) var isRepeat = false
    /// The log index at which the proposal was first applied; 0 if it was refused.
    package internal(set) var firstIndex: UInt64 = 0
    /// The outcome of each command, also for a repeat; empty if it was refused.
    package internal(set) var outcomes: [Outcome] = []
    /// The commands; empty for a repeat and if it was refused.
    package internal(set) var steps: [Step] = []
    /// Why the whole proposal was refused; `nil` if it was not.
    package internal(set) var refusal: ProposalRefusal?

    /// What happened to the zones, over all commands.
    package var changes: [ZoneChange] { steps.flatMap(\.changes) }
}
