extension Network {
    /// A value that is allowed, but probably not what its author meant.
    package struct Doubt: Hashable, Sendable {
        /// The value's key in a `[network]` section.
        package let key: String
        /// What is odd, and the remedy.
        package let text: String
    }

    /// What to warn of, whether the network comes from the settings file, a command or the page.
    package var doubts: [Doubt] {
        let texts: KeyValuePairs<String, [String]> = [
            "gateway": gateways.compactMap(doubt(aboutGateway:)),
            "ranges": Self.doubts(aboutEnds: ranges) + ranges.compactMap(doubt(aboutRange:)),
            "dhcp": Self.doubts(aboutEnds: dhcpRanges),
        ]
        return texts.flatMap { key, texts in texts.map { Doubt(key: key, text: $0) } }
    }

    private func doubt(aboutGateway gateway: IPAddress) -> String? {
        guard prefix.contains(gateway) else {
            guard !gateway.isLinkLocal, gateway.family == prefix.network.family else { return nil }
            return "\(gateway) is outside \(prefix), and new guests get it all the same; unless "
                + "your hoster routes so, give the router's address in this network"
        }
        return prefix.edge(at: gateway).map {
            "\(gateway) is the \($0) address of \(prefix); give the router's address"
        }
    }

    private func doubt(aboutRange range: AddressRange) -> String? {
        let pools = dhcpRanges.filter { $0.numbers.overlaps(range.numbers) }
        guard !pools.isEmpty else { return nil }
        let shown = pools.map(\.description).joined(separator: ", ")
        return pools.contains { $0.contains(range.first) && $0.contains(range.last) }
            ? "\(range) is inside dhcp (\(shown)), so none of it is given out; move one of the two"
            : "\(range) overlaps dhcp (\(shown)), and only the rest is given out; shorten one of "
                + "the two"
    }

    /// DHCP servers write a range as its two ends, with a comma or a blank between them.
    private static func doubts(aboutEnds ranges: [AddressRange]) -> [String] {
        guard ranges.count.isMultiple(of: 2), ranges.allSatisfy({ $0.first == $0.last }) else {
            return []
        }
        let ends = ranges.map(\.first).sorted()
        return stride(from: 0, to: ends.count, by: 2).map {
            "names two single addresses; for all between them write \"\(ends[$0])-\(ends[$0 + 1])\""
        }
    }
}

extension CIDR {
    /// Whether an IPv4 address is the "network's own" or the "broadcast" one; `nil` for any other.
    /// A /31 has neither (RFC 3021), and in IPv6 routers answer at the first address.
    package func edge(at address: IPAddress) -> String? {
        guard address.isIPv4, contains(address), prefixLength != 31,
            [numbers.lowerBound, numbers.upperBound].contains(address.number)
        else { return nil }
        return address == network ? "network's own" : "broadcast"
    }
}
