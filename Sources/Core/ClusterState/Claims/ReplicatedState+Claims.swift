package import Inventory

// MARK: - Queries

extension ReplicatedState {
    /// Every claim, in no particular order.
    package var claims: some Collection<Claim> { claimTable.claims.values }

    /// The claim that a key holds in a pool, if any.
    package func claim(of key: ClaimKey, in pool: ClaimPool) -> Claim? {
        claim(of: key, in: pool, among: claimTable)
    }

    /// Looks up a key's claim in a pool. Overlapping pools are searched too, so that a claim
    /// survives a change of its network's prefix, unless both prefixes are declared as networks.
    func claim(of key: ClaimKey, in pool: ClaimPool, among table: ClaimTable) -> Claim? {
        if let claim = table.claims[ClaimTable.Slot(pool: pool, key: key)] { return claim }
        guard rules.replay.tiesClaimsToGuests else { return nil }
        let isDeclared = { (pool: ClaimPool) in settings.networks.contains { $0.pool == pool } }
        return table.poolCounts.keys.filter(pool.overlaps).sorted()
            .compactMap { table.claims[ClaimTable.Slot(pool: $0, key: key)] }
            .first { claim in
                pool.subnet.hostNumbers.contains(claim.address.number)
                    && !(isDeclared(pool) && isDeclared(claim.pool))
                    && reservations(of: claim.scopedAddress).isEmpty
            }
    }

    /// The claim on an address, if any.
    package func claim(on address: ScopedAddress) -> Claim? { claimTable.claim(on: address) }
}

// MARK: - Commands

extension ReplicatedState {
    /// Gives a key an address, or refuses. A key that holds an address keeps it; it gets another
    /// one only if the first was never confirmed and does not fit the request.
    mutating func apply(_ request: ClaimRequest) -> Outcome {
        if let refusal = validationRefusal(of: request) { return .refused(refusal) }
        let held = claim(of: request.key, in: request.pool)
        if let refusal = held == nil ? quotaRefusal(for: request) : nil {
            return .refused(refusal)
        }
        if let held, request.isSatisfied(by: held.address) { return renew(held, by: request) }
        if let held, held.expiresAtSeconds == nil {
            return .refused(.held(.ownClaim(held)))
        }
        switch chooseAddress(for: request) {
        case .failure(let refusal): return .refused(refusal)
        case .success(let address):
            if let held { claimTable.remove(held.slot) }
            return .claimed(grant(address, to: request))
        }
    }

    /// A refusal if the cluster or the user has reached its limit of claims; otherwise `nil`.
    private func quotaRefusal(for request: ClaimRequest) -> Refusal? {
        guard claimTable.claims.count < ClaimTable.limit else {
            return .claimsFull(limit: ClaimTable.limit)
        }
        guard let user = request.user, (claimTable.userCounts[user] ?? 0) >= Claim.userLimit else {
            return nil
        }
        return .claimsFull(limit: Claim.userLimit, user: user)
    }

    private mutating func grant(_ address: IPAddress, to request: ClaimRequest) -> Claim {
        let claim = newClaim(on: address, for: request)
        if let ended = endedClaim(of: request.key, in: request.pool) {
            endedClaims.remove(ended.slot)
        }
        claimTable.put(claim)
        return claim
    }

    /// The claim that granting the address would make.
    func newClaim(on address: IPAddress, for request: ClaimRequest) -> Claim {
        var claim = Claim(
            pool: request.pool, key: request.key, address: address, grantedAtIndex: index,
            grantedAtSeconds: clockSeconds,
            expiresAtSeconds: clockSeconds.adding(request.lifeSeconds),
            isOffer: request.isOffer, followsGuest: request.followsGuest,
            guest: request.guest, requestingUser: request.requestingUser)
        if let ended = endedClaim(of: request.key, in: request.pool), ended.address == address {
            claim.guest = guest(of: request, after: ended)
        }
        return updatedForGuests(claim)
    }

