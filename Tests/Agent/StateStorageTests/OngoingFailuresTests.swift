import ClusterState
import Problems
import Testing
import Threads

@testable import AgentTestSupport
@testable import StateStorage

/// A failure becomes a problem once it has lasted two minutes.
@Suite struct OngoingFailuresTests {
    private let failures = OngoingFailures()

    private func fail(_ reason: String = "no room", at seconds: UInt64) -> Bool {
        failures.set(
            [.notWritten(.history, reason: reason)], of: .writingHistory, atSeconds: seconds)
    }

    @Test func aFailureCountsFromItsFirstAttemptWhateverItsWords() {
        #expect(fail(at: 1_000))
        #expect(!fail(at: 1_010))
        #expect(fail("no permission", at: 1_100))
        #expect(failures.lasting(atSeconds: 1_119).isEmpty)
        let lasting = failures.lasting(atSeconds: 1_120)
        #expect(lasting.map(\.sinceSeconds) == [1_000])
        #expect(lasting.first?.message.hasSuffix("no permission") == true)
    }

    @Test func aSuccessInBetweenBeginsTheTimeAnew() {
        _ = fail(at: 1_000)
        failures.clear(.writingHistory)
        #expect(!failures.isFailing(.writingHistory))
        _ = fail(at: 1_100)
        #expect(failures.lasting(atSeconds: 1_219).isEmpty)
        #expect(failures.lasting(atSeconds: 1_220).count == 1)
    }

    @Test func aFailureThatIsReportedAtOnceStaysSoUntilItEnds() {
        _ = fail(at: 1_000)
        failures.reportAtOnce(.writingHistory)
        _ = fail(at: 1_001)
        #expect(failures.lasting(atSeconds: 1_001).map(\.sinceSeconds) == [1_000])
        failures.clear(.writingHistory)
        _ = fail(at: 1_002)
        #expect(failures.lasting(atSeconds: 1_002).isEmpty)
    }

    @Test func aClockThatIsSetBackHidesNothing() {
        _ = fail(at: 90_000)
        _ = fail(at: 1_000)
        #expect(failures.lasting(atSeconds: 1_120).count == 1)
    }

    @Test func onlyWorkThatNeedsWhatIsLackingIsForgotten() {
        _ = fail(at: 1_000)
        failures.set([.proposalsFailing(.unknown)], of: .proposing, atSeconds: 1_000)
        failures.set([.mailNotSent(reason: "refused")], of: .sendingMail, atSeconds: 1_000)
        failures.clear(needing: [.quorum, .lead])
        #expect(failures.lasting(atSeconds: 2_000).map(\.variant) == ["history", "notifications"])
    }

    @Test func proposalsThatTheClusterRefusesAreAFailure() async throws {
        let now = WallClock.nowSeconds()
        let alone = try await StateStore.alone(nowSeconds: now)
        let store = alone.stateStore
        // A command that is refused was still taken.
        try await store.submit([.settleSettings(version: 9, isApproved: true)], atSeconds: now)
        #expect(!store.failures.isFailing(.proposing))
        let other = Member(node: NodeID(high: 2, low: 2), replica: 2, name: "pve2")
        await alone.log.change(MembershipContext(timeSeconds: now, member: other), voters: [2])
        await #expect(throws: StateStoreError.left(.notMember)) {
            try await store.propose([.pausePublishing(true)], atSeconds: now)
        }
        #expect(store.failures.lasting(atSeconds: now + 600).map(\.code) == [.workFailing])
        let own = Member(node: NodeID(high: 1, low: 1), replica: 1, name: "pve1")
        await alone.log.change(MembershipContext(timeSeconds: now, member: own), voters: [2, 1])
        try await store.propose([.pausePublishing(true)], atSeconds: now)
        #expect(store.failures.lasting(atSeconds: now + 600).isEmpty)
    }
}
