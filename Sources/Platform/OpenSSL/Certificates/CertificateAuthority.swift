import COpenSSL

/// Issues the certificates with which the nodes of a cluster identify themselves. It has no clock:
/// the caller passes the time.
package struct CertificateAuthority: Sendable {
    /// How long before its issue a certificate is valid already, since clocks differ: an hour.
    package static let backdatedSeconds: Int64 = 3600

    /// The certificate that every node gets, to check those of the others.
    package let certificate: Certificate
    private let key: PrivateKey

    /// The CA's secret key in PEM form.
    package var keyPEM: String { key.pem }

    private init(certificate: Certificate, key: PrivateKey) {
        self.certificate = certificate
        self.key = key
    }

    /// A CA from a key and its certificate. Throws unless they belong together and the certificate
    /// may issue others.
    package init(keyPEM: String, certificatePEM: String) throws(OpenSSLError) {
        let key = try PrivateKey(pem: keyPEM)
        let certificate = try Certificate(pem: certificatePEM)
        guard try key.publicKey == certificate.publicKey else {
            throw .unusable(what: "CA", reason: "its key does not match its certificate")
        }
        guard certificate.isIssued(by: certificate) else {
            throw .unusable(what: "CA", reason: "its certificate is not a CA certificate")
        }
        self.init(certificate: certificate, key: key)
    }

    /// Makes a CA with a new key. `name` is for people to read. It is valid for `validDays` from
    /// `nowSeconds`, seconds since 1970.
    package static func create(
        name: String, validDays: Int, nowSeconds: Int64
    ) throws(OpenSSLError) -> CertificateAuthority {
        let key = try PrivateKey.generate()
        let draft = CertificateDraft(
            name: name, publicKey: try key.publicKey,
            notBeforeSeconds: nowSeconds - backdatedSeconds,
            notAfterSeconds: nowSeconds + Int64(validDays) * 86_400,
            extensions: [
                (NID_basic_constraints, "critical,CA:TRUE,pathlen:0"),
                (NID_key_usage, "critical,keyCertSign,cRLSign"),
                (NID_subject_key_identifier, "hash"),
            ])
        let certificate = try draft.signed(by: key, issuer: nil)
        return CertificateAuthority(certificate: certificate, key: key)
    }

    /// Issues a certificate for a request, which must ask for `uri`.
    package func issue(
        _ request: CertificateRequest, uri: String, name: String, nowSeconds: Int64,
        notAfterSeconds: Int64
    ) throws(OpenSSLError) -> Certificate {
        guard request.uri == uri else {
            throw .unusable(what: "certificate request", reason: "it asks for another name")
        }
        return try issue(
            request.publicKey, uri: uri, name: name, nowSeconds: nowSeconds,
            notAfterSeconds: notAfterSeconds)
    }

    /// Issues a certificate for the holder of `publicKey`, as server and as client: `uri` is its
    /// name for other nodes, `name` that for people. It is valid from an hour before `nowSeconds`
    /// until `notAfterSeconds`, but no longer than the CA itself; both in seconds since 1970.
    package func issue(
        _ publicKey: PublicKey, uri: String, name: String, nowSeconds: Int64,
        notAfterSeconds: Int64
    ) throws(OpenSSLError) -> Certificate {
        let draft = CertificateDraft(
            name: name, publicKey: publicKey, uri: uri,
            notBeforeSeconds: max(
                nowSeconds - Self.backdatedSeconds, certificate.notBeforeSeconds),
            notAfterSeconds: min(notAfterSeconds, certificate.notAfterSeconds),
            extensions: [
                (NID_basic_constraints, "critical,CA:FALSE"),
                (NID_key_usage, "critical,digitalSignature"),
                (NID_ext_key_usage, "serverAuth,clientAuth"),
                (NID_subject_key_identifier, "hash"),
                (NID_authority_key_identifier, "keyid:always"),
            ])
        return try draft.signed(by: key, issuer: certificate)
    }

    /// Issues a certificate for a web server with these host names and addresses, the first of them
    /// for people. It has no URI, so no node mistakes it for a member's.
    package func issue(
        _ publicKey: PublicKey, forServer names: [String], nowSeconds: Int64, notAfterSeconds: Int64
    ) throws(OpenSSLError) -> Certificate {
        var alternatives: [String] = []
        for name in names {
            guard
                name.allSatisfy({ $0.isASCII && ($0.isLetter || $0.isNumber || ".-:".contains($0)) }
                )
            else { throw .unusable(what: "name", reason: "\(name) is not a host name or address") }
            let isAddress = name.contains(":") || name.allSatisfy { $0.isNumber || $0 == "." }
            alternatives.append((isAddress ? "IP:" : "DNS:") + name)
        }
        let draft = CertificateDraft(
            name: String((names.first ?? "").prefix(64)), publicKey: publicKey,
            notBeforeSeconds: nowSeconds - Self.backdatedSeconds,
            notAfterSeconds: min(notAfterSeconds, certificate.notAfterSeconds),
            extensions: [
                (NID_basic_constraints, "critical,CA:FALSE"),
                (NID_key_usage, "critical,digitalSignature"),
                (NID_ext_key_usage, "serverAuth"), (NID_subject_key_identifier, "hash"),
                (NID_authority_key_identifier, "keyid:always"),
                (NID_subject_alt_name, alternatives.joined(separator: ",")),
            ])
        return try draft.signed(by: key, issuer: certificate)
    }
}

