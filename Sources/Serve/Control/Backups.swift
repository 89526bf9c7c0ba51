/// The operations that back up and restore the replicated state.
package enum BackupAPI {
    /// Export the replicated state.
    package static let backup = ControlOperation<BackupRequest, String>(
        .post("/v1/backup", access: .root), defaults: .init(),
        fields: [
            Field("recipient", \.recipient, .text(BackupRequest.maximumKeyOctets))
        ])

    /// Restore a backup of another cluster into this empty one.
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
    /// The public key whose holder alone can read the backup, as in PEM but without the first and
    /// last line; `nil` for a backup that is not encrypted.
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
    package var dryRun: Bool

    /// The longest backup, in octets, with the key in front of it.
    package static let maximumOctets = 256 << 20

    package init(text: [UInt8] = [], dryRun: Bool = false) {
        self.text = text
        self.dryRun = dryRun
    }
}
