import COpenSSL

/// The certificate and key of a server as an operator provides them, with the certificates between
/// its own and a CA.
package struct ServerIdentity: Hashable, Sendable {
    /// The server's own certificate.
    package let leaf: Certificate
    /// The server's own certificate, followed by those of its issuers.
    package let chain: [Certificate]
    /// The private key of `leaf`.
    package let key: PrivateKey

    /// Finds the certificate that the key belongs to and puts it first, each followed by that of
    /// its issuer, whatever order they come in. Throws if the key belongs to none of them.
    package init(chain: [Certificate], key: PrivateKey) throws(OpenSSLError) {
        guard !chain.isEmpty else { throw .unusable(what: "certificate", reason: "there is none") }
        let secret = try key.handle()
        var own: Certificate?
        for certificate in chain where own == nil {
            let handle = try certificate.handle()
            if X509_check_private_key(handle.pointer, secret.pointer) == 1 { own = certificate }
        }
        ERR_clear_error()
        guard let own else {
            throw .unusable(what: "key", reason: "it matches none of the certificates")
        }
        leaf = own
        self.chain = Self.ordered(chain, from: own)
        self.key = key
    }

    /// Each certificate followed by its issuer's, as clients of TLS 1.2 may require (RFC 5246
    /// section 7.4.2). Those that do not belong to the chain come last.
    private static func ordered(_ chain: [Certificate], from leaf: Certificate) -> [Certificate] {
        var rest = chain.filter { $0 != leaf }
        var ordered = [leaf]
        while let last = ordered.last, let place = rest.firstIndex(where: last.isIssued) {
            ordered.append(rest.remove(at: place))
        }
        return ordered + rest
    }

    /// The TLS context of a server that does not require certificates of its clients, but may ask
    /// for them. Throws if OpenSSL considers the key too weak.
    package func context(
        protocols: [TLSProtocol], asksForCertificates: Bool
    ) throws(OpenSSLError) -> TLSContext {
        try TLSContext(
            role: .server, chain: chain, key: key, trust: .anyone(asking: asksForCertificates),
            protocols: protocols)
    }

    /// The TLS context of a server that asks clients for a certificate and does not require one; if
    /// they show one, it must be issued by these CAs. TLS 1.2 and 1.3.
    package func context(
        protocols: [TLSProtocol], caCertificates: [Certificate]
    ) throws(OpenSSLError) -> TLSContext {
        try TLSContext(
            role: .server, chain: chain, key: key,
            trust: .optionalClientCertificate(trusting: caCertificates),
            protocols: protocols, oldest: .tls12)
    }
}
