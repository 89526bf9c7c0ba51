import HTTPTypes
import HummingbirdCore
import NIOCore

/// An HTTP response, whole or as a stream.
package struct ServedResponse: Sendable {
    /// Writes the body of a stream in parts.
    package typealias Writing = @concurrent @Sendable (inout BodyWriter) async throws -> Void

    /// What comes after the headers.
    enum Body: Sendable {
        case octets([UInt8])
        /// Written in parts, as fast as the client reads.
        case stream(endsWithClient: Bool, Writing)
    }

    package var status: Int
    /// Names and values in the order in which they are sent. Content-Length is added.
    package var headers: [(name: String, value: String)]
    let body: Body

    /// A whole answer.
    ///
    /// - Parameter type: the media type of the body; `nil` for no Content-Type.
    package init(_ octets: [UInt8], type: String?, status: Int = 200) {
        self.status = status
        headers = type.map { [("Content-Type", $0)] } ?? []
        body = .octets(octets)
    }

    /// A stream, which lasts as long as its client reads.
    ///
    /// - Parameter endsWithClient: whether writing is cancelled when the client leaves; the body of
    ///   the
    /// request is then discarded.
    package init(type: String, endsWithClient: Bool, stream: @escaping Writing) {
        status = 200
        headers = [("Content-Type", type)]
        body = .stream(endsWithClient: endsWithClient, stream)
    }

    /// Writes the parts of a body.
    package struct BodyWriter {
        fileprivate var writer: any ResponseBodyWriter

        /// Sends a part of the body and waits until there is room for more. Throws if the client
        /// left.
        @concurrent package mutating func write(_ octets: [UInt8]) async throws {
            try await writer.write(ByteBuffer(bytes: octets))
        }
    }

    /// The answer in Hummingbird's types.
    func response(to request: ServedRequest) -> Response {
        var fields = HTTPFields()
        for header in headers {
            guard let name = HTTPField.Name(header.name) else { continue }
            fields.append(HTTPField(name: name, value: header.value))
        }
        let status = HTTPResponse.Status(code: status)
        switch body {
        case .octets(let octets):
            return Response(
                status: status, headers: fields,
                body: octets.isEmpty ? .init() : .init(byteBuffer: ByteBuffer(bytes: octets)))
        case .stream(let endsWithClient, let write):
            return Response(
                status: status, headers: fields,
                body: .init { writer in
                    var parts = BodyWriter(writer: writer)
                    guard endsWithClient else {
                        try await write(&parts)
                        return try await parts.writer.finish(nil)
                    }
                    try await request.request.body.consumeWithCancellationOnInboundClose { _ in
                        try await write(&parts)
                        try await parts.writer.finish(nil)
                    }
                })
        }
    }
}
