import Glibc

/// A progress line that is updated in place; shown only if standard error is a terminal.
package struct TerminalProgress {
    let title: String
    private let isShown = isatty(STDERR_FILENO) == 1

    /// Creates a progress line. `title` says what is counted, such as "guests read".
    package init(title: String) {
        self.title = title
    }

    /// Overwrites the progress line with the current count.
    package func show(done: Int, total: Int) {
        emit("\r\(done) of \(total) \(title)")
    }

    /// Empties the line for the next output.
    package func clear() {
        emit("\r\u{1B}[K")
    }

    private func emit(_ text: String) {
        guard isShown else { return }
        _ = text.utf8.withContiguousStorageIfAvailable {
            write(STDERR_FILENO, $0.baseAddress, $0.count)
        }
    }
}
