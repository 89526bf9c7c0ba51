package import ClusterState
package import Inventory
package import Planning
package import StateStorage
import Threads

/// Claims addresses, and asks the IPAM servers first. An address that others hold at a server is
/// never claimed. In networks where a server gives out addresses, the address is also created
/// there.
package struct AddressClaims: Sendable {
    let stateStore: StateStore
    let servers: AddressServers
    let clock: @Sendable () -> UInt64

    /// Several instances may share a state store: the cluster decides before a server is asked.
    package init(
        stateStore: StateStore, servers: AddressServers,
        clock: @escaping @Sendable () -> UInt64 = WallClock.nowSeconds
    ) {
        self.stateStore = stateStore
        self.servers = servers
        self.clock = clock
    }

    /// How many addresses one claim tries. If all of them turn out to be taken at the IPAM server,
    /// the claim fails, since a person should check the network.
    private static let attempts = 8
    /// How many runs of free addresses each attempt of a claim carries. An attempt fails only if
    /// concurrent claims have taken them all.
    private static let chosenRuns = [64] + Array(repeating: 256, count: 15)
    /// How many interrupted allocations of one key are looked up at a server before a new one.
    private static let maximumOpenLookups = 4

    /// False at another site than home while there are IPAM servers, whose secrets only home has.
    package var canAskServers: Bool {
        get async {
            let site = stateStore.site
            guard site != .lone else { return true }
            return await stateStore.read {
                $0.sites.home == site || $0.settings.ipamServers.isEmpty
            }
        }
    }

    /// Claims an address. The first outcome of the receipt is the claim, or the reason why it was
    /// refused.
    package func claim(_ request: ClaimRequest) async throws(ClaimFailure) -> Receipt {
        let entries = try entries()
        guard !entries.isEmpty, request.strategy != .onlyHeld,
            await !stateStore.read({ $0.lacksRange(for: request) })
        else {
            return try await propose(request)
        }
        guard let giver = giver(in: request.pool, entries) else {
            return try await choose(request, entries).receipt
        }
        try await checkPause()
        var request = request
        // The server knows nothing of declared ranges, of SDN, nor of claims that have ended.
        let hasRanges = await stateStore.read { [request] state in
            let known = state.networks.configured(request.pool)
            return known.isSDNSubnet || !known.network.ranges.isEmpty
                || state.hasEndedClaims(in: request.pool)
        }
        let isWhole = await stateStore.read { [request] state in
            state.nestedNetworkRanges(of: request.pool).isEmpty
        }
        let serverMayChoose = request.wantsNextFree && !hasRanges && isWhole
        for _ in 0..<Self.attempts {
            // In every round: only the server knows what it has just made for other requests.
            if serverMayChoose, let receipt = try await allocateNext(request, giver) {
                return receipt
            }
            let (receipt, isNew) = try await choose(request, entries)
            guard case .claimed(let claim) = receipt.outcomes.first else {
                return await namingNestedSubnet(in: receipt, request, giver)
            }
            do throws(ClaimFailure) {
                if try await isMade(claim, giver) { return receipt }
            } catch {
                if isNew { try await withdraw(claim) }
                throw error
            }
            // A claim without an end was confirmed before the server was asked, so it stays.
            guard claim.expiresAtSeconds != nil else { return receipt }
            try await withdraw(claim)
            request = request.with(excluded: request.excluded + [AddressRange(claim.address)])
        }
        throw .server(
            ProviderError(
                .transient,
                reason: "\(Self.attempts) addresses in \(request.pool) seemed free, but were taken "
                    + "at \(giver.name)",
                remedy: "try again; if it lasts, check that pipam may read all addresses there"))
    }

    /// Makes sure that nobody else holds the claimed address at an IPAM server. Where a server
    /// gives out addresses, it is created there too. `false` if somebody else holds it.
    package func admit(
        _ address: IPAddress, for key: ClaimKey, in pool: ClaimPool
    ) async throws(ClaimFailure) -> Bool {
        let entries = try entries()
        let scoped = ScopedAddress(address, in: pool.routingDomain)
        guard !entries.isEmpty, !(await stateStore.read { $0.isAllocated(scoped) }) else {
            return true
        }
        guard giver(in: pool, entries) != nil else {
            return try await !isHeld(address, in: pool)
        }
        let receipt = try await claim(
            ClaimRequest(pool: pool, key: key, strategy: .exactly(address)))
        return switch receipt.outcomes.first?.refusal {
        case .held(.othersAtServer), .held(.nestedSubnet): false
        default: true
        }
    }

    /// Creates the address of a claim that a reservation made, where a server gives out addresses.
    /// `false` if somebody else holds it there.
    package func allocate(_ claim: Claim) async throws(ClaimFailure) -> Bool {
        guard let giver = giver(in: claim.pool, try entries()) else { return true }
        return try await isMade(claim, giver)
    }

    // MARK: Addresses that pipam chooses

    /// Claims an address that nobody holds at any server. `isNew` if the key had none before.
    private func choose(
        _ request: ClaimRequest, _ entries: [AddressServers.Entry]
    ) async throws(ClaimFailure) -> (receipt: Receipt, isNew: Bool) {
        if let receipt = try await holding(request) { return (receipt, false) }
        let held = try await held(in: request.pool, entries)
        var last = Self.refused(.subnetFull(.pool(request.pool)))
        for part in await parts(of: request, sparing: held) {
            last = try await propose(part)
            switch last.outcomes.first {
            case .claimed(let claim): return (last, claim.grantedAtIndex == last.index)
            case .refused(let refusal) where refusal.reason == .excluded:
                let isOthers = held.contains { refusal.excludedAddress.map($0.contains) ?? false }
                return (isOthers ? Self.refused(.held(.othersAtServer)) : last, false)
            case .refused(let refusal)
            where [.subnetFull, .outsideRange].contains(refusal.reason):
                continue
            default: return (last, false)
            }
        }
        return (last, false)
    }

    /// If the claim was refused because the IPAM server has a subnet nested in the pool, returns a
    /// refusal that names that subnet. Otherwise returns the receipt unchanged.
    private func namingNestedSubnet(
        in receipt: Receipt, _ request: ClaimRequest, _ giver: any AddressServer
    ) async -> Receipt {
        guard let refusal = receipt.outcomes.first?.refusal,
            refusal == .held(.othersAtServer) || refusal.reason == .subnetFull,
            let subnets = try? await giver.nestedSubnets(in: request.pool)
        else { return receipt }
        if refusal.reason == .subnetFull, let subnet = subnets.first {
            return Self.refused(
                .subnetFull(.poolAround(request.pool, nested: subnet, server: giver.name)))
        }
        let around = request.explicitAddress.flatMap { named in
            subnets.last { $0.contains(named.address) }
        }
        return around.map { Self.refused(.held(.nestedSubnet($0, server: giver.name))) } ?? receipt
    }

    /// A receipt for the claim that the key already has; `nil` if none fits the request.
    private func holding(_ request: ClaimRequest) async throws(ClaimFailure) -> Receipt? {
        let (held, isGuests) = await stateStore.read { state in
            (state.claim(of: request.key, in: request.pool), state.asksForGuestsOwnAddress(request))
        }
        guard let held else { return isGuests ? try await propose(request) : nil }
        if case .exactly(let address) = request.strategy, address != held.address {
            return isGuests ? try await propose(request) : nil
        }
        let receipt = try await submit(.claim(request.with(strategy: .onlyHeld)))
        return receipt.outcomes.first?.refusal?.reason == .noClaim ? nil : receipt
    }

    // MARK: Addresses that a server chooses

    /// Whether the IPAM server can pick the next free address of this pool itself.
    private func choosesFreeAddress(
        _ giver: any AddressServer, in pool: ClaimPool
    ) async throws(ClaimFailure) -> Bool {
        do throws(ProviderError) {
            return try await giver.choosesFreeAddress(in: pool)
        } catch {
            throw .server(error)
        }
    }

    /// Lets the server create the next free address. `nil` if the key has an address already, the
    /// server cannot choose, or the key cannot have the new one.
    private func allocateNext(
        _ request: ClaimRequest, _ giver: any AddressServer
    ) async throws(ClaimFailure) -> Receipt? {
        let isHolding = await stateStore.read { state in
            state.claim(of: request.key, in: request.pool) != nil
                || state.asksForGuestsOwnAddress(request)
        }
        guard !isHolding, try await choosesFreeAddress(giver, in: request.pool) else { return nil }
        if let found = try await findOpen(request, giver) { return found }
        switch try await make(nil, for: request, giver) {
        case .kept(let receipt): return receipt.outcomes.first?.refusal == nil ? receipt : nil
        case .refused(let receipt): return receipt
        case .taken: return Self.refused(.subnetFull(.pool(request.pool)))
        }
    }

    /// Finds an address that a server created for the key in a request that was interrupted.
    private func findOpen(
        _ request: ClaimRequest, _ giver: any AddressServer
    ) async throws(ClaimFailure) -> Receipt? {
        let open = await stateStore.read {
            $0.pendingAllocations(of: request.key, in: request.pool)
        }
        for allocation in open.filter({ $0.server == giver.name }).suffix(Self.maximumOpenLookups) {
            let found: AllocatedAddress?
            do throws(ProviderError) { found = try await giver.find(allocation.number) } catch {
                throw .server(error)
            }
            guard let found else { continue }
            let receipt = try await keep(found, allocation.number, request)
            if receipt.outcomes.first?.refusal == nil { return receipt }
        }
        return nil
    }

    /// Whether the server has the claimed address, or could create it. `false` if others hold it.
    private func isMade(
        _ claim: Claim, _ giver: any AddressServer
    ) async throws(ClaimFailure) -> Bool {
        let scoped = claim.scopedAddress
        let isThere = await stateStore.read { state in
            state.isAllocated(scoped) || !state.guests(using: scoped).isEmpty
        }
        if isThere { return true }
        let request = ClaimRequest(keeping: claim)
        switch try await make(claim.address, for: request, giver) {
        case .kept: return true
        case .refused(let receipt):
            guard let refusal = receipt.outcomes.first?.refusal else { return false }
            throw .server(ProviderError(.permanent, reason: "\(refusal)", remedy: ""))
        case .taken:
            let found = try await findOpen(request, giver)
            guard case .claimed(let held) = found?.outcomes.first else { return false }
            return held.address == claim.address
        }
    }

    /// The outcome of asking a server for an address.
    private enum Making {
        /// The server created an address; the receipt tells whether the key got it.
        case kept(Receipt)
        /// The cluster refused the allocation, so the server was not asked.
        case refused(Receipt)
        /// Others hold the address, or every address in the network.
        case taken
    }

    /// Creates the address at the IPAM server, or the next free one if it is `nil`, and claims it.
    /// The allocation is committed to the cluster first, so that it can be found after an error.
    private func make(
        _ address: IPAddress?, for request: ClaimRequest, _ giver: any AddressServer
    ) async throws(ClaimFailure) -> Making {
        let allocation = Allocation(
            number: .random(in: .min ... .max), server: giver.name, pool: request.pool,
            key: request.key, sinceSeconds: clock())
        let begun = try await submit(.allocate(.begin(allocation)))
        guard begun.outcomes.first?.refusal == nil else { return .refused(begun) }
        let label = AddressLabel(allocation.number, for: request.holder)
        let made: AllocatedAddress?
        do throws(ProviderError) {
            made = try await giver.allocate(address, in: request.pool, as: label)
        } catch {
            // `AllocationService` finds out later whether the server created the address.
            throw .server(error)
        }
        guard let made else {
            _ = try await submit(.allocate(.forget([allocation.number])))
            return .taken
        }
        let kept = try await keep(made, allocation.number, request)
        if kept.outcomes.first?.refusal?.reason == .allocationLost {
            // The allocation was ended meanwhile, so nobody else would remove the address.
            do throws(ProviderError) { try await giver.remove(allocation.number) } catch {
                throw .server(error)
            }
        }
        return .kept(kept)
    }

    /// Claims the address that an IPAM server has created for the allocation with this number.
    private func keep(
        _ made: AllocatedAddress, _ number: UInt64, _ request: ClaimRequest
    ) async throws(ClaimFailure) -> Receipt {
        try await submit(
            .allocate(.keep(number, made, request.with(strategy: .outside([made.address])))))
    }

    // MARK: Asking the cluster

    /// Submits a claim with the addresses that this node chooses for it. Chooses again if they have
    /// gone to others meanwhile, or if this node was behind.
    private func propose(_ request: ClaimRequest) async throws(ClaimFailure) -> Receipt {
        var refused: Receipt?
        for limit in Self.chosenRuns {
            let decided = await stateStore.read {
                request.withChosenAddresses(in: $0, limit: limit)
            }
            if let refused, decided.chosen?.first == nil { return refused }
            let receipt = try await submit(.claim(decided))
            guard decided.chosen != nil, receipt.outcomes.first?.refusal?.reason == .subnetFull
            else { return receipt }
            refused = receipt
        }
        throw .cluster(.busy)
    }

    /// Withdraws a claim whose address was never sent to its client.
    package func withdraw(_ claim: Claim) async throws(ClaimFailure) {
        _ = try await submit(
            .settleClaim(
                ClaimAction(
                    .withdraw, pool: claim.pool, key: claim.key,
                    grantedAtIndex: claim.grantedAtIndex)))
    }

    /// The configured IPAM servers. Throws while the agent has not loaded them yet.
    func entries() throws(ClaimFailure) -> [AddressServers.Entry] {
        guard let entries = servers.current else {
            throw .server(
                ProviderError(
                    .transient,
                    reason: "the agent is still starting, and has not loaded its IPAM servers",
                    remedy: "try again"))
        }
        return entries
    }

    func submit(_ bodies: Command.Body...) async throws(ClaimFailure) -> Receipt {
        do throws(StateStoreError) {
            return try await stateStore.submit(bodies, atSeconds: clock())
        } catch {
            throw .cluster(error)
        }
    }

    /// The server that gives out addresses of the network; `nil` if there is none.
    private func giver(in pool: ClaimPool, _ entries: [AddressServers.Entry]) -> (
        any AddressServer
    )? {
        entries.first { $0.gives(in: pool) }?.server
    }

    /// Whether an IPAM server gives out the addresses of the network.
    package func isGivenOutByServer(_ pool: ClaimPool) async -> Bool {
        giver(in: pool, servers.current ?? []) != nil
    }

    /// A warning if a network has outgrown its prefix in a server's `claim_networks`.
    package func outgrownWarning(for pool: ClaimPool) async -> String? {
        let entries = servers.current ?? []
        guard !entries.contains(where: { $0.gives(in: pool) }) else { return nil }
        let declared = await stateStore.read {
            $0.networks.configured(overlapping: pool).filter(\.isDeclared).map(\.network.prefix)
        }
        for entry in entries {
            for part in entry.networks where pool.subnet.contains(part) && !declared.contains(part)
            {
                return "new claims are not reserved at \(entry.server.name): in "
                    + "ipam.\(entry.server.name).claim_networks, change \(part) to \(pool.subnet)"
            }
        }
        return nil
    }

    /// Throws if publishing is paused, which forbids writes to IPAM servers.
    private func checkPause() async throws(ClaimFailure) {
        guard await stateStore.read(\.isPublishingPaused) else { return }
        throw .server(
            ProviderError(
                .permanent,
                reason: "publishing is paused, and an IPAM server gives out these addresses",
                remedy: "pipamctl publish resume"))
    }

    static func refused(_ refusal: Refusal) -> Receipt {
        Receipt(index: 0, outcomes: [.refused(refusal)])
    }
}

extension ClaimRequest {
    /// The request that ties an existing claim to its address at a server.
    init(keeping claim: Claim) {
        self.init(
            pool: claim.pool, key: claim.key, strategy: .outside([claim.address]),
            isOffer: claim.isOffer, followsGuest: claim.followsGuest)
        guest = claim.guest
        site = claim.site
        requestingUser = claim.requestingUser
    }
}

/// Why no address was claimed. Refusals by the replicated state are in the receipt instead.
package enum ClaimFailure: Error {
    /// The cluster did not answer, or not in time.
    case cluster(StateStoreError)
    /// An IPAM server did not answer as needed.
    case server(ProviderError)
}
