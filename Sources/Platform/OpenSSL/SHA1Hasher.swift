import COpenSSL

/// SHA-1 (FIPS 180-4) for the hashed names of RFC 5155, whose security does not depend on SHA-1
/// being free of collisions. It hashes one short message after the other without heap memory.
package struct SHA1Hasher: ~Copyable {
    /// The length of a digest in octets.
    package static let octets = 20

    /// Makes a hasher, which can be reused for any number of messages.
    package init() {}

    /// Writes the digest of `octets` to a buffer of at least 20 octets.
    package mutating func hash(
        _ octets: UnsafeRawBufferPointer, into digest: UnsafeMutableRawBufferPointer
    ) {
        precondition(digest.count >= Self.octets, "no room for a digest")
        let place = digest.baseAddress?.assumingMemoryBound(to: UInt8.self)
        let status = pipam_sha1(octets.baseAddress, octets.count, place)
        precondition(status == 1, "no SHA-1: \(lastErrorText())")
    }

    /// The digest's 20 octets as three big-endian numbers, which sort as the octets do.
    package mutating func digest(
        of octets: [UInt8]
    ) -> (first: UInt64, second: UInt64, third: UInt32) {
        withUnsafeTemporaryAllocation(byteCount: Self.octets, alignment: 1) { buffer in
            octets.withUnsafeBytes { hash($0, into: buffer) }
            let number = { (range: Range<Int>) in
                range.reduce(UInt64(0)) { $0 << 8 | UInt64(buffer[$1]) }
            }
            return (number(0..<8), number(8..<16), UInt32(number(16..<20)))
        }
    }
}
