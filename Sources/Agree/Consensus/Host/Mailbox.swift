import Glibc
import Synchronization

/// An input of the replica's thread.
enum Input: Sendable {
    case message([UInt8], from: ReplicaID)
    /// A leader's snapshot, whose file is on the disk.
    case snapshot([UInt8], from: ReplicaID, SnapshotDescriptor)
    case propose([UInt8], CheckedContinuation<ProposalOutcome, Never>)
    case change(ConfigurationChange, [UInt8], CheckedContinuation<ChangeOutcome, Never>)
    case read(CheckedContinuation<Result<UInt64, ConsensusError>, Never>)
    case status(CheckedContinuation<ReplicaStatus?, Never>)
    case commands(after: UInt64, CheckedContinuation<[StoredCommand]?, Never>)
    case transfer(ReplicaID)
    case unreachable(ReplicaID)
    case sentSnapshot(ReplicaID, isDelivered: Bool)
    /// A snapshot of this replica's own state is on the disk.
    case wroteSnapshot(SnapshotDescriptor)
    case stop

    /// Roughly the memory that the input takes.
    var octets: Int {
        switch self {
        case .message(let octets, _), .snapshot(let octets, _, _), .propose(let octets, _):
            octets.count + 64
        case .change, .read, .status, .commands, .transfer, .unreachable, .sentSnapshot,
            .wroteSnapshot,
            .stop:
            64
        }
    }

    /// Whether this is a follower's heartbeat response. A message's first field is its type, here 9
    /// (MsgHeartbeatResp in etcd's raft.proto).
    var isHeartbeatResponse: Bool {
        if case .message(let octets, _) = self { octets.starts(with: [0x08, 9]) } else { false }
    }

    /// Whether even an idle leader gets this input: a status request or a heartbeat response.
    var isRoutine: Bool {
        if case .status = self { true } else { isHeartbeatResponse }
    }

    /// Resumes the caller that waits for this input with a failure, since it will not be handled.
    func abandon() {
        switch self {
        case .propose(_, let waiter): waiter.resume(returning: .noLeader)
        case .change(_, _, let waiter): waiter.resume(returning: .notLeader)
        case .read(let waiter): waiter.resume(returning: .failure(.stopped))
        case .status(let waiter): waiter.resume(returning: nil)
        case .commands(_, let waiter): waiter.resume(returning: nil)
        case .message, .snapshot, .transfer, .unreachable, .sentSnapshot, .wroteSnapshot, .stop:
            break
        }
    }
}

/// A queue of inputs for the replica's thread.
final class Mailbox: Sendable {
    private struct State {
        var inputs: [Input] = []
        var octets = 0
        var isClosed = false
        /// The reader was woken, and has not taken the inputs yet.
        var isAnnounced = false
        var defersResponses = false
    }

    private let state = Mutex(State())
    /// Tracks the progress of the thread that dequeues the inputs, to detect a stall.
    let reader = ThreadProgress()
    private let maximumInputs: Int
    private let maximumOctets: Int
    /// The read end of the wake-up pipe. A byte in the pipe tells the thread to dequeue the inputs.
    private let readEnd: Int32
    private let writeEnd: Int32

    init(maximumInputs: Int, maximumOctets: Int) throws(ConsensusError) {
        var ends: [Int32] = [-1, -1]
        guard pipe(&ends) == 0 else { throw File.failure("make", "a pipe") }
        for end in ends {
            _ = fcntl(end, F_SETFL, O_NONBLOCK)
            _ = fcntl(end, F_SETFD, FD_CLOEXEC)
        }
        readEnd = ends[0]
        writeEnd = ends[1]
        self.maximumInputs = maximumInputs
        self.maximumOctets = maximumOctets
    }

    deinit {
        close(readEnd)
        close(writeEnd)
    }

    /// Queues an input; `false` if the mailbox is full or closed. The few urgent ones always fit.
    func put(_ input: Input, isUrgent: Bool = false) -> Bool {
        let (isTaken, wakes) = state.withLock { state in
            let isFull =
                state.inputs.count >= maximumInputs || state.octets + input.octets > maximumOctets
            guard !state.isClosed, isUrgent || !isFull else { return (false, false) }
            let wakes = !state.isAnnounced && !(state.defersResponses && input.isHeartbeatResponse)
            if wakes { state.isAnnounced = true }
            state.inputs.append(input)
            state.octets += input.octets
            return (true, wakes)
        }
        if wakes {
            var octet: UInt8 = 1
            _ = write(writeEnd, &octet, 1)
        }
        return isTaken
    }

    var isClosed: Bool { state.withLock { $0.isClosed } }

    /// Removes and returns all inputs. Waits for the first one for at most this long.
    ///
    /// - Parameter defersResponses: answers to heartbeats do not end the wait.
    func dequeue(within wait: Duration, defersResponses: Bool = false) -> [Input] {
        reader.recordProgress()
        let hasDeferred = state.withLock { state in
            state.defersResponses = defersResponses
            return !state.inputs.isEmpty
        }
        let wait = hasDeferred && !defersResponses ? .zero : wait
        var event = pollfd(fd: readEnd, events: Int16(POLLIN), revents: 0)
        let (seconds, attoseconds) = wait.components
        let milliseconds =
            seconds * 1000 + (attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000
        _ = poll(&event, 1, Int32(clamping: max(0, milliseconds)))
        var octets: (UInt64, UInt64) = (0, 0)
        while read(readEnd, &octets, 16) == 16 {}
        return state.withLock { state in
            defer {
                state.inputs = []
                state.octets = 0
                state.isAnnounced = false
            }
            return state.inputs
        }
    }

    /// Closes the queue, and abandons the inputs in it.
    func close() {
        let left = state.withLock { state in
            state.isClosed = true
            defer { state.inputs = [] }
            return state.inputs
        }
        for input in left { input.abandon() }
    }

    private func close(_ descriptor: Int32) { _ = Glibc.close(descriptor) }
}
