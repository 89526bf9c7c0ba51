import Glibc
import TerminalText

/// Prompts the user on the terminal.
enum Terminal {
    /// Asks a question. Without a terminal the answer is no.
    static func agrees(to question: String) -> Bool {
        guard isatty(STDIN_FILENO) == 1 else { return false }
        StandardStreams.complain("\(question) [y/N]")
        return readLine()?.lowercased().hasPrefix("y") ?? false
    }
}
