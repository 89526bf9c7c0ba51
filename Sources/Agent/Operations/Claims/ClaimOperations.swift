import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Planning
import StateStorage

/// Gives out addresses, and confirms and releases their claims.
struct ClaimOperations: Sendable {
    /// How long a release waits to hear whether an IPAM server keeps the address.
    private static let serverDeadline = Duration.seconds(5)

    /// How a claim is made.
    struct Terms: Codable {
        var isDryRun = false
        /// Whether the claim may get a device's address.
        var allowsDevice = false
        /// Whether the claim only finds the address for an entry.
        var isEntry = false
    }

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let addressClaims: AddressClaims
    let network: LocalNetwork
    let departures: GuestDepartures

    var routes: [Route] {
        [
            Route(ClaimAPI.claim, claim),
            Route(ClaimAPI.confirm, confirm),
            Route(ClaimAPI.release, release),
        ]
    }

    func claim(
        _ request: AddressClaimRequest
    ) async throws(ControlError) -> AddressAnswer {
        do {
            return try await claimAsKnown(request)
        } catch {
            guard case .addressConflict(_, _, let conflict) = error else { throw error }
            let site = try await store.site(named: request.site)
            let pool = try await store.pool(request.subnet, request.routingDomain, at: site)
            guard await departures.resolve(conflict, in: pool, range: try Self.range(request.range))
            else { throw error }
            return try await claimAsKnown(request)
        }
    }

    /// Answers a claim by the guests that the state has.
    private func claimAsKnown(_ request: AddressClaimRequest) async throws(ControlError)
        -> AddressAnswer
    {
        let site = try await store.site(named: request.site)
        let named = try await store.pool(request.subnet, request.routingDomain, at: site)
        let strategy = try Self.strategy(request)
        let range = try Self.range(request.range)
        let key = try key(request.holder, isID: request.id != nil, of: nil)
        let held =
            request.site == nil ? await pool(of: key, called: request.subnet, beside: named) : nil
        let pool = await present(held ?? named, for: key)
        let user = RemoteCaller.current.flatMap { $0.user.hasToken ? $0.user.name : nil }
        guard site == store.site || user == nil else {
            throw .notPermitted(
                "a token of \(store.site) claims addresses only for that site",
                remedy: "send the request to a host of \(site), with a token of its Proxmox")
        }
        let guest = claimedGuest(of: request, at: site)
        let follows = request.followGuest ?? (user != nil || request.id != nil || guest != nil)
        var claim = ClaimRequest(
            pool: pool, key: key, range: range, strategy: strategy, lifeSeconds: request.ttlSeconds,
            followsGuest: follows)
        claim.site = site
        claim.guest = guest
        claim.requestingUser = request.id != nil ? user : nil
        try await store.awaitUpgrade()
        try await admitToken(to: pool)
        // Which guest's address it gets depends on the key's last claim, made on any host.
        if guest != nil || request.dryRun == true { try await store.catchUp() }
        if request.key.isEmpty, request.id == nil { try await requireUnusedName(claim) }
        claim = try await admitted(claim)
        // OpenTofu restores a lost claim by its id and address, where its machine then answers.
        let isRestoring = request.id != nil && request.address != nil
        let terms = Terms(
            isDryRun: request.dryRun == true, allowsDevice: request.allowDevice ?? isRestoring)
        return await addingDuplicateNameWarning(try await grant(claim, terms), to: claim)
    }

    /// The network in which a key has its claim, if another site knows that one by the same name.
    /// So a script gets its address at any host.
    private func pool(of key: ClaimKey, called name: String, beside named: ClaimPool) async
        -> ClaimPool?
    {
        await store.read { state in
            guard state.sites.home != .lone, state.claim(of: key, in: named) == nil,
                state.endedClaim(of: key, in: named) == nil
            else {
                return nil
            }
            return state.networks.pools(everNamed: name).first {
                state.claim(of: key, in: $0) != nil
            }
        }
    }

    /// Claims an address once the caller's rights have been checked.
    func grant(_ wanted: ClaimRequest, _ terms: Terms) async throws(ControlError) -> AddressAnswer {
        if let answer = try await grantAtHome(wanted, terms) { return answer }
        let advice = await advice(in: wanted.pool, at: wanted.site)
        let former = await store.read { $0.endedClaim(of: wanted.key, in: wanted.pool) }
        let (receipt, device) = try await claimAvoidingDevices(
            advice.narrowing(wanted), terms, advice)
        let claim = try await claim(in: receipt, for: wanted)
        var warnings = await store.read { [mayRead] in
            $0.warnings(about: claim, wanted, former: former, mayRead: mayRead)
        }
        if let warning = await addressClaims.outgrownWarning(for: wanted.pool) {
            warnings.append(warning)
        }
        if let device { warnings.append(device.warning(about: claim.address, mayRead: mayRead)) }
        if wanted.isAutomatic,
            let warning = advice.warning(of: claim, hasRange: wanted.range != nil)
        {
            warnings.append(warning)
        }
        return AddressAnswer(
            claim, index: receipt.index, time: store.clock(), advice, warnings: warnings)
    }

