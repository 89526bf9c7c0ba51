import COpenSSL

/// The CAs that certificate chains are checked against.
struct CertificateStore: ~Copyable, Sendable {
    private let store: SharedObject

    /// Reads the CAs that `trust` names. Throws if the CA file holds none.
    init(_ trust: PeerTrust) throws(OpenSSLError) {
        let store = try OwnedObject(X509_STORE_new(), "certificate store") { X509_STORE_free($0) }
        if trust.includesSystemRoots {
            // If ca-certificates is not installed, the directory is empty and no CA is trusted.
            X509_STORE_set_default_paths(store.pointer)
        }
        if let file = trust.caFile { try Self.load(file, into: store) }
        self.store = SharedObject(store)
    }

    private static func load(
        _ file: String, into store: borrowing OwnedObject
    ) throws(OpenSSLError) {
        let text = try PEMText.reading(file: file)
        let target = store.pointer
        var count = 0
        do throws(OpenSSLError) {
            try PEMText.readCertificates(text) { ca throws(OpenSSLError) in
                try require(X509_STORE_add_cert(target, ca) == 1, for: "certificate store")
                count += 1
            }
        } catch {
            throw .unreadableAuthorities(file: file, reason: error.reason)
        }
        guard count > 0 else {
            throw .unreadableAuthorities(file: file, reason: "there is none in it")
        }
    }

    /// What is wrong with a server's chain or names; `nil` if nothing is. `leaf` is an `X509`,
    /// `chain` a stack of the other certificates that the server sent; the caller keeps and frees
    /// both.
    func objection(toLeaf leaf: OpaquePointer, chain: OpaquePointer?, host: String) -> String? {
        guard let context = X509_STORE_CTX_new() else { return lastErrorText() }
        defer { X509_STORE_CTX_free(context) }
        guard X509_STORE_CTX_init(context, store.pointer, leaf, chain) == 1,
            X509_STORE_CTX_set_default(context, "ssl_server") == 1,
            let parameters = X509_STORE_CTX_get0_param(context),
            Self.expect(host, in: parameters)
        else { return lastErrorText() }
        if X509_verify_cert(context) == 1 { return nil }
        let code = X509_STORE_CTX_get_error(context)
        return String(cString: X509_verify_cert_error_string(Int(code)))
    }

    /// Sets the verification flags, and the host name or IP address that the certificate must have.
    /// Returns `false` if OpenSSL fails.
    private static func expect(_ host: String, in parameters: OpaquePointer) -> Bool {
        // A server's or intermediate CA's certificate in the file is trusted without its issuer.
        let flags = UInt(X509_V_FLAG_PARTIAL_CHAIN) | UInt(X509_V_FLAG_TRUSTED_FIRST)
        guard X509_VERIFY_PARAM_set_flags(parameters, flags) == 1 else { return false }
        X509_VERIFY_PARAM_set_hostflags(
            parameters, UInt32(X509_CHECK_FLAG_NO_PARTIAL_WILDCARDS))
        if X509_VERIFY_PARAM_set1_ip_asc(parameters, host) == 1 { return true }
        ERR_clear_error()
        return X509_VERIFY_PARAM_set1_host(parameters, host, 0) == 1
    }
}
