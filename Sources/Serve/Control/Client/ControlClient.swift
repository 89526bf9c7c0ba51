import CSystemCalls
import Glibc
import HTTPClient

/// Talks to a running agent over its control socket, with a new connection for each request.
package struct ControlClient: Sendable {
    /// The path that agents use unless they are configured otherwise.
    package static let defaultSocketPath = "/run/pipam/control.sock"

    /// The default deadline of a read request.
    package static let readDeadline: Duration = .seconds(60)
    /// The longest answer that is accepted.
    private static let maximumAnswerOctets = 256 << 20
    /// Longer than the agent's own deadline, so that the agent can report what took so long.
    private static let actionDeadline: Duration = .seconds(660)
    /// A hundred years, as good as no deadline.
    private static let followDeadline: Duration = .seconds(100 * 365 * 86_400)

    private let path: String
    private let readDeadline: Duration

    /// Makes a client for the agent at `socketPath`. Callers that cannot wait pass a shorter
    /// `readDeadline`.
    package init(
        socketPath: String = defaultSocketPath,
        readDeadline: Duration = readDeadline
    ) {
        path = socketPath
        self.readDeadline = readDeadline
    }

    /// Whether an agent listens. Throws `notPermitted` if the user may not use the socket, which
    /// leaves that unknown.
    package func isAgentRunning() throws(ControlError) -> Bool {
        do {
            close(try connect())
            return true
        } catch {
            switch error {
            case .noAgent: return false
            case .unavailable: return true
            default: throw error
            }
        }
    }

    /// The id of the agent's process; `nil` if that cannot be seen from here.
    package func agentProcess() throws(ControlError) -> Int32? {
        let connection = try connect()
        defer { close(connection) }
        var peer = pipam_unix_peer()
        return pipam_unix_peer(connection, &peer) == 0 && peer.process > 0 ? peer.process : nil
    }

    /// Sends a request and decodes the answer.
    package func answer<Answer: Decodable>(
        to call: ControlCall<Answer>
    ) async throws(ControlError) -> Answer {
        try call.answer(from: try await octets(of: call))
    }

    /// Sends a request and returns the answer as the agent sent it: JSON, or a zone file.
    package func octets<Answer>(
        of call: ControlCall<Answer>
    ) async throws(ControlError) -> [UInt8] {
        let request = request(
            call, deadline: call.endpoint.isLong ? Self.actionDeadline : readDeadline)
        let response: HTTPResponse
        do {
            response = try await Self.makeHTTPClient().send(request)
        } catch {
            try throwIfNotSent(error)
            guard call.endpoint.kind == .action else { throw Self.failure(error) }
            let reason = Self.reason(error)
            throw .unknownOutcome(
                "the agent did not answer (\(reason)): the change may still take effect",
                remedy: "check the current state before you try again")
        }
        // Poor health is an answer too, with status 503.
        let isHealth = Answer.self == HealthAnswer.self && response.status == 503
        guard response.isSuccess || isHealth && !ControlError.isMessage(response.body) else {
            throw ControlError(status: response.status, octets: response.body)
        }
        return response.body
    }

    /// Passes events to `consume` as they come, each as one line of JSON with its end.
    ///
    /// - Parameter from: the index of the first one; 0 for the oldest that the agent keeps.
    /// - Parameter follow: wait for further events, until the task is cancelled or `consume`
    ///   returns false.
    package func events(
        from: UInt64, follow: Bool, consume: ([UInt8]) async -> Bool
    ) async throws(ControlError) {
        let request = request(
            StatusAPI.events(EventQuery(from: from, follows: follow)),
            deadline: follow ? Self.followDeadline : readDeadline)
        var lines = LineBuffer()
        var last: [UInt8] = []
        var wantsMore = true
        let response: HTTPResponse
        do {
            response = try await Self.makeHTTPClient().receive(request) { part in
                for line in lines.append(part) where wantsMore {
                    last = line
                    if !ControlError.isMessage(line) { wantsMore = await consume(line) }
                }
                return wantsMore
            }
        } catch {
            guard wantsMore else { return }
            try throwIfNotSent(error)
            guard follow else { throw Self.failure(error) }
            throw .unavailable(
                "the agent ended the stream",
                remedy: "run the command again once the agent is running")
        }
        guard response.isSuccess else {
            throw ControlError(status: response.status, octets: response.body)
        }
        if ControlError.isMessage(last) { throw ControlError(lostEvents: last) }
    }

    private func request<Answer>(_ call: ControlCall<Answer>, deadline: Duration) -> HTTPRequest {
        var request = HTTPRequest(
            call.body == nil ? .get : .post, "http://localhost\(call.target)", body: call.body,
            deadline: deadline, maximumResponseOctets: Self.maximumAnswerOctets, unixSocket: path)
        // A name in the path may be "." or "..", which the agent has to see.
        request.keepsDotSegments = true
        guard call.body != nil else { return request }
        request.headers = [("Content-Type", call.bodyType)]
        if let login = LoginNumber.ofThisProcess {
            request.headers.append((LoginNumber.header, "\(login)"))
        }
        return request
    }

    /// A client that trusts no CA, since reading the system's takes longer than a request.
    private static func makeHTTPClient() throws(HTTPError) -> HTTPClient {
        var settings = HTTPClient.Settings()
        settings.trust.includesSystemRoots = false
        return try HTTPClient(settings)
    }
}

