import Glibc
import ArgumentParser
import Control
import ControlText
import Installer
import TerminalText

/// The program `pipamctl`: shows and controls a running agent. See pipamctl(8).
@main
struct Pipamctl: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pipamctl",
        abstract: "Shows and changes the names and addresses of your Proxmox guests.",
        discussion: """
            Examples:
              pipamctl status
              pipamctl guest show web1
              pipamctl address add 192.168.1.30 --name printer

            It talks to the agent of this host over /run/pipam/control.sock; --socket or \
            $PIPAM_SOCKET name another path. This needs root or the group pipam.

            Exit status: 0 if it was done; 1 if it failed; 2 if it was done and something needs \
            your attention (status, plan show, conflicts, cluster status and config diff: only \
            with --exit-code); 3 if the outcome is unknown, since the cluster did not answer in \
            time: it is safe to try again; 64 if the command line is wrong.
            """,
        version: PipamVersion.text,
        groupedSubcommands: [
            CommandGroup(
                name: "Everyday",
                subcommands: [
                    Status.self, Search.self, Guest.self, Address.self, Networks.self, Record.self,
                    Problem.self, History.self, Undo.self, Web.self,
                ]),
            CommandGroup(
                name: "Setup",
                subcommands: [
                    Setup.self, Resolver.self, Sites.self, Notify.self, Zone.self, Keys.self,
                    Backup.self,
                    Restore.self,
                ]),
            CommandGroup(
                name: "Provider",
                subcommands: [
                    Provider.self, Plan.self, Conflicts.self, Adopt.self, Publish.self,
                    Provisioned.self,
                ]),
            CommandGroup(
                name: "Advanced",
                subcommands: [Cluster.self, Config.self, Topology.self, Collect.self, Events.self]),
        ])

    /// Parses the command line and runs it. A misspelt command is reported with a suggestion.
    static func main() async {
        var arguments = EarlyOptions(["--socket": true, "--json": false])
            .behindCommand(Array(CommandLine.arguments.dropFirst()))
        if arguments.first == "version" { arguments[0] = "--version" }
        arguments = Resolver.spellingOutRecipe(in: arguments)
        if let complaint = CommandSuggestion.complaint(about: arguments, to: Self.self) {
            StandardStreams.complain(complaint)
            // The first line without "Error: " at its beginning.
            let text = complaint.split(separator: "\n")[0].drop { $0 != " " }.dropFirst()
            emitMistake(String(text), arguments)
            exit(withError: ExitCode.validationFailure)
        }
        var command = await parsedCommand(arguments)
        do {
            if var asynchronous = command as? any AsyncParsableCommand {
                try await asynchronous.run()
            } else {
                try command.run()
            }
        } catch let end as EarlyEnd {
            exit(withError: exitCode(after: end))
        } catch {
            exit(withError: error)
        }
    }

    private static func exitCode(after end: EarlyEnd) -> ExitCode {
        switch end {
        case .dryRun: .success
        case .failed: .failure
        case .needsAttention: CommonOptions.attention
        }
    }

    /// Parses the command line. A mistake in it ends the program, with a suggestion if one fits.
    private static func parsedCommand(_ arguments: [String]) async -> any ParsableCommand {
        do {
            return try await asyncParseAsRoot(arguments)
        } catch {
            guard exitCode(for: error) == .validationFailure else { exit(withError: error) }
            let text = message(for: error)
            let option = CommandSuggestion.option(in: arguments, text, of: Self.self)
            let guess = CommandSuggestion.guessedOption(in: arguments)
            guard let complaint = guess ?? option.map({ "\(text). Did you mean \($0)?" }) else {
                emitMistake(text, arguments)
                exit(withError: error)
            }
            StandardStreams.complain("Error: \(complaint)")
            emitMistake(complaint, arguments)
            exit(withError: ExitCode.validationFailure)
        }
    }

    /// Prints a usage error as JSON on standard output, if the arguments contain `--json`.
    private static func emitMistake(_ text: String, _ arguments: [String]) {
        guard arguments.contains("--json") else { return }
        let error = ControlError.invalid(text, remedy: "correct the command line")
        try? StandardStreams.emit(error.octets)
    }
}

