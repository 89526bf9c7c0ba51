import AgentStatus
import Control
import ControlServing
import ControlText
import Foundation
import Problems
import Testing

@testable import ControlAnswers

/// All views show the problems of the registry, and judge nothing themselves.
@Suite struct ProblemViewTests {
    private static let manual = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../docs/TROUBLESHOOTING.md")

    @Test(arguments: ProblemCode.all) func aProblemIsInEveryView(code: ProblemCode) async throws {
        let agent = try await SampleAgent()
        let subject: Problem.Subject = code.part == .provider ? .provider("netbox") : .agent
        agent.parts.set([Problem(code, subject, "it; was seen")], of: .configuration)
        let isError = code.severity == .error
        let (errors, notices) = isError ? ([code.name], []) : ([], [code.name])

        let status = try await agent.control.status()
        #expect(status.problems.map(\.code) == errors && status.notices?.map(\.code) == notices)
        #expect(status.needsAttention == isError)
        #expect(status.text.contains("it; was seen; \(code.remedy)"))
        #expect(!status.text.contains("Nothing needs to be done"))

        let health = try await agent.control.health()
        #expect(health.isHealthy == !isError)
        #expect(health.checks.filter { !$0.isHealthy }.map(\.code) == errors)
        #expect(health.problems == status.problems && health.notices == status.notices)
        #expect(health.text.contains("it; was seen"))

        let cluster = try await agent.control.clusterStatus()
        #expect(cluster.problems == status.problems && cluster.notices == status.notices)

        let metrics = await agent.control.metrics()
        let samples = { (name: String) in metrics.first { $0.name == name }?.samples ?? [] }
        let labels = samples("pipam_problems").map { $0.labels.map(\.value) }
        #expect(labels == [[code.name, code.severity.rawValue]])
        #expect(samples("pipam_check_healthy").count { $0.value == 0 } == errors.count)

        agent.parts.set([], of: .configuration)
        let events = try agent.control.events.events(from: 0, limit: 10)
        #expect(events.map(\.code) == [code.name, code.name])
        #expect(events.map(\.remedy) == [code.remedy, nil])
        #expect(try await agent.control.status().text.hasSuffix("Nothing needs to be done.\n"))

        #expect(try String(contentsOf: Self.manual, encoding: .utf8).contains("| `\(code)` |"))
    }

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
