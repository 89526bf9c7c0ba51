import COpenSSL

/// SHA-1 (FIPS 180-4) for the hashed names of RFC 5155 and for Proxmox's digests of files. Neither
/// depends on SHA-1 being free of collisions. It needs no heap memory.
package enum SHA1Hasher {
    /// The length of a digest in octets.
    package static let octets = 20

    /// Writes the digest of `octets` to a buffer of at least 20 octets.
    package static func hash(
        _ octets: UnsafeRawBufferPointer, into digest: UnsafeMutableRawBufferPointer
    ) {
        precondition(digest.count >= Self.octets, "no room for a digest")
        let place = digest.baseAddress?.assumingMemoryBound(to: UInt8.self)
        let status = pipam_sha1(octets.baseAddress, octets.count, place)
        precondition(status == 1, "no SHA-1: \(lastErrorText())")
    }

    /// The digest in hexadecimal digits.
    package static func text(of octets: [UInt8]) -> String {
        withUnsafeTemporaryAllocation(byteCount: Self.octets, alignment: 1) { buffer in
            octets.withUnsafeBytes { hash($0, into: buffer) }
            return buffer.map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
        }
    }

    /// The digest's 20 octets as three big-endian numbers, which sort as the octets do.
    package static func digest(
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
