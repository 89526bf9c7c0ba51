import COpenSSL

/// Random octets from libcrypto's generator, fit for keys and secrets.
package enum RandomOctets {
    /// `count` octets that nobody can predict.
    package static func make(_ count: Int) -> [UInt8] {
        var octets = [UInt8](repeating: 0, count: count)
        let status = RAND_bytes(&octets, Int32(count))
        // This fails only if the system has no randomness at all, and then it is not safe to go on.
        precondition(status == 1, "libcrypto gives no random numbers: \(lastErrorText())")
        return octets
    }

    /// `count` unpredictable octets as hexadecimal digits, two for each octet.
    package static func text(_ count: Int) -> String {
        make(count).map { String($0 >> 4, radix: 16) + String($0 & 15, radix: 16) }.joined()
    }
}
