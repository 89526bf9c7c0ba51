/// The proposals of one node that are under way. They are proposed again until they are applied or
/// their deadline passes. There is no clock in here: the caller counts the ticks.
///
///     submit ─> waiting ─> open ─(applied)─> resolved with outcomes
///                  │         └──(deadline)─> resolved as unknown
///                  └───────────(deadline)──> resolved as never proposed
///
/// Ordered submissions wait for each other: the next is proposed when the one before is resolved,
/// so that two reports about one guest are never applied in the wrong order. One that was given up
/// may have been applied, or may still be until the node's next proposal is applied, which closes
/// it.
package struct Submissions: Sendable {
    /// Time limits, and how many submissions there may be.
    package struct Settings: Hashable, Sendable {
        /// Ticks until a proposal is made again.
        package var retryTicks: UInt64 = 10
        /// Ticks until a submission is given up.
        package var deadlineTicks: UInt64 = 300
        /// The most submissions in flight or queued; at most `ProposalLedger.windowSize`.
        package var limit = 256

        package init() {}
    }

    /// What happened to a submission.
    package enum Resolution: Hashable, Sendable {
        /// The submission was applied, with an outcome for each command.
        case applied(index: UInt64, outcomes: [Outcome])
        /// The submission was not applied and never will be.
        case refused(ProposalRefusal)
        /// The submission was proposed, and may or may not have been applied.
        case unknown
        /// Its deadline passed before it was proposed.
        case expired
    }

    /// What the caller has to do.
    package enum Action: Hashable, Sendable {
        /// Propose these bytes; they may get lost.
        case propose([UInt8])
        /// Give the resolution to the caller that submitted under this ticket.
        case resolve(ticket: UInt64, Resolution)
    }

    private struct Entry {
        let ticket: UInt64
        let commands: EncodedCommands
        let isOrdered: Bool
        let deadline: UInt64
        /// When it is proposed again; `nil` as long as it waits.
        var nextAttempt: UInt64?
        /// How often it was proposed.
        var attempts = 0
    }

    /// The proposer.
    package let node: NodeID
    /// Identifies this start of the proposer's agent.
    package let incarnation: UInt64
    private let settings: Settings
    private var entries: [UInt64: Entry] = [:]
    private var nextSequence: UInt64 = 1

    /// Creates an empty queue for one run of a node's agent.
    ///
    /// - Parameter incarnation: higher than after any earlier start of the node's agent.
    package init(node: NodeID, incarnation: UInt64, settings: Settings = Settings()) {
        precondition(
            (1...Int(ProposalLedger.windowSize)).contains(settings.limit),
            "\(settings.limit) proposals under way")
        self.node = node
        self.incarnation = incarnation
        self.settings = settings
    }

    /// The number of submissions in flight or queued.
    package var count: Int { entries.count }

    /// Queues commands as one proposal. Returns `nil` if too many are in flight already.
    ///
    /// - Parameter ticket: comes back with the resolution.
    /// - Parameter isOrdered: these commands wait for all ordered ones before them.
    package mutating func submit(
        _ commands: EncodedCommands, ticket: UInt64, isOrdered: Bool = false, nowTicks: UInt64
    ) -> [Action]? {
        // The window is counted from the first open one, so that one old proposal can fill it.
        guard entries.count < settings.limit,
            nextSequence - lowestOpen < ProposalLedger.windowSize
        else { return nil }
        entries[nextSequence] = Entry(
            ticket: ticket, commands: commands, isOrdered: isOrdered,
            deadline: nowTicks.adding(settings.deadlineTicks))
        nextSequence += 1
        return proposeWaiting(nowTicks)
    }

    /// Retries the proposals that are due, and gives up those past their deadline.
    package mutating func tick(nowTicks: UInt64) -> [Action] {
        var actions: [Action] = []
        for sequence in entries.keys.sorted() {
            guard let entry = entries[sequence] else { continue }
            if entry.deadline <= nowTicks {
                entries[sequence] = nil
                actions.append(
                    .resolve(ticket: entry.ticket, entry.attempts > 0 ? .unknown : .expired))
            } else if let next = entry.nextAttempt, next <= nowTicks {
                actions.append(propose(sequence, nowTicks))
            }
        }
        return actions + proposeWaiting(nowTicks)
    }

    /// Proposes everything under way again, since a new leader may know none of it.
    package mutating func proposeAgain(nowTicks: UInt64) -> [Action] {
        entries.keys.sorted().filter { entries[$0]?.nextAttempt != nil }
            .map { propose($0, nowTicks) }
    }

    /// Resolves the submission that an applied entry of the log belongs to, if it is one of these.
    package mutating func applied(_ applied: Applied, nowTicks: UInt64) -> [Action] {
        guard applied.node == node, applied.incarnation == incarnation,
            let entry = entries[applied.sequence]
        else { return [] }
        let resolution: Resolution
        if let refusal = applied.refusal {
            resolution = Self.resolution(refusal, attempts: entry.attempts)
        } else {
            resolution = .applied(index: applied.firstIndex, outcomes: applied.outcomes)
        }
        entries[applied.sequence] = nil
        return [.resolve(ticket: entry.ticket, resolution)] + proposeWaiting(nowTicks)
    }

    /// The resolution of a refused proposal. It is unknown after several attempts, since one copy
    /// may have been refused after another was applied.
    private static func resolution(
        _ refusal: ProposalRefusal, attempts: Int
    ) -> Resolution {
        attempts > 1 ? .unknown : .refused(refusal)
    }
}

// MARK: - Proposing

extension Submissions {
    /// The first sequence number under way.
    private var lowestOpen: UInt64 { entries.keys.min() ?? nextSequence }

    private mutating func proposeWaiting(_ nowTicks: UInt64) -> [Action] {
        var isBlocked = false
        var actions: [Action] = []
        for sequence in entries.keys.sorted() {
            guard let entry = entries[sequence] else { continue }
            let isReady = entry.nextAttempt == nil && !(entry.isOrdered && isBlocked)
            if isReady { actions.append(propose(sequence, nowTicks)) }
            isBlocked = isBlocked || entry.isOrdered
        }
        return actions
    }

    private mutating func propose(_ sequence: UInt64, _ nowTicks: UInt64) -> Action {
        guard var entry = entries[sequence] else {
            preconditionFailure("proposal \(sequence) is not under way")
        }
        entry.nextAttempt = nowTicks.adding(settings.retryTicks)
        entry.attempts += 1
        entries[sequence] = entry
        let proposal = Proposal(
            node: node, incarnation: incarnation, sequence: sequence, lowestOpen: lowestOpen,
            commands: [])
        // The commands are the last field of the message.
        return .propose(proposal.encoded() + entry.commands.octets)
    }
}
