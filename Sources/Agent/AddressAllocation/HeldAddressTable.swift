package import Inventory
package import Planning

/// What others hold at one IPAM server, by network.
struct HeldAddressTable: Sendable {
    private struct Part {
        let pool: ClaimPool
        var singles: [IPAddress: Holding] = [:]
        var ranges: [Holding] = []
    }

    /// The most addresses, ranges and subnets that are kept of one server.
    static let limit = 100_000

    private let parts: [Part]
    private let index: PrefixIndex<Part>

    /// Keeps the networks with the fewest holdings whole, and a network's ranges before its
    /// addresses.
    init(_ held: [ClaimPool: [Holding]] = [:], limit: Int = Self.limit) {
        var room = limit
        parts = held.sorted { ($0.value.count, $0.key) < ($1.value.count, $1.key) }.map {
            pool, all in
            var part = Part(pool: pool, ranges: Array(all.filter { !$0.isSingle }.prefix(room)))
            room -= part.ranges.count
            for single in all.filter(\.isSingle).prefix(room) {
                part.singles[single.addresses.lowerBound] = single
            }
            room -= part.singles.count
            return part
        }
        index = PrefixIndex(parts, prefix: { ($0.pool.subnet, $0.pool.routingDomain) })
    }

    /// The holdings in a network, from the smallest copied one that contains it.
    func holdings(in pool: ClaimPool) -> [Holding] {
        guard let part = part(around: pool) else { return [] }
        return part.ranges + part.singles.filter { pool.subnet.contains($0.key) }.values
    }

    /// Whether a copied network contains this one.
    func covers(_ pool: ClaimPool) -> Bool { part(around: pool) != nil }

    /// The row of an address, or else the range that it lies in.
    func holding(of address: ScopedAddress) -> Holding? {
        let part = Self.smallest(index.containing(address))
        return part?.singles[address.address]
            ?? part?.ranges.first { $0.addresses.contains(address.address) }
    }

    /// Every single address. One in nested networks comes several times.
    var singles: [(address: ScopedAddress, holder: String)] {
        parts.flatMap { part in
            part.singles.map { (ScopedAddress($0, in: part.pool.routingDomain), $1.holder) }
        }
    }

    private func part(around pool: ClaimPool) -> Part? {
        let around = index.overlapping(pool.subnet, in: pool.routingDomain)
        return Self.smallest(around.filter { $0.pool.subnet.contains(pool.subnet) })
    }

    private static func smallest(_ parts: [Part]) -> Part? {
        parts.max { $0.pool.subnet.prefixLength < $1.pool.subnet.prefixLength }
    }
}

/// What others held at the IPAM servers when this host last read them.
package struct HeldAddresses: Sendable {
    let tables: [(server: String, table: HeldAddressTable)]

    /// Whether any IPAM server is configured.
    package var hasServers: Bool { !tables.isEmpty }

    /// The addresses, ranges and subnets in a network.
    package func ranges(in pool: ClaimPool) -> [ClosedRange<IPAddress>] {
        tables.flatMap { $0.table.holdings(in: pool).map(\.addresses) }
    }

    /// Each server's row of an address, or else its range around it.
    package func holdings(of address: ScopedAddress) -> [(server: String, holding: Holding)] {
        tables.compactMap { server, table in table.holding(of: address).map { (server, $0) } }
    }

    /// Every single address with its holder, in no order, and some more than once.
    package var singles: [(address: ScopedAddress, holder: String)] {
        tables.flatMap(\.table.singles)
    }
}
