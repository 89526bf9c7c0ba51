import Inventory
import Zones

/// The addresses of one pool that no claim gets, as numbers.
struct TakenNumbers {
    /// The parts of the table that may be large.
    private var indexes: [NumberRuns]
    /// Hosts, gateways, name servers and ranges, joined and in order.
    private let ranges: [ClosedRange<UInt128>]

    /// - `excluded`: further numbers.
    init(of pool: ClaimPool, in state: ReplicatedState, besides excluded: [ClosedRange<UInt128>]) {
        guard state.rules.sharesAddressTable else {
            indexes = [
                state.claimTable.numbers(in: pool.space),
                state.guestAddresses.living.numbers(in: pool.space),
                state.guestAddresses.destroyed.numbers(in: pool.space),
            ]
            ranges = excluded.joined(within: pool.subnet.numbers)
            return
        }
        indexes = state.indexes(in: pool.space)
        ranges =
            (excluded + state.fixedNumbers(in: pool) + state.keptRanges(in: pool).map(\.numbers))
            .joined(within: pool.subnet.numbers)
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

extension ReplicatedState {
    /// The numbers of claims, living guests and records.
    func indexes(in space: AddressSpace) -> [NumberRuns] {
        [
            claimTable.numbers(in: space), guestAddresses.living.numbers(in: space),
            zones.statics.addresses.numbers(in: space),
            zones.provisioned.addresses.numbers(in: space),
        ]
    }

    /// The numbers of hosts, gateways and name servers in a pool.
    func fixedNumbers(in pool: ClaimPool) -> [ClosedRange<UInt128>] {
        let global =
            links.values.flatMap(\.routers) + settings.zones.nameServers.flatMap(\.addresses)
        let declared = declaredNetworks(overlapping: pool).flatMap { network in
            (network.gateways + network.nameServers).filter(network.prefix.contains)
        }
        let scoped =
            Array(hostAddresses.keys) + guestAddresses.gateways.keys
            + global.map { ScopedAddress($0) }
        return (scoped.filter { $0.routingDomain == pool.routingDomain }.map(\.address) + declared)
            .filter(pool.subnet.contains).map { $0.number...$0.number }
    }

    /// The ranges to keep away from, of all declared networks that share addresses with a pool.
    func keptRanges(in pool: ClaimPool) -> [AddressRange] {
        declaredNetworks(overlapping: pool).flatMap { $0.dhcpRanges + $0.reservedRanges }
    }

    func declaredNetworks(overlapping pool: ClaimPool) -> [Network] {
        settings.networks.filter { network in
            network.routingDomain == pool.routingDomain
                && (network.prefix.contains(pool.subnet) || pool.subnet.contains(network.prefix))
        }
    }
}
