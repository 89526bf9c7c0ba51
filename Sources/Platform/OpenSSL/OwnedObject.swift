import COpenSSL

/// Owns one object of OpenSSL, and frees it at its end.
struct OwnedObject: ~Copyable {
    /// Valid as long as this value lives.
    let pointer: OpaquePointer
    private let free: @Sendable (OpaquePointer) -> Void

    /// Takes over `pointer`, which `free` will free. Throws if it is null, since OpenSSL failed
    /// then.
    init(
        _ pointer: OpaquePointer?, _ what: String, free: @escaping @Sendable (OpaquePointer) -> Void
    ) throws(OpenSSLError) {
        guard let pointer else { throw .unavailable(what: what, reason: lastErrorText()) }
        self.pointer = pointer
        self.free = free
    }

    deinit { free(pointer) }
}

extension OwnedObject {
    /// A certificate, an `X509`.
    static func certificate(_ pointer: OpaquePointer?) throws(OpenSSLError) -> OwnedObject {
        try OwnedObject(pointer, "certificate") { X509_free($0) }
    }

    /// A key, an `EVP_PKEY`.
    static func key(_ pointer: OpaquePointer?) throws(OpenSSLError) -> OwnedObject {
        try OwnedObject(pointer, "key") { EVP_PKEY_free($0) }
    }

    /// A new key from the system's random numbers.
    static func newKey(_ kind: KeyPair.Kind) throws(OpenSSLError) -> OwnedObject {
        let type = kind == .p256 ? EVP_PKEY_EC : EVP_PKEY_ED25519
        let context = try OwnedObject(EVP_PKEY_CTX_new_id(type, nil), "key generator") {
            EVP_PKEY_CTX_free($0)
        }
        var generated: OpaquePointer?
        guard EVP_PKEY_keygen_init(context.pointer) == 1,
            kind != .p256
                || EVP_PKEY_CTX_set_ec_paramgen_curve_nid(context.pointer, NID_X9_62_prime256v1)
                    == 1,
            EVP_PKEY_keygen(context.pointer, &generated) == 1
        else { throw .unavailable(what: "key", reason: lastErrorText()) }
        return try .key(generated)
    }

    /// Runs one of OpenSSL's decoders. Throws if `der` is damaged, or if anything follows it.
    static func decoded(
        _ der: [UInt8], as what: String,
        by decode: (inout UnsafePointer<UInt8>?, Int) -> OpaquePointer?,
        free: @escaping @Sendable (OpaquePointer) -> Void
    ) throws(OpenSSLError) -> OwnedObject {
        var end: Int?
        let read = readDER(der) { place, count in
            let start = place
            let object = decode(&place, count)
            if let start, let place { end = place - start }
            return object
        }
        guard let read else { throw .unusable(what: what, reason: lastErrorText()) }
        let object = try OwnedObject(read, what, free: free)
        guard end == der.count else { throw .unusable(what: what, reason: "something follows it") }
        return object
    }

    /// A request for a certificate, an `X509_REQ`.
    static func request(_ pointer: OpaquePointer?) throws(OpenSSLError) -> OwnedObject {
        try OwnedObject(pointer, "certificate request") { X509_REQ_free($0) }
    }

    /// An empty `BIO` in memory.
    static func memory() throws(OpenSSLError) -> OwnedObject {
        try OwnedObject(BIO_new(BIO_s_mem()), "memory") { BIO_free($0) }
    }
}

/// An object of OpenSSL that several threads use at once.
///
/// Unchecked: only for an `X509_STORE`, an `SSL_CTX` or an `EVP_PKEY`, which OpenSSL protects with
/// its own locks, and only if nothing in it is changed after it is shared. Other objects need a
/// lock of ours, such as the `EVP_MD_CTX` of a `KeyPair`.
struct SharedObject: ~Copyable, @unchecked Sendable {
    private let object: OwnedObject

    /// Takes over an object whose set-up is complete.
    init(_ object: consuming OwnedObject) {
        self.object = object
    }

    /// Valid as long as this value lives.
    var pointer: OpaquePointer { object.pointer }
}
