import Foundation
import TestServers
import Testing

/// Three real agents get dynamic updates: Tests/Servers/cluster_updates.py says what is checked.
@Suite(.enabled(if: geteuid() == 0, "namespaces and port 53 need root"))
struct UpdateTests {
    /// Rights, prerequisites, covered records, and updates that are not signed right.
    @Test func keysWriteTheirOwnRecords() async throws {
        let outcome = try await Scenario.run("cluster_updates.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
    }
}
