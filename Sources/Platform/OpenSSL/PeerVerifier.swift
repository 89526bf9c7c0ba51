import COpenSSL
import Synchronization

/// Checks servers' certificates by one `PeerTrust`, whose CA file is read only once.
package final class PeerVerifier: Sendable {
    private let trust: PeerTrust
    private let caCertificates: CertificateStore

    /// Loads the CAs that `trust` names. Throws if the CA file cannot be used.
    package init(_ trust: PeerTrust) throws(OpenSSLError) {
        self.trust = trust
        caCertificates = try CertificateStore(trust)
    }

    /// Why the server of a handshake is refused; `nil` if it is accepted.
    fileprivate func refusal(ofPeerIn context: OpaquePointer, host: String) -> PeerRefusal? {
        guard let leaf = X509_STORE_CTX_get0_cert(context) else {
            return PeerRefusal(reason: "the server shows no certificate", fingerprint: nil)
        }
        guard let fingerprint = CertificateFingerprint(ofCertificate: leaf) else {
            return PeerRefusal(reason: lastErrorText(), fingerprint: nil)
        }
        let isPinned = trust.pinned.contains(fingerprint)
        if trust.acceptsAnyPeer || isPinned && !trust.needsBoth { return nil }
        if trust.needsBoth, !isPinned {
            return PeerRefusal(reason: PeerRefusal.notPinned, fingerprint: fingerprint)
        }
        let chain = X509_STORE_CTX_get0_untrusted(context)
        guard let objection = caCertificates.objection(toLeaf: leaf, chain: chain, host: host)
        else {
            return nil
        }
        let others =
            isPinned
            ? PeerRefusal.despitePin : trust.pinned.isEmpty ? "" : ", and \(PeerRefusal.notPinned)"
        return PeerRefusal(reason: objection + others, fingerprint: fingerprint)
    }
}

/// Checks the server of one handshake: installed in the TLS context before it, and asked for the
/// refusal after it.
package final class PeerVerification: Sendable {
    private let verifier: PeerVerifier
    private let host: String
    private let judged = Mutex<PeerRefusal?>(nil)

    /// Prepares to verify a handshake with `host`, a name or a literal address without brackets.
    package init(verifier: PeerVerifier, host: String) {
        self.verifier = verifier
        self.host = host
    }

    /// Why the server was refused; `nil` before the handshake and if it was accepted.
    package var refusal: PeerRefusal? { judged.withLock { $0 } }

    /// Has this object check the peer of every handshake with `context`, an `SSL_CTX`, which keeps
    /// the object alive. `false` if OpenSSL refuses; then the context must not be used.
    package func install(in context: UnsafeMutableRawPointer) -> Bool {
        let context = OpaquePointer(context)
        let reference = Unmanaged.passRetained(self)
        guard SSL_CTX_set_ex_data(context, Self.slot, reference.toOpaque()) == 1 else {
            reference.release()
            return false
        }
        SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nil)
        SSL_CTX_set_cert_verify_callback(context, judgePeer, reference.toOpaque())
        // A second handshake on the same connection would be checked only after the request was
        // sent.
        SSL_CTX_set_options(context, pipam_no_renegotiation)
        return true
    }

    fileprivate func accepts(_ context: OpaquePointer) -> Bool {
        let refusal = verifier.refusal(ofPeerIn: context, host: host)
        judged.withLock { $0 = refusal }
        // OpenSSL passes this code on even if the callback accepts the peer.
        X509_STORE_CTX_set_error(
            context, refusal == nil ? X509_V_OK : X509_V_ERR_APPLICATION_VERIFICATION)
        return refusal == nil
    }

    /// The ex_data index at which an `SSL_CTX` retains its `PeerVerification`. The callback
    /// releases the object when the context is freed.
    private static let slot = CRYPTO_get_ex_new_index(
        CRYPTO_EX_INDEX_SSL_CTX, 0, nil, nil, nil
    ) { _, reference, _, _, _, _ in
        guard let reference else { return }
        Unmanaged<PeerVerification>.fromOpaque(reference).release()
    }
}

/// OpenSSL's callback; returns 1 to accept the peer.
private func judgePeer(context: OpaquePointer?, reference: UnsafeMutableRawPointer?) -> Int32 {
    guard let context, let reference else { return 0 }
    let verification = Unmanaged<PeerVerification>.fromOpaque(reference).takeUnretainedValue()
    return verification.accepts(context) ? 1 : 0
}
