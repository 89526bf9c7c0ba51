package import Inventory

// A claim that has ended keeps its place, as an expired lease does at a DHCP server: its key gets
// the address back, and others get it only by number or when nothing else is left.

extension Claim {
    /// The most ended claims that are remembered; those that ended first are forgotten.
    static let endedLimit = 100_000
}

extension ReplicatedState {
    /// The last claim that a key had in a network, if it has ended and nobody has had its address
    /// since.
    package func endedClaim(of key: ClaimKey, in pool: ClaimPool) -> Claim? {
        claim(of: key, in: pool, among: endedClaims)
    }

    /// The last claim on an address, if it has ended.
    package func endedClaim(on address: ScopedAddress) -> Claim? { endedClaims.claim(on: address) }

    /// Whether some addresses of the network are kept for keys that had them.
    package func hasEndedClaims(in pool: ClaimPool) -> Bool {
        endedClaims.poolCounts.keys.contains(where: pool.overlaps)
    }

    /// Records ended claims, so that their keys can get the same addresses back. Skips offers,
    /// since nobody has used their addresses.
    mutating func recordEnded(claims: [Claim]) {
        guard rules.replay.tiesClaimsToGuests else { return }
        for var claim in claims where !claim.isOffer {
            removeEndedClaim(on: claim.scopedAddress)
            claim.expiresAtSeconds = min(claim.expiresAtSeconds ?? .max, clockSeconds)
            endedClaims.put(claim)
        }
        while endedClaims.claims.count > Claim.endedLimit, let next = endedClaims.nextExpirySeconds
        {
            _ = endedClaims.expire(atSeconds: next)
        }
    }

    /// Notes that the holder of an expired claim has released it. `false` if there is none.
    mutating func releaseExpired(by action: ClaimAction) -> Bool {
        guard rules.replay.remembersReleases, action.action == .release,
            var ended = endedClaim(of: action.key, in: action.pool), !ended.isReleased,
            (action.grantedAtIndex ?? ended.grantedAtIndex) == ended.grantedAtIndex
        else { return false }
        ended.isReleased = true
        endedClaims.put(ended)
        return true
    }

    /// Ends a claim that follows a guest still awaited after a restore, once another running guest
    /// has taken its address.
    mutating func endIfTakenFromMissingGuest(_ claim: Claim) {
        let missing = guestAddresses.missing[claim.scopedAddress]
        guard claim.followsGuest, !missing.isEmpty,
            let otherGuest = addressTable.unintendedGuest(at: claim),
            guests[otherGuest]?.guest.runState == .running
        else { return }
        claimTable.remove(claim.slot)
        recordEnded(claims: [claim])
    }

    private mutating func removeEndedClaim(on address: ScopedAddress) {
        if let ended = endedClaims.claim(on: address) { endedClaims.remove(ended.slot) }
    }

    /// Drops the ended claim on an address that is claimed again. If a guest at the address has
    /// changed instead, moves the claim's end time to now, so that the address is reused later.
    mutating func updateEndedClaim(on address: ScopedAddress) {
        guard var ended = endedClaims.claim(on: address) else { return }
        guard claimTable.claim(on: address) == nil else { return endedClaims.remove(ended.slot) }
        guard guestAddresses.changed.contains(address) else { return }
        ended.expiresAtSeconds = clockSeconds
        ended.guest = rematched(ended.guest, at: address)
        endedClaims.put(ended)
    }
}
