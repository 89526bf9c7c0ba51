import AddressAllocation
import ClusterState
package import Inventory
import Planning
package import SmartProxy
import StateStorage
import Threads
import Zones

// Addresses are claims in the replicated state: no other host gets a claimed address, whichever
// agent is asked and whichever host fails.

extension HostProvisioning {
    /// How long an unconfirmed offer is held, and how long Foreman may take to make a host.
    private static let offerSeconds: UInt64 = 1_800

    /// The networks offered to Foreman: the declared ones, those in this host's `[smart_proxy]`,
    /// and any that has a group. If `[smart_proxy]` lists none, those of mappings are included too.
    package func networks() async -> [HostNetwork] {
        var file = LocalNetworkSettings()
        file.foreman = configured
        return await stateStore.read { [file] state in
            let served = NetworkResolver(state, file: file).configured().filter {
                $0.isDeclared || $0.network.group != nil
                    || file.foreman.isEmpty && ($0.hasOwnDomain || $0.source == .mapping)
                        && $0.network.prefix.prefixLength >= 16
            }
            // Foreman names a network by its prefix alone.
            return served.map { $0.values(from: [.section, .command, .foreman]) }
                .filter { $0.pool == state.pool(meantBy: $0.prefix) }
                .map { HostNetwork($0) }.sorted { $0.network < $1.network }
        }
    }

    package func networksAtServers() async throws(ProvisioningError) -> [HostNetwork] {
        let subnets = try await withClaims { () throws(ClaimFailure) in
            try await claims.subnetsAtServers()
        }
        let own = await networks()
        return await stateStore.read { state in
            subnets.filter { $0.pool == state.pool(meantBy: $0.pool.subnet) }.map { subnet in
                var network =
                    own.first { $0.pool == subnet.pool }
                    ?? HostNetwork(state.networks.configured(subnet.pool).network)
                network.group = subnet.group
                if network.description.isEmpty { network.description = subnet.summary }
                return network
            }
        }.sorted { $0.network < $1.network }
    }

    // MARK: Offers

    package func offer(_ request: AddressRequest) async throws(ProvisioningError) -> IPAddress? {
        let key: ClaimKey =
            request.mac.map { .mac($0) } ?? .token("offer \(UInt64.random(in: .min ... .max))")
        let pool = request.network.pool
        let hasRanges = await stateStore.read {
            !$0.networks.configured(pool).network.ranges.isEmpty
        }
        guard let range = request.range else { return nil }
        let excluded = await excluded(for: request)
        let receipt = try await withClaims { () throws(ClaimFailure) in
            try await claims.claim(probing: probe) {
                ClaimRequest(
                    pool: pool, key: key,
                    range: hasRanges && request.from == nil && request.to == nil ? nil : range,
                    excluded: excluded,
                    strategy: request.isLowest
                        ? .sequential : .random(seed: .random(in: .min ... .max)),
                    lifeSeconds: Self.offerSeconds, isOffer: true)
            }
        }
        guard case .claimed(let claim) = receipt.outcomes.first else {
            return try noOffer(receipt.outcomes.first?.refusal)
        }
        return claim.address
    }

    /// Makes a reservation, and creates its address at the IPAM server that gives it out.
    func reserve(_ wanted: Reservation, acceptsOffer: Bool = false) async throws(ProvisioningError)
    {
        let isFree = try await withClaims { () throws(ClaimFailure) in
            try await claims.admit(wanted.address, for: wanted.key, in: wanted.pool)
        }
        guard isFree else { throw .takenAtServer(wanted.address) }
        // If the host's DNS records came first, only the reservation could claim their address.
        guard let claim = try await commit(wanted, acceptsOffer: acceptsOffer) else { return }
        try await withdrawing(wanted) { () throws(ProvisioningError) in
            guard try await allocate(claim) else { throw .takenAtServer(wanted.address) }
        }
    }

    /// Puts a reservation into the state. Returns its claim if the address had none before.
    func commit(
        _ wanted: Reservation, acceptsOffer: Bool = false
    ) async throws(ProvisioningError) -> Claim? {
        let receipt = try await submit([.reserveAddress(wanted, acceptsOffer: acceptsOffer)])
        if let refusal = receipt.outcomes.first?.refusal { throw Self.error(refusal) }
        let scoped = ScopedAddress(wanted.address, in: wanted.pool.routingDomain)
        let claim = await stateStore.read { $0.claim(on: scoped) }
        return claim?.grantedAtIndex == receipt.index ? claim : nil
    }

