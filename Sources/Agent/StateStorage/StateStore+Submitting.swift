package import ClusterState
import Inventory
import Threads

extension StateStore {
    /// Submits commands that are applied together, and returns the outcome of each.
    ///
    /// - Parameter term: the term in which this node leads; `nil` for commands that any node may
    ///   submit.
    /// - Parameter covered: other nodes whose guests the commands report.
    @discardableResult
    package func submit(
        _ bodies: [Command.Body], atSeconds seconds: UInt64, underTerm term: UInt64? = nil,
        covering covered: [String] = [], isOrdered: Bool = false
    ) async throws(StateStoreError) -> Receipt {
        guard !bodies.isEmpty else { return Receipt(index: state.index, outcomes: []) }
        if let refused = try await refusal(of: bodies) { return refused }
        let commands = bodies.map {
            Command($0, atSeconds: seconds, term: term, covering: covered, author: .current)
        }
        return try await submit(commands, isOrdered: isOrdered, reportsStep: false).receipt
    }

    /// Submits one command, and also returns what it changed. The step is `nil` if this node got
    /// the command's effect within a snapshot.
    package func submitReporting(_ body: Command.Body, atSeconds seconds: UInt64)
        async throws(StateStoreError) -> (receipt: Receipt, step: AppliedStep?)
    {
        if let refused = try await refusal(of: [body]) { return (refused, nil) }
        let command = Command(body, atSeconds: seconds, author: .current)
        return try await submit([command], isOrdered: false, reportsStep: true)
    }

    /// Throws if changes stay paused for longer than the last step of an upgrade takes.
    package func awaitUpgrade() async throws(StateStoreError) {
        guard state.isPaused, !isCopy else { return }
        guard await wait(within: Self.upgradeTimeout, until: { !$0.isPaused }) else {
            throw isStopped ? .stopped : .paused
        }
    }

    /// Returns a receipt that refuses all commands if any of them needs a higher feature level than
    /// the cluster has; `nil` otherwise.
    private func refusal(of bodies: [Command.Body]) async throws(StateStoreError) -> Receipt? {
        if !bodies.allSatisfy(\.isAllowedWhilePaused) { try await awaitUpgrade() }
        // What ends a pause is as old as the first level.
        guard let needed = bodies.map(\.level).max(), needed > max(state.level, Level.v080) else {
            return nil
        }
        // This node may not have heard yet that the level has risen.
        try await waitUntilWritable()
        try await catchUp()
        guard needed > state.level else { return nil }
        let outcome = Outcome.refused(.levelUnsupported(.level(state.level)))
        return Receipt(index: state.index, outcomes: bodies.map { _ in outcome })
    }

    /// Submits commands, and records whether the cluster takes this node's proposals.
    private func submit(_ commands: [Command], isOrdered: Bool, reportsStep: Bool)
        async throws(StateStoreError) -> (receipt: Receipt, step: AppliedStep?)
    {
        do {
            let result = try await send(commands, isOrdered: isOrdered, reportsStep: reportsStep)
            failures.clear(.proposing)
            return result
        } catch {
            switch error {
            case .left, .unknown, .expired, .busy:
                failures.set([.proposalsFailing(error)], of: .proposing)
            default: break
            }
            throw error
        }
    }

    private func send(_ commands: [Command], isOrdered: Bool, reportsStep: Bool)
        async throws(StateStoreError) -> (receipt: Receipt, step: AppliedStep?)
    {
        guard !isStopped else { throw .stopped }
        guard !isCopy else { return (applyToCopy(commands), nil) }
        try await waitUntilWritable()
        let encoded = try encode(commands)
        lastTicket += 1
        let ticket = lastTicket
        if reportsStep { reportedSteps[ticket] = .some(nil) }
        defer { reportedSteps[ticket] = nil }
        guard
            let actions = submissions.submit(
                encoded, ticket: ticket, isOrdered: isOrdered, nowTicks: nowTicks)
        else { throw .busy }
        ticking.send()
        let resolution = await withCheckedContinuation { continuation in
            waiters[ticket] = continuation
            perform(actions)
        }
        switch resolution {
        case .applied(let index, let outcomes):
            return (Receipt(index: index, outcomes: outcomes), reportedSteps[ticket] ?? nil)
        case .refused(let refusal): throw .left(refusal)
        case .unknown:
            guard case .notWritable(let reason)? = log?.obstacle else { throw .unknown }
            throw .interrupted(reason: reason)
        case .expired: throw log?.obstacle ?? .expired
        }
    }

    private func applyToCopy(_ commands: [Command]) -> Receipt {
        var outcomes: [Outcome] = []
        for command in commands {
            let trial = state.dryRun(command)
            state = trial.state
            outcomes.append(trial.step.outcome)
        }
        return Receipt(index: state.index, outcomes: outcomes)
    }

    /// Encodes commands for the log. Throws if they are too large, or agents could not decode them.
    private func encode(_ commands: [Command]) throws(StateStoreError) -> EncodedCommands {
        let encoded: EncodedCommands
        do throws(ClusterStateError) {
            encoded = try EncodedCommands(commands)
        } catch {
            throw .unreadable(error)
        }
        guard encoded.octets.count <= Self.maximumOctets else { throw .tooLarge }
        return encoded
    }

    /// Waits until there is a leader and the log accepts writes. Nothing is proposed before this
    /// returns, so an error means that nothing was changed.
    private func waitUntilWritable() async throws(StateStoreError) {
        if let obstacle = log?.obstacle { throw obstacle }
        guard await waitForLead(), await log?.awaitClearance() == true, !isStopped else {
            throw isStopped ? .stopped : log?.obstacle ?? .expired
        }
    }

    /// Waits for a leader. Returns `false` if there is none in time.
    @discardableResult
    package func waitForLead() async -> Bool {
        guard log != nil else { return false }
        guard lead.leader == nil else { return true }
        guard leaderWaiters.count < Self.maximumReaders else { return false }
        let ends = nowTicks + Self.leaderTimeoutTicks
        ticking.send()
        return await withCheckedContinuation { leaderWaiters.append((ends, $0)) }
    }

    func wakeLeaderWaiters() {
        let isLed = lead.leader != nil
        let now = nowTicks
        for waiter in leaderWaiters where isLed || waiter.endsTicks <= now {
            waiter.continuation.resume(returning: isLed)
        }
        leaderWaiters.removeAll { isLed || $0.endsTicks <= now }
    }

    /// Submits commands, and throws if one of them is refused.
    package func propose(
        _ bodies: [Command.Body], atSeconds seconds: UInt64, underTerm term: UInt64? = nil,
        covering covered: [String] = [], isOrdered: Bool = false
    ) async throws(StateStoreError) {
        let receipt = try await submit(
            bodies, atSeconds: seconds, underTerm: term, covering: covered, isOrdered: isOrdered)
        if let refusal = receipt.outcomes.lazy.compactMap(\.refusal).first {
            throw .refused(refusal)
        }
    }

    func perform(_ actions: [Submissions.Action]) {
        for action in actions {
            switch action {
            case .propose(let octets): outbox.yield(octets)
            case .resolve(let ticket, let resolution):
                waiters.removeValue(forKey: ticket)?.resume(returning: resolution)
            }
        }
    }
}

/// The index and outcomes of applied commands.
package struct Receipt: Hashable, Sendable {
    /// The index of the log entry.
    package let index: UInt64
    /// The outcome of each command.
    package let outcomes: [Outcome]

    /// Creates a receipt. `index` is 0 if no log entry was written.
    package init(index: UInt64, outcomes: [Outcome]) {
        self.index = index
        self.outcomes = outcomes
    }
}
