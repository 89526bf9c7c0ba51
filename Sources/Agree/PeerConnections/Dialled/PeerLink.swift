import Consensus
import NIOCore
import Synchronization

/// A thread-safe queue of the messages that wait to be sent to one peer.
final class SharedQueue: Sendable {
    /// How many octets are passed to a connection at a time.
    private static let batchOctets = 128 * 1024

    private let queue: Mutex<SendQueue>

    init(_ limits: PeerLimits) {
        queue = Mutex(
            SendQueue(maximumOctets: limits.queueOctets, maximumCount: limits.queueMessages))
    }

    /// Appends a message. `isFirst` says that the event loop has to be woken.
    func append(_ message: [UInt8], isHeartbeat: Bool) -> (SendQueue.Outcome, isFirst: Bool) {
        queue.withLock { queue in
            let outcome = queue.append(message, isHeartbeat: isHeartbeat)
            guard outcome.isQueued, !queue.isAwaited else { return (outcome, false) }
            queue.isAwaited = true
            return (outcome, true)
        }
    }

    /// Dequeues the next messages. Once none is left, `append` has to wake the event loop again.
    func dequeueBatch() -> [[UInt8]] {
        queue.withLock { queue in
            var batch: [[UInt8]] = []
            var octets = 0
            while octets < Self.batchOctets, let message = queue.popFirst() {
                octets += message.count
                batch.append(message)
            }
            if batch.isEmpty { queue.isAwaited = false }
            return batch
        }
    }

    /// Accepts messages from now on.
    func open() { queue.withLock { $0.isOpen = true } }

    /// Refuses messages from now on, removes those that wait, and returns how many there were.
    func close() -> Int {
        queue.withLock { queue in
            queue.isOpen = false
            queue.isAwaited = false
            return queue.clear()
        }
    }

    /// How many octets and messages wait.
    var size: (octets: Int, count: Int) { queue.withLock { ($0.octets, $0.count) } }
}

/// Keeps one connection to one peer for messages, and dials again whenever it is lost.
///
///     dialling ──> open ──> dialling ...      each address in turn
///        └──> waiting ──^                     after the last of them
///
/// While open, it may dial a second connection with newer certificates and then switch to it
/// without a gap.
final class PeerLink {
    let peer: Peer
    let queue: SharedQueue
    private unowned let hub: PeerHub
    private var current: DialledConnection?
    /// The connection being established, which replaces `current` once it is open.
    private var dialled: DialledConnection?
    private var isDialling = false
    private var isStopped = false
    /// Credentials changed while a connection with the old ones was being made.
    private var isOutdated = false
    /// The index in `peer.addresses` of the address to dial.
    private var address = 0
    private var backoff: Backoff
    private var generator = SystemRandomNumberGenerator()
    /// The timer for the next dial, after a backoff or when the connection reaches `redialAge`.
    private var timer: Scheduled<Void>?
    private var openedAt = NIODeadline.now()

    init(_ peer: Peer, hub: PeerHub, queue: SharedQueue) {
        self.peer = peer
        self.hub = hub
        self.queue = queue
        let limits = hub.settings.limits
        backoff = Backoff(
            shortestNanoseconds: limits.shortestBackoff.amount.nanoseconds,
            longestNanoseconds: limits.longestBackoff.amount.nanoseconds)
    }

    /// Whether messages can be sent.
    var isOpen: Bool { current != nil }

    /// Closes the connections for good, and drops what waits.
    func stop() {
        isStopped = true
        timer?.cancel()
        let lost = queue.close()
        hub.log.count { $0.droppedMessages += lost }
        current?.retire()
        dialled?.retire()
        current = nil
        dialled = nil
    }

    /// Switches to a connection with the present credentials.
    func renew() {
        if isDialling {
            isOutdated = true
        } else if isOpen {
            dial()
        }
    }

    /// Sends queued messages until the connection's write buffer is full.
    func pump() {
        guard let current else { return }
        while current.isWritable {
            let batch = queue.dequeueBatch()
            guard !batch.isEmpty else { return }
            var frames = ByteBufferAllocator().buffer(
                capacity: batch.reduce(0) { $0 + $1.count + FrameHeader.octetCount })
            for message in batch { frames.writeFrame(.message, message) }
            let count = batch.count
            hub.log.count { $0.sentMessages += count }
            current.write(frames)
        }
    }

    /// Sends the peer a request over the connection that carries Raft messages.
    func ask(_ octets: [UInt8], within timeout: TimeAmount, promise: EventLoopPromise<[UInt8]>) {
        guard let current else {
            return promise.fail(PeerError.unreachable(peer: peer.identity, reason: "not connected"))
        }
        current.ask(octets, within: timeout, promise: promise)
    }

    /// Dials, unless a connection is being made already.
    func dial() {
        guard !isStopped, !isDialling else { return }
        guard !peer.addresses.isEmpty else { return }
        isDialling = true
        queue.open()
        hub.dial(
            .init(
                address: peer.addresses[address], identity: peer.identity, replica: peer.replica),
            purpose: .messages,
            events: DialledConnection.Events(
                opened: { [weak self] connection, hello in
                    self?.opened(connection, hello)
                },
                writable: { [weak self] _ in self?.pump() },
                closed: { [weak self] connection, error in self?.closed(connection, error) }
            ),
            started: { [weak self] connection in self?.dialled = connection })
    }

    /// Switches to a newly opened connection. Returns a refusal instead if the peer runs on an old
    /// copy of its disk.
    private func opened(_ connection: DialledConnection, _ hello: Hello) -> ConnectionRefusal? {
        guard hub.accepts(startsIn: hello, of: peer.replica) else {
            return .incarnation
        }
        isDialling = false
        dialled = nil
        let former = current
        current = connection
        openedAt = .now()
        timer?.cancel()
        timer = hub.loop.assumeIsolated().scheduleTask(in: hub.settings.limits.redialAge.amount) {
            [weak self] in
            self?.dial()
        }
        hub.log.count { $0.openedLinks += 1 }
        former?.retire()
        hub.handler.reached(peer.replica)
        pump()
        if isOutdated {
            isOutdated = false
            dial()
        }
        return nil
    }

    private func closed(_ connection: DialledConnection, _ error: PeerError) {
        guard !isStopped else { return }
        hub.log.logDetail("\(error)", peer: peer.identity)
        if connection === current {
            current = nil
            hub.handler.lost(peer.replica)
            if !isDialling { redial() }
            return
        }
        isDialling = false
        isOutdated = false
        dialled = nil
        address = (address + 1) % peer.addresses.count
        guard address == 0 else { return dial() }
        wait()
    }

    /// Dials at once if the last connection lasted for a while, and otherwise after a pause: a peer
    /// that accepts and then closes each connection must not keep both sides busy.
    private func redial() {
        guard openedAt + hub.settings.limits.longestBackoff.amount < .now() else { return wait() }
        backoff.reset()
        dial()
    }

    /// Schedules the next dial after a backoff. Without an open connection, it also drops the
    /// queued messages and reports the peer as lost.
    private func wait() {
        if current == nil {
            let lost = queue.close()
            hub.log.count { $0.droppedMessages += lost }
            hub.handler.lost(peer.replica)
        }
        let pause = TimeAmount.nanoseconds(backoff.next(using: &generator))
        timer?.cancel()
        timer = hub.loop.assumeIsolated().scheduleTask(in: pause) { [weak self] in
            self?.dial()
        }
    }
}
