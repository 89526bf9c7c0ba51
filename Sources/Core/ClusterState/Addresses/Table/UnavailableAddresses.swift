import Inventory
import Zones

/// The addresses of one pool that have a use of certain kinds, as numbers.
struct UnavailableAddresses {
    /// Which addresses count as free although they have a use.
    enum Fallback {
        case unusedOnly
        /// Those that go last.
        case formerlyUsed
        /// Those, and the addresses of devices.
        case devices

        fileprivate var allowedVerdicts: [UseKind.Verdict] {
            switch self {
            case .unusedOnly: [.yes]
            case .formerlyUsed: [.yes, .last]
            case .devices: [.yes, .last, .optIn]
            }
        }
    }

    private let bounds: ClosedRange<UInt128>
    /// The taken addresses of the kinds that may be numerous, shared with the state's indexes.
    private var indexes: [NumberRuns] = []
    /// The taken addresses that are not in `indexes`, as merged and sorted ranges.
    private var ranges: [ClosedRange<UInt128>] = []

    /// Collects the pool's addresses that have a use of one of these kinds.
    ///
    /// - Parameter besides: further numbers.
    private init(
        _ kinds: [UseKind], in pool: ClaimPool, of table: AddressTable,
        seen: ObservedInfrastructure, besides: [ClosedRange<UInt128>]
    ) {
        bounds = pool.subnet.numbers
        ranges = besides
        let declared = table.state.declaredNetworks(overlapping: pool)
        for kind in kinds { add(kind, in: pool, of: table, declared, seen) }
        ranges = ranges.joined(within: bounds)
    }

    /// The numbers of these indexes.
    init(_ indexes: [NumberRuns], in bounds: ClosedRange<UInt128>) {
        self.bounds = bounds
        self.indexes = indexes
    }

    /// The addresses that no claim is given.
    init(
        forClaimsIn pool: ClaimPool, of table: AddressTable, resort: Fallback,
        seen: ObservedInfrastructure? = nil, besides: [ClosedRange<UInt128>] = []
    ) {
        let kinds = UseKind.allCases.filter { kind in
            !resort.allowedVerdicts.contains(
                table.legacyVerdict(on: kind) ?? kind.verdicts.automatic)
        }
        let seen = seen ?? ObservedInfrastructure(table.state, overlapping: pool)
        self.init(kinds, in: pool, of: table, seen: seen, besides: besides)
    }

    /// The addresses that count as used.
    init(
        usedIn pool: ClaimPool, of table: AddressTable, seen: ObservedInfrastructure,
        besides: [ClosedRange<UInt128>]
    ) {
        self.init(
            UseKind.allCases.filter(\.countsAsUsed), in: pool, of: table, seen: seen,
            besides: besides)
    }

    private mutating func add(
        _ kind: UseKind, in pool: ClaimPool, of table: AddressTable, _ declared: [Network],
        _ seen: ObservedInfrastructure
    ) {
        let state = table.state
        let space = pool.space
        switch kind {
        case .guest: indexes.append(state.guestAddresses.existing.numbers(in: space))
        case .missingGuest: indexes.append(state.guestAddresses.missing.numbers(in: space))
        case .nextAddress: indexes.append(state.guestAddresses.atNextStart.numbers(in: space))
        case .destroyedGuest: indexes.append(state.guestAddresses.destroyed.numbers(in: space))
        // A claim holds the address of each.
        case .reservation: break
        case .claim: indexes.append(state.claimStore.active.numbers(in: space))
        case .entry: indexes.append(state.entries.numbers(in: space))
        case .endedClaim: indexes.append(state.claimStore.ended.numbers(in: space))
        case .sdnEntry: indexes.append(table.sdnNumbers(in: pool))
        case .device: indexes.append(state.deviceStore.devices.numbers(in: space))
        case .behindGuest:
            indexes.append(state.deviceStore.behindGuests.numbers(in: space))
            indexes.append(table.heardAddresses(of: space.family).numbers(in: space))
        case .record:
            indexes.append(state.zones.statics.addresses.numbers(in: space))
            indexes.append(state.zones.provisioned.addresses.numbers(in: space))
        case .keyRecord: indexes.append(state.zones.provisioned.keyed.addresses.numbers(in: space))
        case .host: add(seen.hosts.overlapping(pool), in: pool)
        case .furtherHostAddress: add(seen.otherHostAddresses.overlapping(pool), in: pool)
        case .gateway:
            add(declared.flatMap { $0.scoped($0.gateways) }, in: pool)
            add(seen.gateways.overlapping(pool), in: pool)
        case .nameServer:
            add(declared.flatMap { $0.scoped($0.nameServers) }, in: pool)
            let servers = state.settings.zones.nameServers.flatMap(\.addresses)
            add(servers.map { ScopedAddress($0) }, in: pool)
        case .range:
            ranges += declared.flatMap(table.rangeUses).map(\.range.numbers)
            // Guests and hosts may show a network inside that nobody has declared.
            let observed = seen.pools.overlapping(pool)
            ranges += observed.flatMap(table.networkAndBroadcast).map { $0.number...$0.number }
        }
    }

    private mutating func add(_ addresses: some Sequence<ScopedAddress>, in pool: ClaimPool) {
        for address in addresses
        where address.routingDomain == pool.routingDomain && pool.subnet.contains(address.address) {
            ranges.append(address.address.number...address.address.number)
        }
    }

    /// All taken addresses as merged, sorted ranges. The cost grows with the number of ranges.
    var runs: [ClosedRange<UInt128>] {
        (indexes.flatMap { $0.runs(in: bounds) } + ranges).joined(within: bounds)
    }

    /// The first runs of a range that are not taken, at most `limit`.
    func freeRuns(in range: ClosedRange<UInt128>, limit: Int) -> [ClosedRange<UInt128>] {
        var runs: [ClosedRange<UInt128>] = []
        var rest = range
        while runs.count < limit, let first = firstFree(in: rest) {
            let next = ranges.dropFirst(ranges.partitionPoint { $0.lowerBound < first }).first
            let taken = indexes.map { $0.firstRun(after: first) } + [next]
            let last = taken.compactMap { $0.map { $0.lowerBound - 1 } }.reduce(
                rest.upperBound, min)
            runs.append(first...last)
            guard last < rest.upperBound else { break }
            rest = last + 1...rest.upperBound
        }
        return runs
    }

    /// The first number of a range that is not taken.
    func firstFree(in range: ClosedRange<UInt128>) -> UInt128? {
        var candidate = range.lowerBound
        var rest = ranges[...]
        while candidate <= range.upperBound {
            let start = candidate
            for index in indexes {
                guard let next = index.firstFree(from: candidate) else { return nil }
                candidate = next
            }
            rest = rest.drop { $0.upperBound < candidate }
            if let gap = rest.first, gap.contains(candidate) {
                guard gap.upperBound < range.upperBound else { return nil }
                candidate = gap.upperBound + 1
            }
            if candidate == start { return candidate }
        }
        return nil
    }
}

extension Network {
    /// The given addresses that lie in the network, each with its routing domain.
    fileprivate func scoped(_ addresses: [IPAddress]) -> [ScopedAddress] {
        addresses.filter(prefix.contains).map { ScopedAddress($0, in: routingDomain) }
    }
}
