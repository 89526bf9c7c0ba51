import Inventory
import Records

/// The claims, by pool and key and by address.
struct ClaimTable: Sendable {
    /// A key in a pool.
    struct Slot: Hashable, Sendable, Comparable {
        let pool: ClaimPool
        let key: ClaimKey

        static func < (left: Self, right: Self) -> Bool {
            (left.pool, left.key) < (right.pool, right.key)
        }
    }

    /// The most claims in the cluster; they must fit into memory on every node.
    static let limit = 1_000_000

    private(set) var claims: [Slot: Claim] = [:]
    private var slotsByAddress: [ScopedAddress: Slot] = [:]
    private var numbers: [AddressSpace: NumberRuns] = [:]
    /// How many claims there are in each pool that has any.
    private(set) var poolCounts: [ClaimPool: Int] = [:]
    /// The number of claims of each Proxmox user.
    private(set) var userCounts: [String: Int] = [:]
    /// The addresses whose claims changed since the address table was last settled.
    var changed: Set<ScopedAddress> = []
    /// Claims that wait to be confirmed, in the order in which they expire.
    private var expiries = ExpiryQueue()
    /// The sum of all claims' hashes.
    private(set) var digest = Digest128()

    /// When the next claim expires, in seconds since 1970.
    var nextExpirySeconds: UInt64? { expiries.nextSeconds }

    func claim(on address: ScopedAddress) -> Claim? {
        slotsByAddress[address].flatMap { claims[$0] }
    }

    /// The numbers of the claimed addresses.
    func numbers(in space: AddressSpace) -> NumberRuns { numbers[space] ?? NumberRuns() }
}

// MARK: - Changes

extension ClaimTable {
    /// Puts a claim in, in place of the one that its key had in the pool.
    mutating func put(_ claim: Claim) {
        let slot = claim.slot
        remove(slot)
        claims[slot] = claim
        digest.add(claim.digest)
        slotsByAddress[claim.scopedAddress] = slot
        numbers[claim.pool.space, default: NumberRuns()].insert(claim.address.number)
        adjustCounts(claim, by: 1)
        if let expiry = claim.expiresAtSeconds { expiries.insert(slot, at: expiry) }
    }

    mutating func remove(_ slot: Slot) {
        guard let claim = claims.removeValue(forKey: slot) else { return }
        digest.subtract(claim.digest)
        slotsByAddress[claim.scopedAddress] = nil
        if let expiry = claim.expiresAtSeconds { expiries.remove(slot, at: expiry) }
        numbers[claim.pool.space]?.remove(claim.address.number)
        adjustCounts(claim, by: -1)
    }

    /// Removes the claims that were not confirmed in time, and returns them.
    mutating func expire(atSeconds seconds: UInt64) -> [Claim] {
        var expired: [Claim] = []
        while let slot = expiries.firstExpired(atSeconds: seconds) {
            if let claim = claims[slot] { expired.append(claim) }
            remove(slot)
        }
        return expired
    }

    /// Adjusts the claim counts per pool and per user, and marks the address as changed.
    private mutating func adjustCounts(_ claim: Claim, by change: Int) {
        changed.insert(claim.scopedAddress)
        poolCounts.add(change, to: claim.pool)
        if let user = claim.user { userCounts.add(change, to: user) }
    }
}

extension Dictionary where Value == Int {
    /// Changes a count, and removes the key when it reaches 0.
    mutating func add(_ change: Int, to key: Key) {
        let count = self[key, default: 0] + change
        self[key] = count == 0 ? nil : count
    }
}

/// Claims by the time at which they expire.
struct ExpiryQueue: Sendable {
    private var slots: [UInt64: Set<ClaimTable.Slot>] = [:]
    /// The keys of `slots`, latest first, so that the next to expire is the last element.
    private var times: [UInt64] = []

    var nextSeconds: UInt64? { times.last }

    mutating func insert(_ slot: ClaimTable.Slot, at seconds: UInt64) {
        if slots[seconds] == nil { times.insert(seconds, at: insertionIndex(of: seconds)) }
        slots[seconds, default: []].insert(slot)
    }

    mutating func remove(_ slot: ClaimTable.Slot, at seconds: UInt64) {
        slots[seconds]?.remove(slot)
        guard slots[seconds]?.isEmpty ?? false else { return }
        slots[seconds] = nil
        let index = insertionIndex(of: seconds)
        if index < times.count, times[index] == seconds { times.remove(at: index) }
    }

    /// A slot that has expired; `nil` if there is none. Slots of one second come in any order,
    /// since all of them expire.
    func firstExpired(atSeconds seconds: UInt64) -> ClaimTable.Slot? {
        guard let next = times.last, next <= seconds else { return nil }
        return slots[next]?.first
    }

    /// The index at which a time is in `times`, or has to be inserted.
    private func insertionIndex(of seconds: UInt64) -> Int {
        times.partitionPoint { $0 > seconds }
    }
}
