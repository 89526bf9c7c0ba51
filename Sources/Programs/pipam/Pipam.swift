import AddressTags
import ArgumentParser
import ConfigurationFiles
import Control
import Operations
import Glibc
import GuestObservation
import PipamAgent
import TerminalText

/// The program `pipam`: the agent, and commands that need none. See pipam(8).
@main
struct Pipam: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "pipam",
        abstract: "Keeps DNS and IP address management of a Proxmox VE cluster up to date.",
        discussion: """
            Without --config the configuration is $XDG_CONFIG_HOME/pipam/config.* or else \
            /etc/pipam/config.*, in TOML, YAML or JSON.
            """,
        version: PipamVersion.text,
        subcommands: [
            Run.self, Output.self, Reconcile.self, Clean.self, Health.self, CheckConfig.self,
            Enroll.self, Reset.self, Web.self, Setup.self, TryProvider.self, SwitchCluster.self,
            WriteTags.self,
            Version.self,
        ])

    /// Parses the command line and runs it. An unknown command gets the list of valid ones, and a
    /// pointer to `pipamctl`.
    static func main() async {
        ProcessEnvironment.prepareLibraries()
        let arguments = EarlyOptions(["--config": true, "-c": true])
            .behindCommand(Array(CommandLine.arguments.dropFirst()))
        let names = configuration.subcommands.map { $0._commandName }
        if let word = arguments.first, !word.hasPrefix("-"), word != "help", !names.contains(word) {
            StandardStreams.complain(
                """
                Error: There is no command 'pipam \(word)'. The commands are: \
                \(names.joined(separator: ", ")).
                  'pipamctl --help' lists the commands for a running agent.
                """)
            exit(withError: ExitCode.validationFailure)
        }
        await main(arguments)
    }
}

/// The options of every command that reads the configuration.
struct CommonOptions: ParsableArguments {
    @Option(name: [.long, .short], help: "The configuration file.")
    var config: String?

    /// The environment, which may hold secrets.
    var environment: [String: String] { ProcessEnvironment.all }
}

/// `pipam run`
struct Run: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "run",
        abstract: "Run the agent in the foreground.",
        discussion: """
            Reads guests from Proxmox, and answers DNS queries for their names. SIGTERM and \
            SIGINT stop it; SIGHUP makes it read the configuration again. The exit status is 78 \
            if the configuration has to be corrected first, and 1 if a restart may help.
            """)

    @OptionGroup var common: CommonOptions

    func run() async throws {
        // A SIGHUP that arrives before the agent handles it must not end the process.
        signal(SIGHUP, SIG_IGN)
        ProcessMemory.useOneArena()
        try await failing {
            do {
                try await Agent(path: common.config, environment: common.environment).run()
            } catch let error as ConfigurationError where !error.isTransient {
                JournalStream.complain("pipam: \(error)")
                throw ExitCode.wrongConfiguration
            }
        }
    }
}

/// `pipam output`
struct Output: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "output",
        abstract: "Read all guests once, and print what would be published.")

    @OptionGroup var common: CommonOptions

    @Flag(help: "Print JSON.")
    var json = false

    func run() async throws {
        try await failing(asJSON: json) {
            let report = try await OneShot.output(
                path: common.config, environment: common.environment,
                warn: StandardStreams.complain(_:)
            )
            try StandardStreams.emit(json ? try report.json() + "\n" : report.text())
        }
    }
}

/// `pipam check-config`
struct CheckConfig: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "check-config",
        abstract: "Check the configuration.")

    @OptionGroup var common: CommonOptions

    func run() async throws {
        try await failing {
            // The unit runs this at a reload, as the agent's user.
            await FileCopies.awaitSharedSettings()
            if ConfigurationFile.isForGoProgram(
                path: common.config, environment: common.environment)
            {
                StandardStreams.complain(
                    "this file has keys of the Go program of the same name; for what differs, see "
                        + "/usr/share/doc/pipam/start/from-the-go-program.md")
            }
            let (path, warnings) = try OneShot.check(
                path: common.config, environment: common.environment)
            warnings.forEach(StandardStreams.complain(_:))
            try StandardStreams.emit("\(path): valid\n")
        }
    }
}

/// `pipam write-tags`
struct WriteTags: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "write-tags",
        abstract: "Write address tags for the agent; systemd starts this.")

    func run() throws {
        guard TagHelper.serve() else {
            throw ValidationError("Only systemd starts this. Run pipamctl setup --address-tags.")
        }
    }
}

/// `pipam version`
struct Version: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "version",
        abstract: "Print the version.")

    func run() async throws {
        try await failing { try StandardStreams.emit("pipam \(PipamVersion.text)\n") }
    }
}
