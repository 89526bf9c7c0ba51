import HTTPTypes
import HummingbirdCore
import NIOCore

/// A request with its headers; the body is read later, with a limit that the route chooses.
package struct ServedRequest: Sendable {
    /// The client that sent the request.
    package struct Client: Sendable {
        /// The process at the other end of a unix socket; `nil` over TCP, or if the kernel does not
        /// know it.
        package var process: SocketPeer?
        /// The client's address without the port; `nil` over a unix socket.
        package var address: String?
        /// The request came over TLS.
        package var isOverTLS = false
        /// The client showed a certificate of one of the listener's CAs.
        package var hasCertificate = false
        /// The first common name in its certificate; `nil` if there is none.
        package var commonName: String?
    }

    let request: Request
    package let client: Client

    /// "GET", "POST" and so on.
    package var method: String { request.head.method.rawValue }

    /// Path and query as they were sent.
    package var target: String { request.head.path ?? "/" }

    /// The host and port that the client asked for.
    package var authority: String? { request.head.authority }

    /// A header's value; `nil` if there is none. Several headers of one name are joined by commas.
    package func header(_ name: String) -> String? {
        HTTPField.Name(name).flatMap { request.headers[$0] }
    }

    /// Reads the whole body. Throws if it exceeds the limit; the connection then closes after the
    /// response.
    package func body(upTo limitOctets: Int) async throws(HTTPServerError) -> [UInt8] {
        do {
            return Array(buffer: try await request.body.collect(upTo: limitOctets))
        } catch is NIOTooManyBytesError {
            throw .tooLarge(limitOctets: limitOctets)
        } catch {
            throw .brokenOff(reason: "\(error)")
        }
    }
}
