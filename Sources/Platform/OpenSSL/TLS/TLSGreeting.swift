import NIOCore

/// Checks the length that a client's first message claims before OpenSSL sees it, since OpenSSL
/// then allocates up to 128 KiB: an unfinished handshake must not cost much more than its
/// connection.
struct TLSGreeting {
    /// The longest first message that is accepted. Today's have some hundred octets, or some
    /// thousand with post-quantum keys.
    static let maximumOctets = 16 * 1024
    /// The headers of a record and of a message (RFC 8446 sections 4 and 5.1).
    private static let headOctets = 5 + 4
    /// The type of a record that contains handshake messages.
    private static let handshake: UInt8 = 22

    /// Whether the ClientHello is still to be checked.
    private var isExpected: Bool
    /// The octets that are held back until the headers are complete.
    private var held = ByteBuffer()

    /// `isExpected` is true for a server: only a client sends a first message unasked.
    init(isExpected: Bool) {
        self.isExpected = isExpected
    }

    /// Adds received octets and returns those that OpenSSL may have: none until the headers are
    /// complete, then all.
    mutating func append(_ arrived: ByteBuffer) throws(TLSError) -> ByteBuffer? {
        guard isExpected else { return arrived }
        held.writeImmutableBuffer(arrived)
        let start = held.readerIndex
        guard let kind = held.getInteger(at: start, as: UInt8.self) else { return nil }
        // A record of another type is refused by OpenSSL.
        let isHandshake = kind == Self.handshake
        guard !isHandshake || held.readableBytes >= Self.headOctets else { return nil }
        defer { held = ByteBuffer() }
        isExpected = false
        if isHandshake { try check(held) }
        return held
    }

    /// Throws if the message is too long, or if the record ends before the message's length.
    private func check(_ head: ByteBuffer) throws(TLSError) {
        let start = head.readerIndex
        guard let record = head.getInteger(at: start + 3, as: UInt16.self),
            let message = head.getInteger(at: start + 5, as: UInt32.self),
            record >= 4, message & 0xFF_FFFF <= Self.maximumOctets
        else { throw .handshakeFailed(reason: "its first message is too long") }
    }
}
