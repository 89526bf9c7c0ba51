package import GuardedFiles
package import Inventory
package import OpenSSL

/// The text that a person copies from a member to a host that joins: the members' addresses, the CA
/// to trust, and a secret that can be used once within a quarter of an hour.
package struct JoinToken: Equatable, Sendable {
    /// How long a token is valid.
    package static let lifetimeSeconds: UInt64 = 15 * 60
    static let identifierOctets = 8
    static let secretOctets = 16
    private static let checksumOctets = 4
    private static let prefix = "pipam1-"
    /// The length limit of a token's text, with room for eight addresses of the greatest length.
    private static let maximumCharacters = 4_096

    package let cluster: ClusterID
    /// The addresses of members: 1...8.
    package let addresses: [MemberAddress]
    /// The CA that the members' certificates have to be from.
    package let ca: CertificateFingerprint
    /// Identifies the token; not secret.
    package let identifier: [UInt8]
    /// When the token expires, in seconds since 1970.
    package let expiresSeconds: UInt64
    /// The token's one-time secret, 16 bytes.
    package let secret: [UInt8]

    /// The HMAC key of join requests, derived from the secret. Members keep only this key.
    package var hmacKey: [UInt8] {
        MessageCode.make(over: Array("pipam join token 1".utf8), secret: secret)
    }
}

extension JoinToken {
    /// Parses a pasted token. Letter case and white space do not matter. Throws, with the remedy,
    /// if the text was cut or mistyped.
    ///
    /// - Parameter command: the one that prints such tokens.
    package init(_ text: String, from command: String = "pipamctl cluster token")
        throws(OperationError)
    {
        let compact = text.filter { !$0.isWhitespace }
        let remedy = "copy the whole line that \(command) printed"
        guard compact.utf8.count <= Self.maximumCharacters,
            compact.lowercased().hasPrefix(Self.prefix)
        else { throw .refused(reason: "this is not a pipam token", remedy: remedy) }
        guard let octets = Base32.decode(compact.dropFirst(Self.prefix.count)),
            octets.count > Self.checksumOctets,
            Self.checksum(octets.dropLast(Self.checksumOctets))
                == Array(octets.suffix(Self.checksumOctets))
        else { throw .refused(reason: "the token was cut or mistyped", remedy: remedy) }
        guard let token = Self.decode(octets.dropLast(Self.checksumOctets)) else {
            throw .refused(
                reason: "the token is of another version of pipam",
                remedy: "use the same version on both hosts")
        }
        self = token
    }

    private static func decode(_ octets: ArraySlice<UInt8>) -> JoinToken? {
        var reader = FieldReader(octets)
        guard let high = reader.number(UInt64.self), let low = reader.number(UInt64.self),
            let identifier = reader.octets(identifierOctets),
            let secret = reader.octets(secretOctets),
            let ca = reader.octets(32).flatMap({ CertificateFingerprint(octets: $0) }),
            let expires = reader.number(UInt64.self), let count = reader.number(UInt8.self),
            (1...MemberAddress.maximumCount).contains(Int(count))
        else { return nil }
        var addresses: [MemberAddress] = []
        for _ in 0..<count {
            guard let text = reader.text(maximumOctets: 261), let address = MemberAddress(text)
            else { return nil }
            addresses.append(address)
        }
        guard reader.isAtEnd else { return nil }
        return JoinToken(
            cluster: ClusterID(high: high, low: low), addresses: addresses, ca: ca,
            identifier: identifier, expiresSeconds: expires, secret: secret)
    }

    /// The token as one line to copy. It contains the secret, so it must not be logged.
    package var text: String {
        var writer = FieldWriter()
        writer.number(cluster.high)
        writer.number(cluster.low)
        var octets = writer.octets + identifier + secret + ca.octets
        writer = FieldWriter()
        writer.number(expiresSeconds)
        writer.number(UInt8(addresses.count))
        addresses.forEach { writer.field($0.text.utf8) }
        octets += writer.octets
        return Self.prefix + Base32.encode(octets + Self.checksum(octets[...]))
    }

    private static func checksum(_ octets: ArraySlice<UInt8>) -> [UInt8] {
        Array(SHA256Digest.of(Array(octets)).prefix(checksumOctets))
    }
}

extension JoinToken: CustomStringConvertible {
    /// Identifies the token without revealing its secret.
    package var description: String { "token \(Base32.encode(identifier))" }
}

extension JoinToken: CustomReflectable {
    /// Hides the secret from dumps.
    package var customMirror: Mirror { Mirror(self, children: ["token": description]) }
}
