/// Encodes values for the engine: little-endian numbers, and octets with a count before them.
package struct OctetWriter {
    /// What was written so far.
    package private(set) var octets: [UInt8] = []

    package init() {}

    /// Appends one byte.
    package mutating func put(_ value: UInt8) { octets.append(value) }

    /// Appends a little-endian 32-bit number.
    package mutating func put(_ value: UInt32) {
        withUnsafeBytes(of: value.littleEndian) { octets.append(contentsOf: $0) }
    }

    /// Appends a little-endian 64-bit number.
    package mutating func put(_ value: UInt64) {
        withUnsafeBytes(of: value.littleEndian) { octets.append(contentsOf: $0) }
    }

    mutating func put(_ value: Bool) { put(UInt8(value ? 1 : 0)) }

    /// Appends a byte string with a 32-bit length prefix.
    package mutating func put(_ value: [UInt8]) {
        put(UInt32(value.count))
        octets += value
    }

    /// Appends a string as UTF-8, with a 32-bit length prefix.
    package mutating func put(_ value: String) { put(Array(value.utf8)) }

    mutating func put(_ ids: [ReplicaID]) {
        put(UInt32(ids.count))
        for id in ids { put(id.number) }
    }

    mutating func put(_ state: HardState) {
        put(state.term)
        put(state.vote?.number ?? 0)
        put(state.commit)
    }

    mutating func put(_ entries: [LogEntry]) {
        octets.reserveCapacity(octets.count + entries.reduce(4) { $0 + $1.octets.count + 20 })
        put(UInt32(entries.count))
        for entry in entries {
            put(entry.index)
            put(entry.term)
            put(entry.octets)
        }
    }

    /// Appends a snapshot in the engine's format: index, term and members, then the encoded
    /// descriptor as the snapshot's data.
    mutating func put(_ snapshot: SnapshotDescriptor) {
        put(snapshot.index)
        put(snapshot.term)
        put(snapshot.configuration.voters)
        put(snapshot.configuration.learners)
        put(snapshot.encoded())
    }
}
