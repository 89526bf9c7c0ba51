package import ClusterState
import Inventory
package import Logging
import Planning
import Problems
import ServiceLifecycle
package import StateStorage
package import Threads

/// On the leader: removes addresses from IPAM servers when their claim has ended or their request
/// was interrupted, and restores those of entries and permanent claims that were deleted there.
/// An entry's row follows it through moves and `undo`; see `EntryRows`.
///
/// A row that fails keeps no other row, and a server no other server. What keeps failing is
/// reported through `OngoingFailures`.
package actor AllocationService: Service {
    /// The latest search for deleted rows at one server.
    private struct Restoring {
        let atSeconds: UInt64
        /// The time until the next one.
        let pauseSeconds: UInt64
        let problems: [Problem]
    }

    private static let interval = Duration.seconds(30)
    private static let restoringSeconds: UInt64 = 3_600
    /// The shortest time until a failed restoring is repeated.
    private static let restoringRetrySeconds: UInt64 = 60
    /// From the second failure on, the pause is at least this multiple of the attempt's duration.
    private static let restoringThrift: UInt64 = 5
    private static let leftRowLimit = 1_000

    private let stateStore: StateStore
    private let servers: AddressServers
    private let changed: Signal
    private let logger: Logger
    private let clock: @Sendable () -> UInt64
    private let onConflict: @Sendable (String) async -> Void
    /// Both are keyed by the server's name.
    private var backlogs: [String: RemovalBacklog] = [:]
    private var restorings: [String: Restoring] = [:]
    /// The servers that lack the row of a new allocation, and are not left waiting for their turn.
    private var urgent: Set<String> = []
    /// The allocations whose rows are removed, and which the state still has.
    private var emptied: Set<UInt64> = []
    /// See `ClaimedRows.leftRows`; by the server's name, the latest last.
    private var leftRows: [String: [UnmarkedRow]] = [:]

    /// Creates the service. `changed` signals that claims may have ended.
    ///
    /// - Parameter onConflict: called with a server's name if rows are in the way after an entry
    ///   has moved or come back.
    package init(
        stateStore: StateStore, servers: AddressServers, changed: Signal, logger: Logger,
        clock: @escaping @Sendable () -> UInt64 = { WallClock.nowSeconds() },
        onConflict: @escaping @Sendable (String) async -> Void = { _ in }
    ) {
        self.stateStore = stateStore
        self.servers = servers
        self.changed = changed
        self.logger = logger
        self.clock = clock
        self.onConflict = onConflict
    }

    /// Runs until the agent ends.
    package func run() async throws {
        await cancelWhenGracefulShutdown { await self.keepUp() }
        // A service that ends before the agent would end the agent.
        try? await gracefulShutdown()
    }

    private func keepUp() async {
        let firstRestoring = ContinuousClock.now + Self.interval
        while !Task.isCancelled {
            await changed.wait(until: .now + Self.interval)
            await followEntries()
            // A failure is reported already, and its server is left out of the next round.
            while !Task.isCancelled, (try? await removeSome()) ?? true {}
            if firstRestoring <= .now || !urgent.isEmpty { await restoreDeleted() }
        }
    }

    /// The servers that this node has to look after: none unless it leads and may write.
    private func serversInCharge() async -> [AddressServers.Entry] {
        guard let entries = servers.current, !entries.isEmpty, await stateStore.lead.isOurs,
            await stateStore.read({ isWritable($0) })
        else { return [] }
        return entries
    }

    /// Records what some work fails at. Returns the problems to log: none if they are as before.
    private func report(_ problems: [Problem], of work: OngoingFailures.Work) -> [Problem] {
        stateStore.failures.set(problems, of: work, atSeconds: clock()) ? problems : []
    }

    /// Whether nothing is paused, and the servers know the state's marks as ours.
    private nonisolated func isWritable(_ state: borrowing ReplicatedState) -> Bool {
        let marks = state.markingCluster
        return !state.isPublishingPaused && !state.isPaused && servers.use(marksOf: marks)
    }

    /// Whether that is so, and a majority confirms this node as leader.
    private func mayWrite() async -> Bool {
        guard await stateStore.read({ isWritable($0) }) else { return false }
        return await stateStore.confirmedTerm() != nil
    }
}

