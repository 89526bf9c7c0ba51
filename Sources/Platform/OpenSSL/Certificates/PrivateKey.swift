import COpenSSL
import GuardedFiles

/// A private key. Ours are on the curve P-256 (FIPS 186-5), which every TLS library supports and
/// which is fast; an operator's may be of any kind that OpenSSL supports.
///
/// It is kept as text and decoded for each use, so that tasks can pass it on.
package struct PrivateKey: Hashable, Sendable {
    /// The secret itself, as PKCS #8 without a passphrase: only for a file that its owner alone can
    /// read, never for a log.
    package let pem: String

    /// Copies an `EVP_PKEY`.
    init(_ key: borrowing OwnedObject) throws(OpenSSLError) {
        let pointer = key.pointer
        pem = try PEMText.written("key") {
            PEM_write_bio_PKCS8PrivateKey($0, pointer, nil, nil, 0, nil, nil)
        }
    }

    /// A new key from the system's random numbers.
    package static func generate() throws(OpenSSLError) -> PrivateKey {
        try PrivateKey(.newKey(.p256))
    }

    /// Reads a P-256 key in PEM form without a passphrase. Other kinds of key are refused.
    package init(pem: String) throws(OpenSSLError) {
        let key = try Self.decoded(Array(pem.utf8))
        guard isOnP256(key.pointer) else {
            throw .unusable(what: "key", reason: "it is not on the curve P-256")
        }
        try self.init(key)
    }

    /// Reads an operator's key, of any kind, from a file's content in PEM or DER form.
    package init(anyKindIn octets: [UInt8]) throws(OpenSSLError) {
        let key = try Self.decoded(TextFile.utf8(octets))
        try self.init(key)
    }

    /// The public half of the key.
    package var publicKey: PublicKey {
        get throws(OpenSSLError) {
            let key = try handle()
            return try PublicKey(encoding: key.pointer)
        }
    }

    /// The key as an `EVP_PKEY` of OpenSSL.
    func handle() throws(OpenSSLError) -> OwnedObject {
        try Self.decoded(Array(pem.utf8))
    }

    private static func decoded(_ octets: [UInt8]) throws(OpenSSLError) -> OwnedObject {
        let memory = try PEMText.reading(octets, as: "key")
        // Without a callback OpenSSL would ask for a passphrase at the terminal.
        let read = PEM_read_bio_PrivateKey(memory.pointer, nil, { _, _, _, _ in 0 }, nil)
        guard let read else { throw .unusable(what: "key", reason: lastErrorText()) }
        return try OwnedObject.key(read)
    }
}

extension PrivateKey: CustomStringConvertible {
    /// A placeholder that leaves the secret out.
    package var description: String { "private key" }
}

extension PrivateKey: CustomReflectable {
    /// Hides the secret from dumps.
    package var customMirror: Mirror { Mirror(self, children: []) }
}

/// The public half of a key.
package struct PublicKey: Hashable, Sendable {
    /// SubjectPublicKeyInfo in DER form (RFC 5280 section 4.1.2.7).
    package let der: [UInt8]

    /// SHA-256 of `der`, 32 octets. It identifies the key, whatever certificate contains it (RFC
    /// 7858 section 4.2 and RFC 7469 pin keys this way).
    package var digest: [UInt8] { SHA256Digest.of(der) }

    /// Copies the public half of an `EVP_PKEY`, which the caller keeps and frees.
    init(encoding key: OpaquePointer) throws(OpenSSLError) {
        der = try derOctets("public key") { i2d_PUBKEY(key, $0) }
    }

    /// Copies the key of an `X509`. Throws if OpenSSL cannot read it as a key.
    init(certificate: OpaquePointer) throws(OpenSSLError) {
        guard X509_get0_pubkey(certificate) != nil else {
            throw .unusable(what: "certificate", reason: lastErrorText())
        }
        let key = X509_get_X509_PUBKEY(certificate)
        der = try derOctets("public key") { i2d_X509_PUBKEY(key, $0) }
    }

    /// Reads SubjectPublicKeyInfo. Throws unless it is a key on P-256.
    package init(der: [UInt8]) throws(OpenSSLError) {
        self.der = der
        let key = try handle()
        guard isOnP256(key.pointer) else {
            throw .unusable(what: "public key", reason: "it is not on the curve P-256")
        }
    }

    /// The key as an `EVP_PKEY` of OpenSSL.
    func handle() throws(OpenSSLError) -> OwnedObject {
        let read = readDER(der) { d2i_PUBKEY(nil, &$0, $1) }
        guard let read else { throw .unusable(what: "public key", reason: lastErrorText()) }
        return try OwnedObject.key(read)
    }
}

/// Whether an `EVP_PKEY` is on the curve P-256, and not on another one of that size.
private func isOnP256(_ key: OpaquePointer) -> Bool {
    var name = [CChar](repeating: 0, count: 64)
    defer { ERR_clear_error() }
    return EVP_PKEY_get_base_id(key) == EVP_PKEY_EC
        && EVP_PKEY_get_group_name(key, &name, name.count, nil) == 1
        && OBJ_txt2nid(name) == NID_X9_62_prime256v1
}

/// Runs one of OpenSSL's encoders: the first call returns the size, the second writes.
func derOctets(
    _ what: String, _ encode: (UnsafeMutablePointer<UnsafeMutablePointer<UInt8>?>?) -> Int32
) throws(OpenSSLError) -> [UInt8] {
    let size = encode(nil)
    try require(size > 0, for: what)
    var octets = [UInt8](repeating: 0, count: Int(size))
    let written = octets.withUnsafeMutableBufferPointer { buffer in
        var place = buffer.baseAddress
        return encode(&place)
    }
    try require(written == size, for: what)
    return octets
}

/// Runs one of OpenSSL's decoders on `der`; `nil` if it fails. Octets may be left over.
func readDER(
    _ der: [UInt8], _ decode: (inout UnsafePointer<UInt8>?, Int) -> OpaquePointer?
) -> OpaquePointer? {
    der.withUnsafeBufferPointer { buffer in
        var place = buffer.baseAddress
        return decode(&place, buffer.count)
    }
}