    /// Keeps a claim for longer if it was not confirmed. Refuses if another guest than its own is
    /// at the address.
    private mutating func renew(_ held: Claim, by request: ClaimRequest) -> Outcome {
        var renewed = held
        renewed.pool = request.pool
        renewed.guest = guest(of: request, after: held)
        if let otherGuest = addressTable.unintendedGuest(at: renewed) {
            return .refused(.inUse(vmid: otherGuest.vmid))
        }
        renewed.isOffer = held.isOffer && request.isOffer
        if let expiry = held.expiresAtSeconds {
            renewed.expiresAtSeconds = max(expiry, clockSeconds.adding(request.lifeSeconds))
            renewed.followsGuest = held.followsGuest || request.followsGuest
        }
        renewed = updatedForGuests(renewed)
        claimTable.remove(held.slot)
        claimTable.put(renewed)
        return .claimed(renewed)
    }

    /// The guest that a renewed claim is for. A VMID matched under an earlier name is kept.
    private func guest(of request: ClaimRequest, after former: Claim) -> ClaimedGuest? {
        guard var new = request.guest else {
            if case .id = request.key, !request.followsGuest, rules.replay.remembersReleases {
                return nil
            }
            return former.guest
        }
        new.matchedVMID = new.matchedVMID ?? former.guest?.matchedVMID
        return new
    }

    /// Returns the claim updated for the guests at its address. A claim that follows a guest has no
    /// expiry while that guest has the address, and gets one when the guest no longer does.
    func updatedForGuests(_ claim: Claim) -> Claim {
        var claim = claim
        claim.guest = rematched(claim.guest, at: claim.scopedAddress)
        guard claim.followsGuest else { return claim }
        let isUsedByGuest = !guests(at: claim.scopedAddress, for: claim.guest).isEmpty
        claim.expiresAtSeconds =
            isUsedByGuest
            ? nil : claim.expiresAtSeconds ?? clockSeconds.adding(Claim.guestGraceSeconds)
        return claim
    }

    /// Returns a claim's guest with `matchedVMID` looked up again, unless that guest still exists.
    func rematched(_ wanted: ClaimedGuest?, at address: ScopedAddress) -> ClaimedGuest? {
        guard var wanted else { return nil }
        let known = wanted.matchedVMID.flatMap { guest(numbered: $0) }
        if known.map({ $0.goneAtSeconds == nil || $0.isMissing }) ?? false { return wanted }
        wanted.matchedVMID = nil
        wanted.matchedVMID = guests(at: address, for: wanted).first?.id.vmid
        return wanted
    }

    /// The guests at an address that a claim may follow. The address may be behind its own guest.
    private func guests(at address: ScopedAddress, for wanted: ClaimedGuest?) -> [Guest] {
        let holders = addressTable.guests(at: address)
        guard let wanted else { return holders }
        return (holders + addressTable.guests(forwardingFor: address)).filter(wanted.matches)
    }

    /// Confirms or releases what a key holds.
    mutating func apply(_ action: ClaimAction) -> Outcome {
        guard var claim = claim(of: action.key, in: action.pool) else {
            return releaseExpired(by: action) ? .done : .refused(.noClaim(.key(action.key)))
        }
        if let index = action.grantedAtIndex, index != claim.grantedAtIndex {
            return .refused(.otherGrant(index: claim.grantedAtIndex))
        }
        switch action.action {
        case .release, .withdraw:
            claimTable.remove(claim.slot)
            endReservations(of: claim)
            var ended = claim
            ended.isReleased = rules.replay.remembersReleases
            if action.action == .release { recordEnded(claims: [ended]) }
        case .confirm:
            claim.expiresAtSeconds = nil
            claim.followsGuest = false
            claimTable.put(claim)
        }
        return .claimed(claim)
    }
}

extension ClaimRequest {
    /// Whether the address that the key already holds satisfies the request.
    func isSatisfied(by address: IPAddress) -> Bool {
        if let range, !range.contains(address) { return false }
        guard case .exactly(let wanted) = strategy else { return true }
        return wanted == address
    }
}
