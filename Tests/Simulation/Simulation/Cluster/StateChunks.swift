import ClusterState

extension ReplicatedState {
    /// The whole state as a snapshot's file has it.
    var allSnapshotChunks: [[UInt8]] {
        var writer = snapshotChunks()
        var chunks: [[UInt8]] = []
        while let chunk = writer.next() { chunks.append(chunk) }
        return chunks
    }

    /// Reads a snapshot's file, as a program does that knows these levels.
    init(chunks: [[UInt8]], knownLevels: ClosedRange<UInt32>) throws(ClusterStateError) {
        var reader = SnapshotReader(knownLevels: knownLevels)
        for chunk in chunks { try reader.append(chunk) }
        self = try reader.finish()
    }
}
