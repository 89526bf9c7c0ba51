package import OpenSSL
import Synchronization

/// The certificate that DNS over TLS currently presents. Open connections keep the one that they
/// began with, so replacing it disturbs nobody.
package final class ServedIdentity: Sendable {
    /// The ALPN identifier of DNS (RFC 9103 section 7.1). A client that names no protocol is
    /// answered, one that names only others is not.
    static let protocolName = "dot"

    /// The current certificate and key, and the TLS context made from them.
    private struct Held {
        var identity: ServerIdentity?
        var context: TLSContext?
    }

    private let asksForCertificates: Bool
    private let held = Mutex(Held())

    /// Begins without a certificate.
    ///
    /// - Parameter asksForCertificates: clients are asked for a certificate, but need none.
    package init(asksForCertificates: Bool = false) {
        self.asksForCertificates = asksForCertificates
    }

    /// Presents another certificate from the next connection on. Throws if it cannot be used; the
    /// former one then stays.
    package func replace(with identity: ServerIdentity) throws(OpenSSLError) {
        let context = try identity.context(
            protocols: [TLSProtocol(Self.protocolName, asksForCertificate: false)],
            asksForCertificates: asksForCertificates)
        held.withLock { $0 = Held(identity: identity, context: context) }
    }

    /// The certificate for new connections; `nil` until one is set.
    package var current: ServerIdentity? { held.withLock { $0.identity } }

    var context: TLSContext? { held.withLock { $0.context } }
}

/// What the TLS handshake established about a client: its ALPN protocol and public key.
struct SecurePeer: Hashable, Sendable {
    /// The client named DNS as its protocol, by ALPN.
    let speaksDNS: Bool
    /// SHA-256 of the public key in the client's certificate. The handshake proved that it has the
    /// private key.
    let publicKeyDigest: [UInt8]?

    init(_ peer: TLSPeer) {
        speaksDNS = peer.protocolName == ServedIdentity.protocolName
        publicKeyDigest = peer.certificate?.publicKey.digest
    }
}
