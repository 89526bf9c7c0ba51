/// Describes a snapshot for the engine: its place in the log, and its file's size and digest. The
/// state itself never passes through the engine.
package struct SnapshotDescriptor: Hashable, Sendable {
    /// The index of the last entry in the snapshot.
    package let index: UInt64
    /// The term of the last entry in the snapshot.
    package let term: UInt64
    /// A random number that distinguishes the file from others at the same index.
    package let file: UInt64
    /// Size of the file.
    package let sizeOctets: UInt64
    /// The digest of the file, 32 octets.
    package let sha256: [UInt8]
    /// The members after entry `index`.
    package let configuration: ReplicaConfiguration

    /// Creates a descriptor. `sha256` must be 32 bytes long.
    package init(
        index: UInt64, term: UInt64, file: UInt64, sizeOctets: UInt64, sha256: [UInt8],
        configuration: ReplicaConfiguration
    ) {
        precondition(sha256.count == 32, "a digest of \(sha256.count) bytes")
        self.index = index
        self.term = term
        self.file = file
        self.sizeOctets = sizeOctets
        self.sha256 = sha256
        self.configuration = configuration
    }

    package var position: LogPosition { LogPosition(index: index, term: term) }

    private static let version: UInt8 = 1

    /// Encodes the descriptor, which Raft carries as the snapshot's data.
    package func encoded() -> [UInt8] {
        var writer = OctetWriter()
        writer.put(Self.version)
        writer.put(index)
        writer.put(term)
        writer.put(file)
        writer.put(sizeOctets)
        writer.put(sha256)
        writer.put(configuration.voters)
        writer.put(configuration.learners)
        return writer.octets
    }

    /// Decodes a descriptor; `nil` if malformed. A later version may append bytes.
    package init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard let version = try? reader.u8(), version == Self.version,
            let index = try? reader.u64(), let term = try? reader.u64(),
            let file = try? reader.u64(), let sizeOctets = try? reader.u64(),
            let sha256 = try? reader.blob(), sha256.count == 32,
            let configuration = try? reader.configuration()
        else { return nil }
        self.init(
            index: index, term: term, file: file, sizeOctets: sizeOctets, sha256: sha256,
            configuration: configuration)
    }
}
