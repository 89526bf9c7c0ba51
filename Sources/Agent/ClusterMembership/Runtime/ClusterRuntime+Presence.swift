import ClusterState
import ConfigurationFiles
import Consensus
import Glibc
import GuardedFiles
import Inventory
import Logging
import NodeEnrolment
import PeerConnections
import StateStorage
import Synchronization
import Threads

/// A host that is shut down hands over its vote, and gets it back when it returns.
extension ClusterRuntime {
    /// How long a shutdown waits for the others.
    private static let shutdownTimeout = Duration.seconds(8)
    /// How long a member counts as leaving after it announced its shutdown. By then it has stopped,
    /// and is known to be silent.
    private static let absence = Duration.seconds(120)
    /// A voter that has been silent for so long does not count as staying.
    private static let doubt = Duration.seconds(3)

    /// The path of a marker directory beside the control socket. The systemd unit and the package's
    /// removal create it before they stop the agent for longer than a restart.
    private var shutdownMark: String { mark("going-away") }

    /// Whether the package's removal has created its marker directory, which disappears with the
    /// unit's runtime directory.
    var isBeingUninstalled: Bool { FileContent.presence(of: mark("uninstalling")) == .there }

    /// The path of the marker directory with this name, beside the control socket.
    private func mark(_ name: Substring) -> String {
        let folder = configuration.control.socket.split(separator: "/").dropLast()
        return "/" + (folder + [name]).joined(separator: "/")
    }

    // MARK: The member that leaves

    /// Hands over leadership and tells the leader that this host is shutting down. Call it before
    /// the agent stops; it does nothing at a mere restart.
    ///
    /// - Parameter handsOver: the setting `hand_over_vote`.
    func announceShutdown(of host: ReplicaHost, handsOver: Bool?) async {
        guard FileContent.exists(shutdownMark) else { return }
        rmdir(shutdownMark)
        let node = identity.node
        let (all, count) = await stateStore.read { state in
            let members = state.members.values.filter { $0.successor == nil }
            return (members.count, members.count { $0.host.site == state.site(of: node) })
        }
        guard all > 1 else { return }
        if isBeingUninstalled {
            // A child task would be waited for, and a proposal does not end when it is cancelled.
            let report = Task { await reportMyself() }
            _ = await stateStore.wait(within: .seconds(2)) {
                $0.isOldLog || $0.members[node]?.isUninstalled ?? true
            }
            report.cancel()
        }
        guard count > 1 else { return }
        departures.withLock { $0[identity.replica.number] = .now }
        let presence: Presence = handsOver ?? (count == 2) ? .leavingWithoutVote : .leaving
        let isHeard = await firstOf(within: Self.shutdownTimeout) { [self] in
            guard await host.handOver(within: .seconds(2)) else { return false }
            return await reportToLeader(presence, attempts: 10)
        }
        guard isHeard == true else { return }
        // So that this host knows at its next start whom it has to wait for.
        _ = await firstOf(within: .seconds(1)) { [self] in try? await stateStore.catchUp() }
        if await stateStore.read({ $0.members[node]?.isVoter == false }) {
            logger.notice("this host has no vote until it is back")
        }
    }

    /// Reports to the first leader that this node meets that it may vote again.
    func announceReturn() async {
        while !Task.isCancelled, await !stateStore.lead.isOurs {
            if await reportToLeader(.back, attempts: 1) { return }
        }
    }

    /// Tells the leader that this node is leaving or back, and returns whether it confirmed.
    private func reportToLeader(_ presence: Presence, attempts: Int) async -> Bool {
        let request = PeerRequest.presence(presence).octets
        for _ in 0..<attempts where !Task.isCancelled {
            let lead = await stateStore.lead
            if let leader = lead.leader, !lead.isOurs,
                let answer = try? await ask(leader, request, within: Self.shutdownTimeout),
                answer != [0]
            {
                return true
            }
            await Task.pause(for: .milliseconds(300))
        }
        return false
    }

    // MARK: The leader

    /// The replica IDs of the members that are shutting down.
    var leavingMembers: Set<UInt64> {
        departures.withLock { Set($0.filter { .now - $0.value < Self.absence }.keys) }
    }

    /// Handles a member's notice that it is leaving or back. If it gives up its vote, demotes
    /// voters as needed to keep a quorum. Returns `false` if the member should retry.
    func follow(_ presence: Presence, of replica: ReplicaID) async -> Bool {
        departures.withLock { $0[replica.number] = presence == .back ? nil : .now }
        guard await stateStore.lead.isOurs else { return false }
        guard presence == .leavingWithoutVote else { return true }
        let deadline = ContinuousClock.now + Self.shutdownTimeout
        while .now < deadline, !Task.isCancelled {
            // A promotion may be under way.
            guard (try? await stateStore.catchUp()) != nil, let status = try? await handle.status(),
                status.role == .leader
            else { return false }
            let next = VoteHandover.next(
                voters: status.configuration.voters.map(\.number), staying: await stayingMembers(),
                leaving: replica.number)
            guard let voter = next.flatMap({ ReplicaID($0) }), voter != status.id else {
                return true
            }
            let context = MembershipContext(timeSeconds: WallClock.nowSeconds())
            if await handle.propose(.addLearner(voter), context: context.encoded()) == .accepted {
                logger.notice(
                    "a host that is shut down gives up its vote", metadata: ["replica": "\(voter)"])
            }
            await Task.pause(for: .milliseconds(100))
        }
        return false
    }

    private func stayingMembers() async -> Set<UInt64> {
        let silent = silentMembers.filter { $0.value >= Self.doubt }.keys
        let doubtful = await stateStore.read { state in
            silent.compactMap { state.members[$0]?.replica }
        }
        let connected = await current?.network.reachable().map(\.number) ?? []
        return Set(connected + [identity.replica.number]).subtracting(doubtful)
            .subtracting(leavingMembers)
    }
}
