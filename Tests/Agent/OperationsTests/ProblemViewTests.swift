import AgentStatus
import Control
import ControlServing
import ControlText
import Problems
import Testing

@testable import Monitor
@testable import Operations

/// What a host shows of the leader's problems.
@Suite struct ProblemViewTests {
    @Test func otherHostsTakeFromTheLeaderWhatOnlyItKnows() async throws {
        let leader = try await SampleAgent()
        let dead = Problem(.voterDead, .host("pve3"), "does not answer")
        let blocked = Problem(.providerZoneBlocked, .provider("powerdns", zone: "a."), "no zone")
        let own = Problem(.metricsDown, .agent, "taken")
        leader.parts.set([dead, blocked, own], of: .configuration)
        let reported = try await leader.control.status.status().problemsKnownToLeader(named: "pve1")
        #expect(reported.map(\.code) == [dead.code, blocked.code])
        #expect(reported.map(\.subject) == [dead.subject, blocked.subject])
        #expect(reported.allSatisfy { $0.sinceSeconds != nil })
    }
}
