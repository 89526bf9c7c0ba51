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
        claimStore.endedClaim(of: key, in: pool, claimContext)
    }

    /// The last claim on an address, if it has ended.
    package func endedClaim(on address: ScopedAddress) -> Claim? {
        claimStore.ended.claim(on: address)
    }

    /// Whether some addresses of the network are kept for keys that had them.
    package func hasEndedClaims(in pool: ClaimPool) -> Bool {
        claimStore.ended.poolCounts.keys.contains(where: pool.overlaps)
    }

    /// Ends a claim that follows a guest still awaited after a restore, once another running guest
    /// has taken its address.
    mutating func endIfTakenFromMissingGuest(_ claim: Claim) {
        let missing = guestAddresses.missing[claim.scopedAddress]
        guard claim.followsGuest, !missing.isEmpty,
            let otherGuest = addressTable.unintendedGuest(at: claim),
            guests[otherGuest]?.guest.runState == .running
        else { return }
        claimStore.active.remove(claim.slot)
        claimStore.recordEnded([claim], claimContext)
    }

    /// Drops the ended claim on an address that is claimed again. If a guest at the address has
    /// changed instead, moves the claim's end time to now, so that the address is reused later.
    mutating func updateEndedClaim(on address: ScopedAddress) {
        guard var ended = claimStore.ended.claim(on: address) else { return }
        guard claimStore.active.claim(on: address) == nil else {
            return claimStore.ended.remove(ended.slot)
        }
        guard guestAddresses.changed.contains(address) else { return }
        ended.expiresAtSeconds = clockSeconds
        ended.guest = rematched(ended.guest, at: address)
        claimStore.ended.put(ended)
    }
}
