import CSystemCalls
import Glibc

/// Sends the observer's frames to its clients. Queues hold only topics, and a frame is built when
/// the client can receive it. So a slow client gets fewer frames and costs no memory.
final class FrameServer {
    /// What a frame is about.
    enum Topic: Hashable {
        case begin, locations, zones, links, complete, heartbeat, listening, arpSightings,
            scanResult
        case sdnLayout, sdnEntries, routerAdvertisements, routerLinks
        case guest(UInt32)
        case remoteGuest(UInt32)
    }

    /// The most clients: room for the agent, and for people who inspect the stream.
    private static let maximumClients = 8

    private let path: String
    private let listener: Int32
    private var clients: [Client] = []
    /// Whether the initial state has been read and can be sent. Until then, clients get only
    /// heartbeats.
    var hasInitialState = false
    /// The VMs to listen to, as a client last named them. They stay when it goes, so that nothing
    /// is missed while the agent restarts.
    private(set) var capturedVMs: Set<UInt32> = []
    /// Newly received instructions for address checks on VMs' ports, by VMID; `nil` once consumed.
    var portChecks: [UInt32: PortChecks]?
    /// What to do on the bridges, as a client last requested it.
    private(set) var bridgeRequest = BridgeRequest()

    /// Listens on a unix socket at the path. Throws if it cannot be opened.
    init(path: String) throws(HostNetworkError) {
        self.path = path
        // A socket may be left over from an earlier run; nobody else makes files there.
        unlink(path)
        listener = pipam_unix_bind(path)
        guard listener >= 0 else { throw .failed("bind \(path)", listener) }
        // The group is the agent's. No client can connect before the mode is right.
        guard chmod(path, 0o660) == 0, listen(listener, 8) == 0,
            fcntl(listener, F_SETFL, O_NONBLOCK) == 0
        else {
            let code = errno
            close(listener)
            throw .failed("listen at \(path)", code)
        }
    }

    deinit {
        close(listener)
        unlink(path)
    }

    var isAskedForRemoteGuests: Bool { clients.contains(where: \.wantsRemoteGuests) }

    /// Whether a client asked for guests' addresses from the neighbour table.
    var isAskedForNeighbours: Bool { clients.contains(where: \.wantsNeighbours) }

    /// Queues a topic that has changed, for all clients.
    func enqueue(_ topic: Topic) {
        for client in clients where client.hasQueuedInitialState || topic == .heartbeat {
            client.add(topic)
        }
    }

    /// Queues a guest of another host, for the clients that asked for these.
    func enqueue(ofOther vmid: UInt32) {
        for client in clients where client.hasQueuedRemoteGuests { client.add(.remoteGuest(vmid)) }
    }

    // MARK: Waiting and writing

    /// Waits until a client can be served, another descriptor has something to read, or the instant
    /// has come, but no longer than a minute.
    ///
    /// - Parameter others: descriptors; negative ones are ignored.
    ///
    /// Returns those of `others` that have something to read.
    func wait(until instant: ContinuousClock.Instant, orFor others: [Int32]) -> Set<Int32> {
        var waits = (others + [listener]).map {
            pollfd(fd: $0, events: Int16(POLLIN), revents: 0)
        }
        waits += clients.map { client in
            let events = client.hasDataToSend ? POLLIN | POLLOUT : POLLIN
            return pollfd(fd: client.descriptor, events: Int16(events), revents: 0)
        }
        // Rounded up, since a thread that wakes too early has to wake twice.
        let milliseconds = (max(.zero, instant - .now) / .milliseconds(1)).rounded(.up)
        guard poll(&waits, nfds_t(waits.count), Int32(min(milliseconds, 60_000))) > 0 else {
            return []
        }
        for (client, wait) in zip(clients, waits.dropFirst(others.count + 1)) {
            if wait.revents & Int16(POLLIN | POLLHUP | POLLERR) != 0 { client.readRequests() }
            if let named = client.capturedVMs.take() { capturedVMs = named }
            if let named = client.portChecks.take() { portChecks = named }
            if let request = client.bridgeRequest.take() { bridgeRequest = request }
        }
        if waits[others.count].revents != 0 { accept() }
        return Set(waits.prefix(others.count).filter { $0.revents != 0 }.map(\.fd))
    }

    private func accept() {
        let socket = Glibc.accept(listener, nil, nil)
        guard socket >= 0 else { return }
        let client = Client(socket)
        guard fcntl(socket, F_SETFL, O_NONBLOCK) == 0 else { return }
        clients.removeAll(where: \.isClosed)
        // Drop the oldest client: somebody is waiting for the newest.
        if clients.count >= Self.maximumClients { clients.removeFirst() }
        clients.append(client)
        if !hasInitialState { client.add(.heartbeat) }
    }

