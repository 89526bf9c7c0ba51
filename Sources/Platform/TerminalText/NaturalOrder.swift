import Glibc

/// A sort key for natural order: IPv4 before IPv6 addresses, each by number; "web2" before "web10";
/// without regard to case; empty texts last.
package struct NaturalOrder: Comparable, Sendable {
    private let key: [UInt32]

    /// Makes the sort key of a text. A list of addresses sorts by its first one.
    package init(_ text: String) {
        let first = String(text.prefix { $0 != " " && $0 != "/" })
        var octets = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, first, &octets) == 1 {
            key = [0] + octets.map(UInt32.init)
        } else if inet_pton(AF_INET6, first, &octets) == 1 {
            key = [1] + octets.map(UInt32.init)
        } else {
            key = text.isEmpty ? [3] : [2] + Self.key(of: text.lowercased())
        }
    }

    /// The sort key of a text that is not an address. A run of digits begins with its length, so
    /// that a longer number comes later.
    private static func key(of text: String) -> [UInt32] {
        var key: [UInt32] = []
        var rest = text.unicodeScalars[...]
        while let first = rest.first {
            let digits = rest.prefix { ("0"..."9").contains($0) }
            key +=
                digits.isEmpty
                ? [first.value] : [0x30, UInt32(clamping: digits.count)] + digits.map(\.value)
            rest = rest.dropFirst(max(1, digits.count))
        }
        return key
    }

    package static func < (left: Self, right: Self) -> Bool {
        left.key.lexicographicallyPrecedes(right.key)
    }
}
