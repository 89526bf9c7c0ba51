import OpenSSL

/// Sends HTTP requests with the system's libcurl: HTTP/1.1 over TCP, TLS 1.2 or later, or a unix
/// socket. Connections are reused. Redirects are returned, not followed, so that a token is never
/// sent where a server points.
///
/// All requests of a client share its connections and TLS sessions, and therefore its trust.
package final class HTTPClient: Sendable {
    /// Trust and limits. The defaults suit one API with a handful of hosts.
    package struct Settings: Sendable {
        /// Which servers to trust. Read once; a changed CA file needs a new client.
        package var trust = HTTPTrust()
        /// The maximum number of connections open at one time; further requests wait for one.
        /// Default 16.
        package var maximumConnections = 16
        /// The maximum number of requests under way or waiting; one more is refused. Default 4,096.
        package var maximumRequests = 4096
        /// How long it may take to set up a connection, TLS included. Default 5 s.
        package var connectTimeout: Duration = .seconds(5)

        package init() {}
    }

    private let loop: CurlLoop

    /// Starts the client's thread. Throws if the CA file or a fingerprint cannot be read.
    package init(_ settings: Settings = Settings()) throws(HTTPError) {
        loop = try CurlLoop(settings: settings, verifier: settings.trust.verifier())
        try loop.start()
    }

    deinit { loop.close() }

    /// Sends a request and waits for the whole answer, at most for the request's deadline.
    /// Cancelling the task ends the exchange.
    package func send(_ request: HTTPRequest) async throws(HTTPError) -> HTTPResponse {
        try await exchange(loop.nextID(), request, pipe: nil).get()
    }

    /// Sends a request and passes the body of a successful answer to `consume` in parts, no faster
    /// than it accepts them. The request's deadline holds for all of it. Its
    /// `maximumResponseOctets` limits only the body of an unsuccessful answer, which is returned
    /// with the answer.
    ///
    /// - Parameter consume: returns `false` to end the exchange; then `cancelled` is thrown.
    package func receive(
        _ request: HTTPRequest, consume: ([UInt8]) async -> Bool
    ) async throws(HTTPError) -> HTTPResponse {
        let id = loop.nextID()
        let loop = loop
        let pipe = BodyPipe { loop.resume(id) }
        async let result = exchange(id, request, pipe: pipe)
        while let part = await pipe.next() {
            guard await consume(part) else {
                loop.cancel(id)
                break
            }
        }
        return try await result.get()
    }

    private func exchange(
        _ id: UInt64, _ request: HTTPRequest, pipe: BodyPipe?
    ) async -> Result<HTTPResponse, HTTPError> {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                loop.submit(
                    Submission(id: id, request: request, pipe: pipe, continuation: continuation))
            }
        } onCancel: {
            loop.cancel(id)
        }
    }
}
