import ClusterState
import Control
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations

/// Nothing gets into the log that a member of the cluster's level would stop at.
@Suite struct LevelGateTests {
    @Test func aCommandAboveTheLevelStaysOutOfTheLog() async throws {
        let (_, alone) = try await Subjects.sample(level: Level.v080)
        let before = await alone.stateStore.state.index
        let receipt = try await alone.stateStore.submit(
            [.pausePublishing(true), .adopt(.request)], atSeconds: 1)
        #expect(receipt.outcomes.map(\.refusal?.reason) == [.levelUnsupported, .levelUnsupported])
        #expect(await alone.stateStore.state.index == before)
    }
}
