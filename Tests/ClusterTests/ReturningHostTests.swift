import Foundation
import TestServers
import Testing

/// What hosts say and do when they start, also after they were removed.
@Suite(.serialized, .enabled(if: geteuid() == 0, "namespaces, nftables and mounts need root"))
struct ReturningHostTests {
    @Test func aRemovedHostChangesNothing() async throws {
        let outcome = try await Scenario.run("cluster_removal.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }

    @Test func whatHostsAnswerIsSo() async throws {
        let outcome = try await Scenario.run("cluster_looking.py", seconds: 900)
        #expect(outcome.status == 0, "\(outcome)")
    }
}
