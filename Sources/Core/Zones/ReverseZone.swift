package import Inventory
import Records

extension DomainName {
    /// Labels put in front one by one: the first of `labels` ends up next to `parent`.
    fileprivate init(_ labels: [String], under parent: DomainName) {
        var wire: [UInt8] = []
        wire.reserveCapacity(labels.reduce(parent.wire.count) { $0 + 1 + $1.utf8.count })
        for label in labels.reversed() {
            wire.append(UInt8(label.utf8.count))
            wire += label.utf8
        }
        wire += parent.wire
        guard let name = DomainName(wire: wire) else {
            preconditionFailure("reverse names are at most 74 bytes long: \(labels) in \(parent)")
        }
        self = name
    }

    /// The name of an address in the reverse tree.
    package init(reverseOf address: IPAddress) {
        self.init(reverseOf: address, labelCount: address.bitWidth / address.bitsPerLabel)
    }

    /// The name of the first `labelCount` octets (IPv4) or nibbles (IPv6) of an address.
    fileprivate init(reverseOf address: IPAddress, labelCount: Int) {
        switch address {
        case .v4(let address):
            self.init(address.octets.prefix(labelCount).map { String($0) }, under: .inAddrArpa)
        case .v6(let address):
            self.init(
                address.nibbles.prefix(labelCount).map { String($0, radix: 16) }, under: .ip6Arpa)
        }
    }
}

extension IPAddress {
    /// The address that belongs to a name of the reverse tree, also in a classless zone (RFC 2317
    /// section 4); `nil` for any other name.
    package init?(reverseName name: DomainName, by rules: DerivationRules = .latest) {
        if name.isAtOrBelow(.inAddrArpa) {
            var texts = name.labels.dropLast(2).map { String(decoding: $0, as: UTF8.self) }
            if texts.count == 5, ClasslessName.isLabel(texts[1], by: rules) { texts.remove(at: 1) }
            let octets = texts.reversed().compactMap { UInt8($0) }
            guard texts.count == 4, octets.count == 4 else { return nil }
            self.init(octets: octets)
        } else if name.isAtOrBelow(.ip6Arpa) {
            let nibbles = name.labels.dropLast(2).reversed().compactMap { label in
                label.count == 1 ? UInt8(String(decoding: label, as: UTF8.self), radix: 16) : nil
            }
            guard nibbles.count == 32, name.labelCount == 34 else { return nil }
            self.init(
                octets: stride(from: 0, to: 32, by: 2).map { nibbles[$0] << 4 | nibbles[$0 + 1] })
        } else {
            return nil
        }
    }

    /// How many bits one label of the reverse tree stands for.
    fileprivate var bitsPerLabel: Int {
        switch self {
        case .v4: 8
        case .v6: 4
        }
    }
}