// MARK: - Following entries

extension AllocationService {
    /// How many entries get an allocation in one proposal.
    private static let entriesPerProposal = 50

    /// Gives an allocation to each entry that has moved or come back without its row. From then on
    /// the row counts as deleted, so it is restored, or reported if somebody has its address.
    func followEntries() async {
        let servers = await serversInCharge()
        guard !servers.isEmpty else { return }
        let now = clock()
        let new = await stateStore.read { EntryRows(in: $0).due }.compactMap { due in
            due.allocation(.random(in: .min ... .max), among: servers, atSeconds: now)
                .map { (allocation: $0, row: due.row) }
        }
        guard !new.isEmpty, let term = await stateStore.confirmedTerm() else { return }
        for start in stride(from: 0, to: new.count, by: Self.entriesPerProposal) {
            let part = new.dropFirst(start).prefix(Self.entriesPerProposal)
            let begun = await submit(part.map { .begin($0.allocation) }, under: term)
            let accepted = zip(part, begun).filter { $0.1.refusal == nil }.map(\.0)
            await submit(accepted.map { $0.allocation.keeping($0.row) }, under: term)
            urgent.formUnion(accepted.map(\.allocation.server))
        }
    }

    /// Returns the outcomes, or none if the cluster does not answer. The state store reports that
    /// if it lasts, and the next round tries again.
    @discardableResult
    private func submit(_ steps: [AllocationStep], under term: UInt64) async -> [Outcome] {
        let bodies = steps.map(Command.Body.allocate)
        let receipt = try? await stateStore.submit(bodies, atSeconds: clock(), underTerm: term)
        return receipt?.outcomes ?? []
    }
}

// MARK: - Removing

extension AllocationService {
    /// Deletes one batch of unused allocations at each IPAM server. Returns whether there may be
    /// more. If a server fails as a whole, throws its error after the others had their turn.
    func removeSome() async throws(ProviderError) -> Bool {
        // Allocations at servers that left the configuration stay.
        let entries = await serversInCharge()
        if entries.isEmpty { emptied = [] }
        // The state store reports proposals that keep failing.
        try? await forgetEmptied()
        var idle = entries.isEmpty ? [:] : await idleAllocations()
        backlogs = backlogs.filter { name, _ in entries.contains { $0.name == name } }
        var mayBeMore = false
        var failure: ProviderError?
        for entry in entries {
            let name = entry.name
            backlogs[name, default: RemovalBacklog()].keep(only: idle[name] ?? [])
            let due = backlogs[name]?.due(among: idle[name] ?? [], atSeconds: clock()) ?? []
            guard !due.isEmpty, let term = await stateStore.confirmedTerm() else { continue }
            do throws(ProviderError) {
                if try await remove(due, at: entry.server, under: term) { mayBeMore = true }
            } catch {
                backlogs[name]?.recordOutage(error, at: nil, atSeconds: clock())
                failure = error
            }
            idle = await idleAllocations()
        }
        if Task.isCancelled { return false }
        let problems = entries.flatMap { entry in
            backlogs[entry.name]?.problems(among: idle[entry.name] ?? [], at: entry.name) ?? []
        }
        for problem in report(problems, of: .removingAddresses) {
            logger.warning("retrying to remove addresses at \(problem.subject): \(problem)")
        }
        if let failure { throw failure }
        return mayBeMore
    }

    /// The allocations to be removed, by server.
    private func idleAllocations() async -> [String: [Allocation]] {
        let seconds = clock()
        let all = await stateStore.read { $0.unclaimedAllocations(atSeconds: seconds, limit: .max) }
        return Dictionary(grouping: all.filter { !emptied.contains($0.number) }, by: \.server)
    }

