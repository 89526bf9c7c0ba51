/// A wait for a server or a process ran out of time. It is the only failure after which
/// Tests/Runner runs a test once more, since a busy machine can cause it.
package struct WaitTimedOut: Error, CustomStringConvertible {
    private let awaited: String

    /// - Parameter awaited: what did not happen, with whatever helps to find the reason.
    package init(_ awaited: String) {
        self.awaited = awaited
    }

    /// Tests/Runner knows the error by the beginning of this text.
    package var description: String { "WaitTimedOut: \(awaited)" }
}

/// Waits up to a minute for a server or a process to fulfil a condition; throws `WaitTimedOut`.
package func eventually(
    _ awaited: @autoclosure () -> String = "a condition", every pause: Duration = .milliseconds(50),
    file: String = #fileID, line: Int = #line, _ condition: () async throws -> Bool
) async throws {
    let start = ContinuousClock.now
    while try await !condition() {
        let waited = ContinuousClock.now - start
        guard waited < .seconds(60) else {
            throw WaitTimedOut("\(file):\(line): \(awaited())")
        }
        // The pauses grow, since many conditions start a program.
        try await Task.sleep(for: max(pause, min(.milliseconds(500), waited / 3)))
    }
}
