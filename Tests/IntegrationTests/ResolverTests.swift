import Foundation
import HTTPClient
import TestServers
import Testing

/// Real resolvers are set up with the output of `pipamctl resolver`, and ask two real agents:
/// Tests/Servers/cluster_resolvers.py says what is checked.
@Suite(.enabled(if: geteuid() == 0, "namespaces and port 53 need root"))
struct ResolverTests {
    /// Names, changes, the death of an agent, and what keeps a resolver from finding a guest.
    @Test func guestsAreFoundThroughResolvers() async throws {
        let outcome = try await Scenario.run("cluster_resolvers.py", seconds: 600)
        #expect(outcome.status == 0, "\(outcome)")
        #expect(try outcome.json["resolvers"]?.elements?.count == 6)
    }
}
