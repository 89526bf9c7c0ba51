import AgentStatus
import Control
import ControlServing
import ControlText
import Problems
import Testing

@testable import ControlAnswers

/// What a host shows of the leader's problems.
@Suite struct ProblemViewTests {
    @Test func otherHostsTakeFromTheLeaderWhatOnlyItKnows() async throws {
        let leader = try await SampleAgent()
        let dead = Problem(.voterDead, .host("pve3"), "does not answer")
        let blocked = Problem(.providerZoneBlocked, .provider("powerdns", zone: "a."), "no zone")
        let own = Problem(.metricsDown, .agent, "taken")
        leader.parts.set([dead, blocked, own], of: .configuration)
        let told = try await leader.control.status().problemsKnownToLeader(named: "pve1")
        #expect(told.map(\.code) == [dead.code, blocked.code])
        #expect(told.map(\.subject) == [dead.subject, blocked.subject])
        #expect(told.allSatisfy { $0.sinceSeconds != nil })
    }

    @Test func aLeaderWithoutCodesIsNotTakenForWell() {
        let provider = { (name: String, state: StatusAnswer.ProviderState) in
            StatusAnswer.Provider(
                name: name, server: "", state: state, owedEntries: 0, conflicts: 0)
        }
        let told = StatusAnswer(
            version: "0.2.0", host: "pve1", stateIndex: 1, time: 1, uptimeSeconds: 1,
            isPublishingPaused: false,
            providers: [provider("netbox", .failing), provider("powerdns", .inStep)])
        #expect(told.problemsKnownToLeader(named: "pve1").map(\.subject) == [.provider("netbox")])
    }
}
