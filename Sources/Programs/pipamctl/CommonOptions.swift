import ArgumentParser
import Control
import Glibc
import Inventory
import TerminalText

/// Options of the commands that show a status.
struct AttentionOptions: ParsableArguments {
    @Flag(help: "Exit with status 2 if something needs your attention.")
    var exitCode = false
}

/// The guest that a command is about.
struct GuestArgument: ParsableArguments {
    @Argument(
        help: "The guest's VMID, its name in Proxmox, or a published name or address.",
        completion: AgentCompletion.guests)
    var guest: String

    func vmid(_ common: CommonOptions) async throws -> VMID {
        try await common.withClient { try await $0.guestNumber(guest) }
    }
}

extension VMID: ExpressibleByArgument {}

/// The option that tells networks with the same addresses apart.
struct ScopeOption: ParsableArguments {
    @Option(
        help: "The routing domain, if several networks use the same addresses.")
    var routingDomain: String?
}

/// The options of every command.
struct CommonOptions: ParsableArguments {
    @Option(
        help: ArgumentHelp(
            "The agent's socket (default: $PIPAM_SOCKET, else /run/pipam/control.sock).",
            valueName: "path"), completion: .file())
    var socket: String?

    @Flag(help: "Print the agent's response, or the error, as JSON.")
    var json = false

    /// The command was carried out, and something needs the operator's attention.
    static let attention = ExitCode(2)

    /// It is unknown whether the command was carried out.
    static let unknownOutcome = ExitCode(3)

    /// Sends a request, prints the answer, and ends with status 2 if it needs attention.
    func show<Answer: Decodable>(
        _ call: @autoclosure () throws -> ControlCall<Answer>, text: KeyPath<Answer, String>,
        in table: TableOptions? = nil, needsAttention: (Answer) -> Bool = { _ in false }
    ) async throws {
        let isAttentionNeeded = try await withClient { client in
            needsAttention(try await print(try call(), of: client, text: text, in: table))
        }
        if isAttentionNeeded { throw Self.attention }
    }

    /// Sends a request, and prints and returns the answer.
    func print<Answer: Decodable>(
        _ call: ControlCall<Answer>, of client: ControlClient, text: KeyPath<Answer, String>,
        in table: TableOptions? = nil
    ) async throws -> Answer {
        let octets = try await client.octets(of: call)
        let answer = try call.answer(from: octets)
        try print(answer, as: octets, text: text, in: table)
        return answer
    }

    /// Prints a response as text, or with `--json` prints `octets`, its JSON encoding.
    func print<Answer>(
        _ answer: Answer, as octets: [UInt8], text: KeyPath<Answer, String>,
        in table: TableOptions? = nil
    ) throws {
        let columns = table?.columns?.names
        try StandardStreams.emit(
            json
                ? octets
                : Array(TableLayout.fitting(columns: columns) { answer[keyPath: text] }.utf8))
    }

    /// Runs `body` with a client. An error is printed on standard error, with `json` also on
    /// standard output in the API's form. The exit status is then 1, or 3 if it is unknown whether
    /// the request was carried out.
    func withClient<Value>(
        _ body: (ControlClient) async throws -> Value
    ) async throws -> Value {
        StandardStreams.keepOpen()
        do {
            return try await body(ControlClient(socketPath: Self.socketPath(socket)))
        } catch {
            let answer = error as? ControlError ?? .broken("\(error)", remedy: "")
            StandardStreams.complain("pipamctl: \(answer.problem)", remedy: answer.remedy)
            if json { try? StandardStreams.emit(answer.octets) }
            if case ControlError.unknownOutcome = error { throw Self.unknownOutcome }
            throw ExitCode.failure
        }
    }

    /// The given path, else that of the environment, else the default.
    static func socketPath(_ socket: String?) -> String {
        socket ?? getenv("PIPAM_SOCKET").map { String(cString: $0) }
            ?? ControlClient.defaultSocketPath
    }
}
