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
/// and a lone voter does that before it changes anything.
///
///     start ──> asking ──(answers, or timeout)──> cleared ──> removed
///                 └─────────────────────────────────────────────^
package final class RemovalWatch: Sendable {
    /// How long a lone voter waits for answers at its start.
    private static let timeout = Duration.seconds(4)
    /// How often the only voter polls unconnected members. It needs no quorum, so nothing else
    /// would stop it after its removal.
    private static let loneInterval = Duration.seconds(2)
    /// The time between two requests to hosts that a recovery left behind; most are gone for good.
    private static let lostInterval = Duration.seconds(15)

    private struct State {
        var recovery: RecoveryRecord?
        var removal: RemovalRecord?
        /// `removal` is not on the disk yet.
        var isUnwritten = false
        /// The present members of the cluster that removed this node.
        var successors: [JoinReply.Contact] = []
        var returned = ReturnedHosts()
        var network: (cluster: ClusterID, peers: PeerNetwork, members: Members)?
    }

    /// Lists the members at their latest addresses.
    typealias Members = @Sendable () async -> [JoinReply.Contact]

    /// Opens when the first poll of the other members has finished or timed out.
    let firstRound = Latch()
    private let state: Mutex<State>
    private let identity: NodeIdentity
    private let configuration: Configuration
    private let stateStore: StateStore
    private let handle: LogHandle
    private let oldCopies: OldCopies
    private let logger: Logger

    /// Reads what earlier runs have found out. Throws if that is damaged.
    init(
        identity: NodeIdentity, configuration: Configuration, stateStore: StateStore,
        handle: LogHandle, oldCopies: OldCopies, logger: Logger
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

    /// Asks other nodes over this network from now on.
    func attach(_ network: PeerNetwork, of cluster: ClusterID, members: @escaping Members) {
        state.withLock { $0.network = (cluster, network, members) }
    }

    // MARK: Asking

    /// Runs until the task is cancelled. Call it once the state is restored.
    func run() async {
        await withDiscardingTaskGroup { group in
            if await !isLoneVoter() { handle.clearance.open() }
            // A request cannot be cancelled, and may outlast the timeout.
            group.addTask { [self] in
                if await !firstRound.wait(within: Self.timeout), !Task.isCancelled { clear() }
            }
            var nextLost = ContinuousClock.now
            while !Task.isCancelled {
                let asksLost = .now >= nextLost
                if asksLost { nextLost = .now + Self.lostInterval }
                let contacts = await contacts(withLost: asksLost)
                _ = await ask(contacts)
                guard !Task.isCancelled else { return }
                clear()
                await updateRecords()
                if !contacts.isEmpty, !handle.isFenced, await isLoneVoter() {
                    await Task.pause(for: Self.loneInterval)
                } else {
                    await Task.pause(untilBeat: Beat.interval)
                }
            }
        }
    }

    /// Polls the peers, and returns the name of one that has shut this node out and goes on.
    package func successor() async -> String? {
        await ask(await contacts(withLost: true))
    }

    /// Ends the membership check at startup, which lets this node propose changes.
    private func clear() {
        handle.clearance.open()
        firstRound.open()
    }

    private func isLoneVoter() async -> Bool {
        let replica = identity.replica.number
        return await stateStore.read { $0.voters == [replica] }
    }

    /// The nodes to poll: known members without a connection to this node. `withLost`: a sole
    /// member also polls those that its recovery dropped.
    private func contacts(withLost: Bool) async -> [JoinReply.Contact] {
        let (network, removal, successors, lost) = state.withLock {
            ($0.network, $0.removal, $0.successors, $0.recovery?.lost ?? [])
        }
        // A host that left by itself has no news for anybody.
        guard let network, removal == nil || removal?.toldBy != nil || isOldCopy else { return [] }
        let own = identity.replica.number
        var contacts = await network.members()
        if contacts.count == 1, withLost || removal != nil { contacts += lost.map(\.contact) }
        if contacts.count == 1, !firstRound.isOpen { contacts += await enrolledStrangers() }
        contacts += [removal?.teller].compactMap(\.self)
        contacts = (successors + contacts).filter { $0.replica != own }
        guard !contacts.isEmpty else { return [] }
        let connected = Set(await network.peers.reachable().map(\.number))
        var seen: Set<String> = []
        let missing = contacts.filter {
            !connected.contains($0.replica) && seen.insert($0.identity).inserted
        }
        return missing.isEmpty ? [] : missing.map(KnownAddresses(configuration).completing)
    }

    /// The enrolled nodes that the state has never had. It may be from before they joined.
    private func enrolledStrangers() async -> [JoinReply.Contact] {
        let former = await stateStore.read(\.formerMembers) + [identity.node]
        return KnownAddresses(configuration).enrolled.filter { contact in
            MemberURI(contact.identity).map { !former.contains($0.node) } == true
        }
    }

    /// Polls all contacts at once. Returns the name of one that removed this node and is still a
    /// member.
    private func ask(_ contacts: [JoinReply.Contact]) async -> String? {
        await withTaskGroup(of: String?.self) { group in
            for contact in contacts {
                for address in contact.addresses {
                    group.addTask { [self] in await ask(contact.identity, at: address) }
                }
            }
            return await group.reduce(nil) { $0 ?? $1 }
        }
    }

    /// Exchanges membership reports with one node. Returns its name if it has removed this node and
    /// is still a member itself.
    private func ask(_ uri: String, at address: String) async -> String? {
        guard let network = state.withLock({ $0.network }), let node = MemberURI(uri)?.node
        else { return nil }
        let request = PeerRequest.membership(await report(for: node)).octets
        let number = Mutex<UInt64?>(nil)
        // Neither silence nor a refusal says anything about this node.
        guard
            let octets = try? await network.peers.request(
                address: address, identity: uri, request, within: Self.timeout,
                greeted: { replica in number.withLock { $0 = replica?.number } })
        else { return nil }
        if let report = PeerJSON.decode(MembershipReport.self, octets) {
            let isRemoved = await apply(report, of: node)
            let goesOn = isRemoved || isOldCopy && report.standing?.hasLeader == true
            return goesOn && !report.isRemoved ? report.shownName : nil
        }
        guard let replica = number.withLock({ $0 }),
            await knowledge().isRemoved(byNumber: replica, of: node)
        else { return nil }
        let name = await stateStore.read { $0.members[node]?.name } ?? "\(node)"
        markRemoved(RemovalRecord(replica: identity.replica.number, toldBy: name))
        return name
    }

    // MARK: Answering

    /// Learns from another node's report, and returns this one's. `node` is from its certificate.
    func answer(_ request: MembershipReport, of node: NodeID) async -> MembershipReport {
        guard request.isProbe != true else { return await report(for: node) }
        await apply(request, of: node)
        // One that is told of its removal now will be fenced in a moment.
        let isFenced = request.isRemoved || !request.hasRemovedReceiver
        await recordCall(of: node, name: request.shownName, isFenced: isFenced)
        return await report(for: node)
    }

    /// Notes that a node runs, if it is a former member.
    func recordCall(of node: NodeID, name: String?, isFenced: Bool) async {
        guard !handle.isFenced, await stateStore.read({ $0.formerMembers.contains(node) }) else {
            return
        }
        let lost = await knowledge().lost(node)
        let host = ReturnedHost(name: lost?.name ?? name ?? "\(node)", isFenced: isFenced)
        state.withLock { $0.returned.record(host, as: node, isLost: lost != nil, at: .now) }
    }

    private func report(for node: NodeID) async -> MembershipReport {
        let (recovery, cluster) = state.withLock { ($0.recovery, $0.network?.cluster) }
        var report = MembershipReport(
            name: configuration.cluster.node ?? LocalHost.name(), isRemoved: handle.isFenced,
            formerReplicas: recovery?.formerReplicas ?? [], recoveredSeconds: recovery?.atSeconds)
        report.hasRemovedReceiver = await stateStore.read { $0.formerMembers.contains(node) }
        let isMember = await stateStore.read { $0.members[node] != nil }
        if report.hasRemovedReceiver || isMember, !report.isRemoved, let cluster {
            report.members = await stateStore.read { JoinReply.everybody($0, in: cluster) }
        }
        report.standing = await standing(towards: node)
        return report
    }

    private func standing(towards node: NodeID) async -> MembershipReport.Standing {
        let connected = await state.withLock { $0.network }?.peers.reachable() ?? []
        let present = Set(connected.map(\.number) + [identity.replica.number])
        let (members, voters) = await stateStore.read { ($0.members, $0.voters) }
        let receiver = members[node]
        let others = voters.count { $0 != receiver?.replica && present.contains($0) }
        return MembershipReport.Standing(
            isMember: members[identity.node] != nil, hasLeader: handle.lead.leader != nil,
            isOldCopy: isOldCopy,
            needsReceiver: receiver?.isVoter == true && others <= voters.count / 2,
            hasTooFewVoters: receiver?.isVoter == true && voters.count <= 2,
            receiverStart: receiver.flatMap { oldCopies.latestStart(of: $0.replica) })
    }

    // MARK: Being removed

    private func knowledge() async -> MembershipKnowledge {
        MembershipKnowledge(
            own: identity.node, members: await stateStore.read { $0.members.mapValues(\.replica) },
            recovery: state.withLock { $0.recovery },
            formerMembers: await stateStore.read(\.formerMembers))
    }

    /// Fences this node if a peer's report gives a reason. Returns whether it shows a removal.
    @discardableResult
    private func apply(_ report: MembershipReport, of node: NodeID) async -> Bool {
        // The end of the log, which a lone node applies once it leads, may still add the sender.
        if !handle.isFenced, await self.knowledge().isForgotten(node, by: report),
            await !stateStore.waitForLead()
        {
            return false
        }
        let knowledge = await knowledge()
        if report.standing?.isOldCopy == true,
            let replica = knowledge.members[node].flatMap({ ReplicaID($0) })
        {
            oldCopies.recordCall(of: replica)
        }
        let isRemoved = knowledge.isRemoved(by: report, of: node)
        guard isRemoved || knowledge.isOldCopy(identity.starts, by: report, of: node) else {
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

    private func markRemoved(_ removal: RemovalRecord) {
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
    private func updateRecords() async {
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

    /// Records a recovery, before this node takes its new number.
    func recordRecovery(as replica: UInt64, in cluster: ClusterID) async throws(OperationError) {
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
        let recovery = RecoveryRecord(
            from: own, to: replica, losing: lost, atSeconds: max(now, min(known, .max - 1) + 1),
            after: earlier)
        try recovery.write(in: DataDirectory.open(configuration.dataDirectory))
    }
}