    /// Forgets the allocations whose rows are removed, unless an entry may get its row back.
    private func forgetEmptied() async throws(ProviderError) {
        guard !emptied.isEmpty else { return }
        let (ending, remembered) = await stateStore.read { [emptied] state in
            (
                emptied.filter { state.allocation($0)?.isBeingRemoved == true },
                EntryRows(in: state).remembered
            )
        }
        emptied = ending
        let needless = ending.subtracting(remembered)
        guard !needless.isEmpty else { return }
        try await propose(.forget(needless.sorted()), under: nil)
        emptied.subtract(needless)
    }

    /// Notes how an edited row was left, so that `undo` can tell it from one with a new holder.
    private func remember(_ kept: KeptAddress, of row: Allocation, at server: any AddressServer)
        async
    {
        let claim = await stateStore.read { $0.claimedAddresses(for: [row]) }
        // Without this, the row is known by its description alone.
        guard let claim = claim.first, let rows = try? await server.unmarkedRows(at: claim) else {
            return
        }
        let others = (leftRows[server.name] ?? []).filter { $0.place.address != kept.address }
        leftRows[server.name] = Array((others + rows).suffix(Self.leftRowLimit))
    }

    /// Removes rows, and notes those that the server refuses. Returns whether any went, or was
    /// refused for the first time. Throws if the server fails as a whole.
    private func remove(
        _ due: [Allocation], at server: any AddressServer, under term: UInt64
    ) async throws(ProviderError) -> Bool {
        let name = server.name
        let open = due.filter { !$0.isBeingRemoved }.map(\.number)
        // After this command, no claim can use these allocations any more.
        if !open.isEmpty { try await propose(.end(open), under: term) }
        let ending = await stateStore.read { state in
            due.compactMap { state.allocation($0.number) }.filter(\.isBeingRemoved)
        }
        let hasFresh = ending.contains { backlogs[name]?.hasTried($0.number) != true }
        var gone: [Allocation] = []
        var streak = FailureStreak()
        var outage: ProviderError?
        for row in ending where outage == nil {
            do throws(ProviderError) {
                for kept in try await server.remove(row.number) {
                    logger.notice("\(row.warning(of: kept))")
                    await remember(kept, of: row, at: server)
                }
                gone.append(row)
                backlogs[name]?.recordRemoval(of: row.number)
                streak = FailureStreak()
            } catch {
                outage = streak.blamesServer(error) ? error : await server.failure(at: row.number)
                if let outage {
                    backlogs[name]?.recordOutage(outage, at: row.number, atSeconds: clock())
                } else {
                    backlogs[name]?.recordRefusal(of: row.number, error, atSeconds: clock())
                }
            }
        }
        try await settle(gone, at: name)
        if let outage { throw outage }
        return hasFresh || !gone.isEmpty
    }

    /// Records that these rows are removed.
    private func settle(_ gone: [Allocation], at server: String) async throws(ProviderError) {
        emptied.formUnion(gone.map(\.number))
        // An entry may have come back while its former row was still in the way.
        let isWanted = await stateStore.read { state in
            gone.compactMap(\.scopedAddress).contains(where: state.isAllocated)
        }
        if isWanted { urgent.insert(server) }
        try await forgetEmptied()
    }

    private func propose(_ step: AllocationStep, under term: UInt64?) async throws(ProviderError) {
        do {
            try await stateStore.propose([.allocate(step)], atSeconds: clock(), underTerm: term)
        } catch {
            throw ProviderError(
                .transient, reason: "the cluster does not record it: \(error)",
                remedies: ["see `pipamctl cluster status`"])
        }
    }
}

extension AddressServer {
    /// Why the server cannot even be asked for a row; `nil` if it can.
    fileprivate func failure(at number: UInt64) async -> ProviderError? {
        do {
            _ = try await find(number)
            return nil
        } catch {
            return error
        }
    }
}

