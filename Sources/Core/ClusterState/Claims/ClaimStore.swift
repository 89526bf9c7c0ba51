import Inventory
import Records
import Zones

/// The claims on addresses, with the reservations and the IPAM allocations that depend on them.
/// `ReplicatedState` chooses the addresses, since that takes every other use into account.
package struct ClaimStore: Sendable {
    /// The parts of the state that claims depend on. It holds no table, so that none is copied.
    struct Context {
        let rules: ReplayRules
        /// The declared networks.
        let networks: [Network]
        /// The log index of the current command.
        let index: UInt64
        /// The cluster's time, in seconds since 1970.
        let seconds: UInt64
        let home: SiteID
    }

    var active = ClaimTable()
    /// The last claim on each address that has none now.
    var ended = ClaimTable()
    var reservations = ReservationTable()
    /// The reservations that their MAC addresses may still get back. From level 8 on.
    var endedReservations = EndedReservations()
    var allocations = AllocationTable()
    /// The claims that the last `advance` let expire. They are not part of snapshots.
    package internal(set) var lastExpired: [Claim] = []

    // MARK: Queries

    func claim(of key: ClaimKey, in pool: ClaimPool, _ context: Context) -> Claim? {
        claim(of: key, in: pool, among: active, context)
    }

    func endedClaim(of key: ClaimKey, in pool: ClaimPool, _ context: Context) -> Claim? {
        claim(of: key, in: pool, among: ended, context)
    }

    /// Looks up a key's claim in a pool. Overlapping pools are searched too, so that a claim
    /// survives a change of its network's prefix, unless both prefixes are declared as networks.
    private func claim(
        of key: ClaimKey, in pool: ClaimPool, among table: ClaimTable, _ context: Context
    ) -> Claim? {
        if let claim = table.claims[ClaimTable.Slot(pool: pool, key: key)] { return claim }
        guard context.rules.tiesClaimsToGuests else { return nil }
        let isDeclared = { (pool: ClaimPool) in context.networks.contains { $0.pool == pool } }
        return table.poolCounts.keys.filter(pool.overlaps).sorted()
            .compactMap { table.claims[ClaimTable.Slot(pool: $0, key: key)] }
            .first { claim in
                pool.subnet.hostNumbers.contains(claim.address.number)
                    && !(isDeclared(pool) && isDeclared(claim.pool))
                    && reservations.at(claim.scopedAddress).isEmpty
            }
    }

    /// A refusal if the cluster or the user has reached its limit of claims; otherwise `nil`.
    func quotaRefusal(for request: ClaimRequest) -> Refusal? {
        guard active.claims.count < ClaimTable.limit else {
            return .claimsFull(limit: ClaimTable.limit)
        }
        guard let user = request.user, (active.userCounts[user] ?? 0) >= Claim.userLimit else {
            return nil
        }
        return .claimsFull(limit: Claim.userLimit, user: user)
    }

    // MARK: Changes

    /// Adds a new claim, and drops the ended claim of its key.
    mutating func grant(_ claim: Claim, _ context: Context) {
        if let last = endedClaim(of: claim.key, in: claim.pool, context) { ended.remove(last.slot) }
        active.put(claim)
    }

    /// Confirms or releases what a key holds.
    mutating func apply(_ action: ClaimAction, _ context: Context) -> Outcome {
        guard var claim = claim(of: action.key, in: action.pool, context) else {
            let wasExpired = releaseExpired(by: action, context)
            return wasExpired ? .done : .refused(.noClaim(.key(action.key)))
        }
        if let index = action.grantedAtIndex, index != claim.grantedAtIndex {
            return .refused(.otherGrant(index: claim.grantedAtIndex))
        }
        switch action.action {
        case .release, .withdraw:
            removeWithReservations(claim)
            var last = claim
            last.isReleased = context.rules.remembersReleases
            if action.action == .release { recordEnded([last], context) }
        case .confirm:
            claim.expiresAtSeconds = nil
            claim.followsGuest = false
            active.put(claim)
        }
        return .claimed(claim)
    }

    /// Notes that the holder of an expired claim has released it. `false` if there is none.
    private mutating func releaseExpired(by action: ClaimAction, _ context: Context) -> Bool {
        guard context.rules.remembersReleases, action.action == .release,
            var last = endedClaim(of: action.key, in: action.pool, context), !last.isReleased,
            (action.grantedAtIndex ?? last.grantedAtIndex) == last.grantedAtIndex
        else { return false }
        last.isReleased = true
        ended.put(last)
        return true
    }

    /// Ends the claims, and drops the ended reservations, that have expired by `deadline`.
    mutating func expire(bySeconds deadline: UInt64, _ context: Context) {
        lastExpired = active.expire(atSeconds: deadline)
        recordEnded(lastExpired, context)
        endedReservations.expire(atSeconds: deadline)
    }

    /// Records ended claims, so that their keys can get the same addresses back. Skips offers,
    /// since nobody has used their addresses.
    mutating func recordEnded(_ claims: [Claim], _ context: Context) {
        guard context.rules.tiesClaimsToGuests else { return }
        for var claim in claims where !claim.isOffer {
            if let last = ended.claim(on: claim.scopedAddress) { ended.remove(last.slot) }
            claim.expiresAtSeconds = min(claim.expiresAtSeconds ?? .max, context.seconds)
            ended.put(claim)
        }
        while ended.claims.count > Claim.endedLimit, let next = ended.nextExpirySeconds {
            _ = ended.expire(atSeconds: next)
        }
    }

    /// Removes a claim and all reservations of its address.
    mutating func removeWithReservations(_ claim: Claim) {
        active.remove(claim.slot)
        for reservation in reservations.at(claim.scopedAddress) {
            reservations.remove(reservation.slot)
        }
    }

    /// Removes a reservation. Removing an address's last one also removes its claim.
    mutating func remove(_ reservation: Reservation, _ context: Context) {
        reservations.remove(reservation.slot)
        active.changed.insert(reservation.scopedAddress)
        transferOrRemoveClaim(on: reservation.scopedAddress, context)
    }

    /// Gives the claim on an address to one of its remaining reservations, or removes it.
    private mutating func transferOrRemoveClaim(on address: ScopedAddress, _ context: Context) {
        guard let claim = active.claim(on: address) else { return }
        let remaining = reservations.at(address)
        guard !remaining.contains(where: { $0.key == claim.key && $0.pool == claim.pool }) else {
            return
        }
        active.remove(claim.slot)
        guard let successor = remaining.first else { return }
        // A key holds one address of a pool. If this one holds another, a token holds the address.
        let isFree = active.claims[successor.slot] == nil
        active.put(
            Claim(
                pool: successor.pool,
                key: isFree ? successor.key : .token("reserved \(successor.address)"),
                address: successor.address, grantedAtIndex: context.index,
                grantedAtSeconds: context.seconds, expiresAtSeconds: nil, site: context.home))
    }

    /// Moves the active and ended claims within a pool to another one, with their reservations.
    ///
    /// - Parameter others: overlapping pools whose claims stay.
    mutating func move(from old: ClaimPool, to new: ClaimPool, except others: Set<ClaimPool>) {
        let isAffected = { (claim: Claim) in
            claim.pool.overlaps(old) && old.subnet.contains(claim.address)
                && !others.contains(claim.pool)
        }
        for claim in active.claims.values.filter(isAffected).sorted(by: { $0.slot < $1.slot }) {
            guard active.move(claim, to: new) else { continue }
            for var reservation in reservations.at(claim.scopedAddress) {
                reservations.remove(reservation.slot)
                reservation.pool = new
                reservations.put(reservation)
            }
        }
        for claim in ended.claims.values.filter(isAffected).sorted(by: { $0.slot < $1.slot }) {
            ended.move(claim, to: new)
        }
    }

    /// Clamps the times of grants and of ended reservations to `now`.
    mutating func turnClockBack(to now: UInt64) {
        for claim in active.claims.values where claim.grantedAtSeconds > now {
            active.put(claim.granted(atSeconds: now))
        }
        endedReservations.turnClockBack(to: now)
    }
}

extension Claim {
    /// A copy of the claim with an earlier grant time and an unchanged lifetime.
    fileprivate func granted(atSeconds seconds: UInt64) -> Claim {
        var claim = self
        claim.grantedAtSeconds = seconds
        claim.expiresAtSeconds = expiresAtSeconds.map { $0 - min($0, grantedAtSeconds - seconds) }
        return claim
    }
}

extension ClaimTable {
    /// Moves a claim to another pool, unless its key or address already has a claim there. Returns
    /// whether it has moved.
    @discardableResult
    fileprivate mutating func move(_ former: Claim, to pool: ClaimPool) -> Bool {
        var moved = former
        moved.pool = pool
        guard claims[moved.slot] == nil, claim(on: moved.scopedAddress) == nil else { return false }
        remove(former.slot)
        put(moved)
        return true
    }
}
