import AddressAllocation
import ClusterState
import Inventory
import SmartProxy
import StateStorage
import Threads

// Foreman edits a reservation by deleting it and making it again, and rolls back in the same way.
// The state remembers who else had the address at the deletion, so any member can tell them from a
// holder that came afterwards.

extension HostProvisioning {
    /// The text among `OutsideHolders` for an address that is a router's.
    private static let router = "router"

    /// The request that ends reservations so that their MAC addresses can get them back.
    func renewable(
        _ end: ReservationRemoval, in network: HostNetwork
    ) async throws(ProvisioningError) -> ReservationRemoval {
        let address = try await read { $0.reservations(endedBy: end).first?.address }
        guard let address else { return end }
        // A host can be deleted while a server is down. Every row then counts as a new one.
        let rows = await firstOf(within: serverTimeout) {
            (try? await claims.rows(holding: address, in: end.pool, onceFreed: true)) ?? []
        }
        let holders = (rows ?? []) + (isRouter(address, in: network) ? [Self.router] : [])
        return ReservationRemoval(
            end.subject, in: end.pool, outsideHolders: OutsideHolders(holders))
    }

    /// Whether the address was a router's when the reservation ended.
    func wasRouter(_ ended: EndedReservation?) -> Bool {
        ended?.outsideHolders.containsAll([Self.router]) ?? false
    }

    /// Makes a reservation that has just ended again, unless its address has a new holder.
    func renew(_ wanted: Reservation, after ended: EndedReservation) async throws(ProvisioningError)
    {
        let scoped = ScopedAddress(wanted.address, in: wanted.pool.routingDomain)
        let (isAllocated, isClaimed, isPaused) = await stateStore.read {
            ($0.isAllocated(scoped), $0.claim(on: scoped) != nil, $0.isPublishingPaused)
        }
        let rows = isAllocated ? [] : try await formerRows(of: wanted, after: ended)
        // No row may be made now, so the address needs one that is there already.
        if isPaused, rows.isEmpty { return try await reserve(wanted) }
        // A claim that is there already, such as that of a lease, may lack its row.
        if isClaimed, rows.isEmpty { return try await reserve(wanted) }
        // The claim comes first: from then on the leader begins no removal of the former row.
        guard let claim = try await commit(wanted), !isPaused else { return }
        guard rows.isEmpty else {
            // A row shows the address as taken already, so a server may refuse a further one.
            _ = try? await allocate(claim)
            return
        }
        try await withdrawing(wanted) { () throws(ProvisioningError) in
            // An allocation that is kept for `undo` does not show when its row is gone.
            let kept = await claims.allocationsKeptForUndo(of: scoped)
            if !kept.isEmpty, await awaitRemovals(at: scoped, except: kept),
                (try? await allocate(claim)) == true
            {
                return
            }
            let isRemoved = await awaitRemovals(at: scoped)
            if try await allocate(claim) { return }
            guard try await formerRows(of: wanted, after: ended).isEmpty else { return }
            throw isRemoved
                ? .takenAtServer(wanted.address)
                : .unavailable("the IPAM server has not yet removed its row of \(wanted.address)")
        }
    }

    /// Waits until the address's ending allocations are gone. Returns `false` after a time-out.
    private func awaitRemovals(at address: ScopedAddress, except kept: Set<UInt64> = []) async
        -> Bool
    {
        await stateStore.wait(within: serverTimeout) {
            $0.allocationsBeingRemoved(of: address).isSubset(of: kept)
        }
    }

    /// The rows by which others hold the address. Throws if one came after the reservation ended.
    private func formerRows(
        of wanted: Reservation, after ended: EndedReservation
    ) async throws(ProvisioningError) -> [String] {
        let rows = try await withClaims { () throws(ClaimFailure) in
            try await claims.rows(holding: wanted.address, in: wanted.pool)
        }
        guard ended.outsideHolders.containsAll(rows) else { throw .takenAtServer(wanted.address) }
        return rows
    }
}
