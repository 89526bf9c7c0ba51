package import OpenSSL

/// The algorithms for signatures (RFC 8945 section 6), without those weaker than SHA-256.
package enum TSIGAlgorithm: String, CaseIterable, Sendable {
    case sha256 = "hmac-sha256"
    case sha384 = "hmac-sha384"
    case sha512 = "hmac-sha512"

    /// The name in wire form.
    package var wire: [UInt8] { [UInt8(rawValue.utf8.count)] + Array(rawValue.utf8) + [0] }

    /// The hash function of the HMAC.
    package var hash: MessageCode.Hash {
        switch self {
        case .sha256: .sha256
        case .sha384: .sha384
        case .sha512: .sha512
        }
    }
}

/// A secret that two servers share, under a name.
package struct TSIGKey: Hashable, Sendable {
    /// The name in wire form, letters in lower case: 1...255 octets.
    package let name: [UInt8]
    /// The only algorithm that the key may be used with.
    package let algorithm: TSIGAlgorithm
    let secret: [UInt8]

    /// Makes a TSIG key. The secret must have at least one octet.
    package init(name: [UInt8], algorithm: TSIGAlgorithm, secret: [UInt8]) {
        precondition(!secret.isEmpty, "a key without a secret")
        self.name = name
        self.algorithm = algorithm
        self.secret = secret
    }

    /// The most octets that a record signed with this key takes, the time of a BADTIME included.
    package var recordOctets: Int {
        name.count + 10 + algorithm.wire.count + 16 + algorithm.hash.octets
            + TSIGRecord.timeOctets
    }

    /// The maximum size of this key's TSIG record in an answer other than BADTIME, in octets.
    package var answerRecordOctets: Int { recordOctets - TSIGRecord.timeOctets }
}

extension TSIGKey: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    /// Describes the key but leaves the secret out, so that no log shows it.
    package var description: String { "(key, \(algorithm.rawValue))" }
    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: [:]) }
}

/// Why a signature is not accepted (RFC 8945 section 3), as the answer says it.
package enum TSIGError: UInt16, Sendable {
    /// BADSIG: the signature was made with another secret, or over another message.
    case badSignature = 16
    /// BADKEY: the key is unknown here, or is used with another algorithm.
    case badKey = 17
    /// BADTIME: the request was signed too long ago, or too far in the future.
    case badTime = 18
    /// BADTRUNC: the signature was truncated.
    case badTruncation = 22
}
