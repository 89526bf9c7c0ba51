package import Inventory
package import Planning

/// An address that an IPAM server makes for a claim. It is recorded before the server is asked, so
/// that whatever the server made is found there by its number, even if the agent that asked has
/// died.
///
///     begin ──> (open) ──keep──> (made) ──claim ends──end──> (ending) ──forget──> gone
///                  └──────too old───────────────────────────────^
package struct Allocation: Hashable, Sendable {
    /// The allocation's random id, which is also in the ownership mark at the server.
    package let number: UInt64
    /// The server's name in the settings.
    package let server: String
    package let pool: ClaimPool
    package let key: ClaimKey
    /// When the server was asked, in seconds since 1970, by the clock of the node that asked.
    package let sinceSeconds: UInt64
    /// The object that the server created; `nil` while it is not known whether there is one.
    package internal(set) var created: AllocatedAddress?
    /// Whether the address is being removed at the server, and can no longer be claimed.
    package internal(set) var isBeingRemoved = false

    /// The longest accepted identifier of the server's object, in bytes.
    static let objectLimitOctets = 64

    package init(
        number: UInt64, server: String, pool: ClaimPool, key: ClaimKey, sinceSeconds: UInt64
    ) {
        self.number = number
        self.server = server
        self.pool = pool
        self.key = key
        self.sinceSeconds = sinceSeconds
    }
}

/// A step in the life of allocations.
package enum AllocationStep: Hashable, Sendable {
    /// The server is about to be asked.
    case begin(Allocation)
    /// The server made an address, which the request claims.
    case keep(UInt64, AllocatedAddress, ClaimRequest)
    /// These are about to be removed at the server, except those whose address is claimed.
    case end([UInt64])
    /// The server has nothing under these numbers, or has removed it.
    case forget([UInt64])
}

// MARK: - Queries

extension ReplicatedState {
    /// How long an allocation waits for the IPAM server's answer before it counts as abandoned.
    private static let timeoutSeconds: UInt64 = 600

    /// The allocations for a key whose outcome is not known yet, sorted by number.
    package func pendingAllocations(of key: ClaimKey, in pool: ClaimPool) -> [Allocation] {
        claimStore.allocations.pending.sorted().compactMap { claimStore.allocations[$0] }
            .filter { $0.key == key && $0.pool == pool }
    }

    /// Everything that servers made or were asked for, sorted by number.
    package var allocations: [Allocation] {
        claimStore.allocations.all.sorted { $0.key < $1.key }.map(\.value)
    }

    /// The allocation with this number in its mark.
    package func allocation(_ number: UInt64) -> Allocation? { claimStore.allocations[number] }

    /// Describes the address objects that IPAM servers were asked to create for allocations, in
    /// their order. An address may have passed to another claim since.
    package func claimedAddresses(for allocations: [Allocation]) -> [ClaimedAddress] {
        let names = ReverseNameHistory(self)?.names(
            of: Set(allocations.compactMap(\.created?.address)))
        return allocations.map { allocation in
            var claim = claimedAddresses(for: allocation)
            claim.names = claim.address.flatMap { names?[$0] } ?? PointerNames()
            return claim
        }
    }

    private func claimedAddresses(for allocation: Allocation) -> ClaimedAddress {
        let last = allocation.scopedAddress.flatMap {
            claim(on: $0) ?? claimStore.ended.claim(on: $0)
        }
        // A claim with an id can lose its guest.
        let isID = if case .id = allocation.key { true } else { false }
        return ClaimedAddress(
            allocation.number, in: allocation.pool, at: allocation.created?.address,
            for: ["\(allocation.key)"] + (last.map { [$0.holder] } ?? []),
            mayNameGuest: isID || last?.key != allocation.key || last?.guest != nil)
    }

    /// Whether an IPAM server has the address because of a claim, and is not about to remove it.
    package func isAllocated(_ address: ScopedAddress) -> Bool {
        !allocations(of: address).isEmpty
    }

    /// The numbers of an address's allocations whose removal the leader has begun.
    package func allocationsBeingRemoved(of address: ScopedAddress) -> Set<UInt64> {
        claimStore.allocations.numbers(of: address).filter {
            claimStore.allocations[$0]?.isBeingRemoved ?? false
        }
    }

    /// The IPAM servers' allocations of an address, except those that are being removed.
    package func allocations(of address: ScopedAddress) -> [Allocation] {
        claimStore.allocations.numbers(of: address).compactMap { claimStore.allocations[$0] }
            .filter { !$0.isBeingRemoved }
    }

