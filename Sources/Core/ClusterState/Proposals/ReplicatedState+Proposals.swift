extension ReplicatedState {
    /// Applies the entry of the log at `index`: its commands together, once however often it comes.
    ///
    /// Throws for bytes that are no proposal or hold a command of a later version; nothing may be
    /// applied after that, and nothing was changed.
    package mutating func apply(
        proposal bytes: [UInt8], index: UInt64
    ) throws(ClusterStateError) -> Applied {
        try apply(Proposal(decoding: bytes), index: index)
    }

    /// Applies a decoded proposal at a log index: its commands together, and at most once.
    ///
    /// - Parameter execute: carries out one command of the proposer.
    package mutating func apply(
        _ proposal: Proposal, index: UInt64,
        by execute: (inout Self, Command, NodeID) -> CommandResult = { $0.execute($1, by: $2) }
    ) throws(ClusterStateError) -> Applied {
        for command in proposal.commands {
            try checkLevel(command)
        }
        try skip(to: index)
        var applied = Applied(
            index: index, node: proposal.node, incarnation: proposal.incarnation,
            sequence: proposal.sequence)
        switch admit(proposal) {
        case .refuse(let reason): applied.refusal = reason
        case .repeated(let entry):
            applied.isRepeat = true
            applied.firstIndex = entry.index
            applied.outcomes = entry.outcomes
        case .apply:
            for command in proposal.commands {
                recordProposerTime(command, of: proposal.node)
                let (outcome, changes) = execute(&self, command, proposal.node)
                applied.steps.append(.init(command: command, outcome: outcome, changes: changes))
            }
            applied.firstIndex = index
            applied.outcomes = applied.steps.map(\.outcome)
            // There is no ledger if the proposer was removed meanwhile: nobody will ask for the
            // outcome.
            proposalLedgers[proposal.node]?.entries[proposal.sequence] = ProposalLedger.Entry(
                index: index, outcomes: applied.outcomes)
        }
        return applied
    }

    /// The highest incarnation under which a node has proposed.
    package func incarnation(of node: NodeID) -> UInt64? { proposalLedgers[node]?.incarnation }

    /// Records an entry of the log that has no commands.
    ///
    /// Throws if it was applied already.
    package mutating func skip(to index: UInt64) throws(ClusterStateError) {
        guard index > self.index else {
            throw .outOfOrder(index: index, after: self.index)
        }
        self.index = index
    }

    /// Decides whether a proposal is new, a duplicate or refused. Once there are members, only they
    /// may propose.
    private mutating func admit(_ proposal: Proposal) -> ProposalLedger.Verdict {
        if !members.isEmpty {
            guard let member = members[proposal.node], member.successor == nil else {
                return .refuse(.notMember)
            }
        }
        // In place: a second reference would have the entries copied.
        return proposalLedgers[
            proposal.node, default: ProposalLedger(incarnation: proposal.incarnation)
        ].admit(proposal)
    }

    /// Records when the proposer was heard, and moves the state's clock.
    private mutating func recordProposerTime(_ command: Command, of node: NodeID) {
        members[node]?.lastProposalSeconds = command.timeSeconds
        recordCommandTime(seconds: command.timeSeconds)
    }
}
