import ClusterState
import Consensus
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport

/// A node that has replayed an old log.
@Suite struct PauseTests {
    @Test func itStoresNoSnapshotAndHoldsChangesUntilItHasTheLeadersState() async throws {
        let alone = try await StateStore.alone(nowSeconds: 1, level: 3)
        let store = alone.stateStore
        #expect(await store.capture() == nil)
        async let change = store.submit([.pausePublishing(true)], atSeconds: 2)
        let report = MemberReport(
            node: NodeID(high: 1, low: 1), version: "9", level: Level.v090, addresses: [])
        try await store.propose(
            [.reportMember(report), .raiseLevel(Level.v090)], atSeconds: 2, underTerm: 1)
        #expect(await store.capture() == nil)
        #expect(await store.read { $0.needsAdoption && !$0.isPublishingPaused })

        try await store.propose([.adopt(.request)], atSeconds: 2)
        try await store.offerState(underTerm: 1)
        #expect(try await change.outcomes == [.done])
        #expect(await store.capture() != nil)
    }
}
