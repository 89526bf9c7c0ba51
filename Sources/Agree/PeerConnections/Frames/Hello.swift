import Consensus

/// The first frame of each side of a connection. The certificate proves the identity; with the
/// other fields, both sides check that they belong together.
struct Hello: Hashable {
    /// The purpose of a connection.
    enum Purpose: UInt8 {
        /// Messages of the engine, and requests between them.
        case messages = 1
        case snapshot = 2
        /// One request, which a node that is no member may send too.
        case request = 3
    }

    /// The versions of this protocol that this program supports.
    static let versions: ClosedRange<UInt32> = 1...1
    private static let maximumTextOctets = 512

    var versions: ClosedRange<UInt32> = Self.versions
    let purpose: Purpose
    /// The cluster's identifier.
    let cluster: String
    /// The name in the certificate.
    let identity: String
    /// The sender's Raft ID; `nil` if it does not know it yet.
    let replica: ReplicaID?
    /// A number that grows with each start of the sender's agent.
    let incarnation: UInt64
    /// The numbers of its recent starts. `nil` from an agent before 0.8.0, and from `pipam reset`
    /// of 0.8.0.
    var recentIncarnations: [UInt64]? = []

    /// Why the sender is refused for its version; `nil` if it is not.
    ///
    /// - Parameter isAgent: whether the sender is certainly an agent.
    func objectionToVersion(isAgent: Bool) -> String? {
        guard versions.overlaps(Self.versions) else { return "it speaks versions \(versions)" }
        guard isAgent, recentIncarnations == nil else { return nil }
        return PeerError.oldVersionReason
    }

    /// Encodes the hello as a frame's content.
    func encoded() -> [UInt8] {
        var writer = OctetWriter()
        writer.put(versions.lowerBound)
        writer.put(versions.upperBound)
        writer.put(purpose.rawValue)
        writer.put(cluster)
        writer.put(identity)
        writer.put(replica?.number ?? 0)
        writer.put(incarnation)
        guard let recentIncarnations else { return writer.octets }
        writer.put(UInt32(recentIncarnations.count))
        for number in recentIncarnations { writer.put(number) }
        return writer.octets
    }
}

extension Hello {
    /// Decodes a hello; `nil` if malformed. A later version may append bytes.
    init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard let oldest = try? reader.u32(), let newest = try? reader.u32(), oldest <= newest,
            let number = try? reader.u8(), let purpose = Purpose(rawValue: number),
            let cluster = Self.text(try? reader.blob()),
            let identity = Self.text(try? reader.blob()), let replica = try? reader.u64(),
            let incarnation = try? reader.u64()
        else { return nil }
        self.init(
            versions: oldest...newest, purpose: purpose, cluster: cluster, identity: identity,
            replica: ReplicaID(replica), incarnation: incarnation)
        recentIncarnations = try? reader.numbers()
    }

    /// Decodes a text field; `nil` if it is too long, or is not printable ASCII without spaces. The
    /// text is compared and logged.
    private static func text(_ octets: [UInt8]?) -> String? {
        guard let octets, octets.count <= maximumTextOctets,
            octets.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
        else { return nil }
        return String(decoding: octets, as: UTF8.self)
    }
}

/// The content of a request or answer frame. An answer has the number of its request.
struct Exchange: Hashable {
    let number: UInt32
    /// In a request, the timeout in milliseconds. In an answer, the status: 0 for success, nonzero
    /// if the handler gave no usable answer.
    let word: UInt32
    let octets: [UInt8]

    /// The size in bytes of the header, which holds `number` and `word`.
    static let headOctets = 8
    /// The most octets of content that fit in a frame.
    static let maximumOctets = FrameHeader.maximumOctets - headOctets

    func encoded() -> [UInt8] {
        var writer = OctetWriter()
        writer.put(number)
        writer.put(word)
        return writer.octets + octets
    }
}

extension Exchange {
    init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard let number = try? reader.u32(), let word = try? reader.u32() else { return nil }
        self.init(number: number, word: word, octets: Array(octets.dropFirst(Self.headOctets)))
    }
}

/// The announcement of a snapshot.
struct SnapshotOffer: Hashable {
    let descriptor: SnapshotDescriptor
    /// The engine's message, which the receiver's engine gets once the file is complete.
    let message: [UInt8]

    func encoded() -> [UInt8] {
        var writer = OctetWriter()
        writer.put(descriptor.encoded())
        writer.put(message)
        return writer.octets
    }
}

extension SnapshotOffer {
    init?(_ octets: [UInt8]) {
        var reader = OctetReader(octets)
        guard let blob = try? reader.blob(), let message = try? reader.blob(),
            let descriptor = SnapshotDescriptor(blob)
        else { return nil }
        self.init(descriptor: descriptor, message: message)
    }
}
