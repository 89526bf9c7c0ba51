import Foundation
package import JSON

/// Runs a program and waits for its end.
package enum Command {
    /// How a program ended, and what it printed.
    package struct Outcome: CustomStringConvertible {
        package let status: Int32
        /// What it printed on standard output.
        package let output: String
        /// What it printed on standard error.
        package let errors: String

        /// The output as a document.
        package var json: JSONValue {
            get throws {
                do {
                    return try JSONValue(parsing: Array(output.utf8))
                } catch {
                    throw TestServer.Failure(description: "\(self): \(error)")
                }
            }
        }

        package var description: String { "status \(status): \(output)\(errors)" }
    }

    /// The exit statuses of `dig` for a caller that may get no reply, as while a server starts.
    package static let digReplyOrNone: Set<Int32> = [0, 9]

    /// Runs a program; returns its standard output. Throws unless it exits with one of `statuses`.
    package static func run(
        _ program: String, _ arguments: [String], environment: [String: String]? = nil,
        statuses: Set<Int32> = [0]
    ) throws -> String {
        let outcome = try outcome(program, arguments, environment: environment)
        guard statuses.contains(outcome.status) else {
            throw TestServer.Failure(description: "\(program) ended with \(outcome)")
        }
        return outcome.output
    }

    /// Like `outcome`, for a program that runs for long: waits on a thread of its own, since all
    /// tests share two.
    package static func longOutcome(
        _ program: String, _ arguments: [String], environment: [String: String]? = nil
    ) async throws -> Outcome {
        try Needs.program(program)
        return try await withCheckedThrowingContinuation { continuation in
            Thread.detachNewThread {
                continuation.resume(
                    with: Result {
                        try outcome(program, arguments, environment: environment)
                    })
            }
        }
    }

    /// Runs a program; returns its exit status and all output.
    package static func outcome(
        _ program: String, _ arguments: [String], environment: [String: String]? = nil
    ) throws -> Outcome {
        try Needs.program(program)
        let process = Process()
        process.environment = environment ?? ProcessInfo.processInfo.environment
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = [program] + arguments
        let output = Pipe()
        process.standardOutput = output
        // Errors go to a file: while one pipe is read to its end, a second one could fill up.
        let file = FileManager.default.temporaryDirectory
            .appendingPathComponent("pipam-errors-\(UUID().uuidString)")
        try Data().write(to: file)
        defer { try? FileManager.default.removeItem(at: file) }
        process.standardError = try FileHandle(forWritingTo: file)
        try process.run()
        let text = output.fileHandleForReading.readDataToEndOfFile()
        process.waitUntilExit()
        return Outcome(
            status: process.terminationStatus, output: String(decoding: text, as: UTF8.self),
            errors: try String(contentsOf: file, encoding: .utf8))
    }
}
