import COpenSSL

/// AES-256-GCM (NIST SP 800-38D): only holders of the key can read or change a message.
package enum AuthenticatedCipher {
    /// The length of a key.
    package static let keyOctets = 32
    /// The length of a nonce, which may be used only once with a key.
    package static let nonceOctets = 12
    /// How much longer than the message the result is, in octets.
    package static let tagOctets = 16
    /// The longest message, in octets.
    package static let maximumOctets = 1 << 20

    /// Encrypts a message and appends the tag.
    ///
    /// - Parameter context: not encrypted, but must be the same in `open`.
    package static func seal(
        _ octets: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]
    ) throws(OpenSSLError) -> [UInt8] {
        guard octets.count <= maximumOctets else {
            throw .unusable(what: "message", reason: "more than \(maximumOctets) bytes")
        }
        let work = try cipher(key: key, nonce: nonce, isEncrypting: 1)
        var result = [UInt8](repeating: 0, count: octets.count + tagOctets)
        var count: Int32 = 0
        var last: Int32 = 0
        let isDone = result.withUnsafeMutableBufferPointer { buffer in
            guard let place = buffer.baseAddress else { return false }
            return EVP_CipherUpdate(work.pointer, nil, &count, context, Int32(context.count)) == 1
                && EVP_CipherUpdate(work.pointer, place, &count, octets, Int32(octets.count)) == 1
                && EVP_CipherFinal_ex(work.pointer, place + Int(count), &last) == 1
                && Int(count + last) == octets.count
                && EVP_CIPHER_CTX_ctrl(
                    work.pointer, EVP_CTRL_AEAD_GET_TAG, Int32(tagOctets), place + octets.count)
                    == 1
        }
        try require(isDone, for: "cipher")
        return result
    }

    /// Decrypts a message. Throws if key, nonce or context differ, or if any bit was changed.
    package static func open(
        _ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]
    ) throws(OpenSSLError) -> [UInt8] {
        guard tagOctets...maximumOctets + tagOctets ~= sealed.count else {
            throw .unusable(what: "sealed message", reason: "it has \(sealed.count) bytes")
        }
        let work = try cipher(key: key, nonce: nonce, isEncrypting: 0)
        let content = Array(sealed.dropLast(tagOctets))
        var tag = Array(sealed.suffix(tagOctets))
        // One octet more, so that there is a valid address even for an empty message.
        var result = [UInt8](repeating: 0, count: content.count + 1)
        var count: Int32 = 0
        var last: Int32 = 0
        let isDone = result.withUnsafeMutableBufferPointer { buffer in
            guard let place = buffer.baseAddress else { return false }
            return EVP_CipherUpdate(work.pointer, nil, &count, context, Int32(context.count)) == 1
                && EVP_CipherUpdate(work.pointer, place, &count, content, Int32(content.count))
                    == 1
                && EVP_CIPHER_CTX_ctrl(
                    work.pointer, EVP_CTRL_AEAD_SET_TAG, Int32(tagOctets), &tag) == 1
                && EVP_CipherFinal_ex(work.pointer, place + Int(count), &last) == 1
                && Int(count + last) == content.count
        }
        guard isDone else {
            ERR_clear_error()
            throw .unusable(what: "sealed message", reason: "it is not what was sealed")
        }
        return Array(result.prefix(content.count))
    }

    private static func cipher(
        key: [UInt8], nonce: [UInt8], isEncrypting: Int32
    ) throws(OpenSSLError) -> OwnedObject {
        guard key.count == keyOctets, nonce.count == nonceOctets else {
            throw .unusable(
                what: "key", reason: "\(key.count) bytes, and \(nonce.count) of a nonce")
        }
        let work = try OwnedObject(EVP_CIPHER_CTX_new(), "cipher") { EVP_CIPHER_CTX_free($0) }
        try require(
            EVP_CipherInit_ex(work.pointer, EVP_aes_256_gcm(), nil, key, nonce, isEncrypting) == 1,
            for: "cipher")
        return work
    }
}
