import ArgumentParser
import Control
import GuardedFiles
import PipamAgent
import TerminalText

/// `pipam setup`
struct Setup: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        abstract: "Prepare another server, such as NetBox.",
        subcommands: [SetupNetBox.self])
}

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
            let verb = try NetBoxVerb(path: common.config, environment: common.environment)
            let isDone = try await verb.run(
                administrator: administrator, say: { try StandardStreams.emit($0 + "\n") },
                agrees: { yes || Terminal.agrees(to: "Create them?") })
            if !isDone { throw ExitCode.attention }
        }
    }

    /// Reads an API token from a file, dropping all white space. Errors never include the token.
    private static func token(_ path: String) throws -> String {
        do {
            let octets = try FileContent(path: path, maximumOctets: 4_096).octets
            return String(decoding: octets.filter { $0 > 0x20 }, as: UTF8.self)
        } catch {
            throw ControlError.invalid("\(path): \(error.reason)", remedy: "give another file")
        }
    }
}
