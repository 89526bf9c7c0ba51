import ArgumentParser
import Control
import ControlText
import Glibc
import TerminalText

/// `pipamctl backup`
struct Backup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Write the state of the cluster to one file, from any host.",
        discussion: """
            The backup holds everything that the cluster agreed on, but not the files under \
            /etc/pipam. Without a quorum it holds this host's state, and says how old that is. The \
            command needs root.

            Without --to the file is not encrypted, and whoever reads it can sign your zones. To \
            encrypt it:

            openssl genpkey -algorithm X25519 -out backup.key
            openssl pkey -in backup.key -pubout -out backup.pub
            pipamctl backup --to backup.pub /var/backups/pipam.backup
            """)

    @OptionGroup var common: CommonOptions

    @Argument(
        help: """
            The file to write, a directory in which each backup gets a dated name, or - for \
            standard output.
            """, completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp(
            "Encrypt the backup with the X25519 public key in this file.", valueName: "public-key"),
        completion: .file())
    var to: String?

    @Option(
        help: ArgumentHelp(
            "In a directory: keep this many backups, and remove older ones.", valueName: "number"))
    var keep: Int?

    func validate() throws {
        guard keep.map({ $0 >= 1 }) ?? true else {
            throw ValidationError("--keep must be 1 or more.")
        }
    }

    func run() async throws {
        try await common.withClient { client in
            let recipient = try to.map { path throws(ControlError) in
                try BackupFiles.body(ofPEM: path, "PUBLIC KEY")
            }
            let text = try await client.octets(
                of: BackupAPI.backup(BackupRequest(recipient: recipient)))
            guard file != "-" else { return try StandardStreams.emit(text) }
            let directory = BackupFiles.isDirectory(file) ? file : nil
            let path = directory.map { "\($0)/\(BackupFiles.name())" } ?? file
            try BackupFiles.write(text, to: path)
            if let directory, let keep { try BackupFiles.prune(directory, keeping: keep) }
            let written = WrittenBackup(file: path, head: BackupFiles.head(of: text))
            try StandardStreams.emit(
                common.json ? try JSONText.encode(written) : Array(written.text.utf8))
        }
    }
}

/// The output of `pipamctl backup` about the file that it wrote.
private struct WrittenBackup: Encodable {
    let file: String
    /// The cluster, the content and the protection of the backup, a line each.
    let head: [String]

    var text: String { "Written: \(file)\n" + head.map { $0 + "\n" }.joined() }
}

/// `pipamctl restore`
struct Restore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Restore a backup into this empty cluster.",
        discussion: """
            Everything is restored except the list of members. The backup may be from an earlier \
            version. Serials rise, so that secondaries follow. If this cluster's settings file \
            differs from the backup, the backup's settings are printed.

            This cluster takes over the lost cluster's entries at providers: never restore while \
            the lost one still runs. The command needs root, and can be repeated if it was \
            interrupted. Exits with 2 if something is left to do.
            """)

    @OptionGroup var common: CommonOptions

    @Argument(help: "The file that pipamctl backup wrote.", completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp(
            "The file with the private key of an encrypted backup; --dry-run needs it too.",
            valueName: "private-key"),
        completion: .file())
    var key: String?

    @Flag(help: "Show what the backup holds, and change nothing.")
    var dryRun = false

    func run() async throws {
        try await common.show(
            try call(), text: \.text, needsAttention: \.needsAttention)
    }

    private func call() throws(ControlError) -> ControlCall<RestoreAnswer> {
        var text = try BackupFiles.read(file)
        if let key {
            let body = try BackupFiles.body(ofPEM: key, "PRIVATE KEY")
            let block = "-----BEGIN PRIVATE KEY-----\n\(body)\n-----END PRIVATE KEY-----\n"
            text = Array(block.utf8) + text
        }
        return BackupAPI.restore(.init(text: text, dryRun: dryRun))
    }
}
