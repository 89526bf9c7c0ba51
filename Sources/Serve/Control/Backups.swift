/// The operations that back up and restore the replicated state.
/// - Group: cluster
package enum BackupAPI {
    /// Write the state of the cluster to a backup.
    ///
    /// A backup contains the private keys of signed zones.
    /// - ID: backup
    /// - Media: text/plain
    /// - Returns: The backup, as text. `POST /v1/restore` reads it.
    package static let backup = ControlOperation<BackupRequest, String>(
        .post("/v1/backup", access: .root), defaults: .init(),
        fields: [
            Field("recipient", \.recipient, .text(BackupRequest.maximumKeyOctets))
        ])

    /// Tell this host's agent that a backup of it has just been saved.
    ///
    /// The agent cannot see the files, and reports the age of the newest backup by this.
    /// - ID: reportBackup
    package static let report = ControlOperation<Void, BackupStatus>(
        .post("/v1/backup/saved", access: .root))

    /// Restore a backup into this empty cluster.
    /// - ID: restore
    /// - Body: A backup. If it is encrypted, put the private key in PEM format in front of it.
    package static let restore = ControlOperation<RestoreRequest, RestoreAnswer>(
        .post("/v1/restore", access: .root), defaults: .init(),
        fields: [Field("dry_run", \.dryRun, .flag)],
        upload: .init(
            content: \.text, maximumOctets: RestoreRequest.maximumOctets,
            ifEmpty: .invalid(
                "the backup is empty", remedy: "give a file that pipamctl backup wrote")))
}

/// The body of `POST /v1/backup`.
package struct BackupRequest: Hashable, Sendable {
    /// The X25519 public key to encrypt the backup with: a PEM file without its first and last
    /// line. Without it, the backup is not encrypted.
    package var recipient: String?

    /// The longest key, in octets.
    package static let maximumKeyOctets = 256

    package init(recipient: String? = nil) {
        self.recipient = recipient
    }
}

/// The parameters of `POST /v1/restore`, whose body is the backup.
package struct RestoreRequest: Hashable, Sendable {
    /// The content of the backup file.
    package var text: [UInt8]
    /// Show what the backup would change, and change nothing.
    package var dryRun: Bool

    /// The longest backup, in octets, with the key in front of it.
    package static let maximumOctets = 256 << 20

    package init(text: [UInt8] = [], dryRun: Bool = false) {
        self.text = text
        self.dryRun = dryRun
    }
}
