import Synchronization

/// Lets one task at a time do work that suspends, in the order in which they came.
package final class Turnstile: Sendable {
    /// The tasks that wait; `nil` while nobody is inside.
    private let waiting = Mutex<[CheckedContinuation<Void, Never>]?>(nil)

    package init() {}

    /// Waits for the earlier tasks, also if this one is cancelled, and does the work.
    package func pass<Value, Failure>(
        _ work: () async throws(Failure) -> Value
    ) async throws(Failure) -> Value {
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            let isFree = waiting.withLock { waiting in
                defer { waiting = waiting.map { $0 + [continuation] } ?? [] }
                return waiting == nil
            }
            if isFree { continuation.resume() }
        }
        defer { leave() }
        return try await work()
    }

    private func leave() {
        let next = waiting.withLock { waiting in
            defer { waiting = waiting?.isEmpty == false ? Array(waiting?.dropFirst() ?? []) : nil }
            return waiting?.first
        }
        next?.resume()
    }
}
