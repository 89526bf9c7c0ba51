package import OpenSSL
package import Zones

/// A zone's DNSSEC key with its private key decrypted, ready to sign.
package struct OpenedKey: Sendable {
    /// The key as stored in the replicated state.
    package let key: ZoneKey
    package let pair: KeyPair

    /// Pairs a key with its decrypted private key, 32 bytes. Throws if they do not match.
    package init(_ key: ZoneKey, privateKey: [UInt8]) throws(SigningError) {
        do {
            pair = try KeyPair(key.algorithm.kind, privateKey: privateKey)
        } catch {
            throw .openSSL(error)
        }
        guard pair.publicKey == key.publicKey else { throw .wrongKey(tag: key.tag) }
        self.key = key
    }

    /// Wraps a newly generated key. Throws if `pair` does not match it.
    package init(_ key: ZoneKey, pair: KeyPair) throws(SigningError) {
        guard pair.publicKey == key.publicKey, pair.kind == key.algorithm.kind else {
            throw .wrongKey(tag: key.tag)
        }
        self.key = key
        self.pair = pair
    }
}

/// A newly generated DNSSEC key whose private key is not encrypted yet.
package struct NewKey: Sendable {
    package let pair: KeyPair
    package let role: ZoneKey.Role
    package let algorithm: SigningPolicy.Algorithm
    /// The key tag, which no other key of the zone has.
    package let tag: UInt16

    /// Makes a key whose tag is none of `tags`, those of the zone's other keys, since a signature
    /// names its key by the tag alone.
    package static func generate(
        _ role: ZoneKey.Role, _ algorithm: SigningPolicy.Algorithm, avoiding tags: Set<UInt16>
    ) throws(SigningError) -> NewKey {
        while true {
            let pair: KeyPair
            do {
                pair = try KeyPair.generate(algorithm.kind)
            } catch {
                throw .openSSL(error)
            }
            let data = KeyRecord.data(role: role, algorithm: algorithm, publicKey: pair.publicKey)
            let tag = KeyRecord.tag(of: data)
            if !tags.contains(tag) {
                return NewKey(pair: pair, role: role, algorithm: algorithm, tag: tag)
            }
        }
    }

    /// Returns the key in the form that the replicated state stores.
    ///
    /// - Parameter sealed: the private half as only members of the cluster can open it.
    package func zoneKey(
        sealed: [UInt8], atSeconds seconds: UInt64, stage: ZoneKey.Stage
    ) -> ZoneKey {
        ZoneKey(
            tag: tag, role: role, algorithm: algorithm, publicKey: pair.publicKey,
            sealedPrivateKey: sealed, createdSeconds: seconds, stage: stage)
    }
}

extension SigningPolicy.Algorithm {
    /// The kind of key pair that the algorithm uses.
    package var kind: KeyPair.Kind {
        switch self {
        case .ecdsaP256: .p256
        case .ed25519: .ed25519
        }
    }
}