    /// Writes as much as the clients take.
    ///
    /// - Parameter guests: the VMIDs of this host's guests, for new clients.
    /// - Parameter others: those of other hosts, for clients that asked; `nil` before they were
    ///   read.
    /// - Parameter frame: makes a topic's frame; `nil` if there is nothing to send any more.
    func serve(
        guests: () -> [UInt32], others: () -> [UInt32]?, _ frame: (Topic) -> HostFrame?
    ) {
        for client in clients {
            if hasInitialState, !client.hasQueuedInitialState { client.queueInitialState(guests()) }
            if client.hasQueuedInitialState, client.wantsRemoteGuests,
                !client.hasQueuedRemoteGuests, let others = others()
            {
                client.queueRemoteGuests(others)
            }
            client.write(frame)
        }
        clients.removeAll(where: \.isClosed)
    }
}

private final class Client {
    let descriptor: Int32
    var isClosed = false
    private(set) var hasQueuedInitialState = false
    private(set) var wantsRemoteGuests = false
    private(set) var hasQueuedRemoteGuests = false
    /// The client asked for guests' addresses from the neighbour table.
    private(set) var wantsNeighbours = false
    /// The newly received list of VMs whose traffic to listen to; `nil` once consumed.
    var capturedVMs: Set<UInt32>?
    var portChecks: [UInt32: PortChecks]?
    var bridgeRequest: BridgeRequest?
    /// Whether the client has ever sent a list of VMs to listen to.
    private var hasSentVMList = false
    private var hasSentBridgeRequest = false
    /// The bytes of a request that has not fully arrived.
    private var request: [UInt8] = []
    /// The sequence number of the next frame.
    private var number: UInt32 = 0
    /// What has to be sent, in this order, without duplicates.
    private var topics: ArraySlice<FrameServer.Topic> = []
    private var queuedTopics: Set<FrameServer.Topic> = []
    /// The frame that is being written.
    private var octets: ArraySlice<UInt8> = []

    init(_ descriptor: Int32) { self.descriptor = descriptor }

    deinit { close(descriptor) }

    var hasDataToSend: Bool { !topics.isEmpty || !octets.isEmpty }

    func queueInitialState(_ guests: [UInt32]) {
        hasQueuedInitialState = true
        topics = [.begin, .heartbeat, .locations, .zones, .sdnLayout, .sdnEntries, .links]
        topics += guests.map { .guest($0) } + [.complete] + (hasSentVMList ? [.listening] : [])
        if hasSentBridgeRequest { topics.append(.routerLinks) }
        queuedTopics = Set(topics)
    }

    func queueRemoteGuests(_ guests: [UInt32]) {
        hasQueuedRemoteGuests = true
        for vmid in guests { add(.remoteGuest(vmid)) }
    }

    /// Reads requests. Anything else ends the connection.
    func readRequests() {
        var buffer = [UInt8](repeating: 0, count: 4_096)
        let count = read(descriptor, &buffer, buffer.count)
        isClosed = isClosed || count <= 0
        request += buffer.prefix(max(0, count))
        while let first = request.first, !isClosed {
            var length = 1
            switch HostRequest(rawValue: first) {
            case .remoteGuests: wantsRemoteGuests = true
            case .neighbours: wantsNeighbours = true
            case .listen:
                guard let count = request[...].u32(at: 1).map(Int.init) else { return }
                isClosed = count > HostRequest.maximumCapturedVMs
                length = 5 + 4 * count
                guard !isClosed, request.count >= length else { return }
                capturedVMs = Set((0..<count).compactMap { request[...].u32(at: 5 + 4 * $0) })
                hasSentVMList = true
                if hasQueuedInitialState { add(.listening) }
            case .portChecks, .bridges:
                guard let octets = request[...].u32(at: 1).map(Int.init) else { return }
                isClosed = !(HostFrame.headerOctets...HostFrame.maximumOctets).contains(octets)
                length = 1 + octets
                guard !isClosed, request.count >= length else { return }
                var reader = FrameReader(request[(1 + HostFrame.headerOctets)..<length])
                if first == HostRequest.portChecks.rawValue {
                    portChecks = try? reader.portChecks()
                    isClosed = portChecks == nil
                } else {
                    bridgeRequest = try? reader.bridgeRequest()
                    isClosed = bridgeRequest == nil
                    if hasQueuedInitialState, !hasSentBridgeRequest { add(.routerLinks) }
                    hasSentBridgeRequest = true
                }
            case nil: isClosed = true
            }
            request.removeFirst(length)
        }
    }

    func add(_ topic: FrameServer.Topic) {
        if queuedTopics.insert(topic).inserted { topics.append(topic) }
    }

    func write(_ frame: (FrameServer.Topic) -> HostFrame?) {
        while !isClosed {
            if octets.isEmpty {
                guard let topic = topics.popFirst() else { return }
                queuedTopics.remove(topic)
                guard let frame = frame(topic) else { continue }
                octets = frame.encoded(number: number)[...]
                number &+= 1
            }
            let count = octets.withUnsafeBytes {
                send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL))
            }
            if count > 0 {
                octets = octets.dropFirst(count)
            } else if errno == EAGAIN {
                return
            } else if errno != EINTR {
                isClosed = true
            }
        }
    }
}