/// One zone of the reverse tree and the addresses whose names are in it.
package struct ReverseZone: Hashable, Sendable {
    package let apex: DomainName
    /// The addresses whose PTR records are in the zone.
    package let network: CIDR

    /// The maximum number of reverse zones per address family; more are treated as a mistake.
    package static let countLimit = 256
    /// The most zones that are compared with each other to find the outer ones.
    private static let comparedLimit = 16 * countLimit

    /// The zones that cover some networks: each cut at the next octet (IPv4) or nibble (IPv6) of
    /// its prefix; an IPv4 network smaller than a /24 lies in the zone of its /24, or has a zone of
    /// its own under it when `isClassless` (RFC 2317 section 4). A zone below another one is
    /// left out, since the outer one has room for its names. Sorted by name.
    ///
    /// - Parameter named: classless zones with given names, in place of those of their networks.
    package static func covering(
        _ networks: some Sequence<CIDR>, isClassless: Bool, named: [ReverseZone] = []
    ) throws(ReverseZoneError) -> [ReverseZone] {
        var zones = Set(named)
        for network in networks where !named.contains(where: { $0.network.contains(network) }) {
            guard !isTooWide(network) else { throw .wholeTree(network) }
            zones.formUnion(cut(network, isClassless: isClassless))
            guard zones.count <= comparedLimit else {
                throw .tooMany(count: zones.count, limit: countLimit, under: .root)
            }
        }
        let outermost = zones.filter { zone in
            !zones.contains { $0 != zone && $0.network.contains(zone.network) }
        }
        for suffix in [DomainName.inAddrArpa, .ip6Arpa] {
            let count = outermost.count { $0.apex.isAtOrBelow(suffix) }
            guard count <= countLimit else {
                throw .tooMany(count: count, limit: countLimit, under: suffix)
            }
        }
        return outermost.sorted { $0.apex < $1.apex }
    }

    /// Whether a network's reverse zones would replace other people's: no organisation has more
    /// than an IPv4 /8 or an IPv6 /16. Unique local addresses (RFC 4193) may be served as a whole.
    package static func isTooWide(_ network: CIDR) -> Bool {
        if network.network.isIPv4 { return network.prefixLength < 8 }
        let isOwn = AddressClass.isUniqueLocal(network.network)
        return network.prefixLength < (isOwn ? 7 : 16)
    }

    /// The reverse zones for one network, split at the next byte (IPv4) or nibble (IPv6) boundary.
    private static func cut(_ network: CIDR, isClassless: Bool) -> [ReverseZone] {
        if isClassless, network.network.isIPv4, network.prefixLength > 24 {
            return [classless(network)]
        }
        let bits = network.network.bitsPerLabel
        // The last label is the address's own, so a zone ends at least one label before it.
        let longest = network.network.bitWidth - bits
        let length = min((network.prefixLength + bits - 1) / bits * bits, longest)
        let count = 1 << max(0, length - network.prefixLength)
        let space = AddressSpace(ScopedAddress(network.network))
        return (0..<count).compactMap { index in
            let offset = UInt128(index) << (space.family.bitWidth - length)
            let first = space.address(network.network.number + offset)
            let apex = DomainName(reverseOf: first, labelCount: length / bits)
            return CIDR(first, prefixLength: length).map { ReverseZone(apex: apex, network: $0) }
        }
    }

    /// "64/26.2.0.192.in-addr.arpa." for 192.0.2.64/26.
    private static func classless(_ network: CIDR) -> ReverseZone {
        let parent = DomainName(reverseOf: network.network, labelCount: 3)
        let label = "\(network.network.octets[3])/\(network.prefixLength)"
        return ReverseZone(apex: DomainName([label], under: parent), network: network)
    }

    /// The name of the PTR record of an address in this zone.
    package func owner(of address: IPAddress) -> DomainName {
        let name = DomainName(reverseOf: address)
        guard !name.isAtOrBelow(apex) else { return name }
        return DomainName([String(address.octets[3])], under: apex)
    }
}

extension ReverseZone {
    /// The zone of a name such as "64/26.2.0.192.in-addr.arpa." or "64-127.2.0.192.in-addr.arpa."
    /// (RFC 2317); `nil` for a name that does not tell a network.
    package init?(classless apex: DomainName, by rules: DerivationRules = .latest) {
        let labels = apex.labels.map { String(decoding: $0, as: UTF8.self) }
        guard labels.count == 6, apex.isAtOrBelow(.inAddrArpa),
            let network = labels[0].contains("/")
                ? CIDR(labels.prefix(4).reversed().joined(separator: "."))
                : ClasslessName(apex, by: rules)?.network
        else { return nil }
        self.init(apex: apex, network: network)
    }

    /// A classless zone with a given name; `nil` unless the network is a part of that name's /24,
    /// and of the addresses that its label may name.
    package init?(classless apex: DomainName, of network: CIDR) {
        guard network.prefixLength > 24, let name = ClasslessName(apex),
            name.owner(of: network.network) != nil, name.network?.contains(network) ?? true
        else { return nil }
        self.init(apex: apex, network: network)
    }
}

/// Why no reverse zones can be made for some networks.
package enum ReverseZoneError: Error, Hashable, Sendable, CustomStringConvertible {
    /// A network that is larger than any organisation's; see `isTooWide`.
    case wholeTree(CIDR)
    /// More zones than `countLimit`, which is taken for a mistake.
    case tooMany(count: Int, limit: Int, under: DomainName)

    package var description: String {
        switch self {
        case .wholeTree(let network):
            "\(network) would replace other people's reverse zones; list the networks you own in "
                + "dns.reverse_zones"
        case .tooMany(let count, let limit, let suffix):
            "the networks need \(count) reverse zones under \(suffix), more than \(limit); "
                + "list the larger networks around them in dns.reverse_zones"
        }
    }
}
