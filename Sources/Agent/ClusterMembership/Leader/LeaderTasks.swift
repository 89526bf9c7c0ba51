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
    /// A member whose connection breaks again and again is silent for shorter than this each time.
    /// Its lack of progress goes on counting meanwhile.
    private static let passingSilence = Duration.seconds(60)
    /// How long most voters' clocks must stay behind the replicated time before it is set back.
    /// There is no such wait if the replicated time got ahead by a jump.
    private static let clockTimeout = Duration.seconds(3_600)
    /// How long to wait after the members have refused this node's state.
    private static let offerPause = Duration.seconds(60)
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
        var silences = Silences()
        var term: UInt64 = 0
        var aheadSince: ContinuousClock.Instant?
        var succession = ReplaySuccession()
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
                silences = Silences()
                stateStore.failures.clear(.changingMembers)
            }
            do {
                let isSettled = try await keepMembers(&silences)
                guard try await !handsOver(&succession) else { continue }
                try await raiseLevel(under: term)
                try await offerState(under: term)
                guard await !stateStore.read(\.isPaused) else { continue }
                try await takeAttendance(silences, under: term)
                try await followMigrations(under: term)
                try await turnClockBack(&aheadSince, under: term)
                try await proposeTime(under: term)
                try await updateNameServers(under: term)
                let nextBeat = WallClock.nowSeconds() + UInt64(Beat.interval.components.seconds)
                isIdle = await stateStore.read(\.nextAdvanceSeconds) >= nextBeat && isSettled
                stateStore.failures.clear(.leading)
            } catch {
                stateStore.failures.set([.leaderTasksFailing(reason: "\(error)")], of: .leading)
                // The next round, in a second, tries again.
                logger.debug("leader tasks failed: \(error), trying again")
            }
        }
    }

    /// Lets each guest that has come from another site take the place of the one that has left.
    private func followMigrations(under term: UInt64) async throws(StateStoreError) {
        // Each is a change of its own, so that it can be undone alone.
        for move in await stateStore.read(\.finishedMigrations) {
            try await stateStore.propose(
                [.edit(.move(move))], atSeconds: WallClock.nowSeconds(), underTerm: term)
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
    /// - Parameter aheadSince: since when the state's time has been ahead of most clocks.
    private func turnClockBack(
        _ aheadSince: inout ContinuousClock.Instant?, under term: UInt64
    ) async throws(StateStoreError) {
        let now = WallClock.nowSeconds()
        let (isAhead, hasLeapt, former) = await stateStore.read { state in
            (
                state.isAhead(ofAgreed: now), state.hasClockJumped(over: now),
                state.leaderClockSeconds
            )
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

    // MARK: After the replay of an old log

    /// Hands the lead to a member that may have needed no replay. Returns whether it has.
    private func handsOver(_ succession: inout ReplaySuccession) async throws(ConsensusError)
        -> Bool
    {
        let members = await stateStore.read { ReplaySuccession.members(of: $0) }
        guard !members.isEmpty else { return false }
        let status = try await replica.status()
        let heir = succession.heir(of: status.id.number, among: members, at: .now) {
            takesPart($0, status) && isCaughtUp($0, status)
        }
        guard let heir, let id = ReplicaID(heir.replica) else { return false }
        logger.notice("this member pauses changes; handing over", metadata: ["to": "\(heir.name)"])
        replica.transferLeadership(to: id)
        return true
    }

    /// Sends the state to the members, if one has asked for it.
    private func offerState(under term: UInt64) async throws(StateStoreError) {
        do {
            try await stateStore.offerState(underTerm: term)
        } catch {
            // Each attempt puts the whole state into a log that nobody can shorten yet.
            if case .refused = error { await Task.pause(for: Self.offerPause) }
            throw error
        }
    }

    // MARK: Members

    /// Lets the NS records follow the members, also while nobody reads the hosts from Proxmox.
    private func updateNameServers(under term: UInt64) async throws(StateStoreError) {
        let hosts = await stateStore.read { state in
            // A report counts for the proposer's site, which is not home while home moves.
            guard stateStore.site == state.sites.home else { return [Host]() }
            let hosts = state.hosts(at: state.sites.home)
            return state.isChange(hosts, at: state.sites.home) ? hosts : []
        }
        guard !hosts.isEmpty else { return }
        // Without addresses, a host keeps those of the latest report.
        try await stateStore.propose(
            [.reportHosts(hosts.map { Host(name: $0.name, addresses: []) })],
            atSeconds: WallClock.nowSeconds(), underTerm: term)
    }

    /// Records which members of the other sites answer, and who reports for each site.
    private func takeAttendance(_ silences: Silences, under term: UInt64)
        async throws(StateStoreError)
    {
        let now = WallClock.nowSeconds()
        let silent = silences.durations(at: .now)
        let changes = await stateStore.read { state in
            state.sites.others.sorted().compactMap { site -> Command.Body? in
                let seats = state.members(at: site).filter {
                    $0.kind == .full && $0.successor == nil
                }.map {
                    SiteAttendance.Seat(
                        $0.node, on: $0.host.name,
                        silentSeconds: silent[$0.replica].map { UInt64($0.components.seconds) })
                }
                let known = state.sites[site].attendance
                let new = known.updated(by: seats, atSeconds: now)
                return new == known ? nil : .changeSite(.attendance(site, new))
            }
        }
        try await stateStore.propose(changes, atSeconds: now, underTerm: term)
    }

    /// Carries out one step of the `MembershipPlan`. Returns whether every member votes and
    /// answers, with no change under way.
    private func keepMembers(_ silences: inout Silences) async throws(ConsensusError) -> Bool {
        let status = try await replica.status()
        guard status.role == .leader else { return false }
        let (members, foreign, level, voting, home) = await stateStore.read {
            ($0.members, $0.replicasWithoutMember, $0.level, $0.voters, $0.sites.home)
        }
        let silent = silences.record(
            members.values.map(\.replica).filter { !takesPart($0, status) }, at: .now)
        report(members.compactMapValues { $0.successor == nil ? silent[$0.replica] : nil })
        // The engine knows the last change of members before the state does.
        guard Set(voting) == Set(status.configuration.voters.map(\.number)) else { return false }
        // Another site may be off for weeks, so its members never vote.
        let seats = members.values.filter { $0.host.site == home || $0.isVoter }.map { member in
            MembershipPlan.Seat(
                replica: member.replica, isVoter: member.isVoter,
                isWitness: member.kind == .witness, isElsewhere: member.host.site != home,
                silence: silent[member.replica],
                isCaughtUp: member.level >= level && isCaughtUp(member.replica, status),
                successor: member.successor.flatMap { members[$0]?.replica },
                joinedAtSeconds: member.joinedAtSeconds)
        }
        // A replaced member of another site has no vote to wait for.
        let replaced = members.values.filter {
            $0.host.site != home && $0.successor != nil && !$0.isVoter
        }
        let step = MembershipPlan.next(
            seats, foreign: foreign + replaced.map(\.replica).sorted(), leader: status.id.number,
            wanted: voters)
        let behind = lagging(status).filter { silent[$0.key] ?? .zero < Self.passingSilence }
        let open = OpenMemberWork(members: members, step: step, lagging: behind)
        stateStore.failures.set(open.problems, of: .changingMembers)
        guard let step else { return seats.allSatisfy { $0.isVoter && $0.isReady } }
        await perform(step, among: members)
        return false
    }

    private func perform(_ step: MembershipPlan.Step, among members: [NodeID: Member]) async {
        switch step {
        case .remove(let number): await change(number, { .remove($0) }, "a member goes")
        case .promote(let number):
            await change(number, { .addVoter($0) }, "a member becomes a voter")
        case .demote(let number):
            await change(number, { .addLearner($0) }, "a voter becomes a learner")
        case .transferLead(let number):
            let name = members.values.first { $0.replica == number }?.name ?? ""
            logger.notice("this member should not lead; handing over", metadata: ["to": "\(name)"])
            if let heir = ReplicaID(number) { replica.transferLeadership(to: heir) }
        }
    }

    /// The last entry of each replica that lacks committed ones, keyed by the replica.
    private func lagging(_ status: ReplicaStatus) -> [UInt64: UInt64] {
        status.progress.reduce(into: [:]) { lagging, entry in
            if entry.value.match < status.commit { lagging[entry.key.number] = entry.value.match }
        }
    }

    /// Whether a member answers, and is not shutting down.
    private func takesPart(_ number: UInt64, _ status: ReplicaStatus) -> Bool {
        guard number != status.id.number else { return true }
        return ReplicaID(number).map(status.isActive) == true && !leaving().contains(number)
    }

    /// Whether a member lacks few entries, and can get them from the leader's log. One that needs a
    /// snapshot cannot, however few it lacks.
    private func isCaughtUp(_ number: UInt64, _ status: ReplicaStatus) -> Bool {
        guard number != status.id.number else { return true }
        guard let progress = ReplicaID(number).flatMap({ status.progress[$0] }) else {
            return false
        }
        return progress.match > 0 && !progress.isSnapshotting && progress.match + 1 >= status.first
            && progress.match + Self.tolerableLag >= status.last
    }

    private func change(
        _ number: UInt64, _ make: (ReplicaID) -> ConfigurationChange, _ message: Logger.Message
    ) async {
        let context = MembershipContext(timeSeconds: WallClock.nowSeconds())
        guard let id = ReplicaID(number),
            await replica.propose(make(id), context: context.encoded()) == .accepted
        else { return }
        logger.notice(message, metadata: ["replica": "\(id)"])
    }
}
