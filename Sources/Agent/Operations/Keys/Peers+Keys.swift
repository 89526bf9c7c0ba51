import ClusterMembership
import ClusterState
import Control
import NodeEnrolment
import StateStorage
import Threads

extension Peers {
    /// How long a change of an update key waits for each host's confirmation.
    private static let keyTimeout = Duration.seconds(3)
    /// How long `key add` waits for the cluster's secret, and for a new member's copy of it.
    private static let secretTimeout = Duration.seconds(20)

    /// Waits until this host has a cluster secret that no former member knows, which takes a new
    /// cluster or member a few seconds. After a timeout, using the secret reports that it is
    /// missing.
    func awaitSecret(in secrets: SecretStore) async throws(ControlError) {
        guard cluster != nil, !isWitness else { return }
        try await store.catchUp()
        let end = ContinuousClock.now + Self.secretTimeout
        while .now < end, !Task.isCancelled,
            await store.read({ $0.needsSecret || $0.secret?.id != secrets.current?.id })
        {
            await Task.pause(for: .milliseconds(100))
        }
    }

    /// Waits until the other hosts use the present keys. Returns those that did not confirm it.
    func awaitKeys() async -> [String] {
        guard let own = cluster?.identity.node else { return [] }
        let others = await store.read(\.memberList).filter { $0.kind == .full && $0.node != own }
        return await others.concurrentMap { await hasKeys($0) ? [] : [$0.name] }.joined().sorted()
    }

    /// Waits until the member has applied the current update keys and can decrypt them. Returns
    /// `false` on a timeout.
    private func hasKeys(_ member: Member) async -> Bool {
        let hasSecrets: @Sendable (borrowing ReplicatedState) -> Bool = { state in
            let used = state.usedSecrets
            return state.secrets.allSatisfy {
                !used.contains($0.id) || $0.copies[member.node] != nil
            }
        }
        if await !store.stateStore.read(hasSecrets) {
            guard await catchesUp(member),
                await store.stateStore.wait(within: Self.secretTimeout, until: hasSecrets)
            else { return false }
        }
        return await catchesUp(member)
    }

    /// Whether the member applies the log within `keyTimeout`. Tested with a linearizable read,
    /// which a member of any version answers only once it is up to date.
    private func catchesUp(_ member: Member) async -> Bool {
        let end = ContinuousClock.now + Self.keyTimeout
        while case let rest = end - .now, rest > .zero, !Task.isCancelled {
            if (try? await ask(member, ClusterAPI.members(), within: rest)) != nil { return true }
            await Task.pause(for: .milliseconds(200))
        }
        return false
    }
}
