import NIOCore
import Synchronization

/// Delivers what a connection waits for, from any thread, as long as that is open.
/// Once it has closed, its event loop may be gone too.
final class ConnectionLink<Value: Sendable>: Sendable {
    private typealias Receiver = NIOLoopBoundBox<((Value) -> Void)?>

    private let loop: any EventLoop
    private let receiver: Receiver
    private let isOpen = Mutex(true)

    /// To be called on the event loop.
    init(_ loop: any EventLoop, receive: @escaping (Value) -> Void) {
        self.loop = loop
        receiver = Receiver(receive, eventLoop: loop)
    }

    func deliver(_ answer: Value) {
        isOpen.withLock { isOpen in
            guard isOpen else { return }
            loop.execute { [receiver] in
                let receive = receiver.value
                receiver.value = nil
                receive?(answer)
            }
        }
    }

    /// Discards any answer still to come. Call it on the event loop when the connection has closed.
    func cut() {
        isOpen.withLock { $0 = false }
        receiver.value = nil
    }
}
