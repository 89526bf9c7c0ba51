import COpenSSL

/// One application protocol that a server speaks (ALPN, RFC 7301).
package struct TLSProtocol: Hashable, Sendable {
    /// The name as sent: 1...64 octets of ASCII.
    package let name: String
    /// Whether a client must show a certificate of one of our CAs. What a client without one may do
    /// is decided by a protocol of its own, so that it cannot reach the state of another protocol
    /// by mistake.
    package let asksForCertificate: Bool

    package init(_ name: String, asksForCertificate: Bool = true) {
        precondition(
            (1...64).contains(name.utf8.count) && name.utf8.allSatisfy { $0 > 0x20 && $0 < 0x7F },
            "not the name of a protocol: \(name)")
        self.name = name
        self.asksForCertificate = asksForCertificate
    }
}

/// The TLS configuration that many connections share: our certificate, whom we trust, and the
/// protocols. TLS 1.3 unless `oldest` says otherwise, without tickets, early data and
/// renegotiation. Any change needs a new context.
package final class TLSContext: Sendable {
    /// Which end of the connection this is.
    package enum Role: Sendable {
        case client
        case server
    }

    /// Which peers a client or server accepts.
    package enum Trust: Sendable {
        /// Peers with a certificate of one of these CAs.
        case caCertificates([Certificate])
        /// For a server: clients without a certificate, and those with one from these CAs. The
        /// protocol above TLS decides what a client without one may do.
        case optionalClientCertificate(trusting: [Certificate])
        /// For a client that has only a token: servers with a certificate of the CA with this
        /// fingerprint, which must also send the CA's certificate.
        case pinnedCA(CertificateFingerprint)
        /// For a server: every client. With `asking`, clients are asked for a certificate, and one
        /// that shows any proves only that it has the key: names, dates and issuers are not
        /// checked, and the protocol above TLS decides what the key may do.
        case anyone(asking: Bool)
    }

    /// The oldest version of TLS that is accepted.
    package enum OldestVersion: Sendable {
        /// Only with forward secrecy and authenticated encryption (RFC 9325 section 4.2).
        case tls12
        case tls13
    }

    /// The most octets that the peer's certificates may take.
    private static let maximumCertificateOctets = 16 * 1024

    let role: Role
    private let context: SharedObject
    private let offer: ProtocolOffer

    /// Makes a context. `chain` begins with our own certificate, which belongs to `key`; a client
    /// may have neither. `protocols` begins with the preferred one.
    package init(
        role: Role, chain: [Certificate], key: PrivateKey?, trust: Trust,
        protocols: [TLSProtocol], oldest: OldestVersion = .tls13
    ) throws(OpenSSLError) {
        let method = role == .client ? TLS_client_method() : TLS_server_method()
        let context = try OwnedObject(SSL_CTX_new(method), "TLS context") { SSL_CTX_free($0) }
        let offer = ProtocolOffer(protocols: protocols, trust: trust)
        try Self.restrict(context.pointer, to: oldest)
        if let key, let leaf = chain.first {
            try Self.setIdentity(leaf, others: chain.dropFirst(), key: key, in: context.pointer)
        }
        try Self.setTrust(trust, role: role, offer: offer, in: context.pointer)
        try Self.setProtocols(offer, role: role, in: context.pointer)
        self.role = role
        self.context = SharedObject(context)
        self.offer = offer
    }

    /// The state of a new connection, an `SSL`.
    func makeSession() throws(OpenSSLError) -> OwnedObject {
        try OwnedObject(SSL_new(context.pointer), "TLS session") { SSL_free($0) }
    }

    /// Limits TLS versions, ciphers and the size of the peer's chain, and turns off session
    /// resumption and renegotiation.
    private static func restrict(
        _ context: OpaquePointer, to oldest: OldestVersion
    ) throws(OpenSSLError) {
        let version = Int(oldest == .tls12 ? TLS1_2_VERSION : TLS1_3_VERSION)
        guard SSL_CTX_ctrl(context, SSL_CTRL_SET_MIN_PROTO_VERSION, version, nil) == 1,
            SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_PROTO_VERSION, Int(TLS1_3_VERSION), nil) == 1,
            // The ciphers of TLS 1.3 are in another list.
            SSL_CTX_set_cipher_list(context, "ECDHE+AESGCM:ECDHE+CHACHA20") == 1,
            SSL_CTX_set_num_tickets(context, 0) == 1
        else { throw .unavailable(what: "TLS 1.3", reason: lastErrorText()) }
        SSL_CTX_set_options(context, pipam_no_renegotiation | pipam_no_ticket)
        SSL_CTX_ctrl(context, SSL_CTRL_SET_SESS_CACHE_MODE, Int(SSL_SESS_CACHE_OFF), nil)
        SSL_CTX_ctrl(context, SSL_CTRL_SET_MAX_CERT_LIST, maximumCertificateOctets, nil)
        // A connection keeps no buffers between writes, and OpenSSL adds no certificates to the
        // chain.
        SSL_CTX_ctrl(
            context, SSL_CTRL_MODE, Int(SSL_MODE_RELEASE_BUFFERS | SSL_MODE_NO_AUTO_CHAIN), nil)
    }

    private static func setIdentity(
        _ leaf: Certificate, others: ArraySlice<Certificate>, key: PrivateKey,
        in context: OpaquePointer
    ) throws(OpenSSLError) {
        let certificate = try leaf.handle()
        let secret = try key.handle()
        guard SSL_CTX_use_certificate(context, certificate.pointer) == 1,
            SSL_CTX_use_PrivateKey(context, secret.pointer) == 1,
            SSL_CTX_check_private_key(context) == 1
        else { throw .unusable(what: "certificate and key", reason: lastErrorText()) }
        for other in others {
            let handle = try other.handle()
            let pointer = UnsafeMutableRawPointer(handle.pointer)
            guard SSL_CTX_ctrl(context, SSL_CTRL_CHAIN_CERT, 1, pointer) == 1 else {
                throw .unusable(what: "certificate chain", reason: lastErrorText())
            }
        }
    }

    private static func setTrust(
        _ trust: Trust, role: Role, offer: ProtocolOffer, in context: OpaquePointer
    ) throws(OpenSSLError) {
        SSL_CTX_set_verify(
            context, SSL_VERIFY_PEER | SSL_VERIFY_FAIL_IF_NO_PEER_CERT, nil)
        switch trust {
        case .anyone(let asks):
            guard role == .server else {
                throw .unusable(what: "trust", reason: "a client must know its server")
            }
            SSL_CTX_set_verify(context, asks ? SSL_VERIFY_PEER : SSL_VERIFY_NONE, nil)
            SSL_CTX_set_cert_verify_callback(context, acceptShown, nil)
        case .caCertificates(let caCertificates): try setTrust(caCertificates, in: context)
        case .optionalClientCertificate(let caCertificates):
            guard role == .server else {
                throw .unusable(what: "trust", reason: "a client must know its server")
            }
            SSL_CTX_set_verify(context, SSL_VERIFY_PEER, nil)
            SSL_CTX_set_cert_verify_callback(
                context, judgeShown, Unmanaged.passUnretained(offer).toOpaque())
            // A certificate named here is trusted even if it is not a CA at the top of its chain.
            X509_VERIFY_PARAM_set_flags(
                SSL_CTX_get0_param(context), UInt(X509_V_FLAG_PARTIAL_CHAIN))
            try setTrust(caCertificates, in: context)
        case .pinnedCA:
            guard role == .client else {
                throw .unusable(what: "trust", reason: "a server must know its CAs")
            }
            SSL_CTX_set_cert_verify_callback(
                context, judgePinned, Unmanaged.passUnretained(offer).toOpaque())
        }
    }

    private static func setTrust(
        _ caCertificates: [Certificate], in context: OpaquePointer
    ) throws(OpenSSLError) {
        let store = SSL_CTX_get_cert_store(context)
        for ca in caCertificates {
            let handle = try ca.handle()
            guard X509_STORE_add_cert(store, handle.pointer) == 1 else {
                throw .unusable(what: "CA", reason: lastErrorText())
            }
        }
    }

    private static func setProtocols(
        _ offer: ProtocolOffer, role: Role, in context: OpaquePointer
    ) throws(OpenSSLError) {
        switch role {
        case .client:
            // Unlike OpenSSL's other functions, this one returns 0 for success.
            try require(
                SSL_CTX_set_alpn_protos(context, offer.wire, UInt32(offer.wire.count)) == 0,
                for: "list of protocols")
        case .server:
            // `TLSHandler` keeps this object as long as its session, and with it the offer.
            SSL_CTX_set_alpn_select_cb(
                context, chooseProtocol, Unmanaged.passUnretained(offer).toOpaque())
        }
    }
}