extension CertificateAuthority: CustomStringConvertible {
    /// Names the CA by its fingerprint, leaving the secret key out.
    package var description: String { "CA \(certificate.fingerprint)" }
}

/// The content of a certificate that is not signed yet.
struct CertificateDraft {
    var name: String
    var publicKey: PublicKey
    var uri: String?
    var notBeforeSeconds: Int64
    var notAfterSeconds: Int64
    /// The X.509 extensions by NID, in the notation of OpenSSL's configuration files. Untrusted
    /// text must be checked character by character, since that notation can name files.
    var extensions: [(identifier: Int32, value: String)]

    /// The signed certificate. Without an issuer it is self-signed.
    func signed(by key: PrivateKey, issuer: Certificate?) throws(OpenSSLError) -> Certificate {
        guard notBeforeSeconds < notAfterSeconds else {
            throw .unusable(what: "validity", reason: "it expires before it becomes valid")
        }
        let secret = try key.handle()
        let own = try publicKey.handle()
        let draft = try OwnedObject.certificate(X509_new())
        guard X509_set_version(draft.pointer, 2) == 1,
            X509_set_pubkey(draft.pointer, own.pointer) == 1
        else { throw .unavailable(what: "certificate", reason: lastErrorText()) }
        try setSerial(of: draft.pointer)
        try setDates(of: draft.pointer)
        let subject = X509_get_subject_name(draft.pointer)
        let status = X509_NAME_add_entry_by_NID(
            subject, NID_commonName, MBSTRING_UTF8, Array(name.utf8), Int32(name.utf8.count), -1, 0)
        guard status == 1 else {
            throw .unusable(what: "name", reason: lastErrorText())
        }
        if let issuer {
            let handle = try issuer.handle()
            try add(extensions, to: draft.pointer, issuer: handle.pointer)
        } else {
            try add(extensions, to: draft.pointer, issuer: draft.pointer)
        }
        if let uri {
            let names = try AlternativeNames.names(uri: uri)
            let status = X509_add1_ext_i2d(
                draft.pointer, NID_subject_alt_name, UnsafeMutableRawPointer(names.pointer), 0,
                UInt(X509V3_ADD_DEFAULT))
            try require(status == 1, for: "certificate")
        }
        try require(X509_sign(draft.pointer, secret.pointer, EVP_sha256()) > 0, for: "signature")
        let der = try { () throws(OpenSSLError) in
            let pointer = draft.pointer
            return try derOctets("certificate") { i2d_X509(pointer, $0) }
        }()
        return try Certificate(der: der)
    }

    /// Sets a serial number of 126 random bits, so that nobody can predict it (RFC 5280 section
    /// 4.1.2.2 allows 20 octets).
    private func setSerial(of draft: OpaquePointer) throws(OpenSSLError) {
        var octets = RandomOctets.make(16)
        // Makes the number positive, and always of the same length.
        octets[0] = octets[0] & 0x7F | 0x40
        let number = BN_bin2bn(octets, Int32(octets.count), nil)
        defer { BN_free(number) }
        guard let number, BN_to_ASN1_INTEGER(number, X509_get_serialNumber(draft)) != nil else {
            throw .unavailable(what: "serial number", reason: lastErrorText())
        }
    }

    private func setDates(of draft: OpaquePointer) throws(OpenSSLError) {
        let before = ASN1_TIME_set(nil, Int(notBeforeSeconds))
        let after = ASN1_TIME_set(nil, Int(notAfterSeconds))
        defer {
            ASN1_STRING_free(before)
            ASN1_STRING_free(after)
        }
        guard let before, let after, X509_set1_notBefore(draft, before) == 1,
            X509_set1_notAfter(draft, after) == 1
        else { throw .unavailable(what: "date", reason: lastErrorText()) }
    }

    private func add(
        _ extensions: [(identifier: Int32, value: String)], to draft: OpaquePointer,
        issuer: OpaquePointer
    ) throws(OpenSSLError) {
        try require(
            X509_set_issuer_name(draft, X509_get_subject_name(issuer)) == 1, for: "certificate")
        for (identifier, value) in extensions {
            var context = X509V3_CTX()
            X509V3_set_ctx(&context, issuer, draft, nil, nil, 0)
            let made = try OwnedObject(
                X509V3_EXT_conf_nid(nil, &context, identifier, value), "extension"
            ) { X509_EXTENSION_free($0) }
            try require(X509_add_ext(draft, made.pointer, -1) == 1, for: "extension")
        }
    }
}
