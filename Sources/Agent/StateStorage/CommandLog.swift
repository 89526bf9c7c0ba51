package import Consensus

/// The replicated log as `StateStore` uses it. Once a majority has stored a command, every node
/// gets it through `StateStore.apply`.
package protocol CommandLog: Sendable {
    /// Proposes an entry, here or at the leader. The entry may get lost.
    func propose(_ octets: [UInt8]) async

    /// The index that has to be applied here before a read shows everything that was committed
    /// before the call. Throws if no majority answers in time.
    func readIndex() async throws(ConsensusError) -> UInt64

    /// The leader as far as this node knows.
    var lead: Lead { get }

    /// Why this node can change nothing, whatever the others do; `nil` if there is no such reason.
    var obstacle: StateStoreError? { get }

    /// Waits while a starting node checks that it is still a member. Returns whether it may
    /// propose.
    func awaitClearance() async -> Bool
}

/// What a node knows of the cluster's leader.
package struct Lead: Hashable, Sendable {
    /// The present term, even if it has no leader yet.
    package var term: UInt64
    /// The leader; `nil` while none is known.
    package var leader: ReplicaID?
    /// Whether this node is the leader.
    package var isOurs: Bool
    /// Whether this node is the only voter.
    package var isAlone: Bool
    /// When this node first saw the other fields with their present values.
    package var since: ContinuousClock.Instant
    /// On the leader: the end of its log when it was elected.
    package var inheritedIndex: UInt64 = 0

    package init(
        term: UInt64 = 0, leader: ReplicaID? = nil, isOurs: Bool = false, isAlone: Bool = false,
        since: ContinuousClock.Instant = .now
    ) {
        self.term = term
        self.leader = leader
        self.isOurs = isOurs
        self.isAlone = isAlone
        self.since = since
    }
}
