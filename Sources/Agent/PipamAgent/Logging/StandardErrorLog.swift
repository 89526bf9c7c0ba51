import Glibc
package import Logging
import Synchronization
import TerminalText

/// Writes log lines to standard error: `level message key=value`. Under systemd, a line begins with
/// its priority, which journald removes (sd-daemon(3)). journald also adds the time.
package struct StandardErrorLog: LogHandler {
    /// The fields of every line.
    package var metadata: Logger.Metadata = [:]
    let threshold: LogThreshold
    /// The level that was set for this logger alone.
    private(set) var ownLevel: Logger.Level?
    /// Whether journald reads the lines.
    let isJournal: Bool

    /// Lines below this level are not written.
    package var logLevel: Logger.Level {
        get { ownLevel ?? threshold.level }
        set { ownLevel = newValue }
    }

    /// A field of every line.
    package subscript(metadataKey key: String) -> Logger.Metadata.Value? {
        get { metadata[key] }
        set { metadata[key] = newValue }
    }

    /// Writes one line.
    package func log(event: LogEvent) {
        let line = Self.line(
            event.level, "\(event.message)",
            fields: metadata.merging(event.metadata ?? [:]) { _, new in new },
            isJournal: isJournal)
        // Written by one call, so that lines of different threads do not mix.
        _ = line.utf8.withContiguousStorageIfAvailable {
            write(STDERR_FILENO, $0.baseAddress, $0.count)
        }
    }

    /// The line for an event, with a line feed at its end. Fields are sorted by key. Texts are
    /// escaped, so that an event is always one line and a value cannot look like several fields.
    package static func line(
        _ level: Logger.Level, _ message: String, fields: Logger.Metadata, isJournal: Bool
    ) -> String {
        var line = isJournal ? "<\(level.priority)>" : "\(level) "
        line += message.printable
        for (key, value) in fields.sorted(by: { $0.key < $1.key }) {
            line += " \(key)=\(quoted("\(value)"))"
        }
        return line + "\n"
    }

    /// The value, in quotes if it could be misread without.
    private static func quoted(_ text: String) -> String {
        let isPlain = text.unicodeScalars.allSatisfy {
            $0.isPrintable && !$0.properties.isWhitespace && !["\"", "=", "\\"].contains($0)
        }
        guard text.isEmpty || !isPlain else { return text }
        let content = text.unicodeScalars.map { scalar in
            switch scalar {
            case "\"", "\\": "\\\(scalar)"
            case _ where scalar.isPrintable: String(scalar)
            default: scalar.escaped(asASCII: true)
            }
        }
        return "\"\(content.joined())\""
    }
}

/// The log level that several loggers share. It may change while they are in use.
package final class LogThreshold: Sendable {
    private let current: Mutex<Logger.Level>

    package init(_ level: Logger.Level) { current = Mutex(level) }

    /// Lines below this level are not written.
    package var level: Logger.Level {
        get { current.withLock { $0 } }
        set { current.withLock { $0 = newValue } }
    }
}

extension Logger {
    static let silent = Logger(label: "silent") { _ in SwiftLogNoOpLogHandler() }

    static func standardError(_ threshold: LogThreshold, isJournal: Bool) -> Logger {
        Logger(label: "pipam") { _ in StandardErrorLog(threshold: threshold, isJournal: isJournal) }
    }
}

extension Logger.Level {
    /// The priority of syslog(3).
    fileprivate var priority: Int {
        switch self {
        case .trace, .debug: 7
        case .info: 6
        case .notice: 5
        case .warning: 4
        case .error: 3
        case .critical: 2
        }
    }
}
