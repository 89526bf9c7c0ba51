import OpenSSL

/// Encrypts a backup for the holder of one key. A random key is sealed for that holder and encrypts
/// the portions that follow. Each portion is bound to its place and to whether it is the last one,
/// so that none can be removed or moved.
enum BackupCipher {
    private static let portionOctets = 1 << 20
    private static let context = Array("pipam backup 1".utf8)

    static func seal(
        _ octets: [UInt8], for publicKey: [UInt8]
    ) throws(OpenSSLError) -> [UInt8] {
        let key = RandomOctets.make(AuthenticatedCipher.keyOctets)
        var sealed = try SealedBox.seal(key, for: publicKey, context: context)
        for place in 0..<portions(of: octets.count, size: portionOctets) {
            let start = place * portionOctets
            let end = min(start + portionOctets, octets.count)
            sealed += try AuthenticatedCipher.seal(
                Array(octets[start..<end]), key: key, nonce: nonce(place),
                context: context(isLast: end == octets.count))
        }
        return sealed
    }

    /// Decrypts a backup. Throws if it was encrypted for another key, or is damaged or incomplete.
    static func open(
        _ sealed: [UInt8], with secret: AgreementKey
    ) throws(OpenSSLError) -> [UInt8] {
        let boxOctets = AuthenticatedCipher.keyOctets + SealedBox.extraOctets
        let key = try SealedBox.open(
            Array(sealed.prefix(boxOctets)), with: secret, context: context)
        let rest = sealed.dropFirst(boxOctets)
        let size = portionOctets + AuthenticatedCipher.tagOctets
        var octets: [UInt8] = []
        for place in 0..<portions(of: rest.count, size: size) {
            let portion = rest.dropFirst(place * size).prefix(size)
            octets += try AuthenticatedCipher.open(
                Array(portion), key: key, nonce: nonce(place),
                context: context(isLast: portion.endIndex == rest.endIndex))
        }
        return octets
    }

    /// The number of portions: at least one, which may be empty.
    private static func portions(of octets: Int, size: Int) -> Int {
        max(1, (octets + size - 1) / size)
    }

    /// The nonce of the chunk with this index. It is unique, since each key encrypts only one
    /// backup.
    private static func nonce(_ place: Int) -> [UInt8] {
        (0..<AuthenticatedCipher.nonceOctets).map { index in
            let shift = 8 * (AuthenticatedCipher.nonceOctets - 1 - index)
            return shift < 64 ? UInt8(truncatingIfNeeded: UInt64(place) >> UInt64(shift)) : 0
        }
    }

    private static func context(isLast: Bool) -> [UInt8] { context + [isLast ? 1 : 0] }
}