/// `pipamctl status`
struct Status: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "status",
        abstract: "Show what needs your attention.",
        discussion: """
            It shows how many running guests have a name, and each problem with its best remedy. \
            Output to a pipe is always that of --all.
            """)

    @OptionGroup var common: CommonOptions
    @OptionGroup var attention: AttentionOptions
    @OptionGroup var reading: ReadingOptions

    @Flag(
        name: [.long, .customLong("verbose")],
        help:
            "Also show the version, where guests are read from, the name server and the providers.")
    var all = false

    func run() async throws {
        let text: KeyPath<StatusAnswer, String> =
            all ? \.wholeTextWithPortHolders : \.textWithPortHolders
        try await common.show(reading.of(StatusAPI.status()), text: text) { status in
            attention.exitCode && status.needsAttention
        }
    }
}

/// `pipamctl guest`
struct Guest: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "guest",
        abstract: "Show guests, name them, and hide them.",
        subcommands: [
            List.self, Show.self, SetOverrides.self, UnsetOverrides.self, Hide.self, Unhide.self,
            Move.self, Forget.self,
        ])

    /// `pipamctl guest show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show one guest's names and addresses, and why each is published or not.",
            discussion: "Each name and address is shown with its source and age.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions

        @OptionGroup var guest: GuestArgument

        func run() async throws {
            let number = try await guest.vmid(common)
            try await common.show(reading.of(GuestAPI.show(.init(number))), text: \.text)
        }
    }
}

/// `pipamctl zone`
struct Zone: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "zone",
        abstract: "Show zones, and add your own.",
        subcommands: [
            List.self, Show.self, Export.self, Import.self, Add.self, Remove.self, Undo.self,
            DNSSEC.self,
        ])

    /// `pipamctl zone list`
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "list",
            abstract: "List the zones that pipam serves.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var table: TableOptions

        func validate() throws { try table.check(ZoneListAnswer.self, common) }

        func run() async throws {
            try await common.show(reading.of(ZoneAPI.list()), text: \.text, in: table)
        }
    }

    /// `pipamctl zone show`
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "show",
            abstract: "Show one zone with all its records.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions
        @OptionGroup var table: TableOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        @Flag(help: "Print a zone file (RFC 1035).")
        var zonefile = false

        func validate() throws {
            try table.check(ZoneAnswer.self, common)
            guard !zonefile || !common.json else {
                throw ValidationError("--zonefile and --json exclude each other.")
            }
        }

        func run() async throws {
            if zonefile {
                try await common.show(reading.of(ZoneAPI.file(zone)), text: \.self)
            } else {
                try await common.show(reading.of(ZoneAPI.show(zone)), text: \.text, in: table)
            }
        }
    }
}

extension Zone {
    /// `pipamctl zone export`
    struct Export: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            commandName: "export",
            abstract: "Print a zone as a file (RFC 1035), which zone import reads.",
            discussion: "The output is a zone file even with --json.")

        @OptionGroup var common: CommonOptions
        @OptionGroup var reading: ReadingOptions

        @Argument(help: "The zone's name, such as example.com.", completion: AgentCompletion.zones)
        var zone: String

        func run() async throws {
            try await common.show(reading.of(ZoneAPI.file(zone)), text: \.self)
        }
    }
}

/// `pipamctl record`
struct Record: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "record",
        abstract: "Show records, and add your own.",
        subcommands: [List.self, Add.self, Change.self, Remove.self])
}

/// `pipamctl conflicts`
struct Conflicts: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "conflicts",
        abstract: "List conflicts at providers, and addresses that are in conflict.",
        discussion: """
            Only conflicts at providers count for --exit-code. In a pipe, the addresses go to \
            standard error; --json has them under the key "addresses".
            """)

    @OptionGroup var common: CommonOptions
    @OptionGroup var attention: AttentionOptions
    @OptionGroup var table: TableOptions

    func validate() throws { try table.check(ConflictListAnswer.self, common) }

    func run() async throws {
        let addresses = common.json ? "" : try await common.withClient(addressText)
        let isTerminal = isatty(STDOUT_FILENO) == 1
        defer {
            if !isTerminal, !addresses.isEmpty {
                StandardStreams.complain(String(addresses.dropLast()))
            }
        }
        if isTerminal { try StandardStreams.emit(addresses) }
        let text: KeyPath<ConflictListAnswer, String> =
            isTerminal && !addresses.isEmpty ? \.tableText : \.text
        try await common.show(ProviderAPI.conflicts(), text: text, in: table) { answer in
            attention.exitCode && answer.needsAttention
        }
    }

    /// Fetches and formats the addresses that are in conflict; empty if the request fails.
    private func addressText(_ client: ControlClient) async -> String {
        var query = AddressQuery()
        query.filter.state = .conflict
        let list = try? await client.answer(to: ClaimAPI.list(query).reading(stale: true))
        return TableLayout.fitting { list?.conflictText ?? "" }
    }
}
