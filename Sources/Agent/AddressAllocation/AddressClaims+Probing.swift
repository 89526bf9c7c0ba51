package import ClusterState
package import Inventory
package import StateStorage

/// Tells whether a device answers at an address.
package typealias DeviceProbe = @Sendable (IPAddress) async -> Bool

extension ClaimKey {
    /// The key under which an address in use by an unknown device is claimed.
    package static func stranger(at address: IPAddress) -> ClaimKey {
        .token("answers at \(address)")
    }
}

extension AddressClaims {
    /// After so many addresses in use without a claim, a person should look at the network.
    private static let maximumProbes = 16
    /// How long an address at which a device answered is given to nobody.
    private static let strangerSeconds: UInt64 = 1_800

    /// Claims an address at which no unknown device answers.
    ///
    /// - `probe`: `nil` to take the first address.
    /// - `request`: called for each attempt.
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
        return Self.refused(.subnetFull, "\(request().pool), where unknown devices answer,")
    }

    /// Transfers the claim to the device that answers, so that nobody else gets the address.
    private func giveUp(_ claim: Claim) async throws(ClaimFailure) {
        let release = ClaimSettlement(
            .release, pool: claim.pool, key: claim.key, grantedAtIndex: claim.grantedAtIndex)
        let holder = ClaimRequest(
            pool: claim.pool, key: .stranger(at: claim.address), strategy: .exactly(claim.address),
            lifeSeconds: Self.strangerSeconds)
        _ = try await submit(.settleClaim(release), .claim(holder))
    }
}
