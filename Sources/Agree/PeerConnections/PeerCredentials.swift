import OpenSSL

/// A node's certificate and key, and the CAs that it trusts, all in PEM form.
package struct PeerCredentials: Hashable, Sendable {
    /// The certificates, the node's own first.
    package let chain: String
    package let key: String
    /// The trusted CAs: two while one replaces the other.
    package let caCertificates: String

    package init(chain: String, key: String, caCertificates: String) {
        self.chain = chain
        self.key = key
        self.caCertificates = caCertificates
    }
}

/// Supplies the credentials. Read at the start and at each `reload`.
package protocol CredentialsSource: Sendable {
    /// Reads the present credentials. Throws `PeerError.unusableCredentials`.
    func read() throws(PeerError) -> PeerCredentials
}

/// The protocols between agents (ALPN).
enum PeerProtocol {
    /// The protocol between nodes that both have a certificate (mutual TLS).
    static let raft = "pipam-raft/1"
    /// The protocol for one join request by a node that has no certificate yet. The ALPN name
    /// decides whether the handshake requires a client certificate, so a `raft` connection always
    /// has one and needs no later check.
    static let join = "pipam-join/1"
}

/// The TLS contexts made from the credentials, replaced as a whole.
struct PeerTLS: Sendable {
    /// The credentials that the contexts were made from.
    let credentials: PeerCredentials
    let client: TLSContext
    let server: TLSContext
    private let caCertificates: [Certificate]

    /// Builds the contexts. Throws if the credentials do not match each other or `identity`.
    init(_ credentials: PeerCredentials, identity: String) throws(PeerError) {
        do throws(OpenSSLError) {
            var chain = try Certificate.chain(pem: credentials.chain)
            let caCertificates = try Certificate.chain(pem: credentials.caCertificates)
            guard let leaf = chain.first, leaf.uris == [identity] else {
                throw .unusable(what: "certificate", reason: "it was not issued for \(identity)")
            }
            guard let issuer = caCertificates.first(where: { leaf.isIssued(by: $0) }) else {
                throw .unusable(
                    what: "certificate", reason: "none of the cluster's CAs has issued it")
            }
            // For nodes that know the CA only by its fingerprint.
            if !chain.contains(issuer) { chain.append(issuer) }
            let key = try PrivateKey(pem: credentials.key)
            client = try TLSContext(
                role: .client, chain: chain, key: key, trust: .caCertificates(caCertificates),
                protocols: [TLSProtocol(PeerProtocol.raft)])
            server = try TLSContext(
                role: .server, chain: chain, key: key, trust: .caCertificates(caCertificates),
                protocols: [
                    TLSProtocol(PeerProtocol.raft),
                    TLSProtocol(PeerProtocol.join, asksForCertificate: false),
                ])
            self.caCertificates = caCertificates
            self.credentials = credentials
        } catch {
            throw .unusableCredentials(reason: "\(error)")
        }
    }

    /// Whether one of our CAs issued the certificate.
    func trusts(_ certificate: Certificate) -> Bool {
        caCertificates.contains { certificate.isIssued(by: $0) }
    }
}
