package import ClusterState
import Inventory
package import Logging
import Planning
import ServiceLifecycle
package import StateStorage
package import Threads

/// On the leader: removes addresses from IPAM servers when their claim has ended or their request
/// was interrupted, and restores those of entries and permanent claims that were deleted there.
package struct AllocationService: Service {
    private static let interval = Duration.seconds(30)
    private static let restoringInterval = Duration.seconds(3600)
    /// The most unused allocations that are removed in one batch.
    private static let portion = 100

    let stateStore: StateStore
    let servers: AddressServers
    let changed: Signal
    let logger: Logger

    /// Creates the service. `changed` signals that claims may have ended.
    package init(
        stateStore: StateStore, servers: AddressServers, changed: Signal, logger: Logger
    ) {
        self.stateStore = stateStore
        self.servers = servers
        self.changed = changed
        self.logger = logger
    }

    /// Runs until the agent ends.
    package func run() async throws {
        await cancelWhenGracefulShutdown {
            var reported: String?
            var nextRestoring = ContinuousClock.now + Self.interval
            while !Task.isCancelled {
                await changed.wait(until: .now + Self.interval)
                do {
                    while try await removeSome() {}
                    reported = nil
                    if nextRestoring <= .now {
                        nextRestoring = .now + Self.restoringInterval
                        await restoreDeleted()
                    }
                } catch {
                    let problem = "\(error)"
                    if problem != reported, !Task.isCancelled {
                        logger.warning(
                            "cannot remove addresses of claims that are over: \(problem), retrying")
                    }
                    reported = problem
                    await Task.pause(for: Self.interval)
                }
            }
        }
        // A service that ends before the agent would end the agent.
        try? await gracefulShutdown()
    }

    /// Deletes one batch of unused allocations at the IPAM servers. Returns whether there may be
    /// more.
    func removeSome() async throws -> Bool {
        let seconds = WallClock.nowSeconds()
        let all = await stateStore.read { state in
            isWritable(state) ? state.idleAllocations(atSeconds: seconds, limit: .max) : []
        }
        let known = Dictionary(
            (servers.current ?? []).map { ($0.server.name, $0.server) }, uniquingKeysWith: { $1 })
        // Those at servers that left the configuration stay, and must not take the others' place.
        let idle = all.filter { known[$0.server] != nil }.prefix(Self.portion)
        guard !idle.isEmpty, let term = await stateStore.confirmedTerm() else { return false }
        // After this command, no claim can use these allocations any more.
        try await stateStore.propose(
            [.allocate(.end(idle.map(\.number)))], atSeconds: seconds, underTerm: term)
        let ending = Set(
            await stateStore.read { state in
                state.idleAllocations(atSeconds: seconds, limit: .max)
            }.filter(\.isEnding).map(\.number))
        var gone: [UInt64] = []
        var failure: ProviderError?
        for allocation in idle where ending.contains(allocation.number) {
            do throws(ProviderError) {
                for kept in try await known[allocation.server]?.remove(allocation.number) ?? [] {
                    logger.notice("\(allocation.warning(of: kept))")
                }
                gone.append(allocation.number)
            } catch {
                failure = error
                break
            }
        }
        if !gone.isEmpty {
            try await stateStore.propose([.allocate(.forget(gone))], atSeconds: seconds)
        }
        if let failure { throw failure }
        return idle.count == Self.portion
    }

    /// Creates deleted addresses again. Like a claim, this needs no approval.
    func restoreDeleted() async {
        for entry in servers.current ?? [] {
            do throws(ProviderError) { try await restoreDeleted(at: entry) } catch {
                logger.warning("cannot restore claimed addresses at \(entry.name): \(error)")
            }
        }
    }

    private func restoreDeleted(at entry: AddressServers.Entry) async throws(ProviderError) {
        guard await mayWrite() else { return }
        let rows = ClaimedRows(at: entry, stateStore: stateStore)
        for row in try await rows.review().missing {
            guard await mayWrite() else { return }
            do throws(ProviderError) { try await rows.restore(row) } catch {
                if error.isTransient { throw error }
                let object = row.step.object
                let server = entry.name
                logger.warning("cannot restore the claimed \(object) at \(server): \(error)")
            }
        }
    }

    /// Whether publishing is not paused, and the servers know the state's marks as ours.
    private func isWritable(_ state: borrowing ReplicatedState) -> Bool {
        let marks = state.markingCluster
        return !state.isPublishingPaused && servers.use(marksOf: marks)
    }

    /// Whether that is so, and a majority confirms this node as leader.
    private func mayWrite() async -> Bool {
        guard await stateStore.read({ isWritable($0) }) else { return false }
        return await stateStore.confirmedTerm() != nil
    }
}

extension Allocation {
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
        default: false
        }
    }
}
