/// How much is read of each value, since data from guests may be of any size.
package enum Bounds {
    /// Octets of a name, of the reason for a lock, or of a pool's name.
    package static let text = 256
    /// Octets of the list of tags.
    package static let tags = 8 << 10
    /// Octets of the notes.
    package static let comment = 64 << 10
    /// Octets of a reason or message.
    package static let message = 500
    /// Guests of one cluster.
    package static let guests = 100_000
    /// Addresses in one answer of an agent that are compared with the configuration.
    package static let observedAddresses = 4096
    /// Addresses of one guest that are reported.
    package static let guestAddresses = 256
    /// Cards of one guest that are no netN.
    static let otherNICs = 16
}

extension StringProtocol {
    /// At most `limit` octets, cut between two characters.
    package func bounded(to limit: Int) -> String {
        guard utf8.count > limit else { return String(self) }
        var end = startIndex
        var octets = 0
        while end < endIndex {
            octets += self[end].utf8.count
            guard octets <= limit else { break }
            end = index(after: end)
        }
        return String(self[..<end])
    }

    /// Without white space and NULs at either end.
    package var trimmed: String {
        let isSpace = { (octet: UInt8) in octet <= 0x20 }
        let tail = utf8.drop(while: isSpace)
        let spaces = tail.reversed().prefix(while: isSpace).count
        return String(decoding: tail.dropLast(spaces), as: UTF8.self)
    }

    /// One line that is safe to print: control characters are spaces, at most `Bounds.message`
    /// octets.
    package var oneLine: String {
        let octets = utf8.map { $0 < 0x20 || $0 == 0x7F ? UInt8(ascii: " ") : $0 }
        return String(decoding: octets, as: UTF8.self).bounded(to: Bounds.message).trimmed
    }
}
