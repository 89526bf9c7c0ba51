import Glibc

/// Writes to a program's standard output and error.
package enum StandardStreams {
    /// Standard output did not accept everything.
    private struct OutputError: Error, CustomStringConvertible {
        let reason: String

        var description: String { "writing to standard output: \(reason)" }
    }

    /// Opens /dev/null for each of standard input, output and error that is closed: otherwise the
    /// next file or socket would get its number, and receive what the program prints.
    package static func keepOpen() {
        for number in [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO]
        where fcntl(number, F_GETFD) == -1 {
            _ = open("/dev/null", O_RDWR)
        }
    }

    /// Writes octets to standard output. Throws unless all of them were written.
    package static func emit(_ octets: [UInt8]) throws {
        if OpenFile.write(octets, to: STDOUT_FILENO) { return }
        throw OutputError(reason: String(cString: strerror(errno)))
    }

    /// Writes a text to standard output as UTF-8. Throws unless all of it was written.
    package static func emit(_ text: String) throws {
        try emit(Array(text.utf8))
    }

    /// Writes a text to standard output, with its sentences wrapped to fit a terminal.
    package static func emit(prose: String) throws {
        try emit(Prose.fitted(prose, width: TableLayout.width(of: STDOUT_FILENO)))
    }

    /// Writes a message to standard error, with its sentences wrapped to fit a terminal.
    package static func complain(prose: String) {
        complain(Prose.fitted(prose, width: TableLayout.width(of: STDERR_FILENO)))
    }

    /// Writes a message to standard error. It may quote text from others, so everything in a line
    /// that could control a terminal is shown as an escape.
    package static func complain(_ message: String) {
        let octets = Array((message.printableLines + "\n").utf8)
        // If standard error is closed, there is nowhere to report that.
        _ = octets.withUnsafeBytes { write(STDERR_FILENO, $0.baseAddress, $0.count) }
    }

    /// Writes an error to standard error. On a terminal, the remedy begins a new line if both do
    /// not fit into one.
    package static func complain(_ problem: String, remedy: String) {
        guard !remedy.isEmpty else { return complain(problem) }
        let line = "\(problem); \(remedy)"
        let fits = line.count <= (TableLayout.width(of: STDERR_FILENO) ?? .max)
        complain(fits ? line : "\(problem);\n  \(remedy)")
    }
}
