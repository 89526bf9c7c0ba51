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
            Everything that the cluster agreed on; not the files below /etc/pipam. Without a \
            majority it writes what this host has, and says how old that is. It needs root.

            Without --to the file is not encrypted: it holds the private keys of signed zones, and \
            says so. With a directory in place of a file each backup gets a name of its own there.

            openssl genpkey -algorithm X25519 -out backup.key
            openssl pkey -in backup.key -pubout -out backup.pub
            pipamctl backup --to backup.pub /var/backups/pipam.backup
            """)

    @OptionGroup var common: CommonOptions

    @Argument(help: "The file, a directory, or - for standard output.", completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp(
            "Encrypt the backup with this public key.", valueName: "public-key"),
        completion: .file())
    var to: String?

    @Option(
        help: ArgumentHelp(
            "In a directory: keep this many backups, and remove older ones.", valueName: "number"))
    var keep: Int?

    func validate() throws {
        guard keep.map({ $0 >= 1 }) ?? true else { throw ValidationError("--keep is 1 or more.") }
    }

    func run() async throws {
        try await common.withClient { client in
            let recipient = try to.map { path throws(ControlError) in
                try BackupFiles.body(ofPEM: path, "PUBLIC KEY")
            }
            let text = try await client.octets(of: try .backup(BackupRequest(recipient: recipient)))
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
            Everything comes back as it was, except the members. Serials rise, so that \
            secondaries follow. This cluster takes over the lost one's entries at providers: never \
            restore while the lost one still runs. It needs root. Exits with 2 if something is \
            left to do.
            """)

    @OptionGroup var common: CommonOptions

    @Argument(help: "The file that pipamctl backup wrote.", completion: .file())
    var file: String

    @Option(
        help: ArgumentHelp("The private key that decrypts the backup.", valueName: "private-key"),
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
        return .restore(RestoreRequest(dryRun: dryRun), text: text)
    }
}