    /// The allocations to be removed at their servers, since nobody claims the address: sorted by
    /// number, at most `limit`.
    ///
    /// - Parameter seconds: the time now.
    package func unclaimedAllocations(atSeconds seconds: UInt64, limit: Int) -> [Allocation] {
        let unclaimed = claimStore.allocations.all.values.filter { allocation in
            let age = max(seconds, allocation.sinceSeconds) - min(seconds, allocation.sinceSeconds)
            return allocation.isBeingRemoved
                || !isClaimed(allocation)
                    && (allocation.created != nil || age > Self.timeoutSeconds)
        }
        return Array(unclaimed.sorted { $0.number < $1.number }.prefix(limit))
    }

    /// Whether the request would get the address that its guest already has, regardless of what
    /// IPAM servers say about that address.
    package func asksForGuestsOwnAddress(_ request: ClaimRequest) -> Bool {
        let isForGuest = { (address: IPAddress) in
            addressTable.isForGuest(
                at: ScopedAddress(address, in: request.pool.routingDomain), request)
        }
        switch request.strategy {
        case .sequential, .random:
            let ended = endedClaim(of: request.key, in: request.pool)
            return guestsCurrentAddress(for: request) != nil
                || previousAddress(for: request) != nil
                    && ended.map { isForGuest($0.address) } ?? false
        case .exactly(let address): return isForGuest(address)
        case .onlyHeld, .interfaceIdentifier, .outside: return false
        }
    }

    private func isClaimed(_ allocation: Allocation) -> Bool {
        allocation.scopedAddress.map { claim(on: $0) != nil || entries.all[$0] != nil } ?? false
    }
}

// MARK: - Commands

extension ReplicatedState {
    mutating func apply(_ step: AllocationStep) -> Outcome {
        switch step {
        case .begin(let allocation):
            let request = ClaimRequest(
                pool: allocation.pool, key: allocation.key, strategy: .onlyHeld)
            if let refusal = validationRefusal(of: request) { return .refused(refusal) }
            return claimStore.allocations.begin(allocation)
        case .keep(let number, let made, let request):
            guard var allocation = claimStore.allocations[number], !allocation.isBeingRemoved,
                allocation.key == request.key, allocation.pool == request.pool,
                made.object.utf8.count <= Allocation.objectLimitOctets
            else { return .refused(.allocationLost) }
            allocation.created = made
            claimStore.allocations.put(allocation)
            return apply(request)
        case .end(let numbers):
            for number in numbers {
                guard var allocation = claimStore.allocations[number], !isClaimed(allocation) else {
                    continue
                }
                allocation.isBeingRemoved = true
                claimStore.allocations.put(allocation)
            }
        case .forget(let numbers): claimStore.allocations.forget(numbers)
        }
        return .done
    }
}

/// Allocations by number and by address, and the numbers of those whose outcome is not known.
struct AllocationTable: Sendable {
    private(set) var all: [UInt64: Allocation] = [:]
    private(set) var pending: Set<UInt64> = []
    private var numbersByAddress: [ScopedAddress: Set<UInt64>] = [:]

    subscript(number: UInt64) -> Allocation? { all[number] }

    func numbers(of address: ScopedAddress) -> Set<UInt64> { numbersByAddress[address] ?? [] }

    /// Adds a new allocation, unless the table is full or has its number.
    mutating func begin(_ allocation: Allocation) -> Outcome {
        guard all.count < ClaimTable.limit else {
            return .refused(.claimsFull(limit: ClaimTable.limit))
        }
        guard all[allocation.number] == nil else {
            return .refused(.unusableClaim(.duplicateAllocation))
        }
        put(allocation)
        return .done
    }

    /// Removes those of the allocations that are being removed at their server, or were never made.
    mutating func forget(_ numbers: some Sequence<UInt64>) {
        for number in numbers {
            guard let allocation = all[number] else { continue }
            if allocation.isBeingRemoved || allocation.created == nil { remove(number) }
        }
    }

    mutating func put(_ allocation: Allocation) {
        remove(allocation.number)
        all[allocation.number] = allocation
        if let address = allocation.scopedAddress {
            numbersByAddress[address, default: []].insert(allocation.number)
        } else {
            pending.insert(allocation.number)
        }
    }

    mutating func remove(_ number: UInt64) {
        guard let former = all.removeValue(forKey: number) else { return }
        pending.remove(number)
        guard let address = former.scopedAddress else { return }
        numbersByAddress[address]?.remove(number)
        if numbersByAddress[address]?.isEmpty ?? false { numbersByAddress[address] = nil }
    }
}

extension Allocation {
    /// The address that the server made, in its routing domain; `nil` as long as it is not known.
    package var scopedAddress: ScopedAddress? {
        created.map { ScopedAddress($0.address, in: pool.routingDomain) }
    }
}
