import HummingbirdCore
import NIOCore
import Synchronization

/// Connections that were accepted and are not served yet. SwiftNIO traps if a connection is
/// released without having been closed, and a cancelled accept loop drops those that wait for it.
/// So each connection is kept here until it is served, or closed at the end.
///
///     admit ──> hold ──> release
///        └────> drop  └─> end
final class AcceptedConnections: Sendable {
    private struct State {
        var isOpen = true
        /// Connections admitted, and neither held nor dropped yet: at most for one step of an event
        /// loop.
        var coming = 0
        /// Bounded by the accept loop's sequence, in which they wait.
        var held: [ObjectIdentifier: HTTP1Channel.Value] = [:]
        /// Resumed when no admitted connection is left to wait for.
        var end: CheckedContinuation<Void, Never>?
    }

    private let state = Mutex(State())

    /// Announces a connection; `hold` or `drop` has to follow. `false` after `end`.
    func admit() -> Bool {
        state.withLock { state in
            if state.isOpen { state.coming += 1 }
            return state.isOpen
        }
    }

    /// Keeps an admitted connection until it is served.
    func hold(_ connection: HTTP1Channel.Value) {
        arrived { $0.held[ObjectIdentifier(connection.channel)] = connection }
    }

    /// Ends the wait for an admitted connection that failed.
    func drop() {
        arrived { _ in }
    }

    /// Forgets a connection that is served from here on: whoever serves it closes it.
    func release(_ connection: HTTP1Channel.Value) {
        state.withLock { $0.held[ObjectIdentifier(connection.channel)] = nil }
    }

    /// Closes all connections that are left, and those still on their way; no more are admitted.
    func end() async {
        await withCheckedContinuation { continuation in
            let isComplete = state.withLock { state in
                state.isOpen = false
                if state.coming > 0 { state.end = continuation }
                return state.coming == 0
            }
            if isComplete { continuation.resume() }
        }
        let left = state.withLock { state in
            defer { state.held = [:] }
            return state.held
        }
        for connection in left.values {
            do {
                try await connection.executeThenClose { _, _ in }
            } catch {
                // The client had closed it already.
            }
        }
    }

    private func arrived(_ change: (inout sending State) -> Void) {
        let end = state.withLock { state in
            change(&state)
            state.coming -= 1
            return state.coming == 0 ? state.end.take() : nil
        }
        end?.resume()
    }
}
