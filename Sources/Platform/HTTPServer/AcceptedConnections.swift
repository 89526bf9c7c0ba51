import HummingbirdCore
import NIOCore
import Synchronization
import Threads

/// Connections that were accepted and are not served yet. SwiftNIO traps if a connection is
/// released without having been closed, and a cancelled accept loop drops those that wait for it.
/// So each connection is kept here until it is served, or closed at the end.
///
///     admit ──> hold ──> release
///        └────> drop  └─> end
final class AcceptedConnections: Sendable {
    /// Connections admitted, and neither held nor dropped yet: at most for one step of an event
    /// loop.
    private let coming = LoopUses()
    /// Bounded by the accept loop's sequence, in which they wait.
    private let held = Mutex<[ObjectIdentifier: HTTP1Channel.Value]>([:])

    /// Announces a connection; `hold` or `drop` has to follow. `false` after `end`.
    func admit() -> Bool {
        coming.begin()
    }

    /// Keeps an admitted connection until it is served.
    func hold(_ connection: HTTP1Channel.Value) {
        held.withLock { $0[ObjectIdentifier(connection.channel)] = connection }
        coming.finish()
    }

    /// Ends the wait for an admitted connection that failed.
    func drop() {
        coming.finish()
    }

    /// Forgets a connection that is served from here on: whoever serves it closes it.
    func release(_ connection: HTTP1Channel.Value) {
        held.withLock { $0[ObjectIdentifier(connection.channel)] = nil }
    }

    /// Closes all connections that are left, and those still on their way; no more are admitted.
    func end() async {
        await coming.end()
        let left = held.withLock { held in
            defer { held = [:] }
            return held
        }
        for connection in left.values {
            do {
                try await connection.executeThenClose { _, _ in }
            } catch {
                // The client had closed it already.
            }
        }
    }
}
