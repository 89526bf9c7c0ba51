import ArgumentParser
import Control
import Glibc
import TerminalText

/// `pipamctl backup`
struct Backup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Write the state of the cluster to one file, or list the backups.",
        discussion: """
            The backup holds everything that the cluster agreed on, and the settings that hosts \
            share, but no secret of another server. Without a quorum it holds this host's state, \
            and says how old that is. The command needs root.

            Every host makes a backup in /var/backups/pipam each night, and before an upgrade. \
            pipamctl backup list shows that directory.

            Without --to the file is not encrypted, and whoever reads it can sign your zones. To \
            encrypt it:

            openssl genpkey -algorithm X25519 -out backup.key
            openssl pkey -in backup.key -pubout -out backup.pub
            pipamctl backup --to backup.pub /var/backups/pipam.backup
            """)

    /// Words that people type for a subcommand. A file of such a name would be a surprise.
    private static let commandWords: Set = [
        "add", "create", "disable", "enable", "help", "ls", "now", "off", "on", "remove", "restore",
        "run", "show", "status", "verify",
    ]

    @OptionGroup var common: CommonOptions

    @Argument(
        help: """
            The file to write, a directory in which each backup gets a dated name, - for standard \
            output, or list.
            """, completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp(
            "Encrypt the backup with the X25519 public key in this file.", valueName: "public-key"),
        completion: .file())
    var to: String?

    @Option(
        help: ArgumentHelp(
            "In a directory: keep this many such backups of this cluster, and remove older ones.",
            valueName: "number"))
    var keep: Int?

    @Option(
        help: ArgumentHelp(
            """
            Make the backup as the package does: in a directory, encrypted if there is a \
            backup.pub, and counted apart from other kinds.
            """, valueName: "kind"))
    var automatic: AutomaticBackup?

    func validate() throws {
        guard keep.map({ $0 >= 1 }) ?? true else {
            throw ValidationError("--keep must be 1 or more.")
        }
        let isWord = Self.commandWords.contains(file) && !BackupFolder.exists(file)
        let hasOptions = to != nil || keep != nil || automatic != nil
        guard !isWord, file != "list" || !hasOptions else {
            throw ValidationError(
                "To list the backups, run pipamctl backup list. To write to the file \(file), "
                    + "give ./\(file).")
        }
    }

    func run() async throws {
        try await common.withClient { client in
            guard file != "list" else { return try BackupList.print(common) }
            if automatic == .daily, try await !Self.holdsState(client) {
                return StandardStreams.complain(
                    "pipamctl: no backup is made: this host is a witness, or has no cluster yet")
            }
            let keyFile = try to ?? (automatic == nil ? nil : AutomaticBackup.publicKey())
            let recipient = try keyFile.map { path throws(ControlError) in
                try BackupFiles.body(ofPEM: path, "PUBLIC KEY")
            }
            let text = try await client.octets(
                of: BackupAPI.backup(BackupRequest(recipient: recipient)))
            try await save(text) {
                // The backup is there even if the agent does not hear of it.
                _ = try? await client.answer(to: BackupAPI.report())
            }
        }
    }

    private static func holdsState(_ client: ControlClient) async throws -> Bool {
        let status = try await client.answer(to: StatusAPI.status())
        return status.cluster != nil && (status.backup != nil || !status.sources.isEmpty)
    }

    /// Writes the backup, calls `report`, and then removes older ones.
    private func save(_ text: [UInt8], report: () async -> Void) async throws {
        guard file != "-" else {
            try StandardStreams.emit(text)
            return await report()
        }
        if automatic != nil { try BackupFolder.make(file) }
        let folder = BackupFolder.exists(file) ? BackupFolder(path: file, kind: automatic) : nil
        let path = folder?.newPath() ?? file
        try BackupFiles.write(text, to: path)
        await report()
        let head = BackupHead(text)
        var written = WrittenBackup(file: path, head: head.lines)
        if let folder, let count = keep ?? automatic?.keptCount {
            written.removed = try folder.prune(after: path, of: head, keeping: count)
        }
        try StandardStreams.emit(
            common.json ? try JSONText.encode(written) : Array(written.text.utf8))
    }
}

/// The output of `pipamctl backup` about the file that it wrote.
private struct WrittenBackup: Encodable {
    let file: String
    /// The cluster, the content and the protection of the backup, a line each.
    let head: [String]
    /// The older backups that were removed.
    var removed: [String] = []

    var text: String {
        (["Written: \(file)"] + head + removed.map { "Removed: \($0)" }).map { $0 + "\n" }.joined()
    }
}
