import COpenSSL
import Synchronization

/// Remembers for a minute which clients' certificates were verified, since some clients, such as
/// Foreman, make a connection for each request. Every handshake still proves that the client has
/// the certificate's key, and the certificate's dates are checked each time.
final class VerifiedCertificates: Sendable {
    private static let keptSeconds = 60
    /// The most cached certificates. When the cache is full, it is emptied.
    private static let limit = 1_000

    /// When each has to be verified again.
    private let verified = Mutex<[CertificateFingerprint: SuspendingClock.Instant]>([:])

    /// Whether the client of a handshake is accepted; if not, the context has the reason.
    func accepts(_ context: OpaquePointer) -> Bool {
        guard let leaf = X509_STORE_CTX_get0_cert(context),
            let fingerprint = CertificateFingerprint(ofCertificate: leaf)
        else { return X509_verify_cert(context) == 1 }
        let now = SuspendingClock.now
        if verified.withLock({ $0[fingerprint] }).map({ $0 > now }) ?? false, Self.holds(leaf) {
            X509_STORE_CTX_set_error(context, X509_V_OK)
            return true
        }
        guard X509_verify_cert(context) == 1 else { return false }
        verified.withLock { verified in
            if verified.count >= Self.limit { verified = [:] }
            verified[fingerprint] = now + .seconds(Self.keptSeconds)
        }
        return true
    }

    /// Whether the certificate is valid at this time.
    private static func holds(_ certificate: OpaquePointer) -> Bool {
        X509_cmp_current_time(X509_get0_notBefore(certificate)) < 0
            && X509_cmp_current_time(X509_get0_notAfter(certificate)) > 0
    }
}

extension CertificateFingerprint {
    /// The fingerprint of an `X509`, which the caller keeps and frees; `nil` if OpenSSL fails.
    init?(ofCertificate certificate: OpaquePointer) {
        var digest = [UInt8](repeating: 0, count: Int(EVP_MAX_MD_SIZE))
        var count: UInt32 = 0
        guard X509_digest(certificate, EVP_sha256(), &digest, &count) == 1,
            Int(count) <= digest.count
        else { return nil }
        self.init(octets: digest.prefix(Int(count)))
    }
}
