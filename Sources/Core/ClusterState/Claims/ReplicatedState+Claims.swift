package import Inventory

// MARK: - Queries

extension ReplicatedState {
    /// Every claim, in no particular order.
    package var claims: some Collection<Claim> { claimTable.claims.values }

    /// What a key holds in a pool.
    package func claim(of key: ClaimKey, in pool: ClaimPool) -> Claim? {
        claimTable.claims[ClaimTable.Slot(pool: pool, key: key)]
    }

    /// Who holds an address.
    package func claim(on address: ScopedAddress) -> Claim? { claimTable.claim(on: address) }
}

// MARK: - Commands

extension ReplicatedState {
    /// Gives a key an address, or refuses. A key that holds an address keeps it; it gets another
    /// one only if the first was never confirmed and does not fit the request.
    mutating func take(_ request: ClaimRequest) -> Outcome {
        if let refusal = objection(to: request) { return .refused(refusal) }
        let slot = ClaimTable.Slot(pool: request.pool, key: request.key)
        if let held = claimTable.claims[slot] {
            let isWanted = request.accepts(held.address)
            if isWanted || held.expiresAtSeconds == nil {
                guard isWanted else {
                    return .refused(Refusal(.held, "\(request.key) at \(held.address)"))
                }
                let kept = renewed(held, by: request)
                claimTable.put(kept)
                return .claimed(kept)
            }
        } else if claimTable.claims.count >= ClaimTable.limit {
            return .refused(Refusal(.claimsFull, "\(ClaimTable.limit)"))
        } else if let user = request.key.user, claimTable.userCounts[user] ?? 0 >= Claim.userLimit {
            return .refused(Refusal(.claimsFull, "\(Claim.userLimit) of \(user)'s"))
        }
        switch choice(for: request) {
        case .failure(let refusal): return .refused(refusal)
        case .success(let address):
            let claim = Claim(
                pool: request.pool, key: request.key, address: address, grantedAtIndex: index,
                grantedAtSeconds: clockSeconds,
                expiresAtSeconds: clockSeconds.adding(request.lifeSeconds),
                isOffer: request.isOffer && rules.provisionsHosts,
                followsGuest: request.followsGuest)
            claimTable.put(following(claim))
            return .claimed(following(claim))
        }
    }

    /// The claim, kept for longer if it was not confirmed.
    private func renewed(_ held: Claim, by request: ClaimRequest) -> Claim {
        var kept = held
        kept.isOffer = held.isOffer && request.isOffer
        if let expiry = held.expiresAtSeconds {
            kept.expiresAtSeconds = max(expiry, clockSeconds.adding(request.lifeSeconds))
            kept.followsGuest = held.followsGuest || request.followsGuest
        }
        return following(kept)
    }

    /// The claim, confirmed if it follows a guest that shows its address, and with an end if the
    /// last such guest is gone.
    func following(_ claim: Claim) -> Claim {
        guard claim.followsGuest else { return claim }
        var claim = claim
        let isShown = guestAddresses.living[claim.scopedAddress].contains {
            guests[$0]?.guest.isTemplate == false
        }
        claim.expiresAtSeconds =
            isShown ? nil : claim.expiresAtSeconds ?? clockSeconds.adding(Claim.afterGuestSeconds)
        return claim
    }

    /// Confirms or releases what a key holds.
    mutating func take(_ settlement: ClaimSettlement) -> Outcome {
        let slot = ClaimTable.Slot(pool: settlement.pool, key: settlement.key)
        guard var claim = claimTable.claims[slot] else {
            return .refused(Refusal(.noClaim, "\(settlement.key)"))
        }
        if let index = settlement.grantedAtIndex, index != claim.grantedAtIndex {
            return .refused(Refusal(.otherGrant, "\(claim.grantedAtIndex)"))
        }
        switch settlement.action {
        case .release:
            claimTable.remove(slot)
            endReservations(of: claim)
        case .confirm:
            (claim.expiresAtSeconds, claim.followsGuest) = (nil, false)
            claimTable.put(claim)
        }
        return .claimed(claim)
    }
}

extension ClaimRequest {
    /// The address, which the key holds already, fits the request.
    fileprivate func accepts(_ address: IPAddress) -> Bool {
        if let range, !range.contains(address) { return false }
        guard case .exactly(let wanted) = strategy else { return true }
        return wanted == address
    }
}
