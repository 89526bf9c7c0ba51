import CEtcdRaft

/// Reads the snapshot's descriptor from a message of the engine.
enum SnapshotMessage {
    /// The descriptor in the message; `nil` if the message carries no snapshot, or if its index,
    /// term or members differ from those in the descriptor.
    static func descriptor(in message: [UInt8]) -> SnapshotDescriptor? {
        let (code, octets) = copyingOutput { out, count in
            pipam_raft_describe_snapshot(message, Int64(message.count), out, count)
        }
        guard code == PIPAM_RAFT_DONE.code else { return nil }
        var reader = OctetReader(octets)
        guard let index = try? reader.u64(), let term = try? reader.u64(),
            let configuration = try? reader.configuration(), let data = try? reader.blob(),
            let descriptor = SnapshotDescriptor(data),
            descriptor.position == LogPosition(index: index, term: term),
            descriptor.configuration == configuration
        else { return nil }
        return descriptor
    }
}
