import Consensus
import NIOCore
import OpenSSL

/// One connection that this node dialled. After the TLS handshake both sides exchange a hello; then
/// it is open until one of them closes it.
///
///     shaking hands ──> greeting ──> open ──> closed
///           └───────────────┴──────────────────^
final class DialledConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// The node that is expected at the address.
    struct Target {
        let address: String
        let identity: String
        /// The expected Raft ID; `nil` if it is not known yet.
        let replica: ReplicaID?
    }

    /// Callbacks to the owner, on the event loop. `closed` is called once, as the last.
    struct Events {
        var opened: (DialledConnection, Hello) -> ConnectionRefusal? = { _, _ in nil }
        var writable: (DialledConnection) -> Void = { _ in }
        var arrived: (DialledConnection, Frame) -> Bool = { _, _ in false }
        var closed: (DialledConnection, PeerError) -> Void = { _, _ in }
    }

    private enum State {
        case shakingHands
        case greeting
        case open
        case closed
    }

    let target: Target
    private let hello: Hello
    private let limits: PeerLimits
    private let idleTimeout: TimeAmount
    private let log: PeerLog
    private var events: Events
    private let isTrusted: (Certificate) -> Bool
    private var state = State.shakingHands
    private var context: ChannelHandlerContext?
    private var reader = FrameReader()
    /// The timer for the handshake timeout.
    private var deadline: Scheduled<Void>?
    private var pings: Scheduled<Void>?
    private var lastHeard = NIODeadline.now()
    /// The requests that wait for their answers, keyed by number.
    private var requests: [UInt32: EventLoopPromise<[UInt8]>] = [:]
    /// The number given to the most recent request.
    private var lastRequest: UInt32 = 0

    /// - Parameter isTrusted: whether a certificate's CA may vouch for the target.
    init(
        target: Target, hello: Hello, limits: PeerLimits, log: PeerLog, events: Events,
        isTrusted: @escaping (Certificate) -> Bool
    ) {
        self.isTrusted = isTrusted
        self.target = target
        self.hello = hello
        self.limits = limits
        self.log = log
        self.events = events
        idleTimeout =
            hello.purpose == .snapshot ? limits.snapshotStall.amount : limits.idleTimeout.amount
        reader.maximumOctets = FrameKind.welcome.maximumOctets
    }

    // MARK: For the owner

    /// Whether the connection is open and its write buffer is not full.
    var isWritable: Bool { state == .open && context?.channel.isWritable == true }

    /// The channel; `nil` unless the connection is open.
    var channel: (any Channel)? { state == .open ? context?.channel : nil }

    /// Sends encoded frames. Does nothing unless the connection is open.
    func write(_ frames: ByteBuffer) {
        guard state == .open, let context else { return }
        context.writeAndFlush(wrapOutboundOut(frames), promise: nil)
    }

    /// Sends a request; `promise` gets the answer, or the reason why there is none.
    func ask(
        _ octets: [UInt8], within timeout: TimeAmount, promise: EventLoopPromise<[UInt8]>
    ) {
        guard state == .open, let context else {
            return promise.fail(PeerError.unreachable(peer: target.address, reason: "closed"))
        }
        guard requests.count < limits.requests else {
            return promise.fail(PeerError.overloaded(peer: target.address))
        }
        lastRequest &+= 1
        let number = lastRequest
        requests[number] = promise
        let address = target.address
        let clock = context.eventLoop.assumeIsolated().scheduleTask(in: timeout) { [self] in
            requests.removeValue(forKey: number)?.fail(PeerError.deadline(peer: address))
        }
        promise.futureResult.assumeIsolated().whenComplete { _ in clock.cancel() }
        let milliseconds = UInt32(clamping: timeout.nanoseconds / 1_000_000)
        let request = Exchange(number: number, word: milliseconds, octets: octets)
        write(ByteBuffer(frame: .request, request.encoded()))
    }

    /// Closes the connection. The owner is not called any more.
    func retire() {
        events = Events()
        close(.unreachable(peer: target.address, reason: "ended by us"))
    }

    /// Called when the connection could not be made.
    func fail(_ reason: String) {
        close(.unreachable(peer: target.address, reason: reason))
    }

    // MARK: From the channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
    }

    func channelActive(context: ChannelHandlerContext) {
        self.context = context
        deadline = context.eventLoop.assumeIsolated().scheduleTask(
            in: limits.handshakeTimeout.amount
        ) {
            [self] in
            refuse(.handshakeTimeout, "it did not say who it is in time")
        }
        context.fireChannelActive()
    }

    func channelInactive(context: ChannelHandlerContext) {
        close(.unreachable(peer: target.address, reason: "the connection was closed"))
        context.fireChannelInactive()
    }

    /// The addresses of a host name are tried on a channel each. Those that failed may be removed
    /// after the next one was added.
    func handlerRemoved(context: ChannelHandlerContext) {
        if self.context === context { self.context = nil }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let peer = event as? TLSPeer { greet(peer, context) }
        context.fireUserInboundEventTriggered(event)
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        unwrapInboundIn(data).withUnsafeReadableBytes { reader.append($0) }
        lastHeard = .now()
        do throws(FrameError) {
            while state != .closed, let frame = try reader.next() { handle(frame) }
        } catch {
            refuse(.frame, "\(error)")
        }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if isWritable { events.writable(self) }
        context.fireChannelWritabilityChanged()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error as? TLSError {
        case .handshakeTimeout: refuse(.handshakeTimeout, "\(error)")
        case .handshakeFailed, .broken: refuse(.handshake, "\(error)")
        case .notOpen, nil: close(.unreachable(peer: target.address, reason: "\(error)"))
        }
    }

    // MARK: Protocol

    /// Checks the peer's protocol and certificate after the TLS handshake, and sends the hello.
    private func greet(_ peer: TLSPeer, _ context: ChannelHandlerContext) {
        guard state == .shakingHands else { return }
        guard peer.protocolName == PeerProtocol.raft else {
            return refuse(.version, "it speaks another protocol")
        }
        guard let certificate = peer.certificate, certificate.uris == [target.identity] else {
            let shown = peer.certificate?.uris.first ?? "nobody"
            return refuse(.identity, "it is \(shown), not \(target.identity)")
        }
        guard isTrusted(certificate) else {
            return refuse(.authority, "its certificate is from the CA of another site")
        }
        state = .greeting
        let frame = ByteBuffer(frame: .hello, hello.encoded())
        context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
    }

    private func handle(_ frame: Frame) {
        switch (state, frame.kind) {
        case (.greeting, .welcome):
            open(Hello(frame.content))
        case (.greeting, .refusal), (.open, .refusal):
            let note = RefusalNote(frame.content)
            close(.refused(peer: target.address, reason: note?.text ?? "no reason given"))
        case (.open, .pong):
            break
        case (.open, .answer):
            answer(frame)
        case (.open, _) where events.arrived(self, frame):
            break
        default:
            refuse(.frame, "a frame of kind \(frame.kind) is not expected here")
        }
    }

    /// Validates the peer's welcome, marks the connection as open, and starts sending pings.
    private func open(_ welcome: Hello?) {
        guard let welcome else { return refuse(.frame, "its welcome cannot be read") }
        if let (refusal, reason) = objection(to: welcome) { return refuse(refusal, reason) }
        deadline?.cancel()
        reader.maximumOctets = FrameHeader.maximumOctets
        state = .open
        if let refusal = events.opened(self, welcome) {
            return refuse(refusal, "its incarnation is \(welcome.incarnation)")
        }
        ping()
    }

    /// Why the peer's welcome must be refused; `nil` if it is acceptable.
    private func objection(to welcome: Hello) -> (ConnectionRefusal, String)? {
        if let reason = welcome.objectionToVersion(isAgent: true) { return (.version, reason) }
        if welcome.cluster != hello.cluster {
            return (.cluster, "it belongs to cluster \(welcome.cluster)")
        }
        if welcome.identity != target.identity {
            return (.identity, "it says that it is \(welcome.identity)")
        }
        if let replica = target.replica, welcome.replica != replica {
            let shown = welcome.replica.map { "\($0)" } ?? "none"
            return (.identity, "it says that it is replica \(shown)")
        }
        return nil
    }

    /// Completes the pending request that an answer frame belongs to.
    private func answer(_ frame: Frame) {
        guard let answer = Exchange(frame.content) else {
            return refuse(.frame, "an answer cannot be read")
        }
        // An answer after the timeout is ignored.
        guard let promise = requests.removeValue(forKey: answer.number) else { return }
        if answer.word == 0 {
            promise.succeed(answer.octets)
        } else {
            promise.fail(PeerError.overloaded(peer: target.address))
        }
    }

    /// Sends pings, and closes the connection if nothing was received for too long.
    private func ping() {
        guard let context, state == .open else { return }
        guard lastHeard + idleTimeout > .now() else {
            return refuse(.silence, "nothing was received from it")
        }
        write(ByteBuffer(frame: .ping))
        pings = context.eventLoop.assumeIsolated().scheduleTask(
            in: limits.pingInterval.amount
        ) { [self] in ping() }
    }

    private func refuse(_ refusal: ConnectionRefusal, _ reason: String) {
        guard state != .closed else { return }
        log.refused(refusal, peer: target.address, reason: reason)
        // Silence says nothing about certificates: a firewall or a wrong MTU drops packets too.
        let isSilent = refusal == .handshakeTimeout || refusal == .silence
        close(
            isSilent
                ? .unreachable(peer: target.address, reason: reason)
                : .refused(peer: target.address, reason: reason))
    }

    private func close(_ error: PeerError) {
        guard state != .closed else { return }
        state = .closed
        deadline?.cancel()
        pings?.cancel()
        let reported = events
        events = Events()
        let open = requests.values
        requests = [:]
        for promise in open { promise.fail(error) }
        context?.close(promise: nil)
        reported.closed(self, error)
    }
}
