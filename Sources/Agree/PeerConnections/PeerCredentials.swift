import Consensus
import OpenSSL

/// A node's certificate and key, and the CAs that it trusts, all in PEM form.
package struct PeerCredentials: Hashable, Sendable {
    /// The certificates, the node's own first.
    package let chain: String
    package let key: String
    /// The trusted CAs: two while one replaces the other.
    package let caCertificates: String
    /// The CAs of the other sites, by the site's name.
    package var otherSites: [String: [String]] = [:]
    /// The CAs of sites that were removed. Their hosts may connect, only to be told so.
    package var removedSites: [String] = []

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
    /// Each trusted CA with whose it is, this site's first.
    private let issuers: [(ca: Certificate, owner: Issuer)]

    /// Whose CA has issued a certificate.
    enum Issuer: Equatable {
        case ownSite
        case site(String)
        case removedSite
    }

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
            // One site's unreadable CA must not keep this host from the others.
            let foreign =
                credentials.otherSites.flatMap { name, texts in
                    texts.map { ($0, Issuer.site(name)) }
                }
                + credentials.removedSites.map { ($0, Issuer.removedSite) }
            issuers =
                caCertificates.map { ($0, .ownSite) }
                + foreign.compactMap { text, owner in
                    (try? Certificate(pem: text)).map { ($0, owner) }
                }
            let trusted = issuers.map(\.ca)
            client = try TLSContext(
                role: .client, chain: chain, key: key, trust: .caCertificates(trusted),
                protocols: [TLSProtocol(PeerProtocol.raft)])
            server = try TLSContext(
                role: .server, chain: chain, key: key, trust: .caCertificates(trusted),
                protocols: [
                    TLSProtocol(PeerProtocol.raft),
                    TLSProtocol(PeerProtocol.join, asksForCertificate: false),
                ])
            self.credentials = credentials
        } catch {
            throw .unusableCredentials(reason: "\(error)")
        }
    }

    /// Whose CA has issued the certificate; `nil` if it is none that this node trusts.
    func issuer(of certificate: Certificate) -> Issuer? {
        issuers.first { certificate.isIssued(by: $0.ca) }?.owner
    }

    /// Whether the certificate is from the CA of the peer's own site.
    func isFromOwnSite(_ certificate: Certificate, of peer: Peer) -> Bool {
        let other = peer.site.flatMap { credentials.otherSites[$0] == nil ? nil : $0 }
        return issuer(of: certificate) == (other.map(Issuer.site) ?? .ownSite)
    }
}
