import ClusterState
import Records
import Testing

@testable import AgentTestSupport
@testable import StateStorage

/// A node hashes its state at the index that it is asked for.
@Suite struct StateDigestTests {
    private let cluster = SampleCluster()
    private let alone: AloneKeeper

    init() async throws { alone = try await StateStore.alone(nowSeconds: cluster.seconds) }

    private var store: StateStore { alone.stateStore }

    private func apply(_ body: Command.Body) async throws {
        try await store.propose([body], atSeconds: cluster.seconds)
    }

    @Test(.timeLimit(.minutes(5))) func aLaterIndexIsHashedAsTheLogPassesIt() async throws {
        let index = await store.state.index + 1
        async let asked = store.digest(at: index, within: .seconds(600))
        while await store.awaitedDigestIndex == nil { await Task.yield() }
        try await apply(.pausePublishing(true))
        let expected = await store.state.digest
        try await apply(.pausePublishing(false))
        #expect(await asked == StateDigest(index: index, digest: "\(expected)"))
    }

    @Test func anIndexThatIsPastOrNeverReachedHasNoDigest() async throws {
        try await apply(.pausePublishing(true))
        let index = await store.state.index
        #expect(await store.digest(at: index - 1, within: .zero) == nil)
        #expect(await store.digest(at: index + 1, within: .milliseconds(1)) == nil)
        #expect(await store.hashing == nil)
    }

    @Test func oneIndexIsHashedOnce() async throws {
        let first = try #require(await store.digest())
        let task = await store.hashing?.digest
        #expect(await store.digest(at: first.index, within: .zero) == first)
        #expect(await store.hashing?.digest == task)
    }

    @Test func thePassingOfTimeIsNoChange() async throws {
        try await apply(.pausePublishing(true))
        let index = await store.state.index
        try await apply(.advance)
        #expect(await store.state.index > index)
        #expect(await store.changedIndex == index)
    }
}
