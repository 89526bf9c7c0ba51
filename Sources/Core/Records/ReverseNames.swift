package import Inventory

extension DomainName {
    /// The parent of all reverse names of IPv4 (RFC 1035 section 3.5).
    package static let inAddrArpa = DomainName(known: "in-addr.arpa")
    /// The parent of all reverse names of IPv6 (RFC 3596 section 2.5).
    package static let ip6Arpa = DomainName(known: "ip6.arpa")

    /// Whether the name is at or below in-addr.arpa or ip6.arpa.
    package var isReverse: Bool { isAtOrBelow(.inAddrArpa) || isAtOrBelow(.ip6Arpa) }

    private init(known text: String) {
        guard let name = DomainName(text) else { preconditionFailure("\(text) is a name") }
        self = name
    }
}
