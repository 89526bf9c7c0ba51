package import ClusterState
import Inventory
package import Logging
package import OpenSSL
import Problems
import Threads

/// Makes the cluster's secret, and gives every full member a copy. Only the leader makes secrets.
/// Any member that has one can make copies: the leader does so at once, and others if it does not,
/// since a new leader may have no copy itself.
package struct SecretTask: Sendable {
    /// How many checks another member waits before it makes missing copies in place of the leader.
    private static let maximumMisses = 10

    private let stateStore: StateStore
    private let node: NodeID
    private let key: AgreementKey
    private let secretStore: SecretStore
    private let logger: Logger
    /// Called when this node has got new secrets.
    private let changed: @Sendable () -> Void
    /// How many checks in a row have found a member without its copy of a secret.
    private var misses = 0
    private var unreadable: Set<SecretCopy> = []

    /// Creates the task for one node.
    ///
    /// - Parameter key: decrypts the copies for `node`.
    package init(
        stateStore: StateStore, node: NodeID, key: AgreementKey, secretStore: SecretStore,
        logger: Logger,
        changed: @escaping @Sendable () -> Void = {}
    ) {
        self.stateStore = stateStore
        self.node = node
        self.key = key
        self.secretStore = secretStore
        self.logger = logger
        self.changed = changed
    }

    /// Runs until the task is cancelled.
    package func run() async {
        var task = self
        let timer = await TaskTimer(stateStore)
        while !Task.isCancelled {
            var isIdle = false
            do {
                try await task.perform()
                isIdle = task.misses == 0
                stateStore.failures.set(task.unopened, of: .sharingSecrets)
            } catch {
                stateStore.failures.set([.secretFailing(reason: "\(error)")], of: .sharingSecrets)
                // The next check, in a second, tries again.
                logger.debug("cannot share the cluster's secret: \(error), retrying")
            }
            await timer.pause(isIdle: isIdle)
        }
    }

    /// Runs one round: decrypts this node's copies, makes a secret if due, and shares copies.
    package mutating func perform() async throws(StateStoreError) {
        guard var view = await currentView() else { return }
        learn(from: view)
        let lead = await stateStore.lead
        if lead.isOurs, view.needsSecret, try await make(view, under: lead.term) {
            guard let next = await currentView() else { return }
            view = next
            learn(from: view)
        }
        try await share(view, isLeader: lead.isOurs)
    }

    // MARK: Copies for this node

    /// The problem of a copy that this node's key does not open.
    private var unopened: [Problem] {
        unreadable.isEmpty ? [] : [.secretFailing(reason: "its sealing.key does not open its copy")]
    }

    /// Decrypts this node's copies of the secrets, and proposes nothing.
    package func openCopies() async {
        await stateStore.read { openCopies(in: $0) }
    }

    /// Decrypts this node's copies of the secrets in a state.
    package func openCopies(in state: borrowing ReplicatedState) {
        var task = self
        if let view = View(state) { task.learn(from: view) }
    }

    /// The parts of the replicated state that concern the cluster's secrets.
    private struct View: Sendable {
        let cluster: ClusterID
        let secrets: [StoredSecret]
        let needsSecret: Bool
        let readers: [Member]

        init?(_ state: borrowing ReplicatedState) {
            guard let cluster = state.cluster else { return nil }
            self.cluster = cluster
            secrets = state.secrets
            needsSecret = state.needsSecret
            readers = state.secretReaders
        }
    }

    private func currentView() async -> View? {
        await stateStore.read { state in
            // Within the read, so that no secret of a later state is dropped.
            secretStore.keep(only: Set(state.secrets.map(\.id)))
            return View(state)
        }
    }

    /// Decrypts and stores this node's copies of the secrets that it does not know yet.
    private mutating func learn(from view: View) {
        var isNew = false
        unreadable.formIntersection(view.secrets.compactMap { $0.copies[node] })
        for secret in view.secrets where !secretStore.knows(secret.id) {
            guard let copy = secret.copies[node], !unreadable.contains(copy) else { continue }
            do {
                secretStore.add(try ClusterSecret(secret, copy, with: key, in: view.cluster))
                isNew = true
            } catch {
                unreadable.insert(copy)
                logger.error(
                    "the copy of a secret of the cluster's cannot be opened",
                    metadata: ["secret": "\(secret.id)"])
            }
        }
        if isNew { changed() }
    }

    // MARK: New secrets and copies

    /// Generates and commits a new secret, with an encrypted copy for each member that should have
    /// it. Returns `false` if this node could not decrypt it, since its key is not in the state
    /// yet.
    private func make(_ view: View, under term: UInt64) async throws(StateStoreError) -> Bool {
        let id = (view.secrets.last?.id ?? 0) + 1
        guard view.readers.contains(where: { $0.node == node && $0.sealingKey == key.publicKey }),
            let secret = try? ClusterSecret.make(id: id)
        else { return false }
        let copies = view.readers.compactMap { secret.copy(for: $0, in: view.cluster) }
        try await stateStore.propose(
            [.keepSecret(SecretOffer(id: id, copies: copies))],
            atSeconds: WallClock.nowSeconds(), underTerm: term)
        logger.notice("the cluster has a new secret", metadata: ["secret": "\(id)"])
        return true
    }

    /// Proposes encrypted copies for members that lack one: at once on the leader, elsewhere after
    /// `maximumMisses` checks.
    private mutating func share(_ view: View, isLeader: Bool) async throws(StateStoreError) {
        let known = secretStore.all
        let offers = view.secrets.compactMap { kept -> SecretOffer? in
            guard let secret = known.first(where: { $0.id == kept.id }) else { return nil }
            let copies = view.readers.filter { kept.copies[$0.node] == nil }
                .compactMap { secret.copy(for: $0, in: view.cluster) }
            return copies.isEmpty ? nil : SecretOffer(id: kept.id, copies: copies)
        }
        misses = offers.isEmpty ? 0 : misses + 1
        guard isLeader ? !offers.isEmpty : misses > Self.maximumMisses else { return }
        misses = 0
        try await stateStore.propose(
            offers.map { .shareSecret($0) }, atSeconds: WallClock.nowSeconds())
    }
}
