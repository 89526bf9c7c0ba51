import ClusterState
import Consensus
import Inventory
import Logging
import StateStorage
import Threads

/// The leader's tasks for the whole cluster: it advances the state's time, keeps enough voters, and
/// raises the level once every member supports the next one.
struct LeaderTasks: Sendable {
    /// A learner that lacks at most this many entries may vote, since they are on their way.
    private static let tolerableLag: UInt64 = 1_000
    /// How long most voters' clocks must stay behind the replicated time before it is set back.
    /// There is no such wait if the replicated time got ahead by a jump.
    private static let clockTimeout = Duration.seconds(3_600)
    /// The beginning of 2026. A clock that says less has lost its time.
    private static let earliestSeconds: UInt64 = 1_767_225_600

    let stateStore: StateStore
    let replica: LogHandle
    /// How many members should vote; `nil` lets the number of members decide.
    let voters: Int?
    /// Returns the replica IDs of the members that are shutting down.
    let leaving: @Sendable () -> Set<UInt64>
    /// Called with the silent members and how long each has been silent.
    let report: @Sendable ([NodeID: Duration]) -> Void
    let logger: Logger

    /// Runs until the task is cancelled.
    func run() async {
        let clock = ContinuousClock()
        let started = clock.now
        var keeping = VoterSelection(wanted: voters)
        var term: UInt64 = 0
        var aheadSince: ContinuousClock.Instant?
        let timer = await TaskTimer(stateStore)
        var isIdle = false
        while !Task.isCancelled {
            await timer.pause(isIdle: isIdle)
            let lead = await stateStore.lead
            // A new leader's first entry ends the pause.
            isIdle = !lead.isOurs
            guard lead.isOurs else { continue }
            if lead.term != term {
                term = lead.term
                aheadSince = nil
                keeping = VoterSelection(wanted: voters)
            }
            do {
                try await turnClockBack(&aheadSince, under: term)
                try await proposeTime(under: term)
                let isSettled = try await keepVoters(&keeping, at: clock.now - started)
                try await raiseLevel(under: term)
                try await updateNameServers(under: term)
                let nextBeat = WallClock.nowSeconds() + UInt64(Beat.interval.components.seconds)
                isIdle = await stateStore.read(\.nextAdvanceSeconds) >= nextBeat && isSettled
            } catch {
                // The next round, in a second, tries again.
                logger.debug("leader tasks failed: \(error), trying again")
            }
        }
    }

    // MARK: Time and level

    /// Advances the replicated state's time to the wall clock, if that is due.
    private func proposeTime(under term: UInt64) async throws(StateStoreError) {
        let now = WallClock.nowSeconds()
        guard await stateStore.read(\.nextAdvanceSeconds) <= now else { return }
        try await stateStore.propose([.advance], atSeconds: now, underTerm: term)
    }

    /// Sets the replicated time back if it jumped ahead of most voters' clocks, or has been ahead
    /// of them for `clockTimeout`.
    ///
    /// - `aheadSince`: since when the state's time has been ahead of most clocks.
    private func turnClockBack(
        _ aheadSince: inout ContinuousClock.Instant?, under term: UInt64
    ) async throws(StateStoreError) {
        let now = WallClock.nowSeconds()
        let (isAhead, hasLeapt, former) = await stateStore.read { state in
            (state.isAhead(ofAgreed: now), state.hasLeapt(over: now), state.advancedSeconds)
        }
        aheadSince = isAhead ? aheadSince ?? .now : nil
        guard let aheadSince else { return }
        let hasLasted = .now - aheadSince >= Self.clockTimeout && now >= Self.earliestSeconds
        guard hasLeapt || hasLasted else { return }
        try await stateStore.propose([.turnClockBack], atSeconds: now, underTerm: term)
        logger.notice(
            "the clocks were ahead; the cluster's time is set back",
            metadata: ["seconds": "\(former - now)"])
    }

    /// Raises the cluster's feature level to the highest one that all members support.
    private func raiseLevel(under term: UInt64) async throws(StateStoreError) {
        let common = await stateStore.read { state in
            state.memberList.filter { $0.successor == nil }.map(\.level).min() ?? 0
        }
        guard await common > stateStore.read(\.level) else { return }
        try await stateStore.propose(
            [.raiseLevel(common)], atSeconds: WallClock.nowSeconds(), underTerm: term)
        logger.notice("all members can follow", metadata: ["level": "\(common)"])
    }

    // MARK: Members

    /// Lets the NS records follow the members, also while nobody reads the hosts from Proxmox.
    private func updateNameServers(under term: UInt64) async throws(StateStoreError) {
        let hosts = await stateStore.read { $0.isChange($0.hosts) ? $0.hosts : [] }
        guard !hosts.isEmpty else { return }
        // Without addresses, a host keeps those of the latest report.
        try await stateStore.propose(
            [.reportHosts(hosts.map { Host(name: $0.name, addresses: []) })],
            atSeconds: WallClock.nowSeconds(), underTerm: term)
    }

