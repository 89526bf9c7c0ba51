/// A secret of the cluster: 32 octets that every full member can decrypt, but nobody who only reads
/// the log or a snapshot.
package struct StoredSecret: Hashable, Sendable {
    /// Its number: 1 for the first, one more for each that follows.
    package let id: UInt64
    /// When it was made, in seconds since 1970.
    package let madeAtSeconds: UInt64
    /// The encrypted copies, by member.
    package internal(set) var copies: [NodeID: SecretCopy] = [:]
    /// Whether a former member knows the secret, so that a new one is due.
    package internal(set) var isStale = false
}

/// A secret, encrypted for one member.
package struct SecretCopy: Hashable, Sendable {
    package let node: NodeID
    /// The member's public key that it is encrypted with.
    package let sealingKey: [UInt8]
    /// The encrypted secret, `boxOctets` long.
    package let box: [UInt8]

    /// The secret (32), the public key made for this copy (32) and the authentication tag (16).
    package static let boxOctets = 80

    package init(node: NodeID, sealingKey: [UInt8], box: [UInt8]) {
        self.node = node
        self.sealingKey = sealingKey
        self.box = box
    }
}

/// Copies of a secret, encrypted by a node that knows it.
package struct SecretOffer: Hashable, Sendable {
    package let id: UInt64
    package let copies: [SecretCopy]

    package init(id: UInt64, copies: [SecretCopy]) {
        self.id = id
        self.copies = copies
    }
}

/// The header of data encrypted with a cluster secret: a format byte and the secret's id in 8
/// bytes. From it the state knows which secrets are still needed.
package enum SealedHeader {
    /// The format byte; only this one format exists.
    package static let formatByte: UInt8 = 1

    /// The secret that something was encrypted with; `nil` if it is of another form.
    package static func secretID(of sealed: [UInt8]) -> UInt64? {
        guard sealed.count > 9, sealed[0] == formatByte else { return nil }
        return sealed[1..<9].reduce(0) { $0 << 8 | UInt64($1) }
    }
}
