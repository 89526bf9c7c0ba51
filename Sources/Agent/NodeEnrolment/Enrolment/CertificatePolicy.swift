package import OpenSSL

/// How long certificates are valid, and when they are renewed.
package struct CertificatePolicy: Equatable, Sendable {
    /// How long a node's certificate is valid.
    package var nodeCertificateSeconds: Int64 = 90 * 86_400
    /// How long a CA is valid. Certificates never outlive it, so replace it early.
    package var caDays = 3_650
    /// How long before a CA expires each enrolment run warns that it has to be replaced.
    package var caWarningSeconds: Int64 = 365 * 86_400
    /// How long a node's published copy of the bundle has to be unchanged before a new CA issues
    /// certificates: running agents read their files every few seconds.
    package var bundlePropagationSeconds: Int64 = 60

    package init() {}

    /// Whether a certificate is due for renewal: at most a third of its lifetime is left, and a new
    /// one would expire later, which is not the case shortly before the CA expires.
    package func needsRenewal(
        _ certificate: Certificate, issuedBy issuer: Certificate?, nowSeconds: Int64
    ) -> Bool {
        let next = min(nowSeconds + nodeCertificateSeconds, issuer?.notAfterSeconds ?? .max)
        return nowSeconds >= certificate.notAfterSeconds - nodeCertificateSeconds / 3
            && next > certificate.notAfterSeconds
    }
}
