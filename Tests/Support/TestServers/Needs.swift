package import Foundation
import Testing

/// What plain `swift test` does without. Each function skips the running test, with the reason,
/// unless it can have what it needs. Tests/Runner counts a skipped test as a failure.
package enum Needs {
    /// The targets of make install the servers, build the programs and set this variable.
    private static let isPrepared = ProcessInfo.processInfo.environment["PIPAM_PROGRAMS"] != nil

    /// The test starts a server or another program.
    package static func program(_ name: String) throws {
        if !isPrepared { try Test.cancel("it starts \(name); make test runs it") }
    }

    /// The test does what only root may, such as "mount a file system".
    package static func root(to task: String) throws {
        guard !isPrepared || geteuid() != 0 else { return }
        try Test.cancel("it needs root to \(task); make test runs it")
    }
}

extension Process {
    /// Starts the process, or skips the running test under plain `swift test`.
    package func runOrSkip() throws {
        let program = executableURL?.lastPathComponent
        try Needs.program((program == "env" ? arguments?.first : program) ?? "a program")
        try run()
    }
}
