/// Encrypts a message that only the holder of one key can read; anybody can make one. A new key for
/// each message agrees with the reader's key on a secret, which encrypts the message.
///
///     public key made for the message (32) | encrypted message | tag (16)
package enum SealedBox {
    /// How much longer than its message a box is, in octets.
    package static let extraOctets = AgreementKey.octets + AuthenticatedCipher.tagOctets

    /// Encrypts a message for the holder of `publicKey`.
    ///
    /// - Parameter context: not encrypted, but must be the same in `open`.
    package static func seal(
        _ octets: [UInt8], for publicKey: [UInt8], context: [UInt8]
    ) throws(OpenSSLError) -> [UInt8] {
        let once = try AgreementKey.generate()
        let shared = try once.agree(with: publicKey)
        let (key, nonce) = keys(shared, once.publicKey, publicKey, context)
        return try once.publicKey
            + AuthenticatedCipher.seal(octets, key: key, nonce: nonce, context: context)
    }

    /// Decrypts a message. Throws unless it was sealed for this key with the same context.
    package static func open(
        _ box: [UInt8], with key: AgreementKey, context: [UInt8]
    ) throws(OpenSSLError) -> [UInt8] {
        guard box.count >= extraOctets else {
            throw .unusable(what: "sealed message", reason: "it has \(box.count) bytes")
        }
        let once = Array(box.prefix(AgreementKey.octets))
        let shared = try key.agree(with: once)
        let (secret, nonce) = keys(shared, once, key.publicKey, context)
        return try AuthenticatedCipher.open(
            Array(box.dropFirst(AgreementKey.octets)), key: secret, nonce: nonce,
            context: context)
    }

    /// Derives the AES key and nonce from the X25519 secret; `once` is the ephemeral public key.
    /// Both public keys go into the salt, so that a box is valid for its reader only. Each nonce is
    /// used only once, since each key is.
    private static func keys(
        _ shared: [UInt8], _ once: [UInt8], _ reader: [UInt8], _ context: [UInt8]
    ) -> (key: [UInt8], nonce: [UInt8]) {
        let octets = KeyDerivation.hkdf(
            shared, salt: once + reader, info: context,
            octets: AuthenticatedCipher.keyOctets + AuthenticatedCipher.nonceOctets)
        return (
            Array(octets.prefix(AuthenticatedCipher.keyOctets)),
            Array(octets.dropFirst(AuthenticatedCipher.keyOctets))
        )
    }
}
