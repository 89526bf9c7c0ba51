import AgentStatus
import Control
import ControlText
import Planning
import StateStorage
import Testing
import ZonePublishing

@testable import Operations

@testable import AgentTestSupport

/// Requests that concern several providers, of which one does not answer.
@Suite struct SilentProviderTests {
    /// An agent with two providers: `netbox` does not answer, `powerdns` has written two steps.
    private func agent() async throws -> (control: Subjects, stateStore: AloneKeeper) {
        let (control, alone) = try await Subjects.sample()
        var silent = PublishingReport(provider: "netbox")
        silent.failure = ProviderError(
            .transient, reason: "it does not answer", remedy: "start it")
        var working = PublishingReport(provider: "powerdns")
        var zone = PublishingReport.ZoneReport("example.com.")
        zone.isApproved = true
        zone.written = 2
        working.zones = [zone]
        control.reconcilers.replace(with: [silent, working].map(ModelReconciler.running))
        return (control, alone)
    }

    @Test func theOthersPlansAreApproved() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.plans.apply(.init())
        #expect(answer.needsAttention)
        #expect(
            answer.text == """
                PROVIDER  ZONE          DONE  LEFT  APPROVED  PROBLEM
                netbox    -             0     0     -         it does not answer; start it
                powerdns  example.com.  2     0     now

                """, "\(answer.text)")
    }

    @Test func recordsOfTheOthersAreAdopted() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        let answer = try await control.providers.adopt(.init(zone: "example.com.", dryRun: true))
        #expect(answer.needsAttention)
        #expect(
            answer.text == """
                example.com.: 0 entries would be adopted

                To do:
                  netbox: it does not answer; start it

                """, "\(answer.text)")
    }

    @Test func theOnlyOneThatWasMeantIsAnError() async throws {
        let (control, alone) = try await agent()
        defer { withExtendedLifetime(alone) {} }
        await #expect(throws: ControlError.unavailable("it does not answer", remedy: "start it")) {
            try await control.plans.apply(.init(provider: "netbox"))
        }
    }
}