    /// - Parameter site: the one whose bridges count; by default this host's.
    func advice(in pool: ClaimPool, at site: SiteID = .lone) async -> AddressAdvice {
        let site = site == .lone ? store.site : site
        let host = HostID(peers.nodeName, usual: store.site)
        let routers = site == host.site ? network.routers() : []
        return await store.read { [file = files.networkFile] state in
            AddressAdvice(pool, knowing: routers, file: file, on: host, at: site, in: state)
        }
    }

    func confirm(
        _ request: AddressSettleRequest
    ) async throws(ControlError) -> AddressAnswer {
        let settlement = try await settlement(.confirm, request)
        let receipt = try await store.submit(.settleClaim(settlement))
        return AddressAnswer(
            try await claim(in: receipt), index: receipt.index, time: store.clock(),
            await advice(in: settlement.pool))
    }

    func release(
        _ request: AddressSettleRequest
    ) async throws(ControlError) -> AddressReleaseAnswer {
        let settlement = try await settlement(.release, request)
        let warning = try? await withDeadline(Self.serverDeadline) { () throws(ControlError) in
            await addressClaims.warning(beforeReleasing: settlement.key, in: settlement.pool)
        }
        let receipt = try await store.submit(.settleClaim(settlement))
        let released: Claim?
        switch receipt.outcomes.first {
        case .claimed(let claim): released = claim
        // The claim had expired.
        case .done: released = nil
        // The claim is gone already, as when a request is repeated because the answer was lost.
        case .refused(let refusal) where refusal.reason == .noClaim: released = nil
        case .refused(let refusal): throw await error(refusal)
        default: throw .broken("the address was not released", remedy: "")
        }
        let other =
            released == nil
            ? await pool(of: settlement.key, called: request.subnet, beside: settlement.pool) : nil
        let hint = other.map {
            let way = $0.subnet == settlement.pool.subnet ? "name its site" : "give this prefix"
            return "it has one in \($0.subnet), another site's network; to release that, \(way)"
        }
        return AddressReleaseAnswer(
            index: receipt.index, subnet: "\(settlement.pool.subnet)",
            routingDomain: "\(settlement.pool.routingDomain)", key: request.holder,
            address: released?.address.description, warning: released == nil ? hint : warning)
    }

    // MARK: Commands

    private func claim(in receipt: Receipt, for request: ClaimRequest? = nil)
        async throws(ControlError) -> Claim
    {
        switch receipt.outcomes.first {
        case .claimed(let claim): return claim
        case .refused(let refusal): throw await error(refusal, for: request)
        default: throw .broken("the address was not claimed", remedy: "")
        }
    }

    /// Checks a request to confirm or release a claim, and builds the command for it.
    private func settlement(
        _ action: ClaimAction.Kind, _ request: AddressSettleRequest
    ) async throws(ControlError) -> ClaimAction {
        let site = try await store.site(named: request.site)
        let named = try await store.pool(request.subnet, request.routingDomain, at: site)
        let key = try key(request.holder, isID: request.id != nil, of: request.user)
        // Two sites may use one key for different guests, so only an id frees another site's claim.
        let mayCross = request.site == nil && (action == .confirm || request.id != nil)
        let held = mayCross ? await pool(of: key, called: request.subnet, beside: named) : nil
        let pool = await present(held ?? named, for: key)
        try await store.awaitUpgrade()
        try await admitToken(to: pool)
        var fence = request.fence
        if let text = request.address {
            guard let address = IPAddress(text) else { throw Self.invalid("address", text) }
            // Settles only the grant of this address, and none that the key got later.
            try await store.catchUp()
            let held = await store.read { $0.claim(of: key, in: pool) }
            if let held, held.address != address {
                throw .addressConflict(
                    "\(key) holds \(held.address) there",
                    remedy: "give that address, or leave out --address",
                    AddressConflict(.otherGrant))
            }
            fence = fence ?? held?.grantedAtIndex
        }
        return ClaimAction(action, pool: pool, key: key, grantedAtIndex: fence)
    }

    // MARK: Parsing requests

    private static func invalid(_ field: String, _ text: String) -> ControlError {
        .invalid(
            "\(field): \"\(text)\" is not valid",
            remedy: "pipamctl address claim --help shows what is accepted")
    }

    /// Parses the key of a claim: an id, a user's key, a MAC address or free text.
    /// - Parameter user: the user whose key the request names, if any.
    private func key(
        _ text: String, isID: Bool, of user: String?
    ) throws(ControlError) -> ClaimKey {
        guard (1...ClaimKey.tokenLimitOctets).contains(text.utf8.count) else {
            throw Self.invalid("key", text)
        }
        if isID { return .id(text) }
        guard let owner = try owner(named: user) else {
            // Claims exist whose keys, such as 1-2-3-4-5-6, only look like a short MAC address.
            let mac = text.count(where: \.isHexDigit) == 12 ? MACAddress(text) : nil
            return mac.map(ClaimKey.mac) ?? .token(text)
        }
        return .owned(text, by: owner)
    }

