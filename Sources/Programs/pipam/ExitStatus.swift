import ArgumentParser
import Control
import Glibc
import PipamAgent
import TerminalText

extension ExitCode {
    /// The command was carried out, and something needs the operator's attention.
    static let attention = ExitCode(2)
    /// The same command may succeed later (EX_TEMPFAIL of sysexits.h).
    static let later = ExitCode(75)
    /// The configuration has to be corrected before `pipam run` can start, so a restart is of no
    /// use (EX_CONFIG of sysexits.h).
    static let wrongConfiguration = ExitCode(78)
}

/// Runs a command. If it fails, prints the error, and ends with status 1.
///
/// - Parameter asJSON: print the error as JSON on standard output too.
func failing(asJSON: Bool = false, _ body: () async throws -> Void) async throws {
    // If a reader closes a pipe early, the write fails instead of ending the process.
    signal(SIGPIPE, SIG_IGN)
    StandardStreams.keepOpen()
    do {
        try await body()
    } catch let status as ExitCode {
        throw status
    } catch {
        JournalStream.complain("pipam: \(error)")
        if asJSON {
            let answer = error as? ControlError ?? .broken("\(error)", remedy: "")
            try? StandardStreams.emit(answer.octets)
        }
        if case ControlError.conflict = error { throw ExitCode.attention }
        throw ExitCode.failure
    }
}

/// Prints an answer as JSON or for people, and ends with status 2 if it needs attention.
func show(
    _ answer: some Encodable, asJSON: Bool, text: String, needsAttention: Bool
) throws {
    try StandardStreams.emit(asJSON ? try JSONText.encode(answer) : Array(text.utf8))
    if needsAttention { throw ExitCode.attention }
}
