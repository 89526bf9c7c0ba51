import COpenSSL
import Glibc
import GuardedFiles

/// An X.509 certificate (RFC 5280): its octets, and the fields that we use.
package struct Certificate: Hashable, Sendable {
    /// The most certificates that are read from one text.
    package static let maximumChain = 16

    package let der: [UInt8]
    /// When the certificate becomes valid, in seconds since 1970.
    package let notBeforeSeconds: Int64
    /// When the certificate expires, in seconds since 1970.
    package let notAfterSeconds: Int64
    /// The subject alternative names of kind URI, in the certificate's order.
    package let uris: [String]
    /// The public key of the certificate's subject.
    package let publicKey: PublicKey
    /// The first common name of the subject; `nil` if there is none, or if it has control
    /// characters.
    package let commonName: String?

    /// Reads DER. Throws if it is damaged or if anything follows it.
    package init(der: [UInt8]) throws(OpenSSLError) {
        let handle = try Self.decoded(der)
        try self.init(handle.pointer)
    }

    /// Reads the first certificate of a text in PEM form.
    package init(pem: String) throws(OpenSSLError) {
        guard let first = try Self.chain(pem: pem).first else {
            throw .unusable(what: "certificate", reason: "the text contains no certificate")
        }
        self = first
    }

    /// Reads an `X509`, which the caller keeps and frees.
    init(_ certificate: OpaquePointer) throws(OpenSSLError) {
        der = try derOctets("certificate") { i2d_X509(certificate, $0) }
        notBeforeSeconds = try Self.seconds(X509_get0_notBefore(certificate))
        notAfterSeconds = try Self.seconds(X509_get0_notAfter(certificate))
        var status: Int32 = 0
        let names = X509_get_ext_d2i(certificate, NID_subject_alt_name, &status, nil)
        uris = try AlternativeNames.uris(in: names, status: status)
        publicKey = try PublicKey(certificate: certificate)
        commonName = Self.commonName(of: certificate)
    }

    /// The subject alternative names of kind DNS.
    package var hostNames: [String] {
        get throws(OpenSSLError) {
            let handle = try Self.decoded(der)
            var status: Int32 = 0
            let names = X509_get_ext_d2i(handle.pointer, NID_subject_alt_name, &status, nil)
            return try AlternativeNames.texts(of: GEN_DNS, in: names, status: status)
        }
    }

    /// All certificates of a text, in its order; empty if there are none. Throws if one of them is
    /// damaged or if there are more than `maximumChain`.
    package static func chain(pem: String) throws(OpenSSLError) -> [Certificate] {
        try chain(in: Array(pem.utf8))
    }

    /// Reads up to `maximumChain` certificates from a file's content: PEM, or one in DER form.
    package static func chain(in octets: [UInt8]) throws(OpenSSLError) -> [Certificate] {
        let memory = try PEMText.reading(TextFile.utf8(octets), as: "certificate")
        var chain: [Certificate] = []
        try PEMText.readCertificates(memory) { certificate throws(OpenSSLError) in
            guard chain.count < maximumChain else {
                throw .unusable(what: "certificate", reason: "more than \(maximumChain) of them")
            }
            chain.append(try Certificate(certificate))
        }
        return chain
    }

    /// The certificate in PEM form.
    package var pem: String {
        get throws(OpenSSLError) {
            let handle = try handle()
            return try PEMText.written("certificate") { PEM_write_bio_X509($0, handle.pointer) }
        }
    }

    /// The SHA-256 of the certificate, which identifies it.
    package var fingerprint: CertificateFingerprint {
        guard let fingerprint = CertificateFingerprint(octets: SHA256Digest.of(der)) else {
            preconditionFailure("a SHA-256 digest is not 32 bytes long")
        }
        return fingerprint
    }

    /// Whether `ca` may issue certificates, is named as the issuer, and made the signature.
    /// Dates are not checked.
    package func isIssued(by ca: Certificate) -> Bool {
        guard let own = try? handle(), let other = try? ca.handle(),
            let key = X509_get0_pubkey(other.pointer)
        else { return false }
        defer { ERR_clear_error() }
        return X509_check_ca(other.pointer) == 1
            && X509_check_issued(other.pointer, own.pointer) == X509_V_OK
            && X509_verify(own.pointer, key) == 1
    }

    /// The certificate as an `X509` of OpenSSL.
    func handle() throws(OpenSSLError) -> OwnedObject {
        try Self.decoded(der)
    }

    private static func decoded(_ der: [UInt8]) throws(OpenSSLError) -> OwnedObject {
        try .decoded(
            der, as: "certificate", by: { d2i_X509(nil, &$0, $1) }, free: { X509_free($0) })
    }

    private static func commonName(of certificate: OpaquePointer) -> String? {
        guard let subject = X509_get_subject_name(certificate) else { return nil }
        let place = X509_NAME_get_index_by_NID(subject, NID_commonName, -1)
        guard place >= 0, let entry = X509_NAME_get_entry(subject, place) else { return nil }
        var text: UnsafeMutablePointer<UInt8>?
        let count = ASN1_STRING_to_UTF8(&text, X509_NAME_ENTRY_get_data(entry))
        guard count >= 0, let text else { return nil }
        defer { CRYPTO_free(text, nil, 0) }
        // A zero octet could make one name look like another.
        let octets = UnsafeBufferPointer(start: text, count: Int(count))
        guard octets.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else { return nil }
        return String(validating: octets, as: UTF8.self)
    }

    private static func seconds(_ time: UnsafePointer<ASN1_TIME>?) throws(OpenSSLError) -> Int64 {
        var parts = tm()
        guard let time, ASN1_TIME_to_tm(time, &parts) == 1 else {
            throw .unusable(what: "certificate", reason: "its dates cannot be read")
        }
        return Int64(timegm(&parts))
    }
}