    private static func range(
        _ bounds: AddressBounds?
    ) throws(ControlError) -> AddressRange? {
        guard let bounds else { return nil }
        guard let first = IPAddress(bounds.first), let last = IPAddress(bounds.last),
            let range = AddressRange(first: first, last: last)
        else { throw invalid("range", "\(bounds.first)-\(bounds.last)") }
        return range
    }

    private static func strategy(
        _ request: AddressClaimRequest
    ) throws(ControlError) -> ClaimStrategy {
        switch request.strategy {
        case .heldOnly: return .onlyHeld
        case .sequential: return .sequential
        case .random: return .random(seed: .random(in: .min ... .max))
        case .eui64: return .interfaceIdentifier
        case .exact:
            guard let address = request.address.flatMap({ IPAddress($0) }) else {
                throw invalid("address", request.address ?? "")
            }
            return .exactly(address)
        }
    }

    private func error(_ refusal: Refusal, for request: ClaimRequest? = nil) async -> ControlError {
        let kind: AddressConflict.Reason
        switch refusal.reason {
        case .held: kind = .held
        case .inUse: kind = .inUse
        case .excluded: kind = .excluded
        case .outsideRange: kind = .outsideRange
        case .subnetFull: kind = .subnetFull
        case .noClaim: kind = .noClaim
        case .otherGrant: kind = .otherGrant
        case .claimsFull: kind = .claimsFull
        case .unknownSubnet:
            return .notFound(
                "\(refusal)", remedy: "declare the network first; see pipamctl network add --help")
        default:
            return .invalid(
                "\(refusal)",
                remedy: "no claim was changed; pipamctl address claim --help shows the options and "
                    + "their limits")
        }
        if !mayRead, [.held, .inUse, .excluded].contains(kind) {
            return .addressConflict(
                "the address is in use, or the key already has another one",
                remedy: "ask for any address",
                AddressConflict(kind))
        }
        if case .subnetFull(.sharedPool(let pool)) = refusal {
            return .addressConflict(
                "\(refusal)",
                remedy:
                    """
                    give each of them a range of its own: pipamctl network set \(pool.subnet) \
                    --range FIRST-LAST
                    """,
                AddressConflict(kind))
        }
        if kind == .subnetFull {
            return .addressConflict(
                "\(refusal)",
                remedy: """
                    release some addresses, or widen the network's ranges; see pipamctl network \
                    show
                    """,
                AddressConflict(kind))
        }
        if case .outsideRange(let address) = refusal, let subnet = request?.pool.subnet,
            !subnet.contains(address)
        {
            return .addressConflict(
                "\(refusal) of \(subnet)", remedy: "ask for an address of that network",
                AddressConflict(kind))
        }
        if kind == .inUse || kind == .held { return await taken(refusal, for: request) }
        return .addressConflict(
            "\(refusal)",
            remedy: kind == .excluded
                ? "network and broadcast addresses, gateways and reserved or excluded ranges "
                    + "cannot be claimed; choose another address"
                : "pipamctl address list shows who holds which address", AddressConflict(kind))
    }
}

extension ControlError {
    init(_ failure: ClaimFailure) {
        switch failure {
        case .cluster(let error): self.init(error)
        case .server(let error): self = .unavailable(error.reason, remedy: error.remedy)
        }
    }
}

extension AddressAnswer {
    fileprivate init(
        _ claim: Claim, index: UInt64, time: UInt64, _ advice: AddressAdvice,
        warnings: [String] = []
    ) {
        let settings = advice.settings(at: claim.address, in: claim.pool)
        let warnings = warnings + [settings.warning].compactMap(\.self)
        self.init(
            index: index, time: time, claim: AddressClaim(claim),
            warning: warnings.isEmpty ? nil : warnings.joined(separator: "; "))
        guest = settings
    }
}

extension AddressClaim {
    /// The claim as the API shows it.
    init(_ claim: Claim) {
        self.init(
            address: claim.address.description, subnet: claim.pool.subnet.description,
            routingDomain: claim.pool.routingDomain.description, key: claim.shownKey ?? "",
            state: claim.expiresAtSeconds == nil ? .confirmed : .held,
            fence: claim.grantedAtIndex, grantedAt: claim.grantedAtSeconds,
            expiresAt: claim.expiresAtSeconds)
        followsGuest = claim.followsGuest ? true : nil
        user = claim.user
        if case .id = claim.key { isId = true }
        name = claim.guest?.name
        vmid = claim.guest.flatMap { $0.vmid ?? $0.matchedVMID }?.number
        site = claim.guest?.site.key
    }
}
