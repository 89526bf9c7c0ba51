import Glibc

/// Prompts the user on the terminal.
enum Terminal {
    /// Whether a person reads and types, and no script takes the output.
    static var isThere: Bool {
        [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO].allSatisfy { isatty($0) == 1 }
    }

    /// Asks a question. Without a terminal the answer is no.
    static func agrees(to question: String) -> Bool {
        guard isatty(STDIN_FILENO) == 1 else { return false }
        let prompt = "\(question) [y/N] "
        guard write(STDERR_FILENO, prompt, prompt.utf8.count) > 0 else { return false }
        return readLine()?.lowercased().hasPrefix("y") ?? false
    }
}
