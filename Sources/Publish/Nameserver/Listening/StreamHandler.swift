import DNSWire
import Glibc
import NIOCore
import NameserverOptions
import OpenSSL

/// One connection over TCP or TLS (RFC 1035 section 4.2.2, RFC 7766, RFC 7858): messages behind
/// their lengths, any number, answered in the order they came.
///
/// The memory that a client can use is bounded: one read and one incomplete query inward; outward,
/// reading stops while the kernel accepts no more. The time is bounded too: only complete queries
/// restart the timeout.
final class StreamHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    /// Messages of a transfer that are written before the others on this thread have their turn.
    private static let messagesPerTurn = 4

    private let settings: TCPSettings
    private let responder: StreamResponder
    private var pending = ByteBuffer()
    private var lastQuery = NIODeadline.now()
    /// The timer for the idle timeout and a zone transfer's deadline.
    private var clock: Scheduled<Void>?
    /// Nothing more is read; the connection closes once all was answered.
    private var isEnding = false
    /// It closes as soon as what was written has gone out.
    private var isClosing = false
    private var isAnswering = false
    private var client = StreamResponder.Client()
    /// Called once, when the handshake is over; `true` if it succeeded. `nil` without TLS.
    private let onHandshake: ((Bool) -> Void)?
    /// The transfer that is being sent; later queries wait.
    private var transfer: Transfer?
    /// An update waits for its answer, or a transfer for its verdict. Later queries wait too, and
    /// nothing is read.
    private var isWaiting = false
    /// Keeps what it waits for from a connection that has closed.
    private var cutLink: (() -> Void)?
    /// It outlasts the connection, since what it finds out counts for the next request.
    private var judging: Task<Void, Never>?

    /// `responder` belongs to the connection's event loop.
    ///
    /// - Parameter onHandshake: given with TLS, and called once: with `true` when the handshake
    ///   succeeded, with `false` if the connection ends before.
    init(
        settings: TCPSettings, responder: StreamResponder,
        onHandshake: ((Bool) -> Void)? = nil
    ) {
        self.settings = settings
        self.responder = responder
        self.onHandshake = onHandshake
    }

    func channelActive(context: ChannelHandlerContext) {
        lastQuery = .now()
        let remote = context.channel.remoteAddress
        let local = context.channel.localAddress
        client.address = ClientAddress(remote) ?? .unspecified
        client.port = UInt16(clamping: remote?.port ?? 0)
        client.server = ClientAddress(local) ?? .unspecified
        client.serverPort = UInt16(clamping: local?.port ?? 0)
        wind(context, for: timeout)
        context.fireChannelActive()
        context.read()
    }

    func channelInactive(context: ChannelHandlerContext) {
        clock?.cancel()
        transfer = nil
        cutLink?()
        cutLink = nil
        if client.shown == nil { onHandshake?(false) }
        context.fireChannelInactive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        var arrived = unwrapInboundIn(data)
        pending.discardReadBytes()
        pending.writeBuffer(&arrived)
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        answerPending(context)
        context.fireChannelReadComplete()
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) {
        if context.channel.isWritable { answerPending(context) }
        context.fireChannelWritabilityChanged()
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let peer = event as? TLSPeer {
            client.shown = SecurePeer(peer)
            lastQuery = .now()
            onHandshake?(true)
            acknowledge(context)
        } else if let event = event as? ChannelEvent, event == .inputClosed {
            isEnding = true
            answerPending(context)
        }
        context.fireUserInboundEventTriggered(event)
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // Whatever went wrong with this connection, it is not worth keeping.
        context.close(promise: nil)
    }

    /// Sends a TCP ACK right after the TLS handshake. Without session tickets the server has
    /// nothing to send then, so the kernel would delay the ACK by 40 ms, and Nagle's algorithm (RFC
    /// 896) would hold back the client's query for as long.
    private func acknowledge(_ context: ChannelHandlerContext) {
        // If this fails, the acknowledgement is only late.
        try? context.channel.syncOptions?.setOption(
            .tcpOption(.init(rawValue: TCP_QUICKACK)), value: 1)
    }

    private var timeout: TimeAmount { TimeAmount(settings.idleTimeout) }

    /// Answers complete queries as long as the client reads the answers, then asks for more.
    private func answerPending(_ context: ChannelHandlerContext) {
        // A flush may report that the channel is writable again; the loop below sees to that.
        guard !isAnswering else { return }
        isAnswering = true
        defer { isAnswering = false }
        var messages = 0
        while context.channel.isWritable, !isWaiting, messages < Self.messagesPerTurn {
            if let transfer {
                messages += 1
                send(transfer, context)
            } else if let query = nextQuery() {
                lastQuery = .now()
                answer(query, context)
            } else {
                break
            }
            if !context.channel.isWritable { context.flush() }
        }
        context.flush()
        guard context.channel.isWritable, !isWaiting else { return }
        // Queries behind a transfer may have come with its request, and nothing more comes then.
        guard transfer == nil, messages < Self.messagesPerTurn else { return goOn(context) }
        if isEnding {
            closeWhenSent(context)
        } else {
            context.read()
        }
    }

    /// Closes once the kernel has taken everything; the timeout runs on if a client reads nothing.
    private func closeWhenSent(_ context: ChannelHandlerContext) {
        guard !isClosing else { return }
        isClosing = true
        context.writeAndFlush(wrapOutboundOut(ByteBuffer())).assumeIsolated().whenComplete { _ in
            context.close(promise: nil)
        }
    }

    private func answer(
        _ query: ByteBuffer, isAdmitted: Bool? = nil, _ context: ChannelHandlerContext
    ) {
        let allocator = context.channel.allocator
        switch responder.answer(query, from: client, isAdmitted: isAdmitted, allocator: allocator) {
        case .nothing: break
        case .undecided(let request, let judge):
            let link = wait(context) { [self] (isAdmitted: Bool) in
                answer(query, isAdmitted: isAdmitted, context)
            }
            judging = Task { link.deliver(await judge.admits(request)) }
        case .update(let update):
            let link = wait(context) { [self] (answer: [UInt8]) in
                let framed = StreamResponder.framed(answer, allocator)
                context.write(wrapOutboundOut(framed), promise: nil)
            }
            responder.updates.put(update) { link.deliver($0) }
        case .message(let answer): context.write(wrapOutboundOut(answer), promise: nil)
        case .transfer(let transfer):
            self.transfer = transfer
            // Its time may end before that of the connection.
            clock?.cancel()
            wind(context, for: min(timeout, transfer.deadline - .now()))
        }
    }

    /// Pauses this connection's queries until the link delivers a value, which `receive` gets.
    private func wait<Value: Sendable>(
        _ context: ChannelHandlerContext, receive: @escaping (Value) -> Void
    ) -> ConnectionLink<Value> {
        isWaiting = true
        let link = ConnectionLink<Value>(context.eventLoop) { [self] value in
            isWaiting = false
            lastQuery = .now()
            receive(value)
            answerPending(context)
        }
        cutLink = link.cut
        return link
    }

    /// Writes the next message of a zone transfer, or ends the transfer. Progress restarts the idle
    /// timeout, as a query does.
    private func send(_ transfer: Transfer, _ context: ChannelHandlerContext) {
        lastQuery = .now()
        guard let message = transfer.next() else {
            self.transfer = nil
            // A zone that was sent in part must not look complete.
            isEnding = isEnding || transfer.isBroken
            return
        }
        let buffer = StreamResponder.framed(message, context.channel.allocator)
        context.write(wrapOutboundOut(buffer), promise: nil)
    }

    /// Continues the transfer after everything else that waits on this thread.
    private func goOn(_ context: ChannelHandlerContext) {
        context.eventLoop.assumeIsolated().execute { [self] in
            if context.channel.isActive { answerPending(context) }
        }
    }

    /// The next complete query. One that is too long ends the connection, since the next one can be
    /// found only by reading it.
    private func nextQuery() -> ByteBuffer? {
        let limit = longestMessage
        switch StreamFraming.head(of: pending.readableBytesUInt8Span, limit: limit) {
        case .message(let octets):
            pending.moveReaderIndex(forwardBy: StreamFraming.lengthOctets)
            return pending.readSlice(length: octets)
        case .incomplete: return nil
        case .overlong:
            isEnding = true
            pending.clear()
            return nil
        }
    }

    /// The size limit of the next message, in octets. It is higher for a possible dynamic update,
    /// which can be much longer than a query.
    private var longestMessage: Int {
        let length = pending.getInteger(at: pending.readerIndex, as: UInt16.self) ?? 0
        guard Int(length) > settings.queryOctets, responder.updates.hasKeys else {
            return settings.queryOctets
        }
        let flags = pending.getInteger(at: pending.readerIndex + 4, as: UInt16.self)
        let mayBeUpdate = flags.map { Flags(rawValue: $0).opcode == UpdateMessage.opcode } ?? true
        return mayBeUpdate ? Responder.maximumOctets : settings.queryOctets
    }

    /// Sets the timer to fire after `wait`. It then closes the connection if the idle timeout or
    /// the transfer's deadline has passed, and otherwise sets itself again.
    private func wind(_ context: ChannelHandlerContext, for wait: TimeAmount) {
        clock = context.eventLoop.assumeIsolated().scheduleTask(in: wait) { [self] in
            if isWaiting { lastQuery = .now() }
            let end = min(lastQuery + timeout, transfer?.deadline ?? .distantFuture)
            let rest = end - .now()
            if rest <= .nanoseconds(0) {
                context.close(promise: nil)
            } else {
                wind(context, for: rest)
            }
        }
    }
}
