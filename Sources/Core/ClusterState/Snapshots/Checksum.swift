/// Checksums that show a damaged snapshot, or a change.
package enum Checksum {
    /// CRC-32 as in ISO 3309 and RFC 1952 section 8, of several pieces as if they were one.
    package static func crc32(_ pieces: ArraySlice<UInt8>...) -> UInt32 {
        let remainders = Self.remainders
        let tables = remainders.span
        var sum = UInt32.max
        for piece in pieces {
            let octets = piece.span
            var place = 0
            // Eight octets at a time ("slicing-by-8"): their lookups do not wait for each other.
            while place + 8 <= octets.count {
                var next: UInt32 = 0
                for offset in 0..<8 {
                    let carry = UInt8(truncatingIfNeeded: sum >> (8 * offset))
                    next ^= tables[(7 - offset) << 8 | Int(octets[place + offset] ^ carry)]
                }
                sum = next
                place += 8
            }
            for place in place..<octets.count {
                sum = sum >> 8 ^ tables[Int(UInt8(truncatingIfNeeded: sum) ^ octets[place])]
            }
        }
        return ~sum
    }

    /// Eight tables of 256 values: the remainder of each octet with 0 to 7 zero octets after it.
    private static let remainders: [UInt32] = (1...8).flatMap { (length: Int) in
        (0..<256).map { (octet: UInt32) in remainder(of: octet, afterBits: 8 * length) }
    }

    private static func remainder(of octet: UInt32, afterBits count: Int) -> UInt32 {
        (0..<count).reduce(octet) { sum, _ in sum & 1 == 1 ? sum >> 1 ^ 0xEDB8_8320 : sum >> 1 }
    }
}
