import COpenSSL
import NIOCore

/// Why a connection's TLS ended.
package enum TLSError: Error, Hashable, Sendable {
    /// The handshake failed, on our side or by an alert from the peer.
    case handshakeFailed(reason: String)
    /// The handshake was not over in time.
    case handshakeTimeout
    /// Data after the handshake is damaged, or the peer refused our certificate.
    case broken(reason: String)
    /// Data was written before the handshake was complete or after the connection's end.
    case notOpen
}

extension TLSError: CustomStringConvertible {
    package var description: String {
        switch self {
        case .handshakeFailed(let reason): "the TLS handshake failed: \(reason)"
        case .handshakeTimeout: "the TLS handshake took too long"
        case .broken(let reason): "TLS ended: \(reason)"
        case .notOpen: "TLS is not open"
        }
    }
}

/// What is known of the peer after the handshake.
package struct TLSPeer: Hashable, Sendable {
    /// The peer's certificate; `nil` if it showed none.
    package let certificate: Certificate?
    /// The application protocol that was chosen; `nil` if the peer named none.
    package let protocolName: String?
}

/// The TLS of one connection, between two buffers in memory. It never blocks and knows no sockets.
struct TLSSession: ~Copyable {
    /// The state after a call.
    enum Progress {
        /// The call did all of its work.
        case done
        /// More octets of the peer are needed first.
        case wantsMore
        /// The peer closed its sending side properly.
        case ended
    }

    /// The most plaintext in one record (RFC 8446 section 5.1).
    private static let recordOctets = 16 * 1024

    private let session: OwnedObject
    private let incoming: OpaquePointer
    private let outgoing: OpaquePointer

    init(_ context: TLSContext) throws(OpenSSLError) {
        let session = try context.makeSession()
        let incoming = try Self.memory()
        let outgoing: OpaquePointer
        do throws(OpenSSLError) {
            outgoing = try Self.memory()
        } catch {
            BIO_free(incoming)
            throw error
        }
        // From here on the session owns both.
        SSL_set_bio(session.pointer, incoming, outgoing)
        switch context.role {
        case .client: SSL_set_connect_state(session.pointer)
        case .server: SSL_set_accept_state(session.pointer)
        }
        self.session = session
        self.incoming = incoming
        self.outgoing = outgoing
    }

    private static func memory() throws(OpenSSLError) -> OpaquePointer {
        guard let memory = BIO_new(BIO_s_mem()) else {
            throw .unavailable(what: "memory", reason: lastErrorText())
        }
        return memory
    }

    /// Adds octets that were received.
    func receive(_ octets: ByteBuffer) throws(TLSError) {
        let taken = octets.withUnsafeReadableBytes { bytes in
            BIO_write(incoming, bytes.baseAddress, Int32(clamping: bytes.count))
        }
        guard Int(taken) == octets.readableBytes else { throw .broken(reason: lastErrorText()) }
    }

    /// Continues the handshake.
    func shakeHands() throws(TLSError) -> Progress {
        ERR_clear_error()
        let status = SSL_do_handshake(session.pointer)
        if status == 1 { return .done }
        switch SSL_get_error(session.pointer, status) {
        case SSL_ERROR_WANT_READ: return .wantsMore
        case SSL_ERROR_ZERO_RETURN: return .ended
        default: throw .handshakeFailed(reason: failure())
        }
    }

    /// Appends all data that can be decrypted to `plaintext`.
    func read(into plaintext: inout ByteBuffer) throws(TLSError) -> Progress {
        while true {
            ERR_clear_error()
            let status = unsafeRead(into: &plaintext)
            if status == 1 { continue }
            switch SSL_get_error(session.pointer, status) {
            case SSL_ERROR_WANT_READ: return .wantsMore
            case SSL_ERROR_ZERO_RETURN: return .ended
            default: throw .broken(reason: failure())
            }
        }
    }

    /// Encrypts all of `plaintext` and appends the result to `ciphertext`, record by record, so
    /// that little is in memory twice.
    func write(_ plaintext: ByteBuffer, into ciphertext: inout ByteBuffer) throws(TLSError) {
        var rest = plaintext
        while rest.readableBytes > 0 {
            ERR_clear_error()
            var count = 0
            let status = rest.withUnsafeReadableBytes { bytes in
                SSL_write_ex(
                    session.pointer, bytes.baseAddress, min(bytes.count, Self.recordOctets), &count)
            }
            // Writing to memory either succeeds or fails for good.
            guard status == 1 else { throw .broken(reason: failure()) }
            rest.moveReaderIndex(forwardBy: count)
            drain(into: &ciphertext)
        }
    }

    /// Appends the octets that are to be sent to `ciphertext`.
    func drain(into ciphertext: inout ByteBuffer) {
        let pending = Int(BIO_ctrl_pending(outgoing))
        guard pending > 0 else { return }
        ciphertext.writeWithUnsafeMutableBytes(minimumWritableBytes: pending) { room in
            Int(max(0, BIO_read(outgoing, room.baseAddress, Int32(pending))))
        }
    }

    /// Prepares the closing alert, which `drain` then returns.
    func end() {
        ERR_clear_error()
        SSL_shutdown(session.pointer)
        ERR_clear_error()
    }

    /// Describes the peer; only after the handshake.
    func peer() throws(TLSError) -> TLSPeer {
        TLSPeer(certificate: try certificate(), protocolName: protocolName())
    }

    private func unsafeRead(into plaintext: inout ByteBuffer) -> Int32 {
        var count = 0
        var status: Int32 = 0
        plaintext.writeWithUnsafeMutableBytes(minimumWritableBytes: 1024) { room in
            status = SSL_read_ex(session.pointer, room.baseAddress, room.count, &count)
            return status == 1 ? count : 0
        }
        return status
    }

    private func certificate() throws(TLSError) -> Certificate? {
        guard let shown = SSL_get1_peer_certificate(session.pointer) else { return nil }
        do {
            let handle = try OwnedObject.certificate(shown)
            return try Certificate(handle.pointer)
        } catch {
            throw .handshakeFailed(reason: "\(error)")
        }
    }

    private func protocolName() -> String? {
        var name: UnsafePointer<UInt8>?
        var count: UInt32 = 0
        SSL_get0_alpn_selected(session.pointer, &name, &count)
        guard let name, count > 0 else { return nil }
        return String(
            decoding: UnsafeBufferPointer(start: name, count: Int(count)), as: UTF8.self)
    }

    /// The reason of the last failure, with that of the certificate check if it failed.
    private func failure() -> String {
        let verdict = SSL_get_verify_result(session.pointer)
        let reason = lastErrorText()
        guard verdict != Int(X509_V_OK) else { return reason }
        return reason + " (" + String(cString: X509_verify_cert_error_string(verdict)) + ")"
    }
}
