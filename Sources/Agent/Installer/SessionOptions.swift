import Control
import Glibc
import TerminalText

/// What every command that changes a host's files is told about asking and about its agent.
package struct SessionOptions {
    /// Whether changes are made without confirmation.
    let yes: Bool
    /// Whether changes are only shown.
    let dryRun: Bool
    /// The path of the agent's control socket.
    let socket: String

    package init(yes: Bool, dryRun: Bool, socket: String) {
        self.yes = yes
        self.dryRun = dryRun
        self.socket = socket
    }

    /// Whether a person is there, who can type a secret even with `--yes`.
    var hasTerminal: Bool { isatty(STDIN_FILENO) == 1 && isatty(STDOUT_FILENO) == 1 }
    /// Whether questions are asked: on a terminal, without `--yes`.
    var isAsked: Bool { hasTerminal && !yes }

    /// Runs a command. Prints any error, and then throws `EarlyEnd`.
    func run(_ body: () async throws -> Void) async throws(EarlyEnd) {
        StandardStreams.keepOpen()
        do {
            try await body()
        } catch let end as EarlyEnd {
            throw end
        } catch {
            let failure = error as? ControlError ?? .broken("\(error)", remedy: "")
            StandardStreams.complain("pipamctl: \(failure.problem)", remedy: failure.remedy)
            throw EarlyEnd.failed
        }
    }

    /// Prints lines, which may quote a server.
    func say(_ lines: [String]) throws {
        try StandardStreams.emit(lines.map { $0.printable + "\n" }.joined())
    }

    /// Returns if the person agrees to what was shown. A dry run ends here.
    func confirm(isSure: Bool) throws {
        guard !dryRun else { throw EarlyEnd.dryRun }
        guard !yes else { return }
        guard isAsked else {
            throw ControlError.conflict(
                "nothing was changed, since there is no terminal to ask on",
                remedy: "add --yes to make the changes")
        }
        guard try !SetupQuestions(given: .init(), isAsked: true).agrees(isSure: isSure) else {
            return
        }
        try say(["nothing was changed"])
        throw EarlyEnd.failed
    }
}
