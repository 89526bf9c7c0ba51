import ClusterState
import ConfigurationFiles
import Consensus
import GuardedFiles
import Inventory
import Logging
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization
import Threads

/// Finds out whether this node was removed or rolled back, and which removed hosts are back.
///
/// A node's own log cannot tell: after `pipamctl cluster recover` on another host, the last voter
/// of the old log still elects itself. So a node asks the members that it has no connection with,
/// and a lone voter asks all before it changes anything. Every node also compares the terms of its
/// log with each new leader's, and with everybody's while there is none.
///
///     start ──> asking ──(answers, or timeout)──> cleared ──> removed
///                 └─────────────────────────────────────────────^
package final class RemovalWatch: Sendable {
    struct State {
        var recovery: RecoveryRecord?
        var removal: RemovalRecord?
        /// `removal` is not on the disk yet.
        var isUnwritten = false
        /// The present members of the cluster that removed this node.
        var successors: [JoinReply.Contact] = []
        var returned = ReturnedHosts()
        /// The names of enrolled nodes that are members of another log.
        var rivals = RecentCalls<NodeID, String>()
        /// The other site that nodes take for home.
        var otherHomes = RecentCalls<NodeID, String>()
        /// The last term whose leader has shown that it goes on from this node's log.
        var comparedTerm: UInt64 = 0
        var network: (cluster: ClusterID, peers: PeerNetwork, members: Members)?
    }

    /// Lists the members at their latest addresses.
    typealias Members = @Sendable () async -> [JoinReply.Contact]

    /// Opens when the first poll of the other members has finished or timed out.
    let firstRound = Latch()
    /// Sent when a member has connected, or the leader has changed.
    let news = Signal()
    let state: Mutex<State>
    let identity: NodeIdentity
    let configuration: Configuration
    let stateStore: StateStore
    let handle: LogHandle
    let oldCopies: OldCopies
    private let roster: RosterKeeper
    private let logger: Logger

    /// Reads what earlier runs have found out. Throws if that is damaged.
    init(
        identity: NodeIdentity, configuration: Configuration, stateStore: StateStore,
        handle: LogHandle, oldCopies: OldCopies, roster: RosterKeeper, logger: Logger
    ) throws(OperationError) {
        let data = try DataDirectory.open(configuration.dataDirectory)
        let removal = try RemovalRecord.read(for: identity.replica.number, in: data)
        let recovery = try RecoveryRecord.read(for: identity.replica.number, in: data)
        state = Mutex(State(recovery: recovery, removal: removal))
        self.identity = identity
        self.configuration = configuration
        self.stateStore = stateStore
        self.handle = handle
        self.oldCopies = oldCopies
        self.roster = roster
        self.logger = logger
        if let removal { fence(removal) }
    }

    /// The name of the member that reported this node's removal; `nil` if none has.
    package var reportedBy: String? { state.withLock { $0.removal?.toldBy } }

    /// Whether this node is fenced because its data directory is an old copy.
    package var isOldCopy: Bool { state.withLock { $0.removal?.isOldCopy == true } }

    /// For an old copy: whether `reportedBy` needs a recovery to go on; `nil` if nobody has said.
    package var needsRecovery: Bool? { state.withLock { $0.removal?.needsRecovery } }

    /// The removed hosts whose agents run.
    package var returnedHosts: [ReturnedHost] { state.withLock { $0.returned.hosts(at: .now) } }

    /// The enrolled hosts that run a cluster of their own under this cluster's id, sorted.
    package var rivals: [String] { state.withLock { $0.rivals.all(at: .now).values.sorted() } }

    /// Another site that acts as home beside this node's; `nil` if none is known to.
    package var otherHome: String? { state.withLock { $0.otherHomes.all(at: .now).values.min() } }

    /// The terms of this node's log.
    var terms: TermHistory { get async { roster.terms(upTo: await stateStore.lastEntry) } }

    /// Asks other nodes over this network from now on.
    func attach(_ network: PeerNetwork, of cluster: ClusterID, members: @escaping Members) {
        state.withLock { $0.network = (cluster, network, members) }
    }

    // MARK: Being removed

    func knowledge() async -> MembershipKnowledge {
        let members = await stateStore.read { $0.members.mapValues(\.replica) }
        return MembershipKnowledge(
            own: identity.node, members: members, recovery: state.withLock { $0.recovery },
            formerMembers: await stateStore.read(\.formerMembers), terms: await terms,
            latestStarts: members.compactMapValues(oldCopies.latestStart), isOldCopy: isOldCopy,
            site: stateStore.site, home: await stateStore.read(\.sites.home))
    }

    /// Fences this node if a peer's report gives a reason. Returns whether it shows a removal.
    @discardableResult
    func apply(_ report: MembershipReport, of node: NodeID) async -> Bool {
        let otherHome = await self.knowledge().otherHome(in: report)
        state.withLock {
            $0.otherHomes.record(report.isRemoved ? nil : otherHome, of: node, at: .now)
        }
        guard otherHome == nil else { return false }
        // The end of the log, which a lone node applies once it leads, may still add the sender.
        if !handle.isFenced, await self.knowledge().isForgotten(node, by: report),
            await !stateStore.waitForLead()
        {
            return false
        }
        let knowledge = await knowledge()
        let isOld = knowledge.isOldCopy(identity.starts, by: report, of: node)
        if !isOld || report.standing?.isOldCopy == true, knowledge.isOldCopy(node, by: report),
            let replica = knowledge.members[node].flatMap({ ReplicaID($0) })
        {
            oldCopies.recordCall(of: replica)
        }
        let isRival = !handle.isFenced && knowledge.isRival(node, by: report)
        state.withLock { $0.rivals.record(isRival ? report.shownName : nil, of: node, at: .now) }
        let lead = handle.lead
        if let leader = lead.leader, knowledge.members[node] == leader.number,
            report.standing?.terms?.latest.term ?? lead.term == lead.term
        {
            state.withLock { $0.comparedTerm = lead.term }
        }
        let isRemoved = knowledge.isRemoved(by: report, of: node)
        guard isRemoved || isOld else {
            return false
        }
        let members = report.members.prefix(PeerIntroductions.maximumCount).filter {
            $0.addresses.count <= Member.addressLimit
        }
        if !members.isEmpty { state.withLock { $0.successors = members } }
        markRemoved(
            RemovalRecord(
                replica: identity.replica.number, by: report, of: node, isOldCopy: !isRemoved))
        return isRemoved
    }

    /// Records that this node has left the cluster by its own request.
    package func markLeft() {
        state.withLock { $0.removal = nil }
        markRemoved(RemovalRecord(replica: identity.replica.number, toldBy: nil))
    }

    /// Records that this node's data directory is an old copy.
    func markOldCopy() {
        markRemoved(RemovalRecord(replica: identity.replica.number, toldBy: nil, isOldCopy: true))
    }

    func markRemoved(_ removal: RemovalRecord) {
        let isNew = state.withLock { state in
            guard state.removal.map(removal.supersedes) ?? true else { return false }
            state.removal = removal
            state.isUnwritten = true
            return true
        }
        guard isNew else { return }
        fence(removal)
        writeRemoval()
    }

    /// Stops this removed node from making changes, and disconnects it from all peers.
    private func fence(_ removal: RemovalRecord) {
        handle.fence(as: removal.isOldCopy == true ? .oldCopy : .removed)
        state.withLock { $0.network }?.peers.update(peers: [])
        if removal.isOldCopy == true {
            return logger.error("this host runs on an older copy of its disk; see pipamctl status")
        }
        guard let name = removal.toldBy else { return }
        logger.error(
            """
            this host was removed from the cluster, and changes nothing any more; run pipam reset \
            to let it join again
            """, metadata: ["told_by": "\(name)"])
    }

    // MARK: The disk

    /// Writes `removed.json` if it is not on the disk yet. After a failure, such as a full disk,
    /// the next round tries again.
    private func writeRemoval() {
        state.withLock { state in
            guard state.isUnwritten, let removal = state.removal else { return }
            do throws(OperationError) {
                try removal.write(in: DataDirectory.open(configuration.dataDirectory))
                state.isUnwritten = false
            } catch {
                logger.debug("cannot record the removal: \(error), trying again")
            }
        }
    }

    /// Forgets the lost members whose hosts have joined again.
    func updateRecords() async {
        writeRemoval()
        guard let known = state.withLock({ $0.recovery }), !known.lost.isEmpty else { return }
        let names = await stateStore.read { Set($0.members.values.map(\.name)) }
        state.withLock { state in
            guard var recovery = state.recovery,
                recovery.lost.contains(where: { names.contains($0.name) })
            else { return }
            recovery.lost.removeAll { names.contains($0.name) }
            // If this fails, the next start forgets them again.
            try? recovery.write(in: DataDirectory.open(configuration.dataDirectory))
            state.recovery = recovery
        }
    }

    /// The record of a recovery that gives this node a new number.
    func recovery(as replica: UInt64, in cluster: ClusterID) async -> RecoveryRecord {
        let own = identity.replica.number
        let lost = await stateStore.read { state in
            zip(state.memberList, JoinReply.everybody(state, in: cluster))
                .filter { $0.1.replica != own }
                .map { RecoveryRecord.Lost(name: $0.0.name, contact: $0.1) }
        }
        let now = await stateStore.plausibleSeconds()
        let (earlier, removal) = state.withLock { ($0.recovery, $0.removal) }
        // Later than every recovery that this node knows of, whatever the clocks say.
        let known = max(earlier?.atSeconds ?? 0, removal?.recoveredSeconds ?? 0)
        return RecoveryRecord(
            from: own, to: replica, losing: lost, atSeconds: max(now, min(known, .max - 1) + 1),
            after: earlier)
    }
}