/// The ALPN protocols and the trust policy, as OpenSSL's handshake callbacks need them.
private final class ProtocolOffer: Sendable {
    let protocols: [TLSProtocol]
    let trust: TLSContext.Trust
    /// The protocols as sent, each name after its length.
    let wire: [UInt8]
    /// The certificates of clients that were verified before.
    let verified = VerifiedCertificates()

    init(protocols: [TLSProtocol], trust: TLSContext.Trust) {
        self.protocols = protocols
        self.trust = trust
        wire = protocols.flatMap { [UInt8($0.name.utf8.count)] + Array($0.name.utf8) }
    }

    /// Whether the server accepts every client, so that no protocol changes what it asks for.
    var answersAnyone: Bool {
        if case .anyone = trust { true } else { false }
    }

    /// The first of our protocols that is in a client's list, and its place there.
    func choice(among list: UnsafeBufferPointer<UInt8>) -> (TLSProtocol, Range<Int>)? {
        for own in protocols {
            var index = 0
            while index < list.count {
                let name = index + 1..<index + 1 + Int(list[index])
                guard name.upperBound <= list.count else { return nil }
                if list[name].elementsEqual(own.name.utf8) { return (own, name) }
                index = name.upperBound
            }
        }
        return nil
    }
}

/// OpenSSL's callback for a server: chooses a protocol, and with it whether the client has to show
/// a certificate. It runs before the server asks for one. Without a common protocol the handshake
/// fails. It does not run for a client that names no protocol, which therefore has to show a
/// certificate if the context requires one.
private func chooseProtocol(
    session: OpaquePointer?, chosen: UnsafeMutablePointer<UnsafePointer<UInt8>?>?,
    chosenOctets: UnsafeMutablePointer<UInt8>?, list: UnsafePointer<UInt8>?, listOctets: UInt32,
    reference: UnsafeMutableRawPointer?
) -> Int32 {
    guard let reference, let list, let chosen, let chosenOctets else {
        return SSL_TLSEXT_ERR_ALERT_FATAL
    }
    let offer = Unmanaged<ProtocolOffer>.fromOpaque(reference).takeUnretainedValue()
    let names = UnsafeBufferPointer(start: list, count: Int(listOctets))
    guard let (own, place) = offer.choice(among: names) else { return SSL_TLSEXT_ERR_ALERT_FATAL }
    if !own.asksForCertificate, !offer.answersAnyone {
        SSL_set_verify(session, SSL_VERIFY_NONE, nil)
    }
    // OpenSSL allows the result to point into the client's list.
    chosen.pointee = list + place.lowerBound
    chosenOctets.pointee = UInt8(place.count)
    return SSL_TLSEXT_ERR_OK
}

