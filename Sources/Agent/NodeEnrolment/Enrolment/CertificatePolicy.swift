package import OpenSSL

/// How long certificates are valid, and when they are renewed.
package struct CertificatePolicy: Equatable, Sendable {
    /// How long a node's certificate is valid.
    package var leafSeconds: Int64 = 90 * 86_400
    /// How long an authority is valid. Certificates never outlive it, so replace it early.
    package var caDays = 3_650
    /// How long before an authority's end every run warns that it has to be replaced.
    package var caWarningSeconds: Int64 = 365 * 86_400
    /// How long a node's published copy of the bundle has to be unchanged before a new authority
    /// issues certificates: running agents read their files every few seconds.
    package var settleSeconds: Int64 = 60

    package init() {}

    /// Whether a certificate has to be renewed: a third of its time is left, and a new one would be
    /// valid for longer, which is not so near the end of its authority.
    package func isDue(
        _ certificate: Certificate, issuedBy issuer: Certificate?, nowSeconds: Int64
    ) -> Bool {
        let next = min(nowSeconds + leafSeconds, issuer?.notAfterSeconds ?? .max)
        return nowSeconds >= certificate.notAfterSeconds - leafSeconds / 3
            && next > certificate.notAfterSeconds
    }
}
