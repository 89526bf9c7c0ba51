import Synchronization

/// Passes the body of an answer from libcurl's thread to the one task that reads it. When the pipe
/// is full, libcurl stops reading, and the server has to wait.
final class BodyPipe: Sendable {
    private struct State {
        var octets: [UInt8] = []
        /// libcurl was told to keep the rest until there is room.
        var isPaused = false
        var isFinished = false
        var reader: CheckedContinuation<Void, Never>?
    }

    /// From this many octets on the pipe is full; the last part from libcurl may exceed it.
    private static let capacity = 256 << 10

    private let state = Mutex(State())
    private let resume: @Sendable () -> Void

    /// - Parameter resume: makes libcurl hand over again what did not fit.
    init(resume: @escaping @Sendable () -> Void) {
        self.resume = resume
    }

    /// Adds a part; `false` if the pipe is full, and libcurl has to keep the part.
    func offer(_ part: UnsafeRawBufferPointer) -> Bool {
        let (isTaken, reader) = state.withLock { state in
            guard state.octets.count < Self.capacity else {
                state.isPaused = true
                return (false, CheckedContinuation<Void, Never>?.none)
            }
            state.octets.append(contentsOf: part)
            return (true, state.reader.take())
        }
        reader?.resume()
        return isTaken
    }

    /// Marks the end of the body.
    func finish() {
        let reader = state.withLock { state in
            state.isFinished = true
            return state.reader.take()
        }
        reader?.resume()
    }

    /// The octets received since the last call, at least one; `nil` at the end.
    func next() async -> [UInt8]? {
        while true {
            let (octets, isPaused, isFinished) = state.withLock { state in
                defer {
                    state.octets = []
                    state.isPaused = false
                }
                return (state.octets, state.isPaused, state.isFinished)
            }
            if isPaused { resume() }
            if !octets.isEmpty { return octets }
            if isFinished { return nil }
            await withCheckedContinuation { continuation in
                let isReady = state.withLock { state in
                    guard state.octets.isEmpty, !state.isFinished else { return true }
                    state.reader = continuation
                    return false
                }
                if isReady { continuation.resume() }
            }
        }
    }
}
