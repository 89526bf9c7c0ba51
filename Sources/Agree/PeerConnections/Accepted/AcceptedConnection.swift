import Consensus
import NIOCore
import OpenSSL
import Threads

/// One connection that another node opened.
///
///     shaking hands ──> greeting ──> a member's messages     ──> closed
///           │               ├──────> a member's snapshot     ──>
///           │               └──────> one certified request   ──>
///           └──> one request without certificate             ──>
///
/// After answering a snapshot or a join, it waits until the other side closes the connection.
///
/// Before the other side is known, only the small frames that this state allows are accepted.
final class AcceptedConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private enum State {
        case shakingHands
        case greeting
        case messages
        case snapshot
        case request
        case joining
        case ending
        case closed
    }

    /// How long the answer to a node without a certificate may take.
    private static let joinMilliseconds: UInt32 = 30_000
    /// How long any answer may take. Approving a plan waits until providers have everything.
    private static let longestMilliseconds: UInt32 = 600_000
    /// How long the connection of a node that is no member may last.
    private static let nonMemberAge = TimeAmount.seconds(60)

    let address: String
    private let hub: PeerHub
    private var state = State.shakingHands
    private var context: ChannelHandlerContext?
    private var reader = FrameReader()
    private var tls: TLSPeer?
    private var hello: Hello?
    /// The peer's Raft ID; `nil` for a non-member. Removing that member closes the connection.
    private(set) var member: ReplicaID?
    /// The handshake is over, and its slot in the hub's `HandshakeLimit` has been released.
    private var hasGreeted = false
    /// The timer that ends the current phase: handshake timeout, maximum age or grace period.
    private var deadline: Scheduled<Void>?
    private var lastHeard = NIODeadline.now()
    /// The idle timer, which closes the connection if nothing is received.
    private var watch: Scheduled<Void>?
    private var openRequests = 0
    private var intake: SnapshotIntake?

    init(hub: PeerHub, address: String) {
        self.hub = hub
        self.address = address
        reader.maximumOctets = FrameKind.hello.maximumOctets
    }

    // MARK: For the hub

    /// The name in the certificate, once the hello was accepted.
    var identity: String? { hello == nil ? nil : tls?.certificate?.uris.first }
    var certificate: Certificate? { tls?.certificate }
    /// The start counter of the peer's agent, from its hello.
    var incarnation: UInt64? { hello?.incarnation }
    var isNonMember: Bool {
        switch state {
        case .request: member == nil
        case .joining: true
        case .shakingHands, .greeting, .messages, .snapshot, .ending, .closed: false
        }
    }
    var isTakingSnapshot: Bool { intake != nil }

    /// Whether both connections have the same purpose and come from the same member.
    func isLike(_ other: AcceptedConnection) -> Bool {
        member != nil && member == other.member && hello?.purpose == other.hello?.purpose
    }

    /// Sends the other side the reason, and closes the connection.
    func refuse(_ refusal: ConnectionRefusal, _ reason: String) {
        guard state != .closed else { return }
        if refusal == .membership, member == nil, let name = tls?.certificate?.uris.first {
            hub.log.refusedNonMember(name, peer: peerName, reason: reason)
        } else {
            hub.log.refused(refusal, peer: peerName, reason: reason)
        }
        if tls != nil {
            write(.refusal, RefusalNote(refusal, reason).encoded())
        }
        end()
    }

    /// Closes the connection after `grace`, so that messages under way can arrive.
    func retire(after grace: TimeAmount) {
        guard state != .closed, let context else { return }
        deadline?.cancel()
        deadline = context.eventLoop.assumeIsolated().scheduleTask(in: grace) { [self] in
            refuse(.replaced, "another connection took its place")
        }
    }

    /// Waits for the other side to close: closing here could lose the last frame.
    private func linger() {
        guard state != .closed, let context else { return }
        state = .ending
        deadline?.cancel()
        deadline = context.eventLoop.assumeIsolated().scheduleTask(
            in: hub.settings.limits.replacedGrace.amount
        ) { [self] in end() }
    }

    /// Closes the connection without giving a reason.
    func end() {
        guard state != .closed else { return }
        state = .closed
        deadline?.cancel()
        watch?.cancel()
        intake?.cut()
        intake = nil
        if !hasGreeted {
            hasGreeted = true
            hub.greeted(self)
        }
        hub.ended(self)
        context?.close(promise: nil)
    }

    // MARK: From the channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        deadline = context.eventLoop.assumeIsolated().scheduleTask(
            in: hub.settings.limits.handshakeTimeout.amount
        ) { [self] in
            refuse(.handshakeTimeout, "it did not say who it is in time")
        }
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        end()
        self.context = nil
    }

    func channelInactive(context: ChannelHandlerContext) {
        end()
        context.fireChannelInactive()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let peer = event as? TLSPeer { recognise(peer) }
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

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error as? TLSError {
        case .handshakeTimeout: refuse(.handshakeTimeout, "\(error)")
        case .handshakeFailed, .broken: refuse(.handshake, "\(error)")
        // The other side closed the connection, which is no fault.
        case .notOpen, nil: end()
        }
    }

    // MARK: Handshake

    private var peerName: String {
        (tls?.certificate?.uris.first).map { "\($0) at \(address)" } ?? address
    }

    /// Handles the end of the TLS handshake: expects a hello or a join request next, depending on
    /// the negotiated protocol (ALPN).
    private func recognise(_ peer: TLSPeer) {
        guard state == .shakingHands else { return }
        tls = peer
        switch peer.protocolName {
        case PeerProtocol.raft:
            guard peer.certificate?.uris.count == 1 else {
                return refuse(.identity, "its certificate must have exactly one name")
            }
            state = .greeting
        case PeerProtocol.join:
            state = .joining
            reader.maximumOctets = FrameKind.join.maximumOctets
            guard hub.hasRoomForNonMember, hub.allowsJoin(from: address) else {
                return refuse(.overload, "too many requests to join, try again in a minute")
            }
        default:
            refuse(.version, "it speaks another protocol")
        }
    }

    private func handle(_ frame: Frame) {
        switch (state, frame.kind) {
        case (.greeting, .hello):
            greet(Hello(frame.content))
        case (.messages, .message):
            deliver(frame.content)
        case (.messages, .ping), (.snapshot, .ping), (.request, .ping):
            // Pongs for a peer that does not read them would fill memory.
            if context?.channel.isWritable == true { write(.pong) }
        case (.messages, .request), (.request, .request):
            answer(frame.content)
        case (.snapshot, .snapshot) where intake == nil:
            beginSnapshot(frame.content)
        case (.snapshot, .chunk) where intake != nil, (.snapshot, .end) where intake != nil:
            intake?.receive(frame)
        case (.joining, .join) where !hasGreeted:
            answerJoin(frame.content)
        case (.ending, _):
            // The frame was sent before the last answer arrived there.
            break
        default:
            refuse(.frame, "a frame of kind \(frame.kind) is not expected here")
        }
    }

    /// Validates the peer's hello, and replies with a welcome or refuses the connection.
    private func greet(_ hello: Hello?) {
        guard let hello else { return refuse(.frame, "its hello cannot be read") }
        if let (refusal, reason) = objection(to: hello) { return refuse(refusal, reason) }
        self.hello = hello
        member = hub.member(hello.identity)
        switch hello.purpose {
        case .messages: state = .messages
        case .snapshot: state = .snapshot
        case .request: state = .request
        }
        if member == nil, !hub.hasRoomForNonMember {
            return refuse(.overload, "too many requests from hosts that are not members")
        }
        settle()
        reader.maximumOctets = FrameHeader.maximumOctets
        write(.welcome, hub.hello(hello.purpose).encoded())
        if state != .request { hub.replaceOthers(like: self) }
    }

    /// Why the peer's hello must be refused; `nil` if it is acceptable.
    private func objection(to hello: Hello) -> (ConnectionRefusal, String)? {
        if let reason = hello.objectionToVersion(isAgent: hello.purpose != .request) {
            return (.version, reason)
        }
        if hello.cluster != hub.settings.cluster {
            return (.cluster, "it belongs to cluster \(hello.cluster)")
        }
        guard let own = tls?.certificate?.uris.first, own == hello.identity else {
            return (.identity, "it says that it is \(hello.identity)")
        }
        guard let replica = hub.member(own) else {
            return hello.purpose == .request ? nil : (.membership, "it is not a member")
        }
        guard let certificate, hub.accepts(certificate, as: own) else {
            return (.authority, "its certificate is from the CA of another site")
        }
        if hello.replica != replica, hello.purpose != .request {
            return (.identity, "it says that it is another replica")
        }
        // A request may come from a node that does not know its replica number yet.
        if hello.purpose != .request, !hub.accepts(startsIn: hello, of: replica) {
            return (.incarnation, "its incarnation is \(hello.incarnation)")
        }
        return nil
    }

    /// Ends the handshake phase, and starts the timers for the maximum age and the idle timeout.
    private func settle() {
        guard let context else { return }
        hasGreeted = true
        hub.greeted(self)
        deadline?.cancel()
        let limits = hub.settings.limits
        let loop = context.eventLoop.assumeIsolated()
        let age = member == nil ? Self.nonMemberAge : limits.acceptedAge.amount
        deadline = loop.scheduleTask(in: age) { [self] in
            refuse(.replaced, "it was open too long")
        }
        listen(
            for: state == .snapshot ? limits.snapshotStall.amount : limits.idleTimeout.amount,
            on: loop)
    }

    /// Closes the connection when nothing was received for `timeout`.
    private func listen(for timeout: TimeAmount, on loop: NIOIsolatedEventLoop) {
        let rest = lastHeard + timeout - .now()
        guard rest > .nanoseconds(0) else {
            return refuse(.silence, "nothing was received from it")
        }
        watch = loop.scheduleTask(in: rest) { [self] in
            if state != .closed { listen(for: timeout, on: loop) }
        }
    }

    // MARK: Requests

    /// Passes a member's Raft message to the handler.
    private func deliver(_ message: [UInt8]) {
        guard let member else { return refuse(.membership, "it is not a member") }
        hub.handler.received(message: message, from: member)
    }

    /// Decodes a request frame, passes it to the handler, and sends the answer.
    private func answer(_ content: [UInt8]) {
        guard let request = Exchange(content), let identity else {
            return refuse(.frame, "a request cannot be read")
        }
        let caller: PeerCaller
        if let member {
            caller = .member(member, identity: identity)
        } else {
            caller =
                switch certificate.flatMap(hub.tls.issuer) {
                case .ownSite: .certified(identity: identity)
                case .site(let name): .certified(identity: identity, site: name)
                case .removedSite, nil: .removed
                }
            guard openRequests == 0 else {
                return refuse(.overload, "only one request at a time is allowed")
            }
        }
        guard openRequests < hub.settings.limits.requests else {
            return refuse(.overload, "too many requests at once")
        }
        openRequests += 1
        ask(request.octets, from: caller, milliseconds: request.word) { [self] answer in
            let octets = answer.flatMap { $0.count <= Exchange.maximumOctets ? $0 : nil }
            let reply = Exchange(
                number: request.number, word: octets == nil ? 1 : 0, octets: octets ?? [])
            // Counted until the answer is sent, so a peer that reads no answers cannot ask more.
            write(.answer, reply.encoded()) { [self] in openRequests -= 1 }
        }
    }

    private func answerJoin(_ content: [UInt8]) {
        hasGreeted = true
        hub.greeted(self)
        let caller = PeerCaller.anonymous(address: address)
        deadline?.cancel()
        ask(content, from: caller, milliseconds: Self.joinMilliseconds) { [self] answer in
            guard let answer, answer.count <= FrameKind.joinAnswer.maximumOctets else {
                return refuse(.overload, "there is no answer now")
            }
            write(.joinAnswer, answer)
            linger()
        }
    }

    /// Has the handler answer in a task of its own. `then` gets the answer on the event loop; `nil`
    /// after the timeout.
    private func ask(
        _ octets: [UInt8], from caller: PeerCaller, milliseconds: UInt32,
        then: @escaping ([UInt8]?) -> Void
    ) {
        let handler = hub.handler
        let loop = hub.loop
        let bound = NIOLoopBound(then, eventLoop: loop)
        let timeout = Duration.milliseconds(min(milliseconds, Self.longestMilliseconds))
        hub.run {
            let answer = await firstOf(within: timeout) {
                await handler.request(octets, from: caller)
            }
            loop.execute { bound.value(answer) }
        }
    }

    private func beginSnapshot(_ content: [UInt8]) {
        guard let member, let offer = SnapshotOffer(content) else {
            return refuse(.frame, "its snapshot cannot be read")
        }
        guard hub.hasRoomForSnapshot else {
            return refuse(.overload, "too many snapshots at once")
        }
        guard let channel = context?.channel else { return }
        let bound = NIOLoopBound(self, eventLoop: hub.loop)
        let intake = SnapshotIntake(channel: channel)
        self.intake = intake
        hub.run(
            intake.job(offer, from: member, handler: hub.handler, log: hub.log) { isStored in
                bound.value.concludeSnapshot(isStored)
            })
    }

    private func concludeSnapshot(_ isStored: Bool) {
        intake = nil
        write(.stored, [isStored ? 1 : 0])
        linger()
    }

    /// Sends one frame. `left` is called once the write has completed or failed.
    private func write(
        _ kind: FrameKind, _ content: [UInt8] = [], left: (() -> Void)? = nil
    ) {
        guard state != .closed, let context else { return }
        let frame = ByteBuffer(frame: kind, content)
        guard let left else {
            return context.writeAndFlush(wrapOutboundOut(frame), promise: nil)
        }
        let written = context.eventLoop.makePromise(of: Void.self)
        written.futureResult.assumeIsolated().whenComplete { _ in left() }
        context.writeAndFlush(wrapOutboundOut(frame), promise: written)
    }
}
