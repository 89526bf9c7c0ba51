import InternationalNames
import Inventory

/// A search text, parsed as each thing it may be: name, VMID, IP address, prefix or MAC address.
struct SearchPattern: Sendable {
    /// How well something matches, the best first.
    enum Match: Int, Comparable {
        /// The item holds the name or the address that was searched for.
        case holder
        case whole, part

        static func < (left: Self, right: Self) -> Bool { left.rawValue < right.rawValue }
    }

    /// The search text in lower case, trimmed, and without a name's trailing dot.
    let octets: [UInt8]
    /// The search text in lower case if it has non-ASCII letters; otherwise `nil`.
    private let international: String?
    private let vmid: VMID?
    let address: IPAddress?
    let network: CIDR?
    /// The hexadecimal digits of a MAC address or a part of one: their value, and how many.
    private var macDigits: (value: UInt64, count: Int)?
    /// The text can be a part of an address of these families.
    private let families: (four: Bool, six: Bool)

    init(_ given: String) {
        var text = given.asciiLowercased.drop(while: \.isWhitespace)
        while text.last?.isWhitespace ?? false { text.removeLast() }
        if text.hasSuffix("."), text.contains(where: \.isLetter) { text.removeLast() }
        octets = Array(text.utf8)
        international = octets.allSatisfy { $0 < 0x80 } ? nil : text.lowercased()
        vmid = VMID(String(text))
        address = IPAddress(text)
        network = CIDR(text)
        families = (
            text.contains(".") && text.allSatisfy { $0 == "." || $0.isASCII && $0.isNumber },
            text.contains(":") && text.allSatisfy { $0 == ":" || $0.isHexDigit }
        )
        let digits = (MACAddress(text)?.description ?? String(text)).filter { !":-. ".contains($0) }
        let isOther = address != nil || (families.four || vmid != nil) && digits.count != 12
        if !isOther, (4...12).contains(digits.count), digits.allSatisfy(\.isHexDigit) {
            macDigits = UInt64(digits, radix: 16).map { ($0, digits.count) }
        }
    }

    /// Whether the text is this VMID. A bare number finds the guests of all sites.
    func matches(_ guest: VMID) -> Bool {
        vmid?.number == guest.number && (vmid?.site == .lone || vmid?.site == guest.site)
    }

    /// Whether the pattern can match IP addresses.
    var isAboutAddresses: Bool { network != nil || address != nil || families.four || families.six }

    func match(_ text: String) -> Match? {
        if let international {
            let isEncoded = text.utf8.contains("xn--".utf8)
            let shown = (isEncoded ? InternationalName.unicode(text) : text).lowercased()
            return shown == international ? .whole : shown.contains(international) ? .part : nil
        }
        var text = text
        return text.withUTF8 { match(octets: $0) }
    }

    /// Matches a domain name. A match of its entire first label counts as whole.
    func match(_ name: DomainName) -> Match? {
        let found = matchAllLabels(of: name)
        guard found == .part, let label = name.labels.first else { return found }
        return match(String(decoding: label, as: UTF8.self)) == .whole ? .whole : .part
    }

    /// Matches a name in wire form, where a length stands in the place of each dot.
    private func matchAllLabels(of name: DomainName) -> Match? {
        guard international == nil else {
            return match(
                name.labels.map { String(decoding: $0, as: UTF8.self) }.joined(separator: "."))
        }
        let wire = name.wire
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: wire.count) { dotted in
            _ = dotted.initialize(fromContentsOf: wire)
            var place = 0
            while place < wire.count {
                dotted[place] = UInt8(ascii: ".")
                place += Int(wire[place]) + 1
            }
            return match(octets: UnsafeBufferPointer(rebasing: dotted.dropFirst().dropLast()))
        }
    }

    private func match(octets text: UnsafeBufferPointer<UInt8>) -> Match? {
        guard text.count >= octets.count else { return nil }
        for start in 0...text.count - octets.count {
            let isThere = octets.indices.allSatisfy { offset in
                let octet = text[start + offset]
                return octets[offset] == (octet &- 65 < 26 ? octet | 32 : octet)
            }
            if isThere { return text.count == octets.count ? .whole : .part }
        }
        return nil
    }

    func match(_ candidate: IPAddress) -> Match? {
        if let network { return network.contains(candidate) ? .part : nil }
        if candidate == address { return .whole }
        guard case .v4(let four) = candidate else {
            return families.six && address == nil && !candidate.isLinkLocal
                ? match("\(candidate)") : nil
        }
        guard families.four else { return nil }
        // Without a string, which would take most of the time of a search.
        return withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 16) { text in
            var count = 0
            for shift in stride(from: 24, through: 0, by: -8) {
                let octet = UInt8(truncatingIfNeeded: four.bits >> UInt32(shift))
                for power: UInt8 in [100, 10, 1] where octet >= power || power == 1 {
                    text[count] = UInt8(ascii: "0") + octet / power % 10
                    count += 1
                }
                text[count] = UInt8(ascii: ".")
                count += 1
            }
            return match(octets: UnsafeBufferPointer(rebasing: text[..<(count - 1)]))
        }
    }

    func match(_ mac: MACAddress) -> Match? {
        guard let (value, count) = macDigits else { return nil }
        let mask = UInt64.max >> UInt64(64 - 4 * count)
        let isThere = (0...12 - count).contains { mac.bits >> UInt64(4 * $0) & mask == value }
        return isThere ? count == 12 ? .whole : .part : nil
    }
}
