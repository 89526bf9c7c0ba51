import Synchronization

/// What the workers share with the dnstap thread.
final class DnstapHub: Sendable {
    private struct State {
        var buffers: [DnstapBuffer] = []
        var problem: String?
    }

    let settings: DnstapSettings
    /// Whether a dnstap reader is connected.
    private let isRead = Atomic<Bool>(false)
    private let written = Atomic<UInt64>(0)
    private let lost = Atomic<UInt64>(0)
    private let state = Mutex(State())

    init(_ settings: DnstapSettings) {
        self.settings = settings
    }

    /// A buffer for one more worker.
    func makeBuffer() -> DnstapBuffer {
        let buffer = DnstapBuffer(sizeOctets: settings.roomOctets)
        state.withLock { $0.buffers.append(buffer) }
        return buffer
    }

    /// One for each worker.
    var buffers: [DnstapBuffer] { state.withLock { $0.buffers } }

    /// A reader is connected.
    var isOpen: Bool { isRead.load(ordering: .relaxed) }

    /// Records that a reader is connected, or why there is none.
    func setOpen(problem: String? = nil) {
        isRead.store(problem == nil, ordering: .relaxed)
        state.withLock { $0.problem = problem }
    }

    /// Counts messages that the reader's socket accepted.
    func countWritten(_ messages: Int) {
        written.add(UInt64(messages), ordering: .relaxed)
    }

    /// Counts messages that were taken from a buffer and could not be sent.
    func countLost(_ messages: Int) {
        lost.add(UInt64(messages), ordering: .relaxed)
    }

    var statistics: DnstapStatistics {
        let (buffers, problem) = state.withLock { ($0.buffers, $0.problem) }
        return DnstapStatistics(
            isRead: isOpen, written: written.load(ordering: .relaxed),
            lost: buffers.reduce(lost.load(ordering: .relaxed)) { $0 + $1.lostMessages },
            problem: problem)
    }
}
