import Foundation
import HTTPClient
import TestServers
import Testing

/// No input ends a program: Tests/Servers/mutated_inputs.py.
@Suite struct MutatedInputTests {
    @Test(arguments: ["settings", "guests", "commands"])
    func mistakesEndNothing(part: String) async throws {
        let outcome = try await Command.longOutcome(
            Programs.python.path,
            [
                Programs.script("mutated_inputs.py").path, "--programs", Programs.shipped.path,
                "--only", part,
            ])
        if outcome.status == WaitTimedOut.status { throw WaitTimedOut("\(outcome)") }
        try #require(outcome.status == 0, "\(outcome)")
        // A run in which everything is taken, or everything refused, has tried too little.
        let counts = try outcome.json[part]
        #expect(try #require(counts?["taken"]?.integer) >= 20)
        #expect(try #require(counts?["refused"]?.integer) >= 100)
    }
}
