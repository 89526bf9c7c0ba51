import CSystemCalls
import Glibc
import Synchronization
import Threads

/// A request from the agent to the observer. The raw value is its first byte on the socket.
package enum HostRequest: UInt8, Sendable {
    case remoteGuests = 1
    /// VMs' addresses from the host's neighbour table.
    case neighbours = 2
    /// Listen on the ports of these VMs, and of no others. A count and the VMIDs follow.
    case listen = 3
    /// Replace the `PortChecks`. A frame with them follows.
    case portChecks = 4
    /// Replace the `BridgeRequest`. A frame with the requests follows.
    case bridges = 5

    /// The most VMIDs in one request.
    static let maximumCapturedVMs = 100_000
    /// The most `AddressChangeCheck` and `LivenessCheckRequest` values, counted together, that the
    /// agent sends in one `portChecks` request. The limit keeps the request within one frame.
    static let maximumPortChecks = 10_000
}

/// Listens to the observer, on a thread of its own, and connects again whenever the stream breaks.
/// It ends with the last reference to it.
package final class ObserverConnection: Sendable {
    /// What the connection delivers: frames from the observer, or the end of its stream.
    package enum Event: Hashable, Sendable {
        /// Frames in the order they were sent. After `ended` they begin with the full state.
        case frames([HostFrame])
        /// The stream broke, or could not be opened. What was sent before may be out of date.
        case ended(reason: String)
    }

    /// How long the observer may be silent before it counts as hung.
    package static let timeout = Duration.seconds(30)
    private static let retryMilliseconds: Int32 = 1_000
    private static let readOctets = 256 << 10

    /// One end of a pipe. The thread polls the other one, and stops when this is closed. An
    /// octet tells it that `standingRequests` have changed.
    private let wakePipe: Int32
    private let standingRequests = StandingRequests()

    /// What the observer has to do on the ports of VMs, and on bridges.
    private final class StandingRequests: Sendable {
        struct Values: Equatable, Sendable {
            /// The VMs to listen to; `nil` before they are known.
            var vmids: Set<UInt32>?
            var portChecks: [UInt32: PortChecks] = [:]
            /// The request for the bridges; `nil` before they are known.
            var bridges: BridgeRequest?
        }

        let values = Mutex(Values())

        /// The requests for all that is known.
        var octets: [UInt8] {
            guard let standing = values.withLock({ $0.bridges }) else { return portOctets }
            var writer = FrameWriter(kind: HostRequest.bridges.rawValue, number: 0)
            writer.put(standing)
            return portOctets + [HostRequest.bridges.rawValue] + writer.finished
        }

        private var portOctets: [UInt8] {
            guard let all = values.withLock({ $0.vmids }) else { return [] }
            let vmids = all.sorted().prefix(HostRequest.maximumCapturedVMs)
            let numbers = [UInt32(vmids.count)] + vmids
            var room = HostRequest.maximumPortChecks
            let fitting = values.withLock { $0.portChecks }.filter { _, portChecks in
                room -= portChecks.count
                return room >= 0
            }
            var writer = FrameWriter(kind: HostRequest.portChecks.rawValue, number: 0)
            writer.put(fitting)
            return [HostRequest.listen.rawValue] + numbers.withUnsafeBytes(Array.init)
                + [HostRequest.portChecks.rawValue] + writer.finished
        }
    }

    /// Starts the thread that connects to the observer's socket at `path`.
    /// - Parameter requests: what is asked for besides this host and its guests.
    /// - Parameter consume: called on the thread, with one event after the other.
    package init(
        path: String, requests: [HostRequest] = [], _ consume: @escaping @Sendable (Event) -> Void
    ) throws(HostNetworkError) {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { throw .failed("pipe", errno) }
        let waitEnd = ends[0]
        let wakePipe = ends[1]
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        self.wakePipe = wakePipe
        do throws(OwnThreadError) {
            try OwnThread("pipam-host") { [standingRequests] in
                Self.run(path, requests, standingRequests, until: waitEnd, consume)
                close(waitEnd)
            }.detach()
        } catch {
            close(waitEnd)
            // The other end is closed with this object.
            throw .failed(call: "pthread_create", reason: error.reason)
        }
    }

    deinit { close(wakePipe) }

    /// Has the observer listen on the ports of these VMs, and of no others.
    package func listen(to vmids: Set<UInt32>) {
        updateRequests { $0.vmids = vmids }
    }

    /// Replaces what the observer has to find out on ports, keyed by VMID.
    package func setPortChecks(_ portChecks: [UInt32: PortChecks]) {
        updateRequests { $0.portChecks = portChecks }
    }

    /// Replaces the bridge request: which bridges to listen on for ARP, and what to scan.
    package func setBridgeRequest(_ new: BridgeRequest) {
        updateRequests { $0.bridges = new }
    }

    private func updateRequests(_ body: (inout StandingRequests.Values) -> Void) {
        let isNew: Bool = standingRequests.values.withLock { values in
            let former = values
            body(&values)
            return values != former
        }
        if isNew { _ = write(wakePipe, [UInt8(0)], 1) }
    }

    private static func run(
        _ path: String, _ requests: [HostRequest], _ standing: StandingRequests, until stop: Int32,
        _ consume: (Event) -> Void
    ) {
        repeat {
            guard let reason = listen(to: path, requests, standing, until: stop, consume) else {
                return
            }
            consume(.ended(reason: reason))
        } while !isStopped(stop, after: retryMilliseconds)
    }

    private static func isStopped(_ stop: Int32, after milliseconds: Int32) -> Bool {
        var wait = pollfd(fd: stop, events: Int16(POLLIN), revents: 0)
        var octets = [UInt8](repeating: 0, count: 256)
        return poll(&wait, 1, milliseconds) > 0 && read(stop, &octets, octets.count) <= 0
    }

    /// Sends the requests. Returns `false` if the observer does not accept them.
    private static func sendRequests(_ standing: StandingRequests, to socket: Int32) -> Bool {
        var rest = standing.octets[...]
        while !rest.isEmpty {
            var wait = pollfd(fd: socket, events: Int16(POLLOUT), revents: 0)
            guard poll(&wait, 1, Int32(timeout / .milliseconds(1))) > 0 else { return false }
            let count = rest.withUnsafeBytes {
                send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            guard count > 0 || errno == EAGAIN || errno == EINTR else { return false }
            rest = rest.dropFirst(max(0, count))
        }
        return true
    }

    /// Returns why the stream ended; `nil` if the thread has to stop.
    private static func listen(
        to path: String, _ requests: [HostRequest], _ standing: StandingRequests, until stop: Int32,
        _ consume: (Event) -> Void
    ) -> String? {
        let socket = pipam_unix_try_connect(path)
        guard socket >= 0 else { return String(cString: strerror(-socket)) }
        defer { close(socket) }
        // Nothing was written before, so the socket's buffer has room.
        for request in requests { _ = send(socket, [request.rawValue], 1, Int32(MSG_NOSIGNAL)) }
        guard sendRequests(standing, to: socket) else { return "it has ended" }
        var decoder = FrameDecoder()
        var buffer = [UInt8](repeating: 0, count: readOctets)
        while true {
            var waits = [
                pollfd(fd: stop, events: Int16(POLLIN), revents: 0),
                pollfd(fd: socket, events: Int16(POLLIN), revents: 0),
            ]
            let milliseconds = Int32(timeout / .milliseconds(1))
            guard poll(&waits, 2, milliseconds) > 0 else {
                return "it has been silent for \(timeout)"
            }
            if waits[0].revents != 0 {
                if isStopped(stop, after: 0) { return nil }
                guard sendRequests(standing, to: socket) else { return "it has ended" }
                continue
            }
            let count = read(socket, &buffer, buffer.count)
            if count < 0, errno == EAGAIN || errno == EINTR { continue }
            guard count > 0 else { return "it has ended" }
            decoder.append(buffer[..<count])
            do throws(FrameError) {
                var frames: [HostFrame] = []
                while let frame = try decoder.next() { frames.append(frame) }
                if !frames.isEmpty { consume(.frames(frames)) }
            } catch {
                return "\(error)"
            }
        }
    }
}
