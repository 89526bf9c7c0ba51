import Glibc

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
}
