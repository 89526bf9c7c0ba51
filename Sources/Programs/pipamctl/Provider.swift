import ArgumentParser
import Control
import ControlText
import Installer
import ProviderCatalog
import ProviderDescriptors

/// The options of the commands that add and remove a provider.
struct ProviderOptions: ParsableArguments {
    @Flag(help: "Do not ask for confirmation, even on a terminal.")
    var yes = false

    @Flag(help: "Only show what would be done.")
    var dryRun = false

    @Option(
        help: ArgumentHelp(
            "The agent's socket (default: $PIPAM_SOCKET, else /run/pipam/control.sock).",
            valueName: "path"), completion: .file())
    var socket: String?

    var session: SessionOptions {
        SessionOptions(yes: yes, dryRun: dryRun, socket: CommonOptions.socketPath(socket))
    }
}

/// `pipamctl provider`
struct Provider: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "provider",
        abstract: "Connect, list and remove providers, such as PowerDNS or NetBox.",
        subcommands: [Add.self, List.self, Remove.self])

    /// `pipamctl provider list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "Show each provider's state, and which hosts cannot reach it.",
            discussion: """
                Only the leader writes to providers, but any host may become the leader. So every \
                host asks every provider now.
                """)

        @OptionGroup var common: CommonOptions
        @OptionGroup var attention: AttentionOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(ProviderListAnswer.self, common) }

        func run() async throws {
            try await common.show(ProviderAPI.list(.init()), text: \.text, in: table) { answer in
                attention.exitCode && answer.needsAttention
            }
        }
    }

    /// `pipamctl provider remove`
    struct Remove: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "remove",
            abstract: "Stop writing to a provider, and delete or keep pipam's records there.",
            discussion: """
                Run it as root. It asks whether the records go or stay, shows all changes, and \
                makes them once you confirm. What people made or edited at the provider always \
                stays. Writing to the other providers pauses while records are deleted; a pause \
                of your own stays in force. Without a terminal it needs --yes, and one of \
                --delete-records and --keep-records.

                Exits with 2 if other hosts still have the provider in their own files.
                """)

        private static let names = ProviderCatalog.kinds.map {
            $0.hasNamedServers ? "\($0.name).NAME" : $0.name
        }

        @Argument(help: "The provider, one of: \(names.joined(separator: ", ")).")
        var provider: String

        @Flag(help: "Delete what pipam wrote or adopted there.")
        var deleteRecords = false

        @Flag(help: "Leave everything there as it is. The server need not answer.")
        var keepRecords = false

        @OptionGroup var options: ProviderOptions

        func validate() throws {
            guard ProviderCatalog.kind(of: provider.lowercased()) != nil else {
                throw ValidationError(
                    "There is no such kind of provider; pipamctl provider list shows the names.")
            }
            guard !deleteRecords || !keepRecords else {
                throw ValidationError("--delete-records and --keep-records exclude each other.")
            }
        }

        func run() async throws {
            try await ProviderRemoval.run(
                provider.lowercased(), deletes: deleteRecords || keepRecords ? deleteRecords : nil,
                options.session)
        }
    }
}
