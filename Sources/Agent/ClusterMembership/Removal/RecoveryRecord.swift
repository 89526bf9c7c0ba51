import GuardedFiles

/// `recovery.json` in the data directory: what `pipamctl cluster recover` did on this host. The
/// replicated state keeps no more of the lost members than their ids.
struct RecoveryRecord: Equatable, Sendable {
    /// A member that a recovery left behind.
    struct Lost: Codable, Equatable, Sendable {
        let name: String
        let contact: JoinReply.Contact
    }

    /// How many former numbers and lost members are kept.
    private static let maximumCount = 64
    static let fileName = "recovery.json"

    let version: Int
    /// This node's replica number since the last recovery.
    let replica: UInt64
    /// The replica IDs that this node had before its recoveries.
    let formerReplicas: [UInt64]
    /// The time of the last recovery, in seconds since 1970.
    let atSeconds: UInt64
    /// The lost members whose hosts have not joined again.
    var lost: [Lost]

    /// Creates the record of a recovery that changes this node's replica ID and drops the `lost`
    /// members.
    ///
    /// - Parameter earlier: the record of the recovery before, which this one continues.
    init(
        from former: UInt64, to replica: UInt64, losing lost: [Lost], atSeconds: UInt64,
        after earlier: RecoveryRecord?
    ) {
        version = Self.version
        self.replica = replica
        formerReplicas = Array(
            ((earlier?.formerReplicas ?? []) + [former]).suffix(Self.maximumCount))
        self.atSeconds = atSeconds
        self.lost = Array(((earlier?.lost ?? []) + lost).suffix(Self.maximumCount))
    }

    /// Reads `recovery.json`; `nil` if no recovery gave the node this replica ID.
    static func read(
        for replica: UInt64, in directory: GuardedDirectory
    ) throws(OperationError) -> RecoveryRecord? {
        let record = try read(fileName, in: directory, remedy: "remove it")
        return record?.replica == replica ? record : nil
    }

    func write(in directory: GuardedDirectory) throws(OperationError) {
        try directory.replace(Self.fileName, with: octets)
    }
}

extension RecoveryRecord: VersionedDocument {
    static let version = 1
    static let maximumOctets = 1 << 20

    var validationError: String? { nil }
}
