import COpenSSL

/// SHA-256 (FIPS 180-4) of one message after the other, each whole or in parts. `SHA256Digest`
/// looks up the algorithm each time, which takes longer than hashing a short message.
package struct SHA256Hasher: ~Copyable {
    private let context: OpaquePointer

    /// Makes a hasher, which can be reused for any number of messages.
    package init() {
        guard let context = EVP_MD_CTX_new() else {
            preconditionFailure("libcrypto has no memory for a digest")
        }
        self.context = context
        // This fails only if the system's policy forbids SHA-256, and with it TLS.
        let status = EVP_DigestInit_ex(context, EVP_sha256(), nil)
        precondition(status == 1, "libcrypto gives no SHA-256: \(lastErrorText())")
    }

    deinit { EVP_MD_CTX_free(context) }

    /// Adds the next part of the message.
    package mutating func update(_ octets: [UInt8]) {
        let status = EVP_DigestUpdate(context, octets, octets.count)
        precondition(status == 1, "no SHA-256: \(lastErrorText())")
    }

    /// The digest of the message, 32 octets. The next `update` begins another message.
    package mutating func finish() -> [UInt8] { end { Array($0) } }

    /// Hashes a whole message. Returns the first 16 of the digest's 32 octets as two big-endian
    /// numbers, without heap memory.
    package mutating func half(of octets: [UInt8]) -> (high: UInt64, low: UInt64) {
        update(octets)
        return end { digest in
            let number = { (range: Range<Int>) in
                range.reduce(UInt64(0)) { $0 << 8 | UInt64(digest[$1]) }
            }
            return (high: number(0..<8), low: number(8..<16))
        }
    }

    /// Passes the final digest to `read`, and resets the context for the next message.
    private mutating func end<Value>(
        _ read: (Slice<UnsafeMutableBufferPointer<UInt8>>) -> Value
    ) -> Value {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: Int(EVP_MAX_MD_SIZE)) { buffer in
            var count: UInt32 = 0
            let status =
                EVP_DigestFinal_ex(context, buffer.baseAddress, &count)
                & EVP_DigestInit_ex(context, nil, nil)
            precondition(status == 1 && count == 32, "no SHA-256: \(lastErrorText())")
            return read(buffer.prefix(32))
        }
    }
}