    /// Creates a claim's address at the IPAM server that gives it out; `false` if it is taken.
    func allocate(_ claim: Claim) async throws(ProvisioningError) -> Bool {
        try await withClaims { () throws(ClaimFailure) in try await claims.allocate(claim) }
    }

    /// Runs the last step of a new reservation, and ends the reservation if that fails.
    func withdrawing(
        _ wanted: Reservation, ifFailing step: () async throws(ProvisioningError) -> Void
    ) async throws(ProvisioningError) {
        do throws(ProvisioningError) {
            try await step()
        } catch {
            _ = try await submit(
                .freeAddress(ReservationRemoval(.key(wanted.key), in: wanted.pool)))
            throw error
        }
    }

    /// Turns failures of the cluster and of IPAM servers into errors for Foreman.
    func withClaims<Value>(_ ask: () async throws(ClaimFailure) -> Value)
        async throws(ProvisioningError) -> Value
    {
        guard await claims.canAskServers else {
            throw .unavailable(
                "only the hosts of home can ask the IPAM servers; use a smart proxy there")
        }
        do throws(ClaimFailure) {
            return try await ask()
        } catch {
            switch error {
            case .cluster(let error): throw .unavailable("\(error)")
            case .server(let error): throw .unavailable("\(error)")
            }
        }
    }

    /// Returns `nil` if the refusal only means that there is no address to offer; otherwise throws
    /// it.
    private func noOffer(_ refusal: Refusal?) throws(ProvisioningError) -> IPAddress? {
        switch refusal?.reason {
        // The interface has a reserved address outside the requested range.
        case .subnetFull, .held, nil: return nil
        default: throw refusal.map(Self.error) ?? .unavailable("the address was not claimed")
        }
    }

    /// The network or this host names the address as a router's.
    func isRouter(_ address: IPAddress, in network: HostNetwork) -> Bool {
        network.routers.contains(address) || routers.current().contains(address)
    }

    /// Addresses that must not be offered although nobody has claimed them: routers and leases.
    private func excluded(for request: AddressRequest) async -> [AddressRange] {
        let network = request.network.network
        let near = Set(request.network.routers + routers.current()).filter(network.contains)
        let leased = leases.current().filter { $0.mac != request.mac }.map(\.address)
            .filter(network.contains)
        let isOpen = near.isEmpty && request.from == nil && request.to == nil
        let ends = await stateStore.read {
            $0.networks[request.network.pool].likelyGateways
        }
        let ranges = AddressRange.joining(
            near.union(leased).union(isOpen && request.network.range == nil ? ends : []))
        return Array(ranges.prefix(ClaimRequest.excludedLimit))
    }

    // MARK: Reservations

    package func reservations(
        in network: HostNetwork
    ) async throws(ProvisioningError) -> [HostReservation] {
        try await read { state in
            state.reservations.filter { $0.pool == network.pool }
                .compactMap(HostReservation.init).sorted { $0.address < $1.address }
        }
    }

    package func leases(in network: HostNetwork) async throws(ProvisioningError) -> [HostLease] {
        leases.current().filter { network.network.contains($0.address) }
            .sorted { $0.address < $1.address }
    }

    package func guests(at address: IPAddress) async -> [HostReservation] {
        let network = await networks().last { $0.network.contains(address) }
        let scoped = ScopedAddress(address, in: network?.routingDomain ?? .global)
        return await stateStore.read { state in
            // The guest that took an offer is the host that Foreman is making.
            guard !state.isOffered(scoped),
                let use = state.addressTable.answeringGuest(of: scoped), let id = use.guest,
                let mac = use.interface?.mac
            else { return [] }
            let claim = state.zones.hostClaims(of: id).first { $0.address == address }
            let name =
                claim?.name.undotted ?? state.guests[id]?.guest.name
                ?? "\(id)"
            return [
                HostReservation(
                    mac: mac, address: address, options: ["name": name, "hostname": name])
            ]
        }
    }

    package func reserve(
        _ reservation: HostReservation, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        if let file = reservation.options["filename"], DHCPHostLines.quoted(file) == nil {
            throw .unusable("filename has to be 1 to 255 printable ASCII characters")
        }
        let wanted = Reservation(
            pool: network.pool, key: .mac(reservation.mac), address: reservation.address,
            options: reservation.options.map { Reservation.Option($0.key, $0.value) },
            relatedMACs: Set(reservation.relatedMACs), requester: requester)
        // Another member may have answered the deletion.
        let ended = try await read {
            $0.endedReservation(renewedBy: wanted, atSeconds: WallClock.nowSeconds())
        }
        let scoped = ScopedAddress(reservation.address, in: network.routingDomain)
        if isRouter(reservation.address, in: network), !wasRouter(ended),
            await stateStore.read({ $0.guests(using: scoped).isEmpty })
        {
            throw .taken("\(reservation.address), a router")
        }
        guard let ended else { return try await reserve(wanted) }
        try await renew(wanted, after: ended)
    }

