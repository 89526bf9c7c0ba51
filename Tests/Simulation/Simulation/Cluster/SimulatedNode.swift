import ClusterState
import Consensus
import TestSupport

/// A host: what survives a crash, and its process if it runs.
final class SimulatedNode {
    /// Its place in the cluster's list; a host that lost its disk comes back as another one.
    let slot: Int
    let node: NodeID
    let replica: ReplicaID
    /// The host's name, which its successor has too.
    let name: String
    /// The nodes that found the cluster together; empty for a node that joins later.
    let founders: [FirstMember]
    let disk: SimulatedDisk
    var clock: SimulatedClock
    /// By how many millionths its ticks are longer.
    let tickDriftPerMillion: Int64

    var life: NodeLife?
    /// Counts starts and crashes, so that events for a former life are ignored.
    var lifeNumber = 0
    /// Until then the process does nothing: it waits for its disk, or is paused.
    var busyUntil = VirtualTime.zero
    /// Whether the node, which has just become leader, sends no entries until it fails.
    var keepsEntriesBack = false
    /// Whether it lost its disk or was removed, and so never comes back.
    var isGone = false
    /// The levels that its program knows.
    var levels: ClosedRange<UInt32>

    init(
        slot: Int, name: String, founders: [FirstMember], disk: SimulatedDisk,
        node: NodeID, replica: ReplicaID, levels: ClosedRange<UInt32>,
        random: inout SeededRandom
    ) {
        self.levels = levels
        self.slot = slot
        self.name = name
        self.founders = founders
        self.disk = disk
        self.node = node
        self.replica = replica
        clock = SimulatedClock(
            offsetMicroseconds: Int64(random.number(-3_000_000...3_000_000)),
            driftPerMillion: Int64(random.number(-20_000...20_000)))
        tickDriftPerMillion = Int64(random.number(-50_000...50_000))
    }

    /// The node as the cluster lists it among its members.
    func member(atSeconds seconds: UInt64) -> Member {
        Member(
            node: node, replica: replica.number, name: name, addresses: ["\(name):7400"],
            version: "\(levels.upperBound)", level: levels.upperBound, joinedAtSeconds: seconds)
    }
}

/// A process: everything that a crash ends.
final class NodeLife {
    /// A linearizable read that a client waits for.
    struct Read {
        let ticket: UInt64
        let deadline: UInt64
        /// The index that has to be applied first; `nil` until the leader answered.
        var index: UInt64?
    }

    let replica: Replica<SimulatedLog>
    var state: ReplicatedState
    var submissions: Submissions
    /// How many proposals it made, which is the sequence number of the last one.
    var submissionCount: UInt64 = 0
    /// Entries that were committed and not applied yet.
    var queue: [CommittedEntry] = []
    var isApplyScheduled = false
    /// The term of the last entry that was applied.
    var lastTerm: UInt64 = 0
    /// The configuration as of the last entry that was applied.
    var configuration = ReplicaConfiguration()
    /// Replicas that left, as this node knows; it refuses their messages.
    var revoked: Set<ReplicaID> = []
    var snapshotIndex: UInt64 = 0
    var ticks: UInt64 = 0
    var reads: [UInt64: Read] = [:]
    var status: ReplicaStatus

    init(
        replica: Replica<SimulatedLog>, state: ReplicatedState, submissions: Submissions
    ) throws(ConsensusError) {
        self.replica = replica
        self.state = state
        self.submissions = submissions
        status = try replica.status()
    }

    var isLeader: Bool { status.role == .leader }

    /// Updates the configuration, and the replicas that left.
    func note(_ now: ReplicaConfiguration) {
        revoked.formUnion(Set(configuration.members).subtracting(now.members))
        revoked.subtract(now.members)
        configuration = now
    }
}
