import CSystemCalls
import Glibc
import Threads

/// A connection to the agent's socket for one request. It blocks a thread of its own, since an
/// agent in the same process may need Swift's few threads to answer.
final class AgentConnection: Sendable {
    /// How much is read at once: about as much as a socket buffers.
    private static let portionOctets = 256 << 10

    private let descriptor: Int32
    private let deadline: Duration
    private let end: ContinuousClock.Instant

    /// Connects. Throws `noAgent`, `notPermitted`, or `unavailable` if too many connections wait
    /// for the agent already.
    ///
    /// - Parameter deadline: for the whole exchange.
    init(_ path: String, deadline: Duration) throws(ControlError) {
        descriptor = try Self.connect(path)
        self.deadline = deadline
        end = .now + deadline
    }

    deinit { close(descriptor) }

    /// The id of the process that listens; `nil` if it is in a namespace that this one cannot see.
    var listener: Int32? {
        var peer = pipam_unix_peer()
        return pipam_unix_peer(descriptor, &peer) == 0 && peer.process > 0 ? peer.process : nil
    }

    private static func connect(_ path: String) throws(ControlError) -> Int32 {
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
            throw .unavailable(
                "the agent at \(path) is overloaded", remedy: "try again")
        default:
            throw .broken(
                "\(path): \(String(cString: strerror(-connection)))",
                remedy: "give the path of the agent's socket")
        }
    }

    // MARK: For tasks

    /// Sends a request and returns the whole answer.
    func answer(
        to request: [UInt8], maximumOctets: Int
    ) async throws(BrokenExchange) -> (status: Int, body: [UInt8]) {
        try await onThread { connection throws(BrokenExchange) in
            try connection.sendNow(request)
            var answer = HTTPAnswer()
            var body: [UInt8] = []
            while !answer.isComplete {
                body += try connection.receiveNow(&answer)
                guard body.count <= maximumOctets else {
                    throw BrokenExchange(
                        "the agent's response is longer than \(maximumOctets) bytes")
                }
            }
            return (answer.status, body)
        }
    }

    /// Sends a request; `receive` then returns the answer.
    func send(_ request: [UInt8]) async throws(BrokenExchange) {
        try await onThread { connection throws(BrokenExchange) in try connection.sendNow(request) }
    }

    /// Waits for more of an answer, and returns its part of the body, which may be empty.
    func receive(_ answer: inout HTTPAnswer) async throws(BrokenExchange) -> [UInt8] {
        let before = answer
        let (after, body) = try await onThread { connection throws(BrokenExchange) in
            var answer = before
            let body = try connection.receiveNow(&answer)
            return (answer, body)
        }
        answer = after
        return body
    }

    /// Runs a blocking call on a new thread. Cancelling the task ends the call early.
    private func onThread<Value: Sendable>(
        _ body: @escaping @Sendable (AgentConnection) throws(BrokenExchange) -> Value
    ) async throws(BrokenExchange) -> Value {
        let result: Result<Value, BrokenExchange> = await withTaskCancellationHandler {
            do throws(OwnThreadError) {
                return try await OwnThread.run("pipamctl") {
                    Result { () throws(BrokenExchange) in try body(self) }
                }
            } catch {
                return .failure(BrokenExchange("cannot start a thread: \(error.reason)"))
            }
        } onCancel: {
            // This wakes a call that waits for the socket.
            shutdown(descriptor, Int32(SHUT_RDWR))
        }
        return try result.get()
    }

    // MARK: Blocking calls

    /// Sends a request. Stops if the agent answers before the end, since it then refuses the rest.
    private func sendNow(_ octets: [UInt8]) throws(BrokenExchange) {
        var rest = octets[...]
        while !rest.isEmpty, try wait(for: POLLIN | POLLOUT) & POLLIN == 0 {
            let count = rest.withUnsafeBytes {
                Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            if count >= 0 {
                rest = rest.dropFirst(count)
            } else if errno != EAGAIN, errno != EINTR {
                // An answer that the agent sent before it closed the connection can still be read.
                return
            }
        }
    }

    private func receiveNow(_ answer: inout HTTPAnswer) throws(BrokenExchange) -> [UInt8] {
        while true {
            _ = try wait(for: POLLIN)
            var failure: Int32 = 0
            let octets = [UInt8](unsafeUninitializedCapacity: Self.portionOctets) { room, count in
                let received = recv(descriptor, room.baseAddress, room.count, 0)
                if received < 0 { failure = errno }
                count = max(0, received)
            }
            if failure == EAGAIN || failure == EINTR { continue }
            guard failure == 0 else {
                throw BrokenExchange(
                    "the connection to the agent broke: \(String(cString: strerror(failure)))")
            }
            guard !octets.isEmpty else {
                try answer.end()
                return []
            }
            return try answer.body(in: octets)
        }
    }

    /// Waits, and returns what the socket is ready for; its end counts as something to read.
    private func wait(for events: Int32) throws(BrokenExchange) -> Int32 {
        while true {
            let left = end - .now
            guard left > .zero else { throw BrokenExchange("no answer within \(deadline)") }
            var entry = pollfd(fd: descriptor, events: Int16(events), revents: 0)
            let milliseconds = min((left / .milliseconds(1)).rounded(.up), Double(Int32.max))
            guard poll(&entry, 1, Int32(milliseconds)) > 0 else { continue }
            let ready = Int32(entry.revents)
            return ready & (POLLHUP | POLLERR) == 0 ? ready : ready | POLLIN
        }
    }
}
