import GuardedFiles

/// `backups.json` in the data directory: this host's newest backup, and how long it has run since.
struct BackupRecord: Equatable {
    /// How long a host may run without a backup.
    static let patienceSeconds: UInt64 = 3 * 86_400

    private(set) var version: Int = Self.version
    /// The cluster's id. A backup of another one is of no use to it.
    let cluster: String
    /// When the newest backup was made, in seconds since 1970.
    var newestSeconds: UInt64?
    /// How long the agent has run since then with the daily backups on.
    var runningSeconds: UInt64 = 0

    var isOverdue: Bool { runningSeconds >= Self.patienceSeconds }
}

extension BackupRecord: VersionedDocument {
    static let version = 1
    static let maximumOctets = 4_096
    static let fileName = "backups.json"

    var validationError: String? { nil }
}
