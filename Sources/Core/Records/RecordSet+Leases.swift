package import Inventory

extension RecordSet {
    /// Whether a DHCP server marks a name as its own with this set: a DHCID record (RFC 4701), or
    /// the TXT record of ISC dhcpd's style `interim`, a kind of identifier and an MD5 hash in hex.
    package var isLeaseMark: Bool {
        guard key.type == .txt, data.count == 1 else { return key.marksLease }
        let text = data[0].dropFirst()
        return text.count == 34 && text.allSatisfy("0123456789abcdef".utf8.contains)
            && ["00", "01", "02", "31"].contains { text.starts(with: $0.utf8) }
    }

    /// Whether DHCP servers write such a set for a lease.
    package var isLeasePart: Bool { [.a, .aaaa, .ptr].contains(key.type) || isLeaseMark }

    /// The name in a PTR set of one record; `nil` for other sets.
    package var pointee: DomainName? {
        key.type == .ptr && data.count == 1 ? DomainName(wire: data[0]) : nil
    }

    /// Whether this is an A or AAAA set with that address.
    package func gives(_ address: IPAddress) -> Bool {
        [.a, .aaaa].contains(key.type) && data.contains(address.octets)
    }
}
