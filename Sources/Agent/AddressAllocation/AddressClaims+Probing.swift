package import ClusterState
package import Inventory
package import StateStorage

/// Checks whether a device answers at an address.
package typealias DeviceProbe = @Sendable (IPAddress) async -> Bool

extension ClaimKey {
    /// The key under which an address in use by an unknown device is claimed.
    package static func foreignDevice(at address: IPAddress) -> ClaimKey {
        .token("answers at \(address)")
    }
}

extension AddressClaims {
    /// The most addresses probed for one Foreman claim. If unknown devices answer at all of them,
    /// the claim is refused, since a person should check the network.
    private static let maximumProbes = 16
    /// How long an address at which a device answered is given to nobody.
    private static let foreignDeviceSeconds: UInt64 = 1_800

    /// Claims an address for Foreman at which no unknown device answers.
    ///
    /// - Parameter probe: `nil` to take the first address.
    /// - Parameter request: called for each attempt.
    package func claim(
        probing probe: DeviceProbe?, _ request: () -> ClaimRequest
    ) async throws(ClaimFailure) -> Receipt {
        for _ in 0..<Self.maximumProbes {
            let receipt = try await claim(request())
            // An older claim is not checked, since its holder may be what answers.
            guard let probe, case .claimed(let claim) = receipt.outcomes.first,
                claim.grantedAtIndex == receipt.index, claim.pool.routingDomain == .global,
                // An address of a guest is only given to that guest.
                await stateStore.read({ $0.guests(using: claim.scopedAddress).isEmpty }),
                await probe(claim.address)
            else { return receipt }
            try await giveUp(claim)
        }
        return Self.refused(.subnetFull(.poolWithUnknownDevices(request().pool)))
    }

    /// Transfers the claim to the device that answers, so that nobody else gets the address.
    private func giveUp(_ claim: Claim) async throws(ClaimFailure) {
        let release = ClaimSettlement(
            .release, pool: claim.pool, key: claim.key, grantedAtIndex: claim.grantedAtIndex)
        let holder = ClaimRequest(
            pool: claim.pool, key: .foreignDevice(at: claim.address),
            strategy: .exactly(claim.address),
            lifeSeconds: Self.foreignDeviceSeconds)
        _ = try await submit(.settleClaim(release), .claim(holder))
    }
}

// MARK: - Claims of people and programs

/// What a person should know about devices at the address that a claim has got.
package enum DeviceWarning: Hashable, Sendable {
    /// A device answered the probe, with this MAC address; `nil` if the reply does not show it.
    case answers(MACAddress?)
    /// A device was seen at the address earlier, but did not answer this time or was not probed.
    case seen(Device)
    case notProbed(reason: String)
}

extension AddressClaims {
    /// The most addresses that are probed for one claim.
    private static let maximumAsked = 200
    /// The time limit for probing in one claim. Once it has passed, the current address is accepted
    /// even if a device answers there.
    private static let askingTimeout = Duration.seconds(8)

    /// Claims an address, and moves on from one that pipam chose while a device answers there. If
    /// nothing else is left, the claim gets such an address all the same.
    ///
    /// - Parameter ask: `nil` to go by the table alone.
    package func claim(
        _ request: ClaimRequest, asking ask: (@Sendable (IPAddress) async -> ProbeResult)?
    ) async throws(ClaimFailure) -> (receipt: Receipt, warning: DeviceWarning?) {
        let former = await stateStore.read { $0.endedClaim(of: request.key, in: request.pool) }
        let end = ContinuousClock.now + Self.askingTimeout
        let room = min(Self.maximumAsked, ClaimRequest.excludedLimit - request.excluded.count)
        var answers: [IPAddress: ProbeResult] = [:]
        var isExhausted = false
        while true {
            let spared = isExhausted ? [] : AddressRange.joining(answers.keys)
            let receipt = try await claim(request.with(excluded: request.excluded + spared))
            guard case .claimed(let claim) = receipt.outcomes.first else {
                guard !spared.isEmpty, receipt.outcomes.first?.refusal?.reason == .subnetFull else {
                    return (receipt, nil)
                }
                isExhausted = true
                continue
            }
            // An address of a guest is only given to that guest, which is what would answer.
            guard await stateStore.read({ $0.guests(using: claim.scopedAddress).isEmpty }) else {
                return (receipt, nil)
            }
            // So may the holder of an older claim.
            var result = ProbeResult.silent
            if let known = answers[claim.address] {
                result = known
            } else if let ask, claim.grantedAtIndex == receipt.index {
                result = try await record(await ask(claim.address), at: claim)
            }
            let isChosen = request.isChosenHere && claim.address != former?.address
            guard isChosen, !isExhausted, answers.count + 1 < room, ContinuousClock.now < end,
                await isObstacle(result, in: claim.pool)
            else { return (receipt, await warning(about: claim, result, isChosen: isChosen)) }
            try await withdraw(claim)
            answers[claim.address] = result
        }
    }

    /// Stores a device that answered the probe in the replicated state. Returns the result, or
    /// `.silent` if it is from the claimant's own MAC address or a stale trace of a destroyed
    /// guest.
    private func record(
        _ result: ProbeResult, at claim: Claim
    ) async throws(ClaimFailure) -> ProbeResult {
        guard let mac = result.mac else { return result }
        let report = DeviceReport(
            [Device(claim.address, mac: mac, isReply: true)], in: claim.pool, wasAsked: true)
        let (isGone, isNews) = await stateStore.read { [now = clock()] state in
            (
                state.destroyedSeconds(of: mac) != nil,
                !state.isGuests(mac, at: claim.scopedAddress)
                    && state.isChange(report, atSeconds: now)
            )
        }
        guard !isGone || result == .answered(mac), mac != claim.key.mac else { return .silent }
        if isNews, case .answered = result { _ = try await submit(.reportDevices(report)) }
        return result
    }

    /// Whether a probe's result is a reason to try another address. A reply from an ARP proxy is
    /// not, since the proxy would answer for the next address too.
    private func isObstacle(_ result: ProbeResult, in pool: ClaimPool) async -> Bool {
        guard let mac = result.mac else { return result == .answered(nil) }
        return await stateStore.read { !$0.devices.isProxy(mac, in: pool) }
    }

    private func warning(
        about claim: Claim, _ result: ProbeResult, isChosen: Bool
    ) async -> DeviceWarning? {
        // A confirmed claim was checked before.
        guard claim.expiresAtSeconds != nil else { return nil }
        if !isChosen, let mac = result.mac,
            await stateStore.read({ $0.addressTable.isHolder(mac, of: claim) })
        {
            return nil
        }
        guard result.mac == nil, result != .answered(nil) else { return .answers(result.mac) }
        let seen = await stateStore.read { state in
            state.addressTable.sighting(against: claim)
        }
        if let seen { return .seen(seen) }
        guard isChosen, case .impossible(let reason) = result else { return nil }
        return .notProbed(reason: reason)
    }
}
