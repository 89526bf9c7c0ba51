package import HTTPClient
package import Planning
import Synchronization

/// Sends the requests to a provider's server. Every provider with an HTTP API uses one, so that all
/// treat proxies alike.
package final class ProviderConnection: Sendable {
    /// The first pause between two tries if the server asks for none; doubled each time.
    private static let firstPause = Duration.seconds(1)
    /// The pauses that a server may ask for.
    private static let pauses = Duration.milliseconds(100)...Duration.seconds(300)

    /// The URL of the settings, without a slash at its end.
    package let base: String
    private let server: ProviderServer
    private let client: HTTPClient
    /// The last answer that asked for a pause, and when that ends.
    private let restraint = Mutex<(answer: HTTPResponse, end: ContinuousClock.Instant)?>(nil)

    /// Creates an HTTP client without connecting. Throws if the URL or TLS trust is unusable.
    package init(
        to server: ProviderServer, at url: String, trust: HTTPTrust, connections: Int
    ) throws(ProviderError) {
        guard url.hasPrefix("http://") || url.hasPrefix("https://") else {
            throw ProviderError(
                "\"\(url)\" is not an http:// or https:// URL",
                remedy: "correct \(server.section).url")
        }
        var settings = HTTPClient.Settings()
        settings.trust = trust
        settings.maximumConnections = connections
        do {
            client = try HTTPClient(settings)
        } catch {
            throw ProviderError(
                "no connection to \(server.product) can be made: \(error)",
                remedy: "correct the settings of \(server.section)")
        }
        self.server = server
        base = url.hasSuffix("/") ? String(url.dropLast()) : url
    }

    /// Sends a request to a URL below `base`. Throws if no answer comes, or one that redirects. Any
    /// other answer is returned, whatever its status.
    package func send(_ request: HTTPRequest) async throws(ProviderError) -> HTTPResponse {
        do {
            return try await attempt(request)
        } catch {
            throw error.error
        }
    }

    /// Why a request has no answer to go on with.
    package struct Failure: Error {
        package let error: ProviderError
        /// The server hung up, as some do if they find a request too long.
        package var isBrokenOff = false
    }

    /// The same as `send`, for a caller that sends less after a broken connection.
    package func attempt(_ request: HTTPRequest) async throws(Failure) -> HTTPResponse {
        let response: HTTPResponse
        do {
            response = try await exchange(request)
        } catch {
            let isBrokenOff = if case .broken = error { true } else { false }
            throw Failure(error: server.error(error), isBrokenOff: isBrokenOff)
        }
        let path = String(request.url.dropFirst(base.count))
        guard let redirection = Redirection(response, from: base, path: path) else {
            return response
        }
        throw Failure(error: server.error(redirection, from: base))
    }

    /// After status 429 (too many requests), sends the request again once the pause is over, if the
    /// deadline allows: a read of everything takes several requests, and would start over.
    /// Other requests keep to a pause that `Retry-After` names, or get the same answer unsent.
    private func exchange(_ request: HTTPRequest) async throws(HTTPError) -> HTTPResponse {
        let end = ContinuousClock.now + request.deadline
        var request = request
        var pause = Self.firstPause
        var refusal = restraint.withLock { $0 }
        while true {
            if let refusal, refusal.end > .now {
                guard refusal.end < end else { return refusal.answer }
                do {
                    try await Task.sleep(until: refusal.end, clock: .continuous)
                } catch {
                    throw .cancelled(request.description)
                }
                request.deadline = max(end - .now, Self.pauses.lowerBound)
            }
            let answer = try await client.send(request)
            guard answer.status == 429 else { return answer }
            let asked = answer.retryDelay.map {
                min(max($0, Self.pauses.lowerBound), Self.pauses.upperBound)
            }
            let next = (answer: answer, end: ContinuousClock.now + (asked ?? pause))
            if asked != nil { restraint.withLock { $0 = next } }
            refusal = next
            pause *= 2
        }
    }
}
