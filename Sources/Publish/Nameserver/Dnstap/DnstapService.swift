import Glibc
import NameserverOptions
import Threads

/// Sends queries and answers to the reader of a unix socket, on a thread of its own: workers leave
/// them in their buffers and never wait.
final class DnstapService: Sendable {
    let hub: DnstapHub
    let wakeup: DnstapWakeup
    private let thread: OwnThread
    private let stopMark: StopMark

    init(_ hub: DnstapHub, answers: AnswerSettings) throws(NameserverError) {
        let wakeup = try DnstapWakeup()
        let stopMark = StopMark()
        let encoder = DnstapEncoder(hub.settings, answers: answers)
        do {
            thread = try OwnThread("pipam-dnstap") {
                DnstapWriter(hub: hub, wakeup: wakeup, encoder: encoder, stopMark: stopMark).run()
            }
        } catch {
            throw .workerFailed(reason: "no thread for dnstap: \(error.reason)")
        }
        self.hub = hub
        self.wakeup = wakeup
        self.stopMark = stopMark
    }

    /// Sends what is in the buffers, ends the stream and then the thread. It takes two seconds at
    /// most, whatever the reader does. The workers must have ended before.
    func stop() {
        stopMark.set()
        wakeup.wake()
        thread.join()
    }
}

/// The loop of the dnstap thread: connects to the reader and sends it frames.
///
///     nobody reads ──> connected ──> agreed on the content ──> frames ──> STOP, FINISH
///          ^               │                   │                 │
///          └───────────────┴───────────────────┴─────────────────┘ after a second
private struct DnstapWriter: Sendable {
    typealias Deadline = ContinuousClock.Instant

    /// How often a connection is tried: nothing reports when a socket appears.
    private static let retryInterval = Duration.seconds(1)
    /// The time limit for the Frame Streams handshake.
    private static let greetingTimeout = Duration.seconds(5)
    /// A reader that reads nothing for so long loses the connection.
    private static let stallTimeout = Duration.seconds(30)
    /// The time limit at shutdown for sending the remaining frames and receiving FINISH.
    private static let farewellTimeout = Duration.seconds(1)
    /// Frames are gathered up to about so many octets for one system call.
    private static let batchOctets = 1 << 16

    let hub: DnstapHub
    let wakeup: DnstapWakeup
    let encoder: DnstapEncoder
    let stopMark: StopMark

    func run() {
        while !stopMark.isSet {
            do throws(DnstapProblem) {
                let socket = try DnstapSocket(path: hub.settings.socketPath)
                try serve(socket)
            } catch {
                hub.setOpen(problem: error.description)
                discard()
                pause()
            }
        }
    }

    /// Waits until it is time to look for a reader again, or to end.
    private func pause() {
        let deadline = ContinuousClock.now + Self.retryInterval
        while !stopMark.isSet, deadline > .now { _ = wakeup.wait(until: deadline) }
    }

    /// Empties the workers' buffers and counts the messages as lost, so that the next reader does
    /// not get those of a failed connection.
    private func discard() {
        var lost = 0
        let buffers = hub.buffers
        while let frames = nextFrames(of: buffers) { lost += frames.count }
        hub.countLost(lost)
    }

    /// Serves one reader until it disconnects or the service ends.
    private func serve(_ socket: borrowing DnstapSocket) throws(DnstapProblem) {
        let greeting = ContinuousClock.now + Self.greetingTimeout
        try send(FrameStream.control(.ready), over: socket, until: greeting)
        try expect(.accept, from: socket, until: greeting)
        try send(FrameStream.control(.start), over: socket, until: greeting)
        hub.setOpen()
        while !stopMark.isSet {
            if try !send(socket, until: .now + Self.stallTimeout) {
                try rest(socket)
            }
        }
        try end(socket)
    }

    /// Waits until there is something to send. A reader that sends anything ends the stream: the
    /// protocol has nothing for it to send before the end.
    private func rest(_ socket: borrowing DnstapSocket) throws(DnstapProblem) {
        let buffers = hub.buffers
        let events = wakeup.wait(for: POLLIN, on: socket.descriptor) {
            buffers.allSatisfy(\.isEmpty) && !stopMark.isSet
        }
        if events != 0 { throw .ended }
    }

