import Glibc
import Sockets
import Threads

/// Sends queries to several name servers at the same time, over UDP.
enum DNSExchange {
    /// The result of a query.
    enum Outcome: Hashable, Sendable {
        case reply(DNSReply)
        /// No answer came in time.
        case silence
        /// Nobody listens at that port.
        case closed
        /// There is no route to the server; the text is the system's.
        case unreachable(String)

        /// The server's answer, if there was one.
        var reply: DNSReply? {
            guard case .reply(let reply) = self else { return nil }
            return reply
        }
    }

    /// How long an answer may take: long enough for a resolver to report that it got none itself.
    static let timeout = Duration.seconds(5)
    /// When a query is repeated, since the datagram may have been lost.
    private static let repetition = Duration.milliseconds(1500)

    /// Sends all queries and returns their results in the same order. It blocks a thread of its
    /// own, as `AgentConnection` does.
    static func ask(
        _ questions: [(server: NameServerEndpoint, question: DNSQuestion)],
        timeout: Duration = timeout
    ) async -> [Outcome] {
        guard !Task.isCancelled else { return questions.map { _ in .silence } }
        do throws(OwnThreadError) {
            return try await OwnThread.run("pipam-asking") {
                let inquiries = questions.map { Inquiry($0.question, to: $0.server) }
                wait(for: inquiries, until: .now + timeout)
                return inquiries.map { $0.outcome ?? .silence }
            }
        } catch {
            return questions.map { _ in .unreachable("cannot start a thread: \(error.reason)") }
        }
    }

    private static func wait(for inquiries: [Inquiry], until end: ContinuousClock.Instant) {
        var next = ContinuousClock.now + repetition
        while true {
            let open = inquiries.filter { $0.outcome == nil }
            let now = ContinuousClock.now
            guard !open.isEmpty, now < end else { return }
            if now >= next {
                open.forEach { $0.send() }
                next = now + repetition
            }
            var entries = open.map { pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0) }
            let left = (min(next, end) - now) / .milliseconds(1)
            poll(&entries, nfds_t(entries.count), Int32(left.rounded(.up)))
            for (inquiry, entry) in zip(open, entries) where entry.revents != 0 {
                inquiry.receive()
            }
        }
    }
}

/// One query that waits for its answer. It has a socket of its own, which receives from its server
/// only.
private final class Inquiry {
    private(set) var outcome: DNSExchange.Outcome?
    let descriptor: Int32
    private let id = UInt16.random(in: .min ... .max)
    private let message: [UInt8]

    init(_ question: DNSQuestion, to server: NameServerEndpoint) {
        message = question.message(id: id) ?? []
        let address = KernelAddress.numeric(server.address, port: server.port)
        guard let socket = address?.connectedSocket() else {
            descriptor = -1
            outcome = .unreachable(String(cString: strerror(errno)))
            return
        }
        descriptor = socket
        if message.isEmpty { outcome = .unreachable("\(question.name) is not a name") }
        send()
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    func send() {
        guard outcome == nil else { return }
        let sent = message.withUnsafeBytes {
            Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
        }
        if sent < 0 { fail() }
    }

    func receive() {
        var isThere = true
        let octets = [UInt8](unsafeUninitializedCapacity: Self.maximumOctets) { room, count in
            let received = recv(descriptor, room.baseAddress, room.count, 0)
            isThere = received >= 0
            count = max(0, received)
        }
        guard isThere else { return fail() }
        // A datagram that does not answer the query is ignored.
        if let reply = DNSReply(octets, id: id) { outcome = .reply(reply) }
    }

    /// The longest answer that is read; the query asks for shorter ones.
    private static let maximumOctets = 4096

    private func fail() {
        switch errno {
        case ECONNREFUSED: outcome = .closed
        case EAGAIN, EINTR: break
        default: outcome = .unreachable(String(cString: strerror(errno)))
        }
    }
}
