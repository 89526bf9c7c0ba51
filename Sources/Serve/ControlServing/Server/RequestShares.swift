import Control
import Synchronization

/// Limits concurrent requests per user and kind of request, so that one user cannot starve another,
/// and a user's changes do not wait for that user's reads.
final class RequestShares: Sendable {
    /// Who sent a request.
    enum User: Hashable {
        /// A user of this host, by number.
        case local(UInt32)
        /// A user of the page, with all browsers and tokens together.
        case remote(String)
    }

    /// The kinds of requests, which are counted apart.
    enum Kind: String {
        case stream = "event streams"
        /// The status has to be answered while reads wait for a majority.
        case status = "requests for the status"
        case read = "reads"
        case change = "changes"
    }

    /// A request's slot in its user's limit. The slot is freed when this object is released.
    final class Place: Sendable {
        private let release: @Sendable () -> Void

        fileprivate init(release: @escaping @Sendable () -> Void) { self.release = release }

        deinit { release() }
    }

    private struct Key: Hashable {
        let user: User
        let kind: Kind
    }

    private struct State {
        /// The last ID given to a queued request.
        var lastTicket: UInt64 = 0
        /// The open requests of each user and kind, in order of arrival. The first `runningLimit`
        /// are running; the others wait until their `turn` stream is finished.
        var queues: [Key: [(ticket: UInt64, turn: AsyncStream<Never>.Continuation)]] = [:]
    }

    static let localStreamLimit = 64
    static let remoteStreamLimit = 16
    /// A user's requests of one kind that are answered at a time.
    static let runningLimit = 64
    /// The most requests of one user and kind, running and queued together.
    static let pendingLimit = 128

    private let state = Mutex(State())

    /// Waits for the request's turn, or until the task is cancelled. Throws if the user's share is
    /// used up.
    func enter(_ kind: Kind, as user: User) async throws(ControlError) -> Place {
        let key = Key(user: user, kind: kind)
        let limit = Self.limit(of: key)
        let (turn, continuation) = AsyncStream.makeStream(of: Never.self)
        let ticket: UInt64? = state.withLock { state in
            let count = state.queues[key]?.count ?? 0
            guard count < limit else { return nil }
            state.lastTicket += 1
            state.queues[key, default: []].append((state.lastTicket, continuation))
            if count < Self.runningLimit { continuation.finish() }
            return state.lastTicket
        }
        guard let ticket else {
            throw .unavailable(
                "you have \(limit) \(kind.rawValue) open on this host, which is the limit",
                remedy: "end one of them, or try again later")
        }
        let place = Place { self.leave(key, ticket) }
        for await _ in turn {}
        return place
    }

    private static func limit(of key: Key) -> Int {
        guard key.kind == .stream else { return pendingLimit }
        if case .local = key.user { return localStreamLimit }
        return remoteStreamLimit
    }

    /// Removes a finished request from its queue, and starts the next waiting one.
    private func leave(_ key: Key, _ ticket: UInt64) {
        let next = state.withLock { state in
            let queue = (state.queues[key] ?? []).filter { $0.ticket != ticket }
            state.queues[key] = queue.isEmpty ? nil : queue
            return queue.dropFirst(Self.runningLimit - 1).first?.turn
        }
        next?.finish()
    }
}

extension RequestShares.Kind {
    init(_ endpoint: ControlEndpoint) {
        if endpoint == StatusAPI.events.endpoint {
            self = .stream
        } else if endpoint.isStatus {
            self = .status
        } else {
            self = endpoint.kind == .action ? .change : .read
        }
    }
}
