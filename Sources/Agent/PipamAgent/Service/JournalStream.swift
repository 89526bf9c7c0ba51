import Glibc
import TerminalText

/// Finds out whether journald reads standard error. If so, a line may begin with its priority
/// (sd-daemon(3)), which journald removes.
package enum JournalStream {
    /// The priorities of a command's messages, numbered as in syslog(3).
    package enum Priority: Int, Sendable {
        case error = 3
        case warning = 4
    }

    /// Whether journald reads standard error. Compares its device and inode with `JOURNAL_STREAM`
    /// (systemd.exec(5)), since it may have been redirected.
    package static func isStandardError(_ environment: [String: String]) -> Bool {
        guard let parts = environment["JOURNAL_STREAM"]?.split(separator: ":"), parts.count == 2
        else { return false }
        var status = stat()
        guard fstat(STDERR_FILENO, &status) == 0 else { return false }
        return parts[0] == "\(status.st_dev)" && parts[1] == "\(status.st_ino)"
    }

    /// Writes a command's message to standard error, with its priority if journald reads it.
    package static func complain(
        _ message: String, _ priority: Priority = .error,
        environment: [String: String] = ProcessEnvironment.all
    ) {
        let isJournal = isStandardError(environment)
        StandardStreams.complain(text(message, priority, isJournal: isJournal))
    }

    /// The message; for journald, each line begins with the priority.
    package static func text(
        _ message: String, _ priority: Priority, isJournal: Bool
    ) -> String {
        guard isJournal else { return message }
        return message.split(separator: "\n", omittingEmptySubsequences: false)
            .map { "<\(priority.rawValue)>\($0)" }.joined(separator: "\n")
    }
}
