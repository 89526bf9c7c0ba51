import Foundation

/// A self-signed certificate with its key, made by OpenSSL's own program. Its directory is removed
/// together with this object.
package final class MadeCertificate: Sendable {
    /// Kinds of key.
    package enum Kind: String, CaseIterable, Sendable {
        case p256, p384, ed25519, rsa2048
        /// Too weak to be accepted.
        case rsa1024

        fileprivate var words: [String] {
            switch self {
            case .p256: ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"]
            case .p384: ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-384"]
            case .ed25519: ["-newkey", "ed25519"]
            case .rsa2048: ["-newkey", "rsa:2048"]
            case .rsa1024: ["-newkey", "rsa:1024"]
            }
        }
    }

    private let directory: URL
    /// The path of the certificate in PEM.
    package var certificate: String { directory.appendingPathComponent("pem").path }
    /// The path of the key in PEM, which only this user may read.
    package var key: String { directory.appendingPathComponent("key").path }

    /// Makes a certificate for a name, valid from now on.
    package init(_ name: String = "ns.example.com", kind: Kind = .p256, days: Int = 90) throws {
        directory = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-certificate-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
        let outcome = try Command.outcome(
            "openssl",
            ["req", "-x509", "-nodes", "-days", "\(days)", "-subj", "/CN=\(name)"] + kind.words
                + [
                    "-addext", "subjectAltName=DNS:\(name)", "-keyout", key, "-out", certificate,
                ])
        guard outcome.status == 0 else { throw TestServer.Failure(description: "\(outcome)") }
        try FileManager.default.setAttributes([.posixPermissions: 0o600], ofItemAtPath: key)
    }

    deinit { try? FileManager.default.removeItem(at: directory) }

    /// The content of both files.
    package var texts: (certificate: String, key: String) {
        get throws {
            (
                try String(contentsOfFile: certificate, encoding: .utf8),
                try String(contentsOfFile: key, encoding: .utf8)
            )
        }
    }

    /// The SHA-256 hash of the public key in base64, computed by OpenSSL's own program.
    package func pin() throws -> String {
        try Command.run(
            "bash",
            [
                "-c",
                "openssl pkey -in \(key) -pubout -outform der | openssl dgst -sha256 -binary "
                    + "| base64",
            ]
        ).trimmingCharacters(in: .whitespacesAndNewlines)
    }
}
