import ClusterState
import Inventory
import Planning
import Records
import Zones

// Claims, reservations, and what IPAM servers make for them.

extension RandomLog {
    func command(claims kind: EntryKind.Claims) throws -> Command.Body? {
        switch kind {
        case .claim:
            oneIn(4)
                ? RandomCommands.claim(&random)
                : .claim(try claimRequest().withChosenAddresses(in: state, limit: 3))
        case .confirm: try settlement(.confirm)
        case .release: try settlement(.release)
        case .withdraw: try settlement(.withdraw)
        case .provision: oneIn(3) ? RandomProvisions.command(&random) : try provision()
        case .reserve: try reservation()
        case .freeKey: try reservationEnd { .key($0.key) }
        case .freeAddress: try reservationEnd { .address($0.address) }
        case .beginAllocation: try allocation()
        case .keepAllocation: try allocated()
        case .endAllocation: try allocationNumber().map { .allocate(.end([$0])) }
        case .forgetAllocation: try allocationNumber().map { .allocate(.forget([$0])) }
        }
    }

    private func claimKey() throws -> ClaimKey {
        any(
            .mac(try mac()), .token(label()), .owned(label(), by: "anna"), .id("id\(number(1...3))")
        )
    }

    private func claimRequest() throws -> ClaimRequest {
        var request = ClaimRequest(
            pool: try pool(), key: try claimKey(),
            strategy: any(.sequential, .sequential, .exactly(address())),
            lifeSeconds: any(100, 1_800), isOffer: oneIn(6), followsGuest: oneIn(2))
        if oneIn(3) {
            let id = guest()?.guest.id
            request.site = id?.site ?? .lone
            request.guest = ClaimedGuest(number: id?.vmid.number, name: label(), at: request.site)
        }
        return request
    }

    private func settlement(_ action: ClaimAction.Kind) throws -> Command.Body? {
        let claim = try pick(after: .claims(.claim)) {
            state.claims.sorted { $0.scopedAddress < $1.scopedAddress }
        }
        return claim.map { .settleClaim(ClaimAction(action, pool: $0.pool, key: $0.key)) }
    }

    private func provision() throws -> Command.Body {
        let address = address()
        let name = try name()
        let (key, data) = any(
            (RecordSetKey(owner: name, type: .a), address.octets),
            (RecordSetKey(owner: DomainName(reverseOf: address), type: .ptr), name.wire))
        return .provisionRecord(RecordProvision(key, data: data, requester: "foreman"))
    }

    private func reservation() throws -> Command.Body {
        let reservation = Reservation(
            pool: try pool(), key: .mac(try mac()), address: address(),
            options: [.init("hostname", "\(try name())")], relatedMACs: Set(half(of: [try mac()])),
            requester: "foreman")
        return .reserveAddress(reservation, acceptsOffer: oneIn(2))
    }

    private func reservationEnd(
        by subject: (Reservation) -> ReservationRemoval.Subject
    ) throws -> Command.Body? {
        let reservation = try pick(after: .claims(.reserve)) {
            state.reservations.sorted { ($0.address, $0.key) < ($1.address, $1.key) }
        }
        return reservation.map {
            let holders = OutsideHolders(["netbox \($0.address)"])
            return .freeAddress(
                ReservationRemoval(subject($0), in: $0.pool, outsideHolders: holders))
        }
    }

    private func allocation() throws -> Command.Body {
        let allocation = Allocation(
            number: UInt64(newNumber()), server: "netbox", pool: try pool(), key: .token(label()),
            sinceSeconds: cluster.time)
        return .allocate(.begin(allocation))
    }

    private func allocationNumber() throws -> UInt64? {
        try pick(after: .claims(.beginAllocation)) { state.allocations }?.number
    }

    private func allocated() throws -> Command.Body? {
        let open = try pick(after: .claims(.beginAllocation)) {
            state.allocations.filter { $0.created == nil && !$0.isBeingRemoved }
        }
        guard let open else { return nil }
        let made = AllocatedAddress(object: "17", address: address(among: 15...40))
        let request = ClaimRequest(
            pool: open.pool, key: open.key, strategy: .outside([made.address]))
        return .allocate(.keep(open.number, made, request))
    }
}