/// Counts transient failures of rows that follow each other.
private struct FailureStreak {
    /// After so many, the server is at fault and not the rows.
    private static let longest = 3

    private var count = 0

    /// Counts a row's failure. Returns whether no further row should be tried for now.
    mutating func blamesServer(_ error: ProviderError) -> Bool {
        count = error.isTransient ? count + 1 : 0
        return count >= Self.longest || error.kind == .cancelled
    }
}

// MARK: - Restoring

extension AllocationService {
    /// Creates deleted addresses again, at the servers where that is due. Like a claim, this needs
    /// no approval.
    func restoreDeleted() async {
        let entries = await serversInCharge()
        restorings = restorings.filter { name, _ in
            entries.contains { $0.name == name } && !urgent.contains(name)
        }
        defer { urgent = [] }
        for entry in entries {
            let last = restorings[entry.name]
            let began = clock()
            if let last, (last.atSeconds..<last.atSeconds + last.pauseSeconds).contains(began) {
                continue
            }
            guard let problems = await restoreDeleted(at: entry) else { continue }
            let now = clock()
            let took = last?.problems.isEmpty == false ? now - min(began, now) : 0
            let retry = max(Self.restoringRetrySeconds, took * Self.restoringThrift)
            let pause = problems.isEmpty ? Self.restoringSeconds : min(retry, Self.restoringSeconds)
            restorings[entry.name] = Restoring(
                atSeconds: now, pauseSeconds: pause, problems: problems)
        }
        let problems = entries.flatMap { restorings[$0.name]?.problems ?? [] }
        for problem in report(problems, of: .restoringAddresses) {
            logger.warning("retrying to restore addresses at \(problem.subject): \(problem)")
        }
    }

    /// Returns what failed; `nil` if this node had to stop.
    private func restoreDeleted(at entry: AddressServers.Entry) async -> [Problem]? {
        guard await mayWrite() else { return nil }
        var rows = ClaimedRows(at: entry, stateStore: stateStore, clock: clock)
        rows.leftRows = leftRows[entry.name] ?? []
        var refused: [RefusedRow] = []
        var outage: Problem?
        var hasConflicts = false
        var streak = FailureStreak()
        do throws(ProviderError) {
            let review = try await rows.review()
            hasConflicts = !review.conflicts.isEmpty
            for row in review.missing {
                guard await mayWrite() else { return nil }
                do throws(ProviderError) {
                    try await rows.restore(row)
                    streak = FailureStreak()
                } catch {
                    if streak.blamesServer(error) { throw error }
                    refused.append(RefusedRow(address: row.step.object.name, error: error))
                }
            }
            guard await mayWrite() else { return nil }
            try await rows.recordResolvedNames()
        } catch {
            guard error.kind != .cancelled else { return nil }
            outage = .claimedAddressesFailing(.restore, at: entry.name, error)
        }
        if hasConflicts, urgent.contains(entry.name) { await onConflict(entry.name) }
        return [outage, .claimedAddressesRefused(.restore, at: entry.name, refused)]
            .compactMap(\.self)
    }
}

extension Allocation {
    /// The step that records the row of an entry's allocation. Its key holds no claim, so the
    /// request claims nothing.
    func keeping(_ row: AllocatedAddress) -> AllocationStep {
        .keep(number, row, ClaimRequest(pool: pool, key: key, strategy: .onlyHeld))
    }

    /// Says that the server keeps an address of a claim that has ended.
    func warning(of kept: KeptAddress) -> String {
        "\(ScopedAddress(kept.address, in: pool.routingDomain)) stays in use at \(server), "
            + "since \(kept.reason); delete it there to free it"
    }
}

extension Command.Body {
    package var mayEndClaims: Bool {
        switch self {
        case .settleClaim, .freeAddress, .advance, .allocate(.keep), .restoreBackup, .edit: true
        // An entry moves with its record.
        case .editRecords, .changeSite(.remove): true
        default: false
        }
    }
}
