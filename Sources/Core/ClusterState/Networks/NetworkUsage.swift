package import Inventory
import Zones

/// Counts and lists the used and free addresses of one network.
package struct NetworkUsage: Sendable {
    /// One row of the list: a used address, or a run of unused ones.
    package enum Row: Hashable, Sendable {
        case address(ScopedAddress)
        /// `kept`: the range to keep away from that they are in; `nil` if they are in none.
        case gap(AddressRange, kept: AddressUse?)
    }

    private let network: Network
    /// Addresses with a use other than a range, in order.
    private let used: [ClosedRange<UInt128>]
    /// The addresses of destroyed guests, which are listed but can be claimed.
    private let ofDestroyedGuests: [ClosedRange<UInt128>]
    /// The DHCP and reserved ranges, and the network and broadcast addresses, that claims avoid.
    private let reservedRanges: [(range: AddressRange, use: AddressUse)]
    /// The addresses that are not available: those never given to a claim, and those where a device
    /// or something behind a guest was seen.
    private let unavailable: [ClosedRange<UInt128>]
    /// The ranges and subnets that others hold at IPAM servers.
    private let foreignRanges: [ClosedRange<UInt128>]
    /// How many addresses guests have.
    package let guestCount: UInt128

    /// Computes a network's usage. The cost grows with the number of runs of adjacent addresses.
    ///
    /// - Parameter seen: that of the whole state, if several networks are counted.
    /// - Parameter held: what others hold at IPAM servers. A single address counts as used, and a
    ///   range only as not available.
    package init(
        of known: KnownNetwork, in state: ReplicatedState, seen: ObservedInfrastructure? = nil,
        held: [ClosedRange<IPAddress>] = []
    ) {
        let network = known.network
        let seen = seen ?? ObservedInfrastructure(state, overlapping: network.pool)
        self.network = network
        let pool = network.pool
        let table = state.addressTable
        let infrastructure = (network.gateways + network.nameServers).filter(
            network.prefix.contains)
        let numbers = { (addresses: [IPAddress]) in addresses.map { $0.number...$0.number } }
        let others = held.map { $0.lowerBound.number...$0.upperBound.number }
        foreignRanges = others.filter { $0.lowerBound < $0.upperBound }
        let singles = numbers(infrastructure) + others.filter { $0.lowerBound == $0.upperBound }
        used = UnavailableAddresses(usedIn: pool, of: table, seen: seen, besides: singles).runs
        let nested = state.nestedNetworkRanges(of: pool, choosingIn: network.ranges.map(\.numbers))
        let excluded = numbers(infrastructure + known.likelyGateways) + nested + others
        unavailable =
            UnavailableAddresses(
                forClaimsIn: pool, of: table, resort: .formerlyUsed, seen: seen, besides: excluded
            ).runs
        guestCount = Self.count(
            state.guestAddresses.existing.numbers(in: pool.space).runs(in: pool.subnet.numbers))
        ofDestroyedGuests = state.guestAddresses.destroyed.numbers(in: pool.space).runs(
            in: pool.subnet.numbers)
        reservedRanges = state.declaredNetworks(overlapping: pool).flatMap(table.rangeUses)
    }

    /// The number of usable host addresses in the network.
    package var size: UInt128 { Self.count([network.prefix.hostNumbers]) }

    /// How many addresses have a use other than a range.
    package var usedCount: UInt128 { Self.count(used) }

    /// How many addresses claims can still get.
    package var availableCount: UInt128 {
        let hosts = network.prefix.hostNumbers
        let ranges = (network.ranges.isEmpty ? [hosts] : network.ranges.map(\.numbers))
        return ranges.joined(within: hosts).reduce(0) { count, range in
            count + Self.count([range]) - Self.count(unavailable.joined(within: range))
        }
    }

    /// The number of addresses in the ranges. All of IPv6 counts one short, to avoid an overflow.
    private static func count(_ runs: [ClosedRange<UInt128>]) -> UInt128 {
        runs.reduce(0) { $0 + min($1.upperBound - $1.lowerBound, .max - 1) + 1 }
    }

    /// The rows from an address on, in order.
    ///
    /// `next` is the first address of the row after `limit` rows, if there is one.
    package func rows(from start: IPAddress?, limit: Int) -> (rows: [Row], next: IPAddress?) {
        let space = network.pool.space
        let hosts = network.prefix.hostNumbers
        var listed = (used + ofDestroyedGuests).joined(within: hosts)[...]
        var number = max(hosts.lowerBound, start?.number ?? 0)
        var rows: [Row] = []
        let ranges = reservedRanges.map(\.range.numbers)
        var upcoming = ranges.indices.sorted { ranges[$0].lowerBound < ranges[$1].lowerBound }[...]
        var enclosing: [Int] = []
        let ends: [UInt128] = (ranges + foreignRanges + network.ranges.map(\.numbers)).flatMap {
            [$0.lowerBound > 0 ? $0.lowerBound - 1 : .max, $0.upperBound]
        }
        var borders = ends.sorted()[...]
        while number <= hosts.upperBound {
            guard rows.count < limit else { return (rows, space.address(number)) }
            listed = listed.drop { $0.upperBound < number }
            var last = number
            if listed.first?.contains(number) ?? false {
                rows.append(.address(ScopedAddress(space.address(number), in: space.routingDomain)))
            } else {
                let started = upcoming.prefix { ranges[$0].lowerBound <= number }
                upcoming = upcoming.dropFirst(started.count)
                enclosing = (enclosing + started).filter { ranges[$0].upperBound >= number }
                let inside = enclosing.min().map { reservedRanges[$0] }
                borders = borders.drop { $0 < number }
                let end = listed.first.map { $0.lowerBound - 1 } ?? hosts.upperBound
                last = min(end, borders.first ?? end)
                let gap = AddressRange(first: space.address(number), last: space.address(last))
                rows += gap.map { [.gap($0, kept: inside?.use)] } ?? []
            }
            guard last < hosts.upperBound else { break }
            number = last + 1
        }
        return (rows, nil)
    }
}

