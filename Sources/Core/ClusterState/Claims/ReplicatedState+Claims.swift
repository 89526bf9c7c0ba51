package import Inventory

// MARK: - Queries

extension ReplicatedState {
    /// What `claimStore` needs to know of the rest of the state.
    var claimContext: ClaimStore.Context {
        .init(
            rules: rules.replay, networks: settings.networks, index: index, seconds: clockSeconds,
            home: sites.home)
    }

    /// Every claim, in no particular order.
    package var claims: some Collection<Claim> { claimStore.active.claims.values }

    /// The claim that a key holds in a pool, if any.
    package func claim(of key: ClaimKey, in pool: ClaimPool) -> Claim? {
        claimStore.claim(of: key, in: pool, claimContext)
    }

    /// The claim on an address, if any.
    package func claim(on address: ScopedAddress) -> Claim? { claimStore.active.claim(on: address) }
}

// MARK: - Commands

extension ReplicatedState {
    /// Gives a key an address, or refuses. A key that holds an address keeps it; it gets another
    /// one only if the first was never confirmed and does not fit the request.
    mutating func apply(_ request: ClaimRequest) -> Outcome {
        let site = site(meantBy: request.site)
        guard sites.contains(site) else { return .refused(.unknownSite(site)) }
        let request = site == request.site ? request : request.moved(to: site)
        if let refusal = validationRefusal(of: request) { return .refused(refusal) }
        let held = claim(of: request.key, in: request.pool)
        if let refusal = held == nil ? claimStore.quotaRefusal(for: request) : nil {
            return .refused(refusal)
        }
        // A name that stands in for the key may be that of two guests.
        if let held, held.site != site, request.guest?.name == request.key.text {
            return .refused(.held(.claim(held)))
        }
        if let held, request.isSatisfied(by: held.address) { return renew(held, by: request) }
        if let held, held.expiresAtSeconds == nil {
            return .refused(.held(.ownClaim(held)))
        }
        switch chooseAddress(for: request) {
        case .failure(let refusal): return .refused(refusal)
        case .success(let address):
            if let held { claimStore.active.remove(held.slot) }
            let claim = newClaim(on: address, for: request)
            claimStore.grant(claim, claimContext)
            return .claimed(claim)
        }
    }

    /// The claim that granting the address would make.
    func newClaim(on address: IPAddress, for request: ClaimRequest) -> Claim {
        var claim = Claim(
            pool: request.pool, key: request.key, address: address, grantedAtIndex: index,
            grantedAtSeconds: clockSeconds,
            expiresAtSeconds: clockSeconds.adding(request.lifeSeconds),
            isOffer: request.isOffer, followsGuest: request.followsGuest,
            guest: request.guest, requestingUser: request.requestingUser, site: request.site)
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
        // A script may ask with its key at any site, and still means the same guest.
        if request.site == held.site { renewed.guest = guest(of: request, after: held) }
        if let otherGuest = addressTable.unintendedGuest(at: renewed) {
            return .refused(.inUse(vmid: otherGuest.vmid))
        }
        renewed.isOffer = held.isOffer && request.isOffer
        if let expiry = held.expiresAtSeconds {
            renewed.expiresAtSeconds = max(expiry, clockSeconds.adding(request.lifeSeconds))
            renewed.followsGuest = held.followsGuest || request.followsGuest
        }
        renewed = updatedForGuests(renewed)
        claimStore.active.remove(held.slot)
        claimStore.active.put(renewed)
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
        if new.matchedVMID == nil, former.guest?.site == new.site {
            new.matchedVMID = former.guest?.matchedVMID
        }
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
}

extension ClaimRequest {
    /// Whether the address that the key already holds satisfies the request.
    func isSatisfied(by address: IPAddress) -> Bool {
        if let range, !range.contains(address) { return false }
        guard case .exactly(let wanted) = strategy else { return true }
        return wanted == address
    }
}
