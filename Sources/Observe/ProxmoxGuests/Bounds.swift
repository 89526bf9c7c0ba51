import Inventory

/// How much is read of each value, since data from guests may be of any size.
package enum Bounds {
    /// The most bytes of a name, of the reason for a lock, or of a pool's name.
    package static let text = 256
    /// The most bytes of a guest's list of tags.
    package static let tags = 8 << 10
    /// The most bytes of a guest's notes.
    package static let comment = 64 << 10
    /// The most bytes of an error's reason or message.
    package static let message = 500
    /// The most guests in one cluster.
    package static let guests = 100_000
    /// The most addresses in a guest agent's answer that are compared with the configuration.
    package static let observedAddresses = 4096
    /// The most addresses reported for one guest.
    package static let guestAddresses = 256
    /// The most NICs of one guest that are no netN.
    static let otherNICs = 16
}

extension StringProtocol {
    /// The text without white space and NULs at either end.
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
        return String(decoding: octets, as: UTF8.self).cut(toOctets: Bounds.message).trimmed
    }
}
