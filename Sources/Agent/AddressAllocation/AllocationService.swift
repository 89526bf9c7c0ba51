package import ClusterState
import Inventory
package import Logging
import Planning
import ServiceLifecycle
package import StateStorage
package import Threads

/// On the leader: removes addresses from IPAM servers when their claim has ended or their request
/// was interrupted, and restores those of lasting claims that somebody deleted there.
package struct AllocationService: Service {
    private static let interval = Duration.seconds(30)
    private static let restoringInterval = Duration.seconds(3600)
    /// How many are removed at a time.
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

    /// Removes one portion. Returns `true` if there may be more.
    func removeSome() async throws -> Bool {
        let seconds = WallClock.nowSeconds()
        let known = Dictionary(
            (servers.current ?? []).map { ($0.server.name, $0.server) }, uniquingKeysWith: { $1 })
        // Those at servers that left the configuration stay, and must not take the others' place.
        let idle = await stateStore.read { state in
            state.isPublishingPaused ? [] : state.idleAllocations(atSeconds: seconds, limit: .max)
        }.filter { known[$0.server] != nil }.prefix(Self.portion)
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
                if let reason = try await known[allocation.server]?.remove(allocation.number) {
                    logger.notice("\(allocation.stays(since: reason))")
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

    /// Creates deleted addresses again under their old numbers, so the state need not change. Those
    /// of guests are left to the provider.
    func restoreDeleted() async {
        for allocation in await stateStore.read(\.allocations) where !allocation.isEnding {
            guard let address = allocation.scopedAddress else { continue }
            let claim = await stateStore.read { state in
                state.isPublishingPaused || !state.guests(using: address).isEmpty
                    ? nil : state.claim(on: address)
            }
            guard let claim, claim.expiresAtSeconds == nil, !claim.followsGuest,
                let entry = servers.current?.first(where: { $0.gives(in: claim.pool) }),
                entry.server.name == allocation.server
            else { continue }
            guard await stateStore.confirmedTerm() != nil else { return }
            do throws(ProviderError) {
                guard try await entry.server.find(allocation.number) == nil else { continue }
                let held = try await entry.reader.held(in: claim.pool)
                if held.contains(where: { $0.contains(claim.address) }) { continue }
                let label = AddressLabel(
                    allocation.number, for: ClaimRequest(keeping: claim).holder)
                _ = try await entry.server.allocate(claim.address, in: claim.pool, as: label)
            } catch {
                let server = allocation.server
                logger.warning(
                    "cannot restore the claimed address \(address) at \(server): \(error)")
                if error.isTransient { return }
            }
        }
    }
}

extension Allocation {
    /// Says that the server keeps the address of a claim that has ended.
    func stays(since reason: String) -> String {
        "\(scopedAddress?.description ?? "an address of \(pool)") stays in use at \(server), "
            + "since \(reason); delete it there to free it"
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
