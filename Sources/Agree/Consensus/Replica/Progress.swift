/// The severity of a diagnostic message from etcd's raft.
package enum EngineLogLevel: UInt8, Sendable {
    /// From least to most important.
    case debug, info, warning, error
}

/// The answer to a `readIndex`: once `index` is applied here, reads see everything that was
/// committed before the request.
package struct ReadAnswer: Hashable, Sendable {
    /// The number that was passed to `readIndex` to identify the request.
    package let context: UInt64
    /// The index that has to be applied before the read.
    package let index: UInt64
}

/// The result of one round of a replica. Apply it in this order: the snapshot, then the entries.
package struct Progress: Hashable, Sendable {
    /// The snapshot that replaces the whole state; it is recorded in the log already.
    package let snapshot: SnapshotDescriptor?
    /// The newly committed entries, in order, each once.
    package let committed: [CommittedEntry]
    /// For each `readIndex` request answered in this round, the log index that has to be applied
    /// before reading. Some requests are never answered.
    package let reads: [ReadAnswer]
    /// Role, leader or term changed since the last round.
    package let changesLead: Bool
    /// The configuration changed since the last round.
    package let changesConfiguration: Bool
}
