package import Inventory

// MARK: - Queries

extension ReplicatedState {
    /// Every reservation, in no particular order.
    package var reservations: some Collection<Reservation> { claimStore.reservations.all.values }

    /// The reservation that a key has in a pool, if any.
    package func reservation(of key: ClaimKey, in pool: ClaimPool) -> Reservation? {
        claimStore.reservations.all[ClaimTable.Slot(pool: pool, key: key)]
    }

    /// The reservations of an address, sorted by key: interfaces of one host may share an address.
    package func reservations(of address: ScopedAddress) -> [Reservation] {
        claimStore.reservations.at(address)
    }

    /// The reservations that a request would remove. All are of one address.
    package func reservations(endedBy end: ReservationRemoval) -> [Reservation] {
        switch end.subject {
        case .key(let key): [reservation(of: key, in: end.pool)].compactMap(\.self)
        case .address(let address):
            reservations(of: ScopedAddress(address, in: end.pool.routingDomain))
                .filter { $0.key.mac != nil }
        }
    }

    /// The ended reservation that this one makes again, if it is still in time.
    ///
    /// - Parameter seconds: the time now, if that is later than the state's.
    package func endedReservation(
        renewedBy wanted: Reservation, atSeconds seconds: UInt64 = 0
    ) -> EndedReservation? {
        wanted.key.mac.flatMap {
            claimStore.endedReservations.last(of: $0, at: wanted.scopedAddress)
        }
        .flatMap { $0.hasExpired(atSeconds: max(seconds, clockSeconds)) ? nil : $0 }
    }

    /// Whether the address was offered to a host that Foreman is making.
    package func isOffered(_ address: ScopedAddress) -> Bool {
        claim(on: address).map { $0.isOffer && $0.expiresAtSeconds != nil } ?? false
    }
}

// MARK: - Commands

extension ReplicatedState {
    /// Reserves an address for a host. As long as it is reserved, a claim of that host holds it, so
    /// that nobody else can get it.
    ///
    /// - Parameter acceptsOffer: a claim on the address that was not confirmed counts as the
    ///   host's.
    mutating func reserve(_ wanted: Reservation, acceptsOffer: Bool) -> Outcome {
        let request = ClaimRequest(
            pool: wanted.pool, key: wanted.key, strategy: .exactly(wanted.address))
        if let refusal = wanted.validationRefusal ?? validationRefusal(of: request) {
            return .refused(refusal)
        }
        if let former = claimStore.reservations.all[wanted.slot] {
            // A reservation under a token is refused the second time: the first may be somebody
            // else's.
            return wanted.key.mac != nil && former.hasSameValues(as: wanted)
                ? .done : .refused(.recordsExist(.key(wanted.key, at: former.address)))
        }
        if let refusal = conflictRefusal(for: wanted) { return .refused(refusal) }
        if let refusal = ensureClaim(wanted, request, acceptsOffer: acceptsOffer) {
            return .refused(refusal)
        }
        var stored = wanted
        stored.sinceSeconds = clockSeconds
        claimStore.reservations.put(stored)
        claimStore.active.changed.insert(stored.scopedAddress)
        assignMACToRecords(of: stored)
        return .done
    }

    /// Why an address cannot be reserved: another host has it, or there are too many reservations.
    private func conflictRefusal(for wanted: Reservation) -> Refusal? {
        guard claimStore.reservations.all.count < ClaimTable.limit else {
            return .claimsFull(limit: ClaimTable.limit)
        }
        let other = claimStore.reservations.at(wanted.scopedAddress).first { other in
            guard let mac = wanted.key.mac else { return other.key.mac == nil }
            return other.key.mac.map { !wanted.relatedMACs.contains($0) && $0 != mac } ?? false
        }
        return other.map { .held(.key($0.key)) }
    }

    /// Makes sure that a confirmed claim of the host holds the address.
    private mutating func ensureClaim(
        _ wanted: Reservation, _ request: ClaimRequest, acceptsOffer: Bool
    ) -> Refusal? {
        if let own = claimStore.active.claims[wanted.slot], own.address != wanted.address,
            own.expiresAtSeconds == nil
        {
            return .recordsExist(.key(own.key, at: own.address))
        }
        let held = claimStore.active.claim(on: wanted.scopedAddress)
        let offer = held.flatMap { isTransferableOffer($0, to: wanted) ? $0 : nil }
        if let offer {
            claimStore.active.remove(offer.slot)
        } else if var claim = held {
            guard belongsToHost(claim, wanted, acceptsOffer: acceptsOffer) else {
                return .held(.claim(claim))
            }
            claim.expiresAtSeconds = nil
            claim.followsGuest = false
            claimStore.active.put(claim)
            return nil
        }
        if let refusal = refusal(of: wanted.address, for: request, reserving: wanted),
            !isRenewal(wanted, request)
        {
            if let offer { claimStore.active.put(offer) }
            return refusal
        }
        claimStore.active.put(
            Claim(
                pool: wanted.pool, key: wanted.key, address: wanted.address, grantedAtIndex: index,
                grantedAtSeconds: clockSeconds, expiresAtSeconds: nil, site: sites.home))
        return nil
    }

    /// Whether the MAC address has just had the address, with all that speaks against it now.
    private func isRenewal(_ wanted: Reservation, _ request: ClaimRequest) -> Bool {
        guard let ended = endedReservation(renewedBy: wanted),
            wanted.pool.subnet.hostNumbers.contains(wanted.address.number)
        else { return false }
        return ended.hadAllUses(
            addressTable.blockingUses(
                of: wanted.scopedAddress, for: .explicit(request, for: wanted)))
    }

    /// Whether the claim is an offer that the reservation may take over. Foreman requests all of a
    /// host's addresses with its first NIC's MAC, before it knows which NIC gets which.
    private func isTransferableOffer(_ claim: Claim, to wanted: Reservation) -> Bool {
        claim.isOffer && claim.expiresAtSeconds != nil && wanted.key.mac != nil
            && claim.key != wanted.key
    }

    /// Whether the existing claim on an address belongs to the host that wants to reserve it.
    private func belongsToHost(_ claim: Claim, _ wanted: Reservation, acceptsOffer: Bool) -> Bool {
        if claim.key == wanted.key, claim.pool == wanted.pool { return true }
        if let mac = claim.key.mac, wanted.relatedMACs.contains(mac) { return true }
        // `conflictRefusal` has checked that existing reservations are of the same host.
        let isReserved = !claimStore.reservations.at(wanted.scopedAddress).isEmpty
        let isOffer =
            claim.expiresAtSeconds != nil && (claim.isOffer || !rules.replay.sharesAddressTable)
        return isReserved || acceptsOffer && isOffer
    }

    /// Removes reservations. Removing an address's last reservation also removes its claim.
    mutating func apply(_ end: ReservationRemoval) -> Outcome {
        let ended = reservations(endedBy: end)
        guard !ended.isEmpty else { return .refused(.noClaim(.reservations(end.subject))) }
        for reservation in ended {
            if let holders = end.outsideHolders {
                let uses = addressTable.uses(of: reservation.scopedAddress)
                claimStore.endedReservations.add(
                    reservation, uses: uses, holders, atSeconds: clockSeconds)
            }
            claimStore.remove(reservation, claimContext)
        }
        return .done
    }
}
