import NIOCore

/// Frames DNS messages on a TCP stream with a length prefix (RFC 1035 section 4.2.2). An incomplete
/// message at the end of the stream is dropped.
final class FrameCodec: ByteToMessageDecoder, MessageToByteEncoder {
    typealias InboundOut = [UInt8]
    typealias OutboundIn = [UInt8]

    func decode(
        context: ChannelHandlerContext, buffer: inout ByteBuffer
    ) throws -> DecodingState {
        guard let message = buffer.readLengthPrefixedSlice(as: UInt16.self) else {
            return .needMoreData
        }
        context.fireChannelRead(wrapInboundOut(Array(buffer: message)))
        return .continue
    }

    func encode(data: [UInt8], out: inout ByteBuffer) throws {
        out.writeInteger(UInt16(data.count))
        out.writeBytes(data)
    }
}
