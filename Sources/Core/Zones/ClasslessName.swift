package import Inventory
import Records

/// The name of a reverse zone for a part of an IPv4 /24. Whoever delegates the zone chooses its
/// first label (RFC 2317 section 4): "0/27", "0-31", "0-27", or one such as "customer1".
package struct ClasslessName: Hashable, Sendable {
    package let apex: DomainName
    /// The /24 that the zone is a part of.
    package let block: CIDR
    /// The last octets of the zone's addresses; `nil` if the label does not tell them.
    package let octets: ClosedRange<UInt8>?

    /// Reads a zone's name; `nil` unless it is one label below the zone of a /24. A number is no
    /// such label, since it names an address.
    package init?(_ apex: DomainName, by rules: DerivationRules = .latest) {
        guard apex.labelCount == 6, apex.isAtOrBelow(.inAddrArpa) else { return nil }
        let labels = apex.labels.map { String(decoding: $0, as: UTF8.self) }
        guard Self.isLabel(labels[0], by: rules),
            let block = CIDR(labels[1...3].reversed().joined(separator: ".") + ".0/24")
        else { return nil }
        self.apex = apex
        self.block = block
        octets = Self.octets(in: labels[0])
    }

    static func isLabel(_ label: String, by rules: DerivationRules) -> Bool {
        label.contains("/") || rules.namesClasslessZones && !label.allSatisfy(\.isNumber)
    }

    /// Reads the first octet, and then the last one or the prefix length. Where both fit, "0-31" is
    /// a range, as it has the size of a network, and "0-27" is not.
    private static func octets(in label: String) -> ClosedRange<UInt8>? {
        let parts = label.split { $0 == "-" || $0 == "/" }
        guard parts.count == 2, let first = UInt8(parts[0]), let second = UInt8(parts[1]) else {
            return nil
        }
        let range = first <= second && !label.contains("/") ? first...second : nil
        if let range, prefixLength(of: range) != nil { return range }
        guard (24...32).contains(second), Int(first).isMultiple(of: 1 << (32 - Int(second))) else {
            return range
        }
        return first...first | UInt8.max >> (second - 24)
    }

    /// The prefix length of the network that has just these last octets; `nil` if there is none.
    private static func prefixLength(of octets: ClosedRange<UInt8>) -> Int? {
        octets.count.nonzeroBitCount == 1 && Int(octets.lowerBound).isMultiple(of: octets.count)
            ? 32 - octets.count.trailingZeroBitCount : nil
    }

    /// The network that the label names; `nil` if it names none.
    package var network: CIDR? {
        guard let octets, let length = Self.prefixLength(of: octets) else { return nil }
        return IPAddress(octets: block.network.octets.prefix(3) + [octets.lowerBound])
            .flatMap { CIDR($0, prefixLength: length) }
    }

    /// The name of an address's PTR record; `nil` if the zone's name rules the address out.
    package func owner(of address: IPAddress) -> DomainName? {
        guard block.contains(address), let last = address.octets.last,
            octets?.contains(last) ?? true
        else { return nil }
        return DomainName(label: "\(last)".utf8, in: apex)
    }
}