    /// Makes at most one membership change: removes, promotes or demotes a member. Returns whether
    /// every member votes and answers, with no change under way.
    private func keepVoters(
        _ keeping: inout VoterSelection, at now: Duration
    ) async throws(ConsensusError) -> Bool {
        let status = try await replica.status()
        guard status.role == .leader else { return false }
        let (members, foreignReplicas) = await stateStore.read {
            ($0.memberList, $0.foreignReplicas)
        }
        // A member that was replaced is about to be removed, so it does not count.
        let memberStates = members.filter { $0.successor == nil }.map {
            memberState(of: $0, in: status)
        }
        let step = keeping.step(memberStates, leader: status.id.number, at: now)
        report(silent(members, keeping, at: now))
        if handOver(members, status) { return false }
        if let gone = departed(members, foreignReplicas, status) {
            await change(.remove(gone), "a member goes")
        } else if case .promote(let number) = step, let id = ReplicaID(number) {
            await change(.addVoter(id), "a member becomes a voter")
        } else if case .demote(let number) = step, let id = ReplicaID(number) {
            await change(.addLearner(id), "a voter becomes a learner")
        } else {
            return memberStates.allSatisfy { $0.isVoter && $0.isActive && $0.isCaughtUp }
        }
        return false
    }

    private func memberState(of member: Member, in status: ReplicaStatus)
        -> VoterSelection.MemberState
    {
        let progress = ReplicaID(member.replica).flatMap { status.progress[$0] }
        let isSelf = member.replica == status.id.number
        let isHeard = progress?.isRecentlyActive == true && !leaving().contains(member.replica)
        let lag = status.last - min(status.last, progress?.match ?? 0)
        return VoterSelection.MemberState(
            replica: member.replica, isVoter: member.isVoter,
            isActive: isSelf || isHeard,
            isCaughtUp: isSelf || (lag <= Self.tolerableLag && holdsTheLog(progress, status)),
            joinedAtSeconds: member.joinedAtSeconds)
    }

    /// Whether the member can catch up from the leader's log. One that needs a snapshot cannot,
    /// however few entries it lacks.
    private func holdsTheLog(
        _ progress: ReplicaStatus.Progress?, _ status: ReplicaStatus
    ) -> Bool {
        guard let progress else { return false }
        return progress.match > 0 && !progress.isSnapshotting && progress.match + 1 >= status.first
    }

    /// If this leader is a witness, transfers leadership to a full member, since a witness neither
    /// reads guests nor writes to providers. Returns whether a transfer was started.
    private func handOver(
        _ members: [Member], _ status: ReplicaStatus
    ) -> Bool {
        let own = members.first { $0.replica == status.id.number }
        guard own?.kind == .witness else { return false }
        let successor = members.first { member in
            let memberState = memberState(of: member, in: status)
            return member.kind == .full && member.isVoter && memberState.isActive
                && memberState.isCaughtUp
        }
        guard let id = successor.flatMap({ ReplicaID($0.replica) }) else { return false }
        logger.notice("a witness leads; handing over", metadata: ["to": "\(successor?.name ?? "")"])
        replica.transferLeadership(to: id)
        return true
    }

    /// How long each unresponsive member has been silent.
    private func silent(
        _ members: [Member], _ keeping: VoterSelection, at now: Duration
    ) -> [NodeID: Duration] {
        var silent: [NodeID: Duration] = [:]
        for member in members { silent[member.node] = keeping.silence(of: member.replica, at: now) }
        return silent
    }

    /// The next replica to remove: one without a member, or a member that was replaced and whose
    /// successor has caught up. So the cluster never has fewer usable voters than before.
    private func departed(
        _ members: [Member], _ foreignReplicas: [UInt64], _ status: ReplicaStatus
    ) -> ReplicaID? {
        if let foreignReplica = foreignReplicas.first { return ReplicaID(foreignReplica) }
        for member in members {
            guard let successor = member.successor,
                let next = members.first(where: { $0.node == successor }),
                memberState(of: next, in: status).isCaughtUp, next.isVoter || !member.isVoter
            else { continue }
            return ReplicaID(member.replica)
        }
        return nil
    }

    private func change(
        _ change: ConfigurationChange, _ message: Logger.Message
    ) async {
        let context = MembershipContext(timeSeconds: WallClock.nowSeconds())
        guard await replica.propose(change, context: context.encoded()) == .accepted else {
            return
        }
        logger.notice(message, metadata: ["replica": "\(change.replica)"])
    }
}