/// Subject alternative names (RFC 5280 section 4.2.1.6) of kind URI.
enum AlternativeNames {
    /// The longest URI that is accepted, in octets.
    static let maximumOctets = 512

    /// The URIs in `names`, a stack of `GENERAL_NAME` that is freed here. `status` is what OpenSSL
    /// set: -1 if there is no such extension.
    static func uris(
        in names: UnsafeMutableRawPointer?, status: Int32
    ) throws(OpenSSLError) -> [String] {
        try texts(of: GEN_URI, in: names, status: status)
    }

    /// The names of one textual kind, such as `GEN_DNS`, in a stack of `GENERAL_NAME` that is freed
    /// here. `status` is what OpenSSL set: -1 if there is no such extension.
    static func texts(
        of wanted: Int32, in names: UnsafeMutableRawPointer?, status: Int32
    ) throws(OpenSSLError) -> [String] {
        guard let names = names.map({ OpaquePointer($0) }) else {
            guard status == -1 else {
                throw .unusable(what: "certificate", reason: "its names cannot be read")
            }
            return []
        }
        defer { GENERAL_NAMES_free(names) }
        var texts: [String] = []
        for index in 0..<OPENSSL_sk_num(names) {
            guard let name = OPENSSL_sk_value(names, index) else { continue }
            var kind: Int32 = 0
            let value = GENERAL_NAME_get0_value(
                name.assumingMemoryBound(to: GENERAL_NAME.self), &kind)
            guard kind == wanted, let value else { continue }
            let text = UnsafePointer(value.assumingMemoryBound(to: ASN1_STRING.self))
            texts.append(try plain(text))
        }
        return texts
    }

    /// A stack of one `GENERAL_NAME` that holds `uri`.
    static func names(uri: String) throws(OpenSSLError) -> OwnedObject {
        guard isUsable(uri.utf8) else {
            throw .unusable(what: "URI", reason: "it is empty, too long or not plain ASCII")
        }
        let names = try OwnedObject(OPENSSL_sk_new_null(), "stack of names") {
            GENERAL_NAMES_free($0)
        }
        guard let name = GENERAL_NAME_new() else {
            throw .unavailable(what: "name", reason: lastErrorText())
        }
        guard OPENSSL_sk_push(names.pointer, name) > 0 else {
            GENERAL_NAME_free(name)
            throw .unavailable(what: "name", reason: lastErrorText())
        }
        guard let text = ASN1_STRING_type_new(V_ASN1_IA5STRING) else {
            throw .unavailable(what: "text", reason: lastErrorText())
        }
        // From here on the name owns the text, and the stack owns the name.
        GENERAL_NAME_set0_value(name, GEN_URI, text)
        try require(ASN1_STRING_set(text, uri, Int32(uri.utf8.count)) == 1, for: "text")
        return names
    }

    /// Converts a name to a string. Throws if it is empty, too long or not visible ASCII.
    private static func plain(_ text: UnsafePointer<ASN1_STRING>) throws(OpenSSLError) -> String {
        let octets = UnsafeBufferPointer(
            start: ASN1_STRING_get0_data(text), count: Int(ASN1_STRING_length(text)))
        // A zero octet or a letter of another script could make one name look like another.
        guard isUsable(octets) else {
            throw .unusable(what: "certificate", reason: "one of its URIs is not plain ASCII")
        }
        return String(decoding: octets, as: UTF8.self)
    }

    private static func isUsable(_ octets: some Collection<UInt8>) -> Bool {
        !octets.isEmpty && octets.count <= maximumOctets
            && octets.allSatisfy { $0 > 0x20 && $0 < 0x7F }
    }
}
