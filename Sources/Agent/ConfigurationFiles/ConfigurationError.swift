/// Why a configuration cannot be used.
package enum ConfigurationError: Error, Equatable {
    /// No file was named, and there is none in the usual places.
    case notFound(places: [String])
    /// Two files are in one directory; which one counts must not depend on their endings.
    case ambiguous(paths: [String])
    /// The file cannot be read, or is longer than `ConfigurationFile.maximumOctets`.
    case unreadable(path: String, reason: String)
    /// The file that all hosts share cannot be read now; it may be readable later.
    case unavailable(path: String, reason: String)
    /// All problems of the file, in the order of its lines.
    case invalid(problems: [ConfigurationProblem])
}

extension ConfigurationError {
    /// Whether a later attempt to load may succeed without any change to the files.
    package var isTransient: Bool {
        switch self {
        case .unavailable: true
        case .notFound, .ambiguous, .unreadable, .invalid: false
        }
    }
}

extension ConfigurationError: CustomStringConvertible {
    /// One line per problem, each with the place and the remedy.
    package var description: String {
        switch self {
        case .notFound(let places):
            "no configuration found; write one of \(places.joined(separator: ", ")), "
                + "or name one with --config"
        case .ambiguous(let paths):
            "two configurations in one place: \(paths.joined(separator: " and ")); remove one, "
                + "or name one with --config"
        case .unreadable(let path, let reason), .unavailable(let path, let reason):
            "\(path): \(reason)"
        case .invalid(let problems):
            problems.map(\.description).joined(separator: "\n")
        }
    }
}

/// One thing that is wrong with a configuration.
package struct ConfigurationProblem: Hashable, Sendable {
    /// The path of the file that it is in.
    package let path: String
    /// The line, counted from 1; `nil` when something is missing from the file as a whole.
    package let line: Int?
    /// The key in full, such as `proxmox.timeout`; `nil` when the file cannot be parsed.
    package let key: String?
    /// What was found, and what is wanted.
    package let message: String

    /// Hides what looks like a secret, which may have been pasted as any key or value.
    init(path: String, line: Int?, key: String?, message: String) {
        let directory = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
        self.path = path
        self.line = line
        self.key = key.map { PastedSecret.hidden(in: $0, directory: directory) }
        self.message = PastedSecret.hidden(in: message, directory: directory)
    }
}

extension ConfigurationProblem: CustomStringConvertible {
    /// `config.toml:12: proxmox.timeout: found ..., wanted ...`, as compilers do.
    package var description: String {
        ([place, key].compactMap(\.self) + [message]).joined(separator: ": ")
    }

    /// The file with the line, if there is one: `config.toml:12`.
    package var place: String { line.map { "\(path):\($0)" } ?? path }
}

/// Something in a configuration that works but should be known; it has the form of a problem.
package typealias ConfigurationWarning = ConfigurationProblem
