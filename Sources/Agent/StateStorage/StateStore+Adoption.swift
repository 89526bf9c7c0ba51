import ClusterState
import Migration
import Threads

/// The end of a pause: a node that has replayed an old log asks, and the leader sends its state.
extension StateStore {
    /// Asks for the leader's state whenever this node needs it, until the task is cancelled.
    package func requestAdoptions() async {
        while !Task.isCancelled {
            if await wait(within: .seconds(3_600), until: { $0.needsAdoption }) {
                // The next round tries again.
                try? await requestAdoption()
            }
            await Task.pause(for: .seconds(1))
        }
    }

    private func requestAdoption() async throws(StateStoreError) {
        // The rest of the log may have an adoption already.
        try await catchUp()
        guard state.needsAdoption else { return }
        try await propose([.adopt(.request)], atSeconds: WallClock.nowSeconds())
    }

    /// Has every member adopt this node's state, if one has asked for that.
    package func offerState(underTerm term: UInt64) async throws(StateStoreError) {
        guard state.adoptionIndex != nil else { return }
        for command in Migration.finished(state).adoptingCommands(as: .random(in: 1 ... .max)) {
            try await propose([command], atSeconds: WallClock.nowSeconds(), underTerm: term)
        }
    }
}
