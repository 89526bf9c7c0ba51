package import NIOCore

/// Encrypts and decrypts between a socket and the handlers after this one.
///
///     shaking hands ──> open ──> closed
///          └──────────────────────^   time is up, an alert, the socket closes
///
/// After the handshake, a `TLSPeer` goes through the pipeline as a user event; a later handler
/// decides what the peer may do. An error goes through the pipeline and closes the channel.
package final class TLSHandler: ChannelDuplexHandler {
    /// Octets from the socket.
    package typealias InboundIn = ByteBuffer
    /// The peer's data, decrypted.
    package typealias InboundOut = ByteBuffer
    /// Data to be encrypted.
    package typealias OutboundIn = ByteBuffer
    /// Octets for the socket.
    package typealias OutboundOut = ByteBuffer

    private enum State {
        case shakingHands
        case open
        case closed
    }

    // Kept as long as the session, whose callbacks point into it.
    private let context: TLSContext
    private let session: TLSSession
    private let handshakeTimeout: TimeAmount
    /// The peer may close its sending side and still get answers.
    private let allowsHalfClosure: Bool
    private var greeting: TLSGreeting
    private var state = State.shakingHands
    /// The timer for the handshake timeout.
    private var clock: Scheduled<Void>?
    private var ciphertext = ByteBuffer()
    /// Completed when the octets of `ciphertext` have been sent.
    private var promise: EventLoopPromise<Void>?

    /// From this many octets on, encrypted data is passed to the channel without a `flush`: the
    /// channel does not count what is held here when it says whether it is writable.
    private static let portionOctets = 16 * 1024

    /// The handler of one connection. The time for the handshake starts when the socket is
    /// connected.
    ///
    /// - Parameter allowsHalfClosure: when the peer closed its sending side,
    ///   `ChannelEvent.inputClosed`
    /// goes through the pipeline and the channel stays open for answers. Otherwise the channel
    /// closes.
    package init(
        _ context: TLSContext, handshakeTimeout: TimeAmount, allowsHalfClosure: Bool = false
    ) throws(OpenSSLError) {
        self.context = context
        self.allowsHalfClosure = allowsHalfClosure
        greeting = TLSGreeting(isExpected: context.role == .server)
        self.handshakeTimeout = handshakeTimeout
        session = try TLSSession(context)
    }

    /// Starts the handshake if the socket is connected already.
    package func handlerAdded(context: ChannelHandlerContext) {
        if context.channel.isActive { start(context) }
    }

    /// Ends TLS without notifying the peer.
    package func handlerRemoved(context: ChannelHandlerContext) {
        finish()
    }

    /// Starts the handshake.
    package func channelActive(context: ChannelHandlerContext) {
        start(context)
        context.fireChannelActive()
    }

    /// Ends TLS; during the handshake that is an error.
    package func channelInactive(context: ChannelHandlerContext) {
        let wasShakingHands = state == .shakingHands
        finish()
        if wasShakingHands {
            context.fireErrorCaught(TLSError.handshakeFailed(reason: "the connection was closed"))
        }
        context.fireChannelInactive()
    }

    /// Decrypts received octets, or continues the handshake with them.
    package func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let arrived = unwrapInboundIn(data)
        do throws(TLSError) {
            switch state {
            case .shakingHands:
                guard let arrived = try greeting.append(arrived) else { return }
                try session.receive(arrived)
                try shakeHands(context)
                // The end of the handshake may arrive together with the first data.
                if case .open = state { try forward(context, octets: arrived.readableBytes) }
            case .open:
                try session.receive(arrived)
                try forward(context, octets: arrived.readableBytes)
            case .closed:
                break
            }
        } catch {
            fail(context, error)
        }
    }

    /// Encrypts data; it is sent by the next `flush` at the latest.
    package func write(
        context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?
    ) {
        guard state == .open else {
            promise?.fail(TLSError.notOpen)
            return
        }
        do throws(TLSError) {
            try session.write(unwrapOutboundIn(data), into: &ciphertext)
            if let promise {
                if let earlier = self.promise {
                    earlier.futureResult.cascade(to: promise)
                } else {
                    self.promise = promise
                }
            }
            if ciphertext.readableBytes >= Self.portionOctets { sendCiphertext(context) }
        } catch {
            promise?.fail(error)
            fail(context, error)
        }
    }

    /// Sends what was encrypted, as one buffer.
    package func flush(context: ChannelHandlerContext) {
        sendCiphertext(context)
        context.flush()
    }

    /// Sends the peer a close_notify alert and closes the socket.
    package func close(
        context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?
    ) {
        if state == .open {
            state = .closed
            session.end()
            session.drain(into: &ciphertext)
            sendCiphertext(context)
            context.flush()
        }
        finish()
        context.close(mode: mode, promise: promise)
    }

    private func start(_ context: ChannelHandlerContext) {
        guard clock == nil, state == .shakingHands else { return }
        clock = context.eventLoop.assumeIsolated().scheduleTask(in: handshakeTimeout) { [self] in
            if state == .shakingHands { fail(context, .handshakeTimeout) }
        }
        do throws(TLSError) {
            try shakeHands(context)
        } catch {
            fail(context, error)
        }
    }

    private func shakeHands(_ context: ChannelHandlerContext) throws(TLSError) {
        switch try session.shakeHands() {
        case .wantsMore:
            sendDrained(context)
        case .ended:
            throw .handshakeFailed(reason: "the other side ended it")
        case .done:
            sendDrained(context)
            let peer = try session.peer()
            clock?.cancel()
            state = .open
            context.fireUserInboundEventTriggered(peer)
        }
    }

    /// Decrypts what was received and passes it on. `octets` is the length received, which is about
    /// that of the result.
    private func forward(_ context: ChannelHandlerContext, octets: Int) throws(TLSError) {
        var plaintext = context.channel.allocator.buffer(capacity: octets)
        let progress: TLSSession.Progress
        do throws(TLSError) {
            progress = try session.read(into: &plaintext)
        } catch {
            sendDrained(context)
            throw error
        }
        // TLS itself may have to answer, for example to a change of keys.
        sendDrained(context)
        if plaintext.readableBytes > 0 { context.fireChannelRead(wrapInboundOut(plaintext)) }
        guard case .ended = progress else { return }
        if allowsHalfClosure {
            context.fireUserInboundEventTriggered(ChannelEvent.inputClosed)
        } else {
            context.close(promise: nil)
        }
    }

    /// Collects OpenSSL's pending output, such as handshake messages and alerts, and flushes it.
    private func sendDrained(_ context: ChannelHandlerContext) {
        session.drain(into: &ciphertext)
        guard ciphertext.readableBytes > 0 else { return }
        sendCiphertext(context)
        context.flush()
    }

    private func sendCiphertext(_ context: ChannelHandlerContext) {
        guard ciphertext.readableBytes > 0 || promise != nil else { return }
        let sent = ciphertext
        ciphertext = ByteBuffer()
        context.write(wrapOutboundOut(sent), promise: promise.take())
    }

    private func fail(_ context: ChannelHandlerContext, _ error: TLSError) {
        guard state != .closed else { return }
        // An alert tells the peer why.
        sendDrained(context)
        state = .closed
        context.fireErrorCaught(error)
        finish()
        context.close(promise: nil)
    }

    private func finish() {
        state = .closed
        clock?.cancel()
        ciphertext = ByteBuffer()
        promise.take()?.fail(TLSError.notOpen)
    }
}
