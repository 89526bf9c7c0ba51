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

    /// Claims an address for Foreman at which no unknown device answers, or was seen.
    ///
    /// - Parameter probe: `nil` to take the first address.
    /// - Parameter request: called for each attempt.
    package func claim(
        probing probe: DeviceProbe?, _ request: () -> ClaimRequest
    ) async throws(ClaimFailure) -> Receipt {
        var spared: Set<IPAddress> = []
        for _ in 0..<Self.maximumProbes {
            var wanted = request()
            let room = ClaimRequest.excludedLimit - wanted.excluded.count
            wanted = wanted.with(
                excluded: wanted.excluded + AddressRange.covering(spared, count: room))
            let receipt = try await claim(wanted)
            // An older claim is not checked, since its holder may be what answers.
            guard case .claimed(let claim) = receipt.outcomes.first,
                claim.grantedAtIndex == receipt.index,
                // An address of a guest is only given to that guest.
                await stateStore.read({ $0.guests(using: claim.scopedAddress).isEmpty })
            else { return receipt }
            if await isDevices(claim) {
                try await withdraw(claim)
                spared.insert(claim.address)
                continue
            }
            guard let probe, claim.pool.routingDomain == .global, await probe(claim.address) else {
                return receipt
            }
            try await giveUp(claim)
        }
        return Self.refused(.subnetFull(.poolWithUnknownDevices(request().pool)))
    }

    /// Whether another's device was seen at the claim's address, other than through proxy ARP.
    private func isDevices(_ claim: Claim) async -> Bool {
        await stateStore.read { state in
            guard let seen = state.addressTable.sighting(conflictingWith: claim) else {
                return false
            }
            return !state.mayBeProxy(seen, at: claim.scopedAddress)
        }
    }

    /// Transfers the claim to the device that answers, so that nobody else gets the address.
    private func giveUp(_ claim: Claim) async throws(ClaimFailure) {
        let release = ClaimAction(
            .release, pool: claim.pool, key: claim.key, grantedAtIndex: claim.grantedAtIndex)
        let holder = ClaimRequest(
            pool: claim.pool, key: .foreignDevice(at: claim.address),
            strategy: .exactly(claim.address),
            lifeSeconds: Self.foreignDeviceSeconds)
        _ = try await submit(.settleClaim(release), .claim(holder))
    }
}
