import NIOCore

extension ByteBuffer {
    /// Creates a buffer that holds one encoded frame.
    init(frame kind: FrameKind, _ content: [UInt8] = []) {
        self = ByteBufferAllocator().buffer(capacity: FrameHeader.octetCount + content.count)
        writeFrame(kind, content)
    }

    /// Appends a header and the content.
    mutating func writeFrame(_ kind: FrameKind, _ content: [UInt8] = []) {
        writeInteger(
            FrameHeader.word(kind: kind, octets: content.count), endianness: .little)
        writeBytes(content)
    }
}
