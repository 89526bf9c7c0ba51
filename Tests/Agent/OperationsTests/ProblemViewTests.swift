import AgentStatus
import Control
import ControlServing
import ControlText
import Problems
import Testing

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

    @Test func aLeaderWithoutCodesIsNotTakenForWell() {
        let provider = { (name: String, state: StatusAnswer.ProviderState) in
            StatusAnswer.Provider(
                name: name, server: "", state: state, owedEntries: 0, conflicts: 0)
        }
        let reported = StatusAnswer(
            version: "0.2.0", host: "pve1", stateIndex: 1, time: 1, uptimeSeconds: 1,
            isPublishingPaused: false,
            providers: [provider("netbox", .failing), provider("powerdns", .inStep)])
        #expect(
            reported.problemsKnownToLeader(named: "pve1").map(\.subject) == [.provider("netbox")])
    }
}
