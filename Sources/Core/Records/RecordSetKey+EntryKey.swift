package import Inventory
import Planning

/// Record sets are planned by their owner's name: a CNAME stands alone there (RFC 1034 section
/// 3.6.2), except for DNSSEC's records (RFC 4034 section 3). PowerDNS's own types ALIAS and LUA
/// compute addresses, so that no address records may be beside them.
extension RecordSetKey: EntryKey {
    package var place: DomainName { owner }

    /// Whether the key is that of a DHCID record (RFC 4701), which marks a DHCP server's name.
    package var marksLease: Bool { type == .dhcid }

    /// Whether two sets clash at one name: one is a CNAME, or an ALIAS or LUA beside addresses.
    package func excludes(_ other: RecordSetKey) -> Bool {
        guard owner == other.owner, type != other.type else { return false }
        return type == .cname || other.type == .cname || type.standsFor(other.type)
            || other.type.standsFor(type)
    }
}

extension RecordType {
    /// PowerDNS's ALIAS and LUA, which answer for addresses.
    private var isComputed: Bool { rawValue == 65_401 || rawValue == 65_402 }

    /// Sets of this type answer queries for the other one.
    fileprivate func standsFor(_ other: RecordType) -> Bool {
        isComputed && (other == .a || other == .aaaa)
    }
}

extension RecordSetKey: CustomStringConvertible {
    /// Owner and type, such as "vm1.example.com. A".
    package var description: String { "\(owner) \(type)" }
}
