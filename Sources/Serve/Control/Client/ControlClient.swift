/// Talks to a running agent over its control socket. It speaks HTTP/1.1 itself: loading a library
/// for all of HTTP and TLS would take longer than most requests.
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
            _ = try AgentConnection(path, deadline: readDeadline)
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
        try AgentConnection(path, deadline: readDeadline).listener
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
        let request = Self.request(call.target, body: call.body, type: call.bodyType)
        let connection = try AgentConnection(
            path, deadline: call.endpoint.isLong ? Self.actionDeadline : readDeadline)
        let (status, body): (Int, [UInt8])
        do {
            (status, body) = try await connection.answer(
                to: request, maximumOctets: Self.maximumAnswerOctets)
        } catch {
            guard call.endpoint.kind == .action else { throw Self.failure(error) }
            throw .unknownOutcome(
                "the agent did not answer (\(error)): the change may still take effect",
                remedy: "check the current state before you try again")
        }
        // Poor health is an answer too, with status 503.
        let isHealth = Answer.self == HealthAnswer.self && status == 503
        guard (200...299).contains(status) || isHealth && !ControlError.isMessage(body) else {
            throw ControlError(status: status, octets: body)
        }
        return body
    }

    /// Passes events to `consume` as they come, each as one line of JSON with its end.
    ///
    /// - Parameter from: the index of the first one; 0 for the oldest that the agent keeps.
    /// - Parameter follow: wait for further events, until the task is cancelled or `consume`
    ///   returns false.
    package func events(
        from: UInt64, follow: Bool, consume: ([UInt8]) async -> Bool
    ) async throws(ControlError) {
        let connection = try AgentConnection(
            path, deadline: follow ? Self.followDeadline : readDeadline)
        var answer = HTTPAnswer()
        var lines = LineBuffer()
        var last: [UInt8] = []
        var refusal: [UInt8] = []
        do {
            let call = StatusAPI.events(EventQuery(from: from, follows: follow))
            try await connection.send(Self.request(call.target, body: nil))
            while !answer.isComplete {
                let part = try await connection.receive(&answer)
                guard answer.isSuccess else {
                    refusal += part
                    continue
                }
                for line in lines.append(part) {
                    last = line
                    guard !ControlError.isMessage(line) else { continue }
                    guard await consume(line) else { return }
                }
            }
        } catch {
            guard follow else { throw Self.failure(error) }
            throw .unavailable(
                "the agent ended the stream",
                remedy: "run the command again once the agent is running")
        }
        guard answer.isSuccess else { throw ControlError(status: answer.status, octets: refusal) }
        if ControlError.isMessage(last) { throw ControlError(lostEvents: last) }
    }

    /// The request as HTTP (RFC 9112 section 3).
    private static func request(
        _ target: String, body: [UInt8]?, type: String = "application/json"
    ) -> [UInt8] {
        let method = body == nil ? "GET" : "POST"
        let head = "\(method) \(target) HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
        guard let body else { return Array((head + "\r\n").utf8) }
        let login = LoginNumber.ofThisProcess.map { "\(LoginNumber.header): \($0)\r\n" } ?? ""
        let fields = "\(login)Content-Type: \(type)\r\nContent-Length: \(body.count)\r\n\r\n"
        return Array((head + fields).utf8) + body
    }

    private static func failure(_ error: BrokenExchange) -> ControlError {
        .broken("\(error)", remedy: "see the agent's log: journalctl -u pipam")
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
