import ArgumentParser
import Control
import ControlText
import Glibc
import Installer
import TerminalText

/// `pipamctl restore`
struct Restore: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Restore a backup into this empty cluster.",
        discussion: """
            Everything is restored except the list of members. The backup may be from an earlier \
            version. Serials rise, so that secondaries follow. If this cluster's settings file \
            differs from the backup's, that one is printed, with the secrets that it needs. On a \
            terminal, restore offers to put it in place, and asks for these secrets.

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

    @Flag(help: "Put the backup's settings in place of this host's, without asking.")
    var writeSettings = false

    func run() async throws {
        let isDone = try await common.withClient { client in
            let hasTerminal = isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1
            let isAsked = hasTerminal && !common.json
            let call = try call()
            let octets = try await client.octets(of: call)
            let answer = try call.answer(from: octets)
            defer { if !dryRun { resumeEncryption() } }
            guard !dryRun, writeSettings || isAsked && geteuid() == 0,
                answer.settingsPlacement != nil
            else {
                try common.print(answer, as: octets, text: \.text)
                return !answer.needsAttention
            }
            try common.print(answer, as: octets, text: \.summary)
            let restoration = SettingsRestoration(
                answer: answer, client: client, isAsked: isAsked, isQuiet: common.json)
            return try await restoration.run(isAgreed: writeSettings)
        }
        guard isDone else { throw CommonOptions.attention }
    }

    /// Otherwise the next night's backup would show the restored keys to whoever gets it.
    private func resumeEncryption() {
        do {
            guard let path = try AutomaticBackup.resumeEncryption(of: file) else { return }
            StandardStreams.complain(
                "Automatic backups are encrypted again, for the key in \(path).")
        } catch {
            StandardStreams.complain(
                "Put backup.pub back, or automatic backups are not encrypted: \(error.problem)")
        }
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