    package func free(
        _ subject: HostReservation.Subject, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        let end: ReservationRemoval =
            switch subject {
            case .mac(let mac): ReservationRemoval(.key(.mac(mac)), in: network.pool)
            case .address(let address): ReservationRemoval(.address(address), in: network.pool)
            }
        let outcome = try await submit(.freeAddress(try await renewable(end, in: network)))
        if let refusal = outcome.refusal { throw Self.error(refusal) }
    }

    // MARK: Addresses without a MAC address

    package func isTaken(
        _ address: IPAddress, in network: HostNetwork
    ) async throws(ProvisioningError) -> Bool {
        if isRouter(address, in: network) { return true }
        let lease = leases.current().first { $0.address == address }
        let isHeld = try await withClaims { () throws(ClaimFailure) in
            try await claims.isHeld(address, in: network.pool)
        }
        if isHeld { return true }
        let since = WallClock.nowSeconds() - Self.offerSeconds
        return try await read { state in
            let scoped = ScopedAddress(address, in: network.routingDomain)
            // Older reservations are those of other hosts than the one that Foreman is making.
            let recent = state.reservations(of: scoped).filter { $0.sinceSeconds >= since }
            let own = Set(recent.compactMap(\.key.mac))
            return lease.map { !own.contains($0.mac) } ?? false
                || state.addressTable.blockingUse(of: scoped, for: .foreman(own)) != nil
        }
    }

    package func register(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        let scoped = ScopedAddress(address, in: network.routingDomain)
        let holder = await stateStore.read { $0.claim(on: scoped)?.key }
        guard holder != .foreignDevice(at: address), !isRouter(address, in: network) else {
            throw .taken("\(address)")
        }
        try await reserve(
            Reservation(
                pool: network.pool, key: Self.claimKey(of: address), address: address,
                requester: requester), acceptsOffer: true)
    }

    package func unregister(
        _ address: IPAddress, in network: HostNetwork, for requester: String
    ) async throws(ProvisioningError) {
        let end = ReservationRemoval(.key(Self.claimKey(of: address)), in: network.pool)
        let outcome = try await submit(.freeAddress(end))
        if let refusal = outcome.refusal { throw Self.error(refusal) }
    }

    /// The claim key for an address that Foreman registers without a MAC address.
    private static func claimKey(of address: IPAddress) -> ClaimKey { .token("ipam \(address)") }

    package func verifiedName(of address: String) async throws(ProvisioningError) -> String {
        try await HostNameLookup.verifiedName(of: address)
    }
}

extension ProvisioningError {
    static func takenAtServer(_ address: IPAddress) -> Self {
        .taken("\(address) at an IPAM server")
    }
}

extension HostNetwork {
    fileprivate init(_ network: Network) {
        self.init(network.prefix)
        // Foreman has one range for each subnet.
        if let first = network.ranges.map(\.first).min(),
            let last = network.ranges.map(\.last).max()
        {
            range = first...last
        }
        routingDomain = network.routingDomain
        routers = network.gateways
        nameServers = network.nameServers
        domainName = network.domain
        group = network.group
        description = network.summary
    }

    var pool: ClaimPool { ClaimPool(network, in: routingDomain) }
}

extension HostReservation {
    /// Converts a reservation; `nil` if it has no MAC address.
    fileprivate init?(_ reservation: Reservation) {
        guard let mac = reservation.key.mac else { return nil }
        self.init(
            mac: mac, address: reservation.address,
            options: Dictionary(
                reservation.options.map { ($0.name, $0.value) }, uniquingKeysWith: { $1 }),
            relatedMACs: reservation.relatedMACs.sorted())
    }
}

extension AddressRequest {
    /// The range to choose from; `nil` if it is empty. A range in the request replaces the
    /// configured one.
    fileprivate var range: AddressRange? {
        let pool = ClaimPool(network.network)
        let bounds = from == nil && to == nil ? network.range : nil
        return AddressRange(
            first: from ?? bounds?.lowerBound ?? pool.ends[0],
            last: to ?? bounds?.upperBound ?? pool.ends[1])
    }
}
