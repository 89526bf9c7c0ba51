import HTTPClient
import Inventory
import JSON
import Planning
import ProviderHTTP

/// Talks to one server in external-dns' webhook protocol, and turns refusals into errors.
struct WebhookClient: Sendable {
    /// The protocol and its version, which both sides have to name.
    static let mediaType = "application/external.dns.webhook+json;version=1"
    /// The longest answer that is read: some hundred thousand record sets.
    static let maximumAnswerOctets = 64 << 20

    private let server: ProviderServer
    private let connection: ProviderConnection
    private var base: String { connection.base }
    private let name: String
    /// The zones that are written. A name belongs to the longest that holds it.
    var zones: [DomainName]

    /// Throws if the URL cannot be used. Sends nothing.
    init(_ settings: WebhookSettings) throws(ProviderError) {
        name = settings.name
        zones = settings.zones
        server = ProviderServer(name, section: "dns.\(name)")
        connection = try ProviderConnection(
            to: server, at: settings.baseURL, trust: HTTPTrust(), connections: 2)
    }

    /// Sends a request; any answer, whatever its status, is a success.
    func send(
        _ method: HTTPRequest.Method, _ path: String, _ body: JSONValue? = nil, deadline: Duration
    ) async throws(ProviderError) -> HTTPResponse {
        var headers: [HTTPRequest.Header] = [("Accept", Self.mediaType)]
        if body != nil { headers.append(("Content-Type", Self.mediaType)) }
        return try await connection.send(
            HTTPRequest(
                method, base + path, headers: headers, body: body?.octets, deadline: deadline,
                maximumResponseOctets: Self.maximumAnswerOctets))
    }

    /// The JSON document that a request returns.
    func document(
        _ method: HTTPRequest.Method, _ path: String, _ body: JSONValue? = nil, deadline: Duration
    ) async throws(ProviderError) -> JSONValue {
        let response = try await send(method, path, body, deadline: deadline)
        guard response.status == 200 else { throw refusal(response, to: method, path) }
        if path == "/" { try check(response) }
        do {
            return try JSONValue(parsing: response.body)
        } catch {
            throw malformed(method, path, "\(error)")
        }
    }

    /// Throws if the answer is not of the protocol's type, such as another server's start page.
    private func check(_ response: HTTPResponse) throws(ProviderError) {
        let type = (response.header("Content-Type") ?? "").lowercased().filter { $0 != " " }
        guard !type.hasPrefix(Self.mediaType) else { return }
        throw ProviderError(
            "what answers at \(base) is not a webhook provider of external-dns: its answer "
                + "is \(type.isEmpty ? "of no type" : ServerText.line(type))",
            remedy: "set dns.\(name).url to the provider's port for webhooks, often 8888")
    }

    // MARK: Failures

    /// An answer that is no success. By the protocol, 500 to 510 may be tried again.
    func refusal(
        _ response: HTTPResponse, to method: HTTPRequest.Method, _ path: String
    ) -> ProviderError {
        let isPassing = (500...510).contains(response.status) || response.status == 429
        let isProxys = response.status == 429 || WebPage(response) != nil && isPassing
        let remedy =
            path == "/records"
            ? "see the provider's log, and whether its token for the DNS host is still valid"
            : "see the provider's log"
        return ProviderError(
            isPassing ? .transient : .permanent,
            reason: "\(name) \(isPassing ? "failed" : "refuses"): \(method.rawValue) "
                + "\(base)\(path): \(response.status) \(ServerText.body(of: response))",
            remedy: isProxys ? server.remedy(forFailure: response) : remedy)
    }

    /// An answer that lacks the form of the protocol.
    func malformed(
        _ method: HTTPRequest.Method, _ path: String, _ place: String
    ) -> ProviderError {
        ProviderError(
            "\(method.rawValue) \(base)\(path): not understood: \(place)",
            remedy: "check that dns.\(name).url points to a webhook provider of external-dns")
    }
}
