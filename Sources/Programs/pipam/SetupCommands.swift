import ArgumentParser
import ConfigurationFiles
import Control
import Glibc
import GuardedFiles
import NetBox
import PipamAgent
import Planning
import ProviderDescriptors
import TerminalText
import ZonePublishing

/// `pipam setup`
struct Setup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "setup",
        abstract: "Prepare another server, such as NetBox.",
        subcommands: [SetupNetBox.self])
}

/// `pipam try-provider`
struct TryProvider: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "try-provider",
        abstract: "Try a provider's settings; pipamctl provider starts this.")

    /// Enough for two configuration files as JSON.
    private static let maximumOctets = 16 << 20

    @Argument(help: "What to do with the request on standard input.")
    var step: TrialStep

    func run() async throws {
        guard isatty(STDIN_FILENO) == 0 else {
            throw ValidationError("Only pipamctl starts this. Run pipamctl provider add.")
        }
        try await failing(asJSON: true) {
            let request = OpenFile.read(STDIN_FILENO, limit: Self.maximumOctets) ?? []
            try StandardStreams.emit(try await TrialVerb.run(step, request: request))
        }
    }
}

extension TrialStep: ExpressibleByArgument {}

/// `pipam setup netbox`
struct SetupNetBox: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "netbox",
        abstract: "Create NetBox's custom fields, and test the configured token.",
        discussion: """
            Shows what is missing, and asks before it creates anything. Custom fields need an \
            administrator's token, which the agent does not need: give it once in a file. The \
            exit status is 0 if everything is as it should be, 2 if something is missing, and 1 \
            if the check itself failed.
            """)

    @OptionGroup var common: CommonOptions

    @Option(help: "A file with a token that may make custom fields.")
    var adminTokenFile: String?

    @Flag(help: "Create what is missing without asking.")
    var yes = false

    func run() async throws {
        try await failing {
            let administrator = try adminTokenFile.map(Self.token)
            let loaded = try ConfigurationFile.load(
                path: common.config, environment: common.environment)
            let providers = loaded.configuration.providers.prepared(
                cluster: .placeholder)
            guard let settings = providers.of(NetBoxSettings.self).first else {
                throw ProviderError(
                    "nothing was done: \(loaded.path) has no [ipam.netbox] with url and token")
            }
            let isDone = try await NetBoxSetupDialog(settings).run(
                administrator: administrator, say: { try StandardStreams.emit($0 + "\n") },
                agrees: { yes || Terminal.agrees(to: "Create them?") })
            if !isDone { throw ExitCode.attention }
        }
    }

    /// Reads an API token from a file, dropping all white space. Errors never include the token.
    private static func token(_ path: String) throws -> String {
        let octets: [UInt8]
        do {
            octets = try FileContent(path: path, maximumOctets: 4_096).utf8
        } catch {
            throw ControlError.invalid("\(path): \(error.reason)", remedy: "give another file")
        }
        try PlainText.require(octets, file: path)
        return String(decoding: octets.filter { $0 > 0x20 }, as: UTF8.self)
    }
}
