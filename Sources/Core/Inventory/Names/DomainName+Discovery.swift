// Windows asks for `wpad` in each of its domains to find a web proxy, and for `isatap` to find an
// IPv6 router (RFC 5214 section 8.3.2). Whoever has one of these names gets its traffic.

extension DomainName {
    /// The labels in wire form, each behind its length.
    private static let discoveryLabels = ["wpad", "isatap"].map {
        [UInt8($0.utf8.count)] + Array($0.utf8)
    }

    /// Whether the first label is `wpad` or `isatap`.
    package var isDiscoveryName: Bool { Self.discoveryLabels.contains { wire.starts(with: $0) } }

    /// The names `wpad` and `isatap` directly below this one.
    package var discoveryNames: [DomainName] {
        Self.discoveryLabels.compactMap { DomainName(label: $0.dropFirst(), in: self) }
    }
}
