import Foundation

/// A script of Tests/Servers that starts real agents on a network of its own.
package enum Scenario {
    /// Runs the script with the shipped `pipam`, in namespaces that end with its last process, so
    /// that the machine itself is not touched. Throws `WaitTimedOut` if it reports that.
    ///
    /// - `seconds`: after so long the script is killed.
    package static func run(
        _ script: String, seconds: Int, _ arguments: [String] = []
    ) async throws -> Command.Outcome {
        let outcome = try await Command.longOutcome(
            "timeout",
            [
                "--signal=KILL", "\(seconds)", "unshare", "--net", "--mount", "--pid", "--fork",
                "--kill-child", "--mount-proc", Programs.python.path, Programs.script(script).path,
                "--program", Programs.pipam.path,
            ] + arguments)
        guard outcome.status != WaitTimedOut.status else {
            throw WaitTimedOut("\(script): \(outcome)")
        }
        return outcome
    }
}
