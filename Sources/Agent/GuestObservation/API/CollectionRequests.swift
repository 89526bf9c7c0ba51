package import ClusterMembership
import Synchronization
import Threads

/// Requests for an early collection: from people, who wait for it, and from other members that saw
/// a change of this node's guests.
package final class CollectionRequests: Sendable {

    package init() {}
    /// The error as text; `nil` if the collection succeeded.
    package typealias Outcome = String?

    /// More requests than this are refused.
    private static let maximumWaiters = 64

    private let waiting = Mutex<[CheckedContinuation<Outcome, Never>]>([])
    private let notices = Mutex(ListNotices())
    private let signal = Signal()

    /// Requests a full collection, and returns when it has ended.
    package func collect() async -> Outcome {
        await withCheckedContinuation { continuation in
            let isTaken = waiting.withLock { waiting in
                guard waiting.count < Self.maximumWaiters else { return false }
                waiting.append(continuation)
                return true
            }
            if isTaken {
                signal.send()
            } else {
                continuation.resume(
                    returning: "\(Self.maximumWaiters) requests are already waiting")
            }
        }
    }

    /// Returns at the instant, at the next request, or when the task is cancelled.
    func wait(until instant: ContinuousClock.Instant) async {
        await signal.wait(until: instant)
    }

    /// Returns at the next periodic tick of `interval`, at the next request, or on cancellation.
    func wait(untilBeat interval: Duration) async { await signal.wait(untilBeat: interval) }

    /// Ends the wait, without asking for a full collection.
    func wake() { signal.send() }

    var hasWaiters: Bool { waiting.withLock { !$0.isEmpty } }

    /// Removes and returns the callers that wait now. The caller of this has to resume them.
    func drain() -> [CheckedContinuation<Outcome, Never>] {
        waiting.withLock { waiting in
            defer { waiting = [] }
            return waiting
        }
    }

    // MARK: The list of guests

    /// Records the leader's notice about the guest list, and triggers a poll if the list changed.
    package func record(_ notice: ListNotice) {
        let isChanged = notices.withLock { $0.record(notice, now: .now) }
        if isChanged { signal.send() }
    }

    /// Whether this node can skip fetching the guest list, because the leader polls it and has seen
    /// no change to this node's guests.
    func canSkipGuestList(at now: ContinuousClock.Instant) -> Bool {
        notices.withLock { $0.isListLeft(at: now) }
    }
}
