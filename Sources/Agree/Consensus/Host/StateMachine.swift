/// Applies the entries of the log. Its methods are called one after the other; only the closure of
/// a capture runs at the same time.
package protocol StateMachine: Sendable {
    /// Applies entries in order, each once in the life of the process. An error ends the host.
    func apply(_ entries: [CommittedEntry]) async throws -> SnapshotNeed

    /// Captures the present state, which is written to a file while further entries are applied.
    /// `nil` if it must not be stored now; the log then keeps its entries.
    func capture() async throws -> SnapshotCapture?

    /// Replaces the state. `nextChunk` gives the octets of a capture, perhaps in other pieces, and
    /// `nil` at the end. It throws if the file is damaged, at the latest at the end.
    func restore(
        _ descriptor: SnapshotDescriptor,
        nextChunk: @escaping @Sendable () throws -> [UInt8]?
    ) async throws
}

/// When the state that some entries have left is to be written as a snapshot.
package enum SnapshotNeed: Sendable {
    /// When enough entries have come.
    case whenDue
    /// At once, so that the next start need not apply them again.
    case now
}

/// A point-in-time copy of the state machine's state, to be written as a snapshot.
package struct SnapshotCapture: Sendable {
    /// The index of the last entry that the state includes.
    package let appliedIndex: UInt64
    /// Gives the octets piece by piece, and `nil` at the end. Called on one other thread.
    package let nextChunk: @Sendable () throws -> [UInt8]?

    package init(
        appliedIndex: UInt64, nextChunk: @escaping @Sendable () throws -> [UInt8]?
    ) {
        self.appliedIndex = appliedIndex
        self.nextChunk = nextChunk
    }
}
