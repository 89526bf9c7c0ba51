import GuardedFiles
import OpenSSL

/// The private keys of the cluster's CAs: of the issuing one, and of the next one while the CA is
/// being replaced. The certificates in the cluster's document decide which key is which, so a crash
/// between two steps leaves no doubt.
struct CAKeys {
    /// The file with the issuing CA's key.
    static let currentName = "ca.key"
    /// The file with the next CA's key.
    static let nextName = "ca.next.key"
    private static let maximumOctets = 8_192

    /// The issuing CA's private key in PEM form, parsed only where it is needed.
    package let current: String?
    let next: String?

    static func read(
        in directory: GuardedDirectory, isReplicated: Bool
    ) throws(OperationError) -> CAKeys {
        CAKeys(
            current: try key(currentName, in: directory, isReplicated: isReplicated),
            next: try key(nextName, in: directory, isReplicated: isReplicated))
    }

    private static func key(
        _ name: String, in directory: GuardedDirectory, isReplicated: Bool
    ) throws(OperationError) -> String? {
        guard let content = try directory.read(name, maximumOctets: maximumOctets) else {
            return nil
        }
        let path = "\(directory.path)/\(name)"
        guard isReplicated || content.mode & 0o077 == 0 else {
            throw .refused(
                reason: "\(path), the key of the cluster's CA, can be read by others",
                remedy: "run chmod 0600 \(path), then replace the key with pipam enroll --rotate-ca"
            )
        }
        return String(decoding: content.octets, as: UTF8.self)
    }

    /// Pairs a CA's certificate with its private key for signing; `nil` if the key is not here.
    package func ca(_ ca: ClusterDocument.CA) -> CertificateAuthority? {
        for key in [current, next].compactMap(\.self) {
            // A key that does not belong to the certificate is not the one that is looked for.
            if let found = try? CertificateAuthority(
                keyPEM: key, certificatePEM: ca.certificate)
            {
                return found
            }
        }
        return nil
    }

    static func keyMatches(_ key: String?, _ ca: ClusterDocument.CA) -> Bool {
        guard let key = key.flatMap({ try? PrivateKey(pem: $0) }),
            let certificate = try? Certificate(pem: ca.certificate),
            let publicKey = try? key.publicKey
        else { return false }
        return certificate.publicKey == publicKey
    }
}