// MARK: - Failures

extension ControlClient {
    private var overloaded: ControlError {
        .unavailable("the agent at \(path) is overloaded", remedy: "try again")
    }

    /// Connects to the socket, and returns a descriptor that the caller closes. Throws `noAgent`,
    /// `notPermitted`, or `unavailable` if too many connections wait for the agent already.
    private func connect() throws(ControlError) -> Int32 {
        let connection = pipam_unix_try_connect(path)
        guard connection < 0 else { return connection }
        switch -connection {
        case ENOENT, ENOTDIR, ECONNREFUSED:
            throw .noAgent(
                "no agent listens at \(path)",
                remedy: "start it (systemctl start pipam), or name its socket with --socket")
        case EACCES, EPERM:
            throw .notPermitted(
                "no permission to use \(path)",
                remedy: "run this as root, or add the user to the socket's group")
        case EAGAIN:
            throw overloaded
        default:
            throw .broken(
                "\(path): \(String(cString: strerror(-connection)))",
                remedy: "give the path of the agent's socket")
        }
    }

    /// Throws the cause if the request has not reached the agent, and so has changed nothing.
    private func throwIfNotSent(_ error: HTTPError) throws(ControlError) {
        switch error {
        case .invalidRequest: throw Self.failure(error)
        case .unreachable:
            // `HTTPError` has no error number, so a second attempt finds the cause.
            close(try connect())
            throw overloaded
        default: return
        }
    }

    private static func failure(_ error: HTTPError) -> ControlError {
        .broken(reason(error), remedy: "see the agent's log: journalctl -u pipam")
    }

    private static func reason(_ error: HTTPError) -> String {
        switch error {
        case .timedOut(_, let deadline): "no answer within \(deadline)"
        case .tooLarge(_, let limit): "the agent's response is longer than \(limit) bytes"
        case .broken(_, HTTPError.closedEarly, _):
            "the agent closed the connection before it responded"
        case .broken(_, HTTPError.notHTTP, _): "the program at this socket is not a pipam agent"
        case .broken(_, let reason, _): "the connection to the agent broke: \(reason)"
        default: error.cause
        }
    }
}

/// Splits a stream into lines.
private struct LineBuffer {
    /// A longer line is returned in pieces.
    private static let maximumOctets = 64 << 10

    private var rest: [UInt8] = []

    /// The lines that are complete now, each with its end.
    mutating func append(_ part: [UInt8]) -> [[UInt8]] {
        rest += part
        var lines: [[UInt8]] = []
        var start = rest.startIndex
        while let end = rest[start...].firstIndex(of: UInt8(ascii: "\n")) {
            lines.append(Array(rest[start...end]))
            start = end + 1
        }
        rest.removeFirst(start)
        if rest.count > Self.maximumOctets {
            lines.append(rest)
            rest = []
        }
        return lines
    }
}