    /// Sends the remaining frames and STOP, and waits for the reader's FINISH.
    private func end(_ socket: borrowing DnstapSocket) throws(DnstapProblem) {
        let deadline = ContinuousClock.now + Self.farewellTimeout
        while try send(socket, until: deadline) {}
        try send(FrameStream.control(.stop), over: socket, until: deadline)
        try expect(.finish, from: socket, until: deadline)
        hub.setOpen(problem: "the name server ended")
    }

    /// Sends one batch of frames from the workers' buffers; `false` if these are empty.
    private func send(
        _ socket: borrowing DnstapSocket, until deadline: Deadline
    ) throws(DnstapProblem) -> Bool {
        var octets: [UInt8] = []
        var ends: [Int] = []
        let buffers = hub.buffers
        while octets.count < Self.batchOctets, let frames = nextFrames(of: buffers) {
            for frame in frames {
                FrameStream.append(frame, to: &octets)
                ends.append(octets.count)
            }
        }
        guard !octets.isEmpty else { return false }
        var sent = 0
        defer {
            let written = ends.count { $0 <= sent }
            hub.countWritten(written)
            hub.countLost(ends.count - written)
        }
        try send(octets, over: socket, until: deadline, sent: &sent)
        return true
    }

    /// Frames about one query of each worker, so that a slow reader hears of all workers alike;
    /// `nil` if no buffer has any.
    private func nextFrames(of buffers: [DnstapBuffer]) -> [[UInt8]]? {
        var frames: [[UInt8]] = []
        let drained = buffers.count { buffer in buffer.drain { frames += encoder.frames($0) } }
        return drained > 0 ? frames : nil
    }
}

extension DnstapWriter {
    private func send(
        _ octets: [UInt8], over socket: borrowing DnstapSocket, until deadline: Deadline
    ) throws(DnstapProblem) {
        var sent = 0
        try send(octets, over: socket, until: deadline, sent: &sent)
    }

    /// Sends all octets, as fast as the reader accepts them, and counts them in `sent`. Once the
    /// service is stopping, it waits no longer than `farewellTimeout`.
    private func send(
        _ octets: [UInt8], over socket: borrowing DnstapSocket, until deadline: Deadline,
        sent: inout Int
    ) throws(DnstapProblem) {
        var deadline = deadline
        while true {
            sent += try socket.send(octets[sent...])
            guard sent < octets.count else { return }
            if stopMark.isSet { deadline = min(deadline, .now + Self.farewellTimeout) }
            if deadline <= .now { throw .stalled }
            _ = wakeup.wait(for: POLLOUT, on: socket.descriptor, until: deadline)
        }
    }

    /// Waits for a control frame, which comes alone.
    private func expect(
        _ wanted: FrameStream.Control, from socket: borrowing DnstapSocket,
        until deadline: Deadline
    ) throws(DnstapProblem) {
        var octets: [UInt8] = []
        var deadline = deadline
        while true {
            octets += try socket.receive(atMost: FrameStream.maximumControlOctets + 8)
            switch FrameStream.read(octets) {
            case .control(wanted, octets: octets.count): return
            case .control, .malformed: throw .foreign
            case .incomplete: break
            }
            if stopMark.isSet { deadline = min(deadline, .now + Self.farewellTimeout) }
            if deadline <= .now { throw .stalled }
            _ = wakeup.wait(for: POLLIN, on: socket.descriptor, until: deadline)
        }
    }
}

/// Why the connection to the dnstap reader failed.
enum DnstapProblem: Error, CustomStringConvertible {
    case unreachable(path: String, errno: Int32)
    /// The connection failed.
    case broken(errno: Int32)
    /// The reader closed it.
    case ended
    /// What reads there does not speak Frame Streams, or wants no dnstap.
    case foreign
    case stalled

    var description: String {
        switch self {
        case .unreachable(let path, let errno): "\(path): \(String(cString: strerror(errno)))"
        case .broken(let errno): "the connection failed: \(String(cString: strerror(errno)))"
        case .ended: "the reader closed the connection"
        case .foreign: "the reader does not accept dnstap over Frame Streams"
        case .stalled: "the reader took too long"
        }
    }
}
