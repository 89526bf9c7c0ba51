/// Derives keys from secrets: HKDF with SHA-256 (RFC 5869).
package enum KeyDerivation {
    /// The most octets that can be derived from one secret for one `info` (RFC 5869 section 2.3).
    package static let maximumOctets = 255 * 32

    /// Derives octets that nobody can predict without the secret.
    ///
    /// - Parameter salt: need not be secret; a different one gives a different result.
    /// - Parameter info: the purpose; the result for one purpose reveals nothing about that for
    ///   another.
    /// - Parameter count: the length of the result, 0...`maximumOctets`.
    package static func hkdf(
        _ secret: [UInt8], salt: [UInt8], info: [UInt8], octets count: Int
    ) -> [UInt8] {
        precondition(0...maximumOctets ~= count, "\(count) bytes out of one secret")
        let zeros = [UInt8](repeating: 0, count: 32)
        let key = MessageCode.make(over: secret, secret: salt.isEmpty ? zeros : salt)
        var result: [UInt8] = []
        var block: [UInt8] = []
        var number: UInt8 = 0
        while result.count < count {
            number += 1
            block = MessageCode.make(over: block + info + [number], secret: key)
            result += block
        }
        return Array(result.prefix(count))
    }
}
