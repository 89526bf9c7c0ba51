import Inventory

/// One network of an APL record (RFC 3123): `1:192.0.2.0/24`, with a "!" in front if the list
/// excludes it.
enum PrefixText {
    /// The N flag in the address length byte, which stands for "!".
    private static let negation: UInt8 = 0x80

    /// Parses one APL item into wire form.
    static func data(of word: RecordWord) throws(ZoneTextError) -> [UInt8] {
        let wrong = ZoneTextError(
            "\"\(word.text)\" is not a network such as 1:192.0.2.0/24 or !2:2001:db8::/32")
        let isNegated = word.text.hasPrefix("!")
        let parts = word.text.dropFirst(isNegated ? 1 : 0).split(separator: ":", maxSplits: 1)
        guard parts.count == 2, let family: UInt16 = WrittenNumber.decimal(parts[0]),
            family == 1 || family == 2
        else { throw wrong }
        let ends = parts[1].split(separator: "/", omittingEmptySubsequences: false)
        guard ends.count == 2, let address = IPAddress(ends[0]),
            address.bitWidth == (family == 1 ? 32 : 128),
            let length: UInt8 = WrittenNumber.decimal(ends[1]), Int(length) <= address.bitWidth
        else { throw wrong }
        let octets = address.octets.prefix((address.octets.lastIndex { $0 != 0 } ?? -1) + 1)
        let count = UInt8(octets.count) | (isNegated ? negation : 0)
        return family.networkOctets + [length, count] + octets
    }

    /// Consumes one network from the octets; `nil` if they do not begin with one, or with one that
    /// has zeros at its end, which are left out (RFC 3123 section 4): the text would not keep them.
    static func text(of rest: inout ArraySlice<UInt8>) -> String? {
        guard rest.count >= 4 else { return nil }
        let head = Array(rest.prefix(4))
        let count = Int(head[3] & ~negation)
        let width = head[1] == 1 ? 4 : 16
        guard head[0] == 0, head[1] == 1 || head[1] == 2, head[2] <= 8 * width, count <= width,
            rest.count >= 4 + count
        else { return nil }
        let octets = rest.dropFirst(4).prefix(count)
        guard octets.last != 0 else { return nil }
        rest = rest.dropFirst(4 + count)
        let filled = Array(octets) + [UInt8](repeating: 0, count: width - count)
        guard let address = IPAddress(octets: filled) else { return nil }
        return "\(head[3] & negation == 0 ? "" : "!")\(head[1]):\(address)/\(head[2])"
    }
}
