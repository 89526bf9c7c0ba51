import FoundationEssentials
import OpenSSL

/// Keys for encrypted backups, as `openssl genpkey -algorithm X25519` makes them.
package enum BackupKey {
    /// The DER prefix before the 32 bytes of an X25519 public key (RFC 8410 section 4).
    private static let publicStart: [UInt8] = [
        0x30, 0x2A, 0x30, 0x05, 0x06, 0x03, 0x2B, 0x65, 0x6E, 0x03, 0x21, 0x00,
    ]
    /// The DER prefix before the 32 bytes of an X25519 private key (RFC 8410 section 7).
    private static let privateStart: [UInt8] = [
        0x30, 0x2E, 0x02, 0x01, 0x00, 0x30, 0x05, 0x06, 0x03, 0x2B, 0x65, 0x6E, 0x04, 0x22, 0x04,
        0x20,
    ]

    /// The public key in a text in base64; `nil` if there is none.
    package static func publicKey(_ text: String) -> [UInt8]? { octets(text, after: publicStart) }

    /// The private key in a text in base64; `nil` if there is none.
    static func privateKey(_ text: String) -> AgreementKey? {
        octets(text, after: privateStart).flatMap { try? AgreementKey(secret: $0) }
    }

    /// The public key in base64, as in its PEM file.
    static func text(_ publicKey: [UInt8]) -> String {
        Data(publicStart + publicKey).base64EncodedString()
    }

    private static func octets(_ text: String, after start: [UInt8]) -> [UInt8]? {
        guard let data = Data(base64Encoded: text, options: .ignoreUnknownCharacters),
            data.count == start.count + AgreementKey.octets, data.starts(with: start)
        else { return nil }
        return Array(data.dropFirst(start.count))
    }
}
