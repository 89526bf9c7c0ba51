package import Inventory

/// A DNS record that Foreman creates for a host that it provisions.
package enum HostRecord: Hashable, Sendable {
    /// A or AAAA.
    case address(DomainName, IPAddress)
    /// CNAME.
    case alias(DomainName, target: DomainName)
    /// PTR, of an address.
    case pointer(IPAddress, DomainName)
    /// SRV (RFC 2782).
    case service(
        DomainName, priority: UInt16, weight: UInt16, port: UInt16, target: DomainName)

    /// The DNS record type, as Foreman writes it.
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case a = "A"
        case aaaa = "AAAA"
        case cname = "CNAME"
        case ptr = "PTR"
        case srv = "SRV"
    }

    /// The key by which records are looked up.
    package enum Subject: Hashable, Sendable {
        case name(DomainName)
        /// An address, for its PTR record.
        case address(IPAddress)
    }
}
