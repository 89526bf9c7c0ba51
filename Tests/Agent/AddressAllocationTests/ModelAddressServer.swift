import Inventory
import Planning

/// An IPAM server in memory that allocates addresses, and fails when a test says so.
actor ModelAddressServer: AddressServer {
    struct Entry: Hashable, Sendable {
        let object: Int
        let address: IPAddress
        /// The number of pipam's allocation; `nil` for an entry of somebody else.
        var number: UInt64?
        /// Whom its description names; `nil` if that is not pipam's.
        var holder: String?
        /// An edited entry only loses its number when it is removed.
        var isEdited = false
        var namesDevice = false
    }

    nonisolated let name: String
    private(set) var entries: [Entry] = []
    /// What every request throws.
    var failure: ProviderError?
    /// The next request makes an entry, and its answer gets lost.
    var losesAnswer = false
    private(set) var lookups = 0
    /// What the creation or removal of single entries throws, by their allocation's number.
    var refusals: [UInt64: ProviderError] = [:]
    /// The numbers whose removal was asked for.
    var removals: [UInt64] = []
    private var last = 0

    init(name: String = "netbox") { self.name = name }

    func set(_ change: @Sendable (isolated ModelAddressServer) -> Void) { change(self) }

    /// Adds an entry of somebody else.
    func enter(_ address: IPAddress) { add(address, nil) }

    /// Edits the entries as a person would.
    func edit(_ change: @Sendable (inout Entry) -> Void) {
        for place in entries.indices {
            entries[place].isEdited = true
            change(&entries[place])
        }
    }

    private func add(_ address: IPAddress, _ number: UInt64?, for holder: String? = nil) {
        last += 1
        entries.append(Entry(object: last, address: address, number: number, holder: holder))
    }

    func held(
        in place: ClaimPool
    ) async throws(ProviderError) -> [ClosedRange<IPAddress>] {
        lookups += 1
        if let failure { throw failure }
        return entries.filter { $0.number == nil }.map { $0.address...$0.address }
    }

    func holdings(in pools: [ClaimPool]) throws(ProviderError) -> [ClaimPool: [Holding]] {
        if let failure { throw failure }
        let others = entries.filter { $0.number == nil }.map { Holding($0.address...$0.address) }
        return pools.reduce(into: [:]) { $0[$1] = others }
    }

    func allocate(
        _ address: IPAddress?, in place: ClaimPool, as label: AddressLabel
    ) async throws(ProviderError) -> AllocatedAddress? {
        if let failure = failure ?? refusals[label.number] { throw failure }
        let taken = Set(entries.map(\.address))
        let free = (1...254).lazy.compactMap { IPAddress("10.0.5.\($0)") }.first {
            !taken.contains($0)
        }
        guard let chosen = address ?? free, !taken.contains(chosen) else { return nil }
        add(chosen, label.number, for: label.holder)
        guard !losesAnswer else {
            losesAnswer = false
            throw ProviderError(.transient, reason: "no answer", remedy: "wait")
        }
        return AllocatedAddress(object: "\(last)", address: chosen)
    }

    func find(_ number: UInt64) async throws(ProviderError) -> AllocatedAddress? {
        if let failure { throw failure }
        return entries.first { $0.number == number }.map {
            AllocatedAddress(object: "\($0.object)", address: $0.address)
        }
    }

    func rows(of claims: [ClaimedAddress]) async throws(ProviderError) -> [UInt64: [ClaimRow]] {
        if let failure { throw failure }
        return claims.reduce(into: [:]) { rows, claim in
            rows[claim.number] = entries.filter { $0.address == claim.address }
                .map { $0.number == nil ? .others(label: "entry \($0.object)") : .ours }
        }
    }

    @discardableResult
    func remove(_ number: UInt64) async throws(ProviderError) -> [KeptAddress] {
        removals.append(number)
        if let failure = failure ?? refusals[number] { throw failure }
        entries.removeAll { $0.number == number && !$0.isEdited }
        let kept = entries.indices.filter { entries[$0].number == number }
        for place in kept { entries[place].number = nil }
        return kept.map { KeptAddress(entries[$0].address, since: "somebody edited it") }
    }

    func unmarkedRows(at claim: ClaimedAddress) -> [UnmarkedRow] {
        entries.filter { $0.address == claim.address && $0.number == nil }.map {
            UnmarkedRow(
                AllocatedAddress(object: "\($0.object)", address: $0.address), for: $0.holder,
                namesDevice: $0.namesDevice)
        }
    }

    func takeBack(_ row: UnmarkedRow, in pool: ClaimPool, as label: AddressLabel) -> Bool {
        guard let place = entries.firstIndex(where: { "\($0.object)" == row.place.object }) else {
            return false
        }
        entries[place].number = label.number
        return true
    }

    func kept(_ number: UInt64) -> [KeptAddress] { [] }
}