extension Network {
    /// The fewest host bits at which a network's first and last addresses are spared for a router.
    private static let minHostBits = 4

    /// The first and the last address, where most networks have their router, if nothing is known
    /// of this one's. Claims are not given them.
    var likelyGateways: [IPAddress] {
        let isLarge = prefix.network.bitWidth - prefix.prefixLength >= Self.minHostBits
        return isLarge && ranges.isEmpty && gateways.isEmpty ? pool.ends : []
    }
}

extension ReplicatedState {
    /// The addresses with a use other than a range that meet a condition, sorted. Link-local ones
    /// are left out, since every interface has one.
    package func usedAddresses(where isWanted: (ScopedAddress) -> Bool) -> [ScopedAddress] {
        var found: Set<ScopedAddress> = []
        func add(_ addresses: some Sequence<ScopedAddress>) {
            found.formUnion(addresses.lazy.filter { !$0.address.isLinkLocal }.filter(isWanted))
        }
        add(guestAddresses.existing.addresses)
        add(guestAddresses.missing.addresses)
        add(guestAddresses.atNextStart.addresses)
        add(guestAddresses.destroyed.addresses)
        add(claims.lazy.map(\.scopedAddress))
        add(entries.all.keys)
        add(zones.statics.addresses.addresses)
        add(zones.provisioned.addresses.addresses)
        add(zones.provisioned.keyed.addresses.addresses)
        add(deviceStore.devices.addresses)
        add(deviceStore.behindGuests.addresses)
        for family in [AddressFamily.ipv4, .ipv6] {
            let heard = addressTable.heardAddresses(of: family).addresses
            add(heard.filter { $0.address.family == family })
        }
        add(hostAddresses.keys)
        add(otherHostAddresses.keys)
        add(sdn.addresses.addresses.filter(addressTable.hasSDNEntry))
        add(guestAddresses.gatewayCounts.keys)
        add(hostsRouters)
        for network in configuredNetworks.all + sdn.networks {
            add(network.gateways.map { ScopedAddress($0, in: network.routingDomain) })
        }
        return found.sorted()
    }
}
