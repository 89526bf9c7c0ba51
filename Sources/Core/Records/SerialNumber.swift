/// The version number of a zone, in the arithmetic of RFC 1982: it wraps around, and "later" means
/// less than 2^31 ahead.
package struct SerialNumber: Hashable, Sendable {
    /// The number in the SOA record; never 0, which some secondaries take for "no serial".
    package let number: UInt32

    /// Wraps an SOA serial; 0 becomes 1.
    package init(_ number: UInt32) {
        self.number = max(number, 1)
    }

    /// The serial for a change at a time: the time itself if that is later than this serial, so
    /// that a serial shows when the zone changed, else this serial plus one.
    package func next(atSeconds seconds: UInt64) -> SerialNumber {
        let following = SerialNumber(number &+ 1)
        let time = SerialNumber(UInt32(truncatingIfNeeded: seconds))
        return time.isLater(than: following) ? time : following
    }

    /// Whether this serial comes after another one (RFC 1982 section 3.2).
    package func isLater(than other: SerialNumber) -> Bool {
        number != other.number && number &- other.number < 1 << 31
    }
}

extension SerialNumber: CustomStringConvertible {
    package var description: String { String(number) }
}
