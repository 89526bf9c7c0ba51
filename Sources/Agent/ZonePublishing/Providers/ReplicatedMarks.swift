import ClusterState
import ForeignZones
import Planning
import Records
import StateStorage
import Threads

/// Keeps a provider's ownership marks in the replicated state, so that the next leader has them.
struct ReplicatedMarks: MarkStore {
    /// The most marks in one log entry: names and marks have up to 255 bytes each, and an entry 1
    /// MiB.
    private static let portion = 1_000

    let provider: String
    let stateStore: StateStore

    /// The provider's ownership marks, read from this node's state.
    func marks() async -> [RecordSetKey: String] {
        let provider = provider
        return await stateStore.read { $0.marks(for: provider) }
    }

    /// Commits ownership marks. Throws if the leader has changed since the stamp's term.
    func keep(
        _ marks: [RecordSetKey: String], stamp: FencingStamp
    ) async throws(ProviderError) {
        let marks = marks.sorted { $0.key < $1.key }.map { StoredMark($0, text: $1) }
        do {
            for start in stride(from: 0, to: marks.count, by: Self.portion) {
                let portion = Array(marks.dropFirst(start).prefix(Self.portion))
                try await stateStore.propose(
                    [.keepMarks(provider: provider, portion)], atSeconds: WallClock.nowSeconds(),
                    underTerm: stamp.term)
            }
        } catch {
            throw ProviderError(
                .transient, reason: "cannot keep the marks for \(provider): \(error)")
        }
    }
}