/// OpenSSL's callback for a server that accepts every client. The handshake itself proves that the
/// client has the key of its certificate.
private func acceptShown(context: OpaquePointer?, reference: UnsafeMutableRawPointer?) -> Int32 {
    guard let context else { return 0 }
    X509_STORE_CTX_set_error(context, X509_V_OK)
    return 1
}

/// OpenSSL's callback for a server whose clients may show a certificate of its CAs.
private func judgeShown(context: OpaquePointer?, reference: UnsafeMutableRawPointer?) -> Int32 {
    guard let context, let reference else { return 0 }
    let offer = Unmanaged<ProtocolOffer>.fromOpaque(reference).takeUnretainedValue()
    return offer.verified.accepts(context) ? 1 : 0
}

/// OpenSSL's callback for a client that knows only its CA's fingerprint: it finds the CA among the
/// certificates that the server sent, and checks everything else as usual.
private func judgePinned(context: OpaquePointer?, reference: UnsafeMutableRawPointer?) -> Int32 {
    guard let context, let reference else { return 0 }
    let offer = Unmanaged<ProtocolOffer>.fromOpaque(reference).takeUnretainedValue()
    X509_STORE_CTX_set_error(context, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT)
    guard case .pinnedCA(let pinned) = offer.trust,
        let shown = X509_STORE_CTX_get0_untrusted(context), let trusted = OPENSSL_sk_new_null()
    else { return 0 }
    // The stack does not own its certificates.
    defer { OPENSSL_sk_free(trusted) }
    for index in 0..<OPENSSL_sk_num(shown) {
        guard let certificate = OPENSSL_sk_value(shown, index),
            let read = try? Certificate(OpaquePointer(certificate)), read.fingerprint == pinned
        else { continue }
        OPENSSL_sk_push(trusted, certificate)
    }
    guard OPENSSL_sk_num(trusted) > 0 else { return 0 }
    X509_STORE_CTX_set_error(context, X509_V_OK)
    X509_STORE_CTX_set0_trusted_stack(context, trusted)
    return X509_verify_cert(context) == 1 ? 1 : 0
}
