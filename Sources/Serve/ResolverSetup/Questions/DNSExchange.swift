import Glibc
import Sockets
import Synchronization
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

    /// Sends all queries and returns their results in the same order. It blocks a thread of its
    /// own.
    ///
    /// - Parameter timeout: counts for each query from when it is first sent. A server that has
    ///   answered none by then gets no further ones.
    /// - Parameter pace: `nil` for servers without a rate limit, such as the agents.
    /// - Parameter deadline: when to give up on all that is open, sent or not.
    static func ask(
        _ questions: [(server: NameServerEndpoint, question: DNSQuestion)],
        timeout: Duration = timeout, pace: QueryPace? = .shared,
        deadline: ContinuousClock.Instant? = nil
    ) async -> [Outcome] {
        let isCancelled = Atomic(false)
        return await withTaskCancellationHandler {
            do throws(OwnThreadError) {
                return try await OwnThread.run("pipam-asking") {
                    let inquiries = questions.map {
                        Inquiry($0.question, to: $0.server, timeout: timeout, pace: pace)
                    }
                    while inquiries.contains(where: \.isOpen),
                        !isCancelled.load(ordering: .relaxed),
                        deadline.map({ .now < $0 }) ?? true
                    {
                        exchange(inquiries.filter(\.isOpen), until: deadline)
                        endOverdue(among: inquiries)
                    }
                    return inquiries.map { $0.outcome ?? .silence }
                }
            } catch {
                return questions.map { _ in .unreachable("cannot start a thread: \(error.reason)") }
            }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
    }

    /// Sends what is due, and waits for an answer or until more is due.
    private static func exchange(_ inquiries: [Inquiry], until deadline: ContinuousClock.Instant?) {
        let times = inquiries.map { $0.sendIfDue() } + [deadline].compactMap(\.self)
        guard let next = times.min(), inquiries.allSatisfy(\.isOpen) else { return }
        var entries = inquiries.map { pollfd(fd: $0.descriptor, events: Int16(POLLIN), revents: 0) }
        let left = max(.zero, next - .now) / .milliseconds(1)
        poll(&entries, nfds_t(entries.count), Int32(left.rounded(.up)))
        for (inquiry, entry) in zip(inquiries, entries) where entry.revents != 0 {
            inquiry.receive()
        }
    }

    /// Ends the queries that timed out. If their server has answered nothing, ends its other open
    /// queries too.
    private static func endOverdue(among inquiries: [Inquiry]) {
        let overdue = inquiries.filter(\.isOverdue)
        let answering = inquiries.filter { $0.outcome?.reply != nil }.map(\.server)
        let silent = Set(overdue.map(\.server)).subtracting(answering)
        for inquiry in overdue + inquiries.filter({ $0.isOpen && silent.contains($0.server) }) {
            inquiry.outcome = .silence
        }
    }
}

/// One query that waits for its answer. It has a socket of its own, which receives from its server
/// only.
private final class Inquiry {
    /// When a query is repeated, since the datagram may have been lost.
    private static let repetition = Duration.milliseconds(1500)

    var outcome: DNSExchange.Outcome?
    let server: NameServerEndpoint
    let descriptor: Int32
    private let id = UInt16.random(in: .min ... .max)
    private let message: [UInt8]
    private let timeout: Duration
    private let pace: QueryPace?
    /// When to send it next, if the pace allows.
    private var due = ContinuousClock.now
    /// When to stop waiting; `nil` until it is sent.
    private var end: ContinuousClock.Instant?

    /// Whether the query has no result yet.
    var isOpen: Bool { outcome == nil }
    var isOverdue: Bool { isOpen && end.map { $0 <= .now } == true }

    init(
        _ question: DNSQuestion, to server: NameServerEndpoint, timeout: Duration, pace: QueryPace?
    ) {
        self.server = server
        self.timeout = timeout
        self.pace = pace
        message = question.message(id: id) ?? []
        let address = KernelAddress.numeric(server.address, port: server.port)
        guard let socket = address?.connectedSocket() else {
            descriptor = -1
            outcome = .unreachable(String(cString: strerror(errno)))
            return
        }
        descriptor = socket
        if message.isEmpty { outcome = .unreachable("\(question.name) is not a name") }
    }

    deinit { if descriptor >= 0 { close(descriptor) } }

    /// Sends or retransmits the query if it is due and the rate limit allows. Returns the time of
    /// the next attempt or of the timeout, whichever is earlier.
    func sendIfDue() -> ContinuousClock.Instant {
        let now = ContinuousClock.now
        if due <= now {
            if let later = pace?.postponement(ofQueryTo: server, at: now) {
                return min(later, end ?? later)
            }
            send()
            due = now + Self.repetition
            end = end ?? now + timeout
        }
        return min(due, end ?? due)
    }

    private func send() {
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

    /// Ends the query with the socket error in `errno`, unless that is transient.
    private func fail() {
        switch errno {
        case ECONNREFUSED: outcome = .closed
        case EAGAIN, EINTR: return
        default: outcome = .unreachable(String(cString: strerror(errno)))
        }
        pace?.forget(server)
    }
}
