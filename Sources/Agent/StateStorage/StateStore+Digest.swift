import ClusterState
import Threads

/// The index and digest of a node's state, to compare nodes.
package struct StateDigest: Codable, Hashable, Sendable {
    /// The index of the last applied entry.
    package let index: UInt64
    /// The digest of the state, which has to be equal on all nodes at the same index.
    package let digest: String
}

extension StateStore {
    /// The digest of the present state; `nil` if the system has no thread to spare, or this node
    /// has replayed an old log.
    package func digest() async -> StateDigest? {
        guard state.replay == nil else { return nil }
        beginHashing()
        return await hashed(at: state.index)
    }

    /// The digest of the state at one index. `nil` if this node is past it, does not get there
    /// within `timeout`, or has replayed an old log.
    package func digest(at index: UInt64, within timeout: Duration) async -> StateDigest? {
        if state.index == index { beginHashing() }
        if state.index < index {
            awaitedDigestIndex = index
            _ = await wait(within: timeout) { $0.index >= index }
            if awaitedDigestIndex == index { awaitedDigestIndex = nil }
        }
        return state.replay == nil ? await hashed(at: index) : nil
    }

    /// Hashes a copy of the state on another thread, unless that was done at this index.
    func beginHashing() {
        guard hashing?.index != state.index else { return }
        let digest = Task.detached { [state] in
            try? await OwnThread.run("pipam-digest") { state.digest }
        }
        hashing = (state.index, digest)
    }

    private func hashed(at index: UInt64) async -> StateDigest? {
        guard let hashing, hashing.index == index else { return nil }
        return await hashing.digest.value.map { StateDigest(index: index, digest: "\($0)") }
    }
}

extension Applied.Step {
    /// Whether it is one of the commands that a cluster at rest commits every few minutes.
    var onlyMovesTime: Bool {
        switch command.body {
        case .advance, .reportMember: changes.isEmpty
        default: false
        }
    }
}
