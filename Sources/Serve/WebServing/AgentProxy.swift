import Control
import HTTPClient
import HTTPServer
import JSON

/// Proxies requests to the agent, which authorizes them. The client's headers are dropped, so no
/// credentials reach the agent.
struct AgentProxy: Sendable {
    private static let deadline = (request: Duration.seconds(660), stream: Duration.seconds(60))
    private static let maximumAnswerOctets = 256 << 20

    private let socket: String
    private let client: HTTPClient

    init(socket: String) throws(HTTPError) {
        self.socket = socket
        var settings = HTTPClient.Settings()
        // As many as the agent serves at a time.
        settings.maximumConnections = 512
        client = try HTTPClient(settings)
    }

    /// Sends a request to the agent. `body` is `nil` for a read, and `user` is `nil` for this
    /// server's own requests.
    func send(_ target: String, body: [UInt8]?, for user: RemoteUser?) async -> Result<
        HTTPResponse, ControlError
    > {
        do {
            return .success(
                try await client.send(request(target, body, user, Self.deadline.request)))
        } catch {
            let remedy = "try again; on the host, see systemctl status pipam"
            if case .unreachable = error {
                return .failure(.unavailable("the agent does not answer", remedy: remedy))
            }
            return .failure(
                body == nil
                    ? .unavailable("the agent did not answer", remedy: remedy)
                    : .unknownOutcome(
                        "the agent did not answer: the change may still take effect", remedy: remedy
                    ))
        }
    }

    /// The guests of this host's site, except for destroyed ones; `nil` if the agent does not
    /// answer, or has not loaded its state.
    func guests() async -> [UInt32]? {
        struct Listing: Decodable {
            struct Guest: Decodable {
                let vmid: UInt32
                let site: String?
                let isGone: Bool
            }
            let guests: [Guest]
        }
        // Under a name of its own, since the user's share of requests may be used up.
        let server = RemoteUser("pipam-web", right: .look)
        guard
            let answer = try? await send(GuestAPI.list.endpoint.path, body: nil, for: server)
                .get(),
            answer.isSuccess
        else { return nil }
        guard var guests = (try? JSONText.decode(Listing.self, from: answer.body))?.guests else {
            return nil
        }
        if guests.contains(where: { $0.site != nil }) {
            guard
                let sites = try? await send(SiteAPI.list.endpoint.path, body: nil, for: server)
                    .get(),
                let own = (try? JSONText.decode(SiteListAnswer.self, from: sites.body))?.own
            else { return nil }
            guests.removeAll { $0.site != own.name }
        }
        return guests.filter { !$0.isGone }.map(\.vmid)
    }

    /// Follows the events. The stream ends after a minute, so that the login is checked again.
    func stream(_ target: String, for user: RemoteUser) -> ServedResponse {
        let request = request(target, nil, user, Self.deadline.stream)
        return ServedResponse(type: "application/x-ndjson", endsWithClient: true) { writer in
            // Without a first octet, clients would wait for the headers.
            try await writer.write([UInt8(ascii: "\n")])
            let (parts, feed) = AsyncStream.makeStream(
                of: [UInt8].self, bufferingPolicy: .bufferingOldest(64))
            // A client that falls behind loses the stream, and no part of it.
            async let _: Void = {
                let response = try? await client.receive(request) { part in
                    if case .enqueued = feed.yield(part) { true } else { false }
                }
                if let response, !response.isSuccess { feed.yield(response.body) }
                feed.finish()
            }()
            for await part in parts { try await writer.write(part) }
        }
    }

    private func request(
        _ target: String, _ body: [UInt8]?, _ user: RemoteUser?, _ deadline: Duration
    ) -> HTTPRequest {
        HTTPRequest(
            body == nil ? .get : .post, "http://localhost\(target)",
            headers: [("Content-Type", "application/json"), ("Connection", "close")]
                + (user?.fields ?? []), body: body,
            deadline: deadline, maximumResponseOctets: Self.maximumAnswerOctets, unixSocket: socket)
    }
}
