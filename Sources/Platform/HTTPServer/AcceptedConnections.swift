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
    /// Counts the connections between `admit` and `hold` or `drop`, which takes at most one step of
    /// an event loop.
    private let coming = LoopUses()
    /// The connections that wait to be served. The accept loop's back pressure bounds their number.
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
