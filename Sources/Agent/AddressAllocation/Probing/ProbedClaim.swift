package import ClusterState
package import Inventory
package import StateStorage

/// What is known about devices at an address.
package enum DeviceFinding: Hashable, Sendable {
    /// A device answered the probe, with this MAC address; `nil` if the reply does not show it.
    case answers(MACAddress?)
    /// A device was seen at the address earlier, but did not answer this time or was not probed.
    case seen(Device)
    case notProbed(reason: String)
}

/// Claims an address for a person or a program, and keeps the claim away from devices.
///
/// A free address is probed after it was granted, so that concurrent claims probe different ones.
/// Any other is probed before, as are those after the first device, so that a refusal changes
/// nothing and passing a device costs no command.
package struct ProbedClaim {
    /// How a claim ends.
    package enum Result: Sendable {
        /// The cluster's answer, and what a person should know about the address.
        case settled(Receipt, DeviceFinding?)
        /// A device has the address that the request names.
        case taken(IPAddress, DeviceFinding)
        /// Devices have all addresses that are left.
        case onlyDevicesLeft
        /// The time for probing is over. The next claim skips what has answered.
        case unfinished(answered: Int)
        /// The request would get a new address, and `choosesNew` is off.
        case needsNewAddress
    }

    /// Whether a device's address will do: one that the request names or its key has had, and any
    /// if no other is left.
    package var allowsDevice = false
    /// Whether the request may get another address than the one that its key or guest has or had.
    package var choosesNew = true
    /// Whether to answer as the claim would, and change nothing.
    package var isDryRun = false
    /// The time limit for probing.
    var timeout = Duration.seconds(8)

    /// For so long after a device was heard, it counts as answering where no probe is possible.
    private static let recentSeconds: UInt64 = 86_400

    private let request: ClaimRequest
    private let claims: AddressClaims
    private let probe: NetworkProbe?
    private var results: [IPAddress: ProbeResult] = [:]
    /// The addresses that the claim passes over.
    private var spared: Set<IPAddress> = []
    /// The addresses at which each device has answered, even if it has turned out to be a proxy.
    private var answered: [MACAddress?: Set<IPAddress>] = [:]
    private var survey: ProxySurvey?
    /// The survey, once the claim ignores its proxy.
    private var proxy: ProxySurvey?

    /// - Parameter probe: `nil` to go by the devices that were seen.
    package init(_ request: ClaimRequest, by claims: AddressClaims, probe: NetworkProbe?) {
        self.request = request
        self.claims = claims
        self.probe = probe
    }

    /// Makes the claim, and records the devices that it meets.
    package consuming func run() async throws(ClaimFailure) -> Result {
        let end = ContinuousClock.now + timeout
        let index = await claims.stateStore.read(\.index)
        var result = try await search(until: end)
        if result.isRefusal {
            // The key may just have got its address on another host.
            do { try await claims.stateStore.catchUp() } catch { throw .cluster(error) }
            if await claims.stateStore.read(\.index) != index {
                result = try await search(until: end)
            }
        }
        await recordDevices()
        return result
    }

    // MARK: Searching

    private mutating func search(until end: ContinuousClock.Instant) async throws(ClaimFailure)
        -> Result
    {
        let known = probe?.memory.findings(in: request.pool, atSeconds: claims.clock())
        survey = survey ?? known?.survey
        if survey?.isComplete == true { proxy = survey }
        guard let first = await forecast(of: request) else { return try await settle(request) }
        if first.reason != .free {
            let obstacle = await allowsDevice ? obstacle(to: first) : obstacle(toParticular: first)
            guard !allowsDevice, let obstacle else {
                return try await searchSilent(until: end, after: first)
            }
            guard first.reason != .named else { return .taken(first.claim.address, obstacle) }
            spared.insert(first.claim.address)
        }
        guard choosesNew else { return .needsNewAddress }
        if proxy == nil, let answered = known?.answered, !answered.isEmpty {
            let others = await claims.stateStore.read { state in
                let table = state.addressTable
                return answered.filter { mac, _ in
                    mac.map { !table.isHolder($0, of: first.claim) } ?? true
                }
            }
            spared.formUnion(others.values.joined())
        }
        return try await searchSilent(until: end, after: first)
    }

    /// Passes over devices, until the claim has a silent address or none is left.
    private mutating func searchSilent(
        until end: ContinuousClock.Instant, after first: ClaimForecast
    ) async throws(ClaimFailure) -> Result {
        // A grant would end what the key has or had, also if it is withdrawn.
        let hasPast = await claims.stateStore.read { [request] in
            $0.claim(of: request.key, in: request.pool) != nil
                || $0.endedClaim(of: request.key, in: request.pool) != nil
        }
        while true {
            switch try await attempt(looksAhead: hasPast || !answered.isEmpty, after: first) {
            case .settled(let result): return result
            case .device(let address, .answers(let mac)):
                spared.insert(address)
                let isRepeated = answered[mac] != nil
                answered[mac, default: []].insert(address)
                if isRepeated, await surveyed()?.isComplete == true { ignoreProxy() }
            case .device(let address, _) where proxy != nil: spared.insert(address)
            // The table offers a device that it knows only when no other address is left.
            case .device, .exhausted:
                _ = await surveyed()
                if ignoreProxy() { continue }
                return allowsDevice ? try await settle(request) : .onlyDevicesLeft
            }
            guard ContinuousClock.now < end && !Task.isCancelled || ignoreProxy() else {
                return .unfinished(answered: spared.count)
            }
        }
    }

    private enum Attempt {
        case settled(Result)
        case device(IPAddress, DeviceFinding)
        /// Nothing is free but what the claim passes over.
        case exhausted
    }

    /// Tries the next address.
    ///
    /// - Parameter first: the forecast for the whole request.
    private mutating func attempt(looksAhead: Bool, after first: ClaimForecast)
        async throws(ClaimFailure) -> Attempt
    {
        let room = ClaimRequest.excludedLimit - request.excluded.count
        let narrowed = request.with(
            excluded: request.excluded + AddressRange.covering(spared, count: room))
        let next = spared.isEmpty ? first : await forecast(of: narrowed)
        if let next, next.reason == .free,
            let obstacle = await obstacle(to: next, isProbed: looksAhead)
        {
            return .device(next.claim.address, obstacle)
        }
        let receipt = try await submit(narrowed)
        guard case .claimed(let claim) = receipt.outcomes.first else {
            let isFull = receipt.outcomes.first?.refusal?.reason == .subnetFull
            return isFull && !spared.isEmpty ? .exhausted : .settled(.settled(receipt, nil))
        }
        let isChecked = next?.reason != .free && next?.claim.address == claim.address
        // An older claim is not probed, since its holder may be what answers.
        if !isChecked, !isDryRun, claim.grantedAtIndex == receipt.index,
            let granted = await claims.stateStore.read({ ClaimForecast(claim, .free, in: copy $0) }
            ),
            let obstacle = await obstacle(to: granted)
        {
            try await claims.withdraw(claim)
            return .device(claim.address, obstacle)
        }
        return .settled(.settled(receipt, await finding(about: claim)))
    }

    /// Submits the request whatever devices there are.
    private func settle(_ request: ClaimRequest) async throws(ClaimFailure) -> Result {
        let receipt = try await submit(request)
        guard case .claimed(let claim) = receipt.outcomes.first else {
            return .settled(receipt, nil)
        }
        return .settled(receipt, await finding(about: claim))
    }

    private func submit(_ request: ClaimRequest) async throws(ClaimFailure) -> Receipt {
        guard isDryRun else { return try await claims.claim(request) }
        let outcome = try await claims.trying(request, atSeconds: claims.clock())
        return Receipt(index: await claims.stateStore.read(\.index), outcomes: [outcome])
    }

    private func forecast(of request: ClaimRequest) async -> ClaimForecast? {
        await claims.stateStore.read { ClaimForecast(request, in: copy $0) }
    }

    // MARK: Devices

    /// The device that speaks against a claim; `nil` if there is none.
    ///
    /// - Parameter isProbed: `false` to go by the devices that were seen.
    private mutating func obstacle(to next: ClaimForecast, isProbed: Bool = true) async
        -> DeviceFinding?
    {
        let claim = next.claim
        let seen = await claims.stateStore.read { [proxy, isDryRun] state -> Device? in
            guard let seen = state.addressTable.sighting(conflictingWith: claim) else { return nil }
            // A dry run cannot find out whether it is proxy ARP.
            let isProxy =
                isDryRun
                ? state.mayBeProxy(seen, at: claim.scopedAddress)
                : seen.isReply && proxy?.isProxy(seen.mac) == true
            return isProxy ? nil : seen
        }
        if next.reason == .free, let seen { return .seen(seen) }
        if isProbed, results[claim.address] == nil, let probe {
            results[claim.address] = await probe.ask(claim.address, next.reason != .free)
        }
        if let answer = await foreignAnswer(at: claim), proxy?.isProxy(answer.mac) != true,
            next.reason == .free || answer == .answered(answer.mac)
        {
            return .answers(answer.mac)
        }
        guard let seen else { return nil }
        switch (next.reason, results[claim.address]) {
        // Until then it may have been the key's own machine.
        case (.former(let until), _): return seen.lastSeconds > until ? .seen(seen) : nil
        case (_, nil) where isDryRun: return nil
        case (_, nil), (_, .impossible):
            return seen.lastSeconds + Self.recentSeconds > claims.clock() ? .seen(seen) : nil
        default: return nil
        }
    }

    /// The probe's result, unless it is silence, the claim's own guest or NIC, or the trace of a
    /// destroyed guest.
    private func foreignAnswer(at claim: Claim) async -> ProbeResult? {
        guard let result = results[claim.address], result.isAnswer else { return nil }
        guard let mac = result.mac else { return result }
        let isForeign = await claims.stateStore.read { state in
            !state.addressTable.isHolder(mac, of: claim)
                && (result == .answered(mac) || state.destroyedSeconds(of: mac) == nil)
        }
        return isForeign ? result : nil
    }

    /// The device at an address that the request names or its key had, unless it is a proxy.
    private mutating func obstacle(toParticular next: ClaimForecast) async -> DeviceFinding? {
        guard let found = await obstacle(to: next) else { return nil }
        guard case .answers(let mac) = found else { return found }
        return await surveyed()?.isProxy(mac) == true ? nil : found
    }

    /// Looks for proxy ARP, unless that was done.
    private mutating func surveyed() async -> ProxySurvey? {
        guard survey == nil, let probe else { return survey }
        let sample = await claims.stateStore.read { [request] in
            ProxySurvey.sample(of: request.pool, in: $0)
        }
        survey = await ProxySurvey(of: sample, by: probe)
        results.merge(survey?.answers ?? [:]) { known, _ in known }
        return survey
    }

    /// Begins the search anew without the proxy. `false` if that was done, or none is known.
    @discardableResult
    private mutating func ignoreProxy() -> Bool {
        guard proxy == nil, survey?.answers.isEmpty == false else { return false }
        proxy = survey
        spared = spared.filter { results[$0].map { survey?.isProxy($0.mac) != true } ?? false }
        return true
    }

    /// What a person should know about the address that a claim has got.
    private func finding(about claim: Claim) async -> DeviceFinding? {
        // A confirmed claim was checked before, and a guest's address is only given to that guest.
        guard claim.expiresAtSeconds != nil,
            await claims.stateStore.read({ $0.guests(using: claim.scopedAddress).isEmpty })
        else { return nil }
        if let answer = await foreignAnswer(at: claim) { return .answers(answer.mac) }
        if let seen = await claims.stateStore.read({
            $0.addressTable.sighting(conflictingWith: claim)
        }) {
            return .seen(seen)
        }
        guard request.isAutomatic, case .impossible(let reason) = results[claim.address] else {
            return nil
        }
        return .notProbed(reason: reason)
    }

    /// Stores the answers for later claims, here and in the cluster.
    private func recordDevices() async {
        let answers = results.filter { $0.value == .answered($0.value.mac) }
        let now = claims.clock()
        probe?.memory.add(
            .init(answered: answered, survey: survey), in: request.pool,
            atSeconds: now)
        let devices = answers.compactMap { address, result in
            result.mac.map { Device(address, mac: $0, isReply: true) }
        }.filter { $0.mac != request.key.mac }
        guard !devices.isEmpty else { return }
        let report = await claims.stateStore.read { [pool = request.pool] state in
            let state = copy state
            let others = devices.filter {
                !state.isGuestMAC($0.mac, at: ScopedAddress($0.address, in: pool.routingDomain))
            }
            let report = DeviceReport(others, in: pool, wasAsked: true)
            return state.isChange(report, atSeconds: now) ? report : nil
        }
        // The claim's outcome stands, even if the cluster does not take the report.
        if let report { _ = try? await claims.submit(.reportDevices(report)) }
    }
}

extension ProbedClaim.Result {
    /// Whether this host has refused the claim by its own copy of the state.
    fileprivate var isRefusal: Bool {
        switch self {
        case .settled, .unfinished: false
        case .taken, .onlyDevicesLeft, .needsNewAddress: true
        }
    }
}

extension AddressRange {
    /// At most `count` ranges that hold these addresses of one family, and as few others as can be.
    static func covering(_ addresses: Set<IPAddress>, count: Int) -> [AddressRange] {
        let runs = joining(addresses)
        guard runs.count > count, count > 0 else { return Array(runs.prefix(count)) }
        let gap = { (place: Int) in runs[place].first.number - runs[place - 1].last.number }
        let starts = [0] + runs.indices.dropFirst().sorted { gap($0) > gap($1) }.prefix(count - 1)
        let sorted = starts.sorted()
        return zip(sorted, sorted.dropFirst() + [runs.count]).compactMap { start, end in
            AddressRange(first: runs[start].first, last: runs[end - 1].last)
        }
    }
}
