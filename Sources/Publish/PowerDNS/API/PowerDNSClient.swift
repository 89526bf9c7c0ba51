import HTTPClient
import Inventory
import JSON
import Planning
import ProviderHTTP
import URLEncoding

/// Sends requests to the API of one server, and turns refusals into `ProviderError`s.
struct PowerDNSClient: Sendable {
    /// The longest answer that is read: a zone of a million record sets has about 200 MB.
    static let maximumAnswerOctets = 256 << 20
    /// Connections at one time; PowerDNS closes each after its answer.
    static let maximumConnections = 4

    /// The server's name and section of the configuration, for errors.
    static let server = ProviderServer(
        "PowerDNS", section: "dns.powerdns",
        hangUpAdvice: "that webserver-allow-from in its pdns.conf has the address of every host, "
            + "since it hangs up on all others")

    private let connection: ProviderConnection
    private let base: String
    private let apiKey: Secret

    /// Throws if the URL or the trust cannot be used.
    init(_ settings: PowerDNSSettings) throws(ProviderError) {
        connection = try ProviderConnection(
            to: Self.server, at: settings.baseURL, trust: settings.trust,
            connections: Self.maximumConnections)
        base = "\(connection.base)/api/v1/servers/\(URLText.encoded(settings.server, keeping: "="))"
        apiKey = settings.apiKey
    }

    /// Sends a request; any answer but a redirection is a success.
    func send(
        _ method: HTTPRequest.Method, _ path: String, body: [UInt8]? = nil, deadline: Duration
    ) async throws(ProviderConnection.Failure) -> HTTPResponse {
        var headers: [HTTPRequest.Header] = [("X-API-Key", apiKey.exposed)]
        if body != nil { headers.append(("Content-Type", "application/json")) }
        return try await connection.attempt(
            HTTPRequest(
                method, base + path, headers: headers, body: body, deadline: deadline,
                maximumResponseOctets: Self.maximumAnswerOctets))
    }

    /// Sends a request and throws for any answer that is no success, unless its status is one of
    /// `tolerated`.
    func demand(
        _ method: HTTPRequest.Method, _ path: String, body: [UInt8]? = nil, deadline: Duration,
        tolerating tolerated: Set<Int> = []
    ) async throws(ProviderError) -> HTTPResponse {
        let response: HTTPResponse
        do {
            response = try await send(method, path, body: body, deadline: deadline)
        } catch {
            throw error.error
        }
        guard response.isSuccess || tolerated.contains(response.status) else {
            throw ProviderError(response, to: "\(method.rawValue) \(shown(path))", key: apiKey)
        }
        return response
    }

    /// The JSON document that a GET returns.
    func get(_ path: String, deadline: Duration) async throws(ProviderError) -> JSONValue {
        let octets = try await getOctets(path, deadline: deadline)
        return try Self.document(octets, call: "GET \(shown(path))")
    }

    /// The body that a GET returns.
    func getOctets(_ path: String, deadline: Duration) async throws(ProviderError) -> [UInt8] {
        try await demand(.get, path, deadline: deadline).body
    }

    /// Reads an answer. `call` is for the error's text.
    static func document(_ octets: [UInt8], call: String) throws(ProviderError) -> JSONValue {
        try server.document(octets, call: call)
    }

    /// The URL of a path without its query, for messages.
    func shown(_ path: String) -> String { base + path.prefix { $0 != "?" } }

    /// The answers to several GETs, in order; at most `maximumConnections` are sent at a time.
    func getAll(
        _ paths: [String], deadline: Duration
    ) async throws(ProviderError) -> [[UInt8]] {
        let results = await withTaskGroup(of: (Int, Result<[UInt8], ProviderError>).self) {
            group in
            var results: [Int: Result<[UInt8], ProviderError>] = [:]
            for (index, path) in paths.enumerated() {
                if index >= Self.maximumConnections, let (index, result) = await group.next() {
                    results[index] = result
                    if case .failure = result { break }
                }
                group.addTask { (index, await result(of: path, deadline: deadline)) }
            }
            for await (index, result) in group { results[index] = result }
            return results
        }
        var answers: [[UInt8]] = []
        for index in paths.indices {
            // Paths behind a failed one may not have been requested.
            if let result = results[index] { answers.append(try result.get()) }
        }
        return answers
    }

    private func result(
        of path: String, deadline: Duration
    ) async -> Result<[UInt8], ProviderError> {
        do {
            return .success(try await getOctets(path, deadline: deadline))
        } catch {
            return .failure(error)
        }
    }

    /// Whether an error is in the form of PowerDNS-Admin, which has keys of its own.
    static func isFromAdmin(_ response: HTTPResponse) -> Bool {
        (try? JSONValue(parsing: response.body))?["msg"] != nil
    }

    /// What the server says of an error: `error` or PowerDNS-Admin's `msg` of a JSON object, else
    /// the body or the reason phrase.
    static func text(of response: HTTPResponse) -> String {
        // An error's body that is no JSON is plain text.
        let document = try? JSONValue(parsing: response.body)
        let text = ((document?["error"] ?? document?["msg"])?.text).map(ServerText.line) ?? ""
        return text.isEmpty ? ServerText.body(of: response) : text
    }
}
