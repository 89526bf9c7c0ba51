import ClusterMembership
import ConfigurationFiles
import GuardedFiles
import NodeEnrolment
import Threads

/// `pipam reset`: puts this host's state aside, and starts its agent under a new identity.
package struct HostReset {
    /// How long the agent gets to make a backup of the old state.
    private static let backupTimeout = Duration.seconds(20)

    private let configuration: Configuration
    private let files: EnrolmentReset
    private let isAlone: Bool
    private let areOthersLost: Bool
    /// `nil` if an earlier reset was interrupted, which this one finishes.
    private var plan: ResetPlan?
    /// The host has had the cluster's state, and has not just waited to join.
    private let hasState: Bool
    private let unit: AgentUnit?

    /// Asks the other members, and changes nothing. Throws if the reset is refused.
    package init(
        path: String?, environment: [String: String], isAlone: Bool, areOthersLost: Bool
    ) async throws {
        let loaded = try ConfigurationFile.load(
            path: path, environment: environment, for: .enrolment)
        configuration = loaded.configuration
        (self.isAlone, self.areOthersLost) = (isAlone, areOthersLost)
        files = try EnrolmentReset(configuration, nowSeconds: Self.now)
        let node = files.identity?.node
        hasState =
            FileContent.exists("\(files.data.path)/log")
            && MemberRoster.read(in: files.data)?.members.contains { (node ?? $0.node) == $0.node }
                != false
        unit = AgentUnit(running: loaded)
        if files.unfinishedReset == nil || isAlone && files.unfinishedReset != .founding {
            plan = try ResetPlan(await survey(), isAlone: isAlone, areOthersLost: areOthersLost)
        }
        try files.checkFreeSpace()
        if unit == nil { try checkIsStopped() }
        // A name or address that enrolment refuses must not leave the host without an identity.
        if files.clusterDirectory != nil {
            _ = try Enrolment.request(configuration, options: .init(), nowSeconds: Self.now)
        }
    }

    /// What will be done, a line each.
    package var steps: [String] {
        var lines = unit == nil ? [] : ["Restart the agent, which interrupts DNS on this host."]
        guard let plan else {
            return lines + ["Finish putting this host's state aside in \(files.archivePath)."]
        }
        lines.append("Put this host's state aside in \(files.archivePath).")
        switch plan.outcome {
        case .joins:
            lines.append("Join the cluster as a new member, which gets the state from the others.")
        case .beginsAnew:
            lines.append("Begin with an empty state, since this is the last member.")
        case .founds:
            if let place = files.clusterDirectory {
                lines.append("Put the cluster's CA aside in \(place.path)/\(FormerCluster.folder).")
            }
            lines.append("Found a new cluster with an empty state.")
        }
        if plan.outcome != .joins || isOfOtherCluster, hasState {
            lines.append("Your own records, entries, claims and keys are then no longer served.")
        }
        return lines
    }

    /// What the owner has to do afterwards, or may want to; a line each.
    package var advice: [String] {
        var lines = unit == nil ? ["Start the agent."] : []
        guard let plan else {
            return lines + [
                "If the host begins with an empty state: pipamctl restore \(backupPath)"
            ]
        }
        if let name = plan.leftBehind {
            lines.append("On a host of the old cluster, run: pipamctl cluster remove \(name)")
        }
        if joinsByToken {
            lines.append(
                "Run pipamctl cluster token on a member, and here: pipamctl cluster join -")
        }
        if let name = plan.replaced {
            lines.append(
                "If pipamctl status on a member asks for it: pipamctl cluster replace \(name)")
        }
        if plan.isBesideOthers {
            lines.append("Give this cluster a domain and addresses of its own: pipamctl setup")
        } else if plan.outcome != .joins, !joinsByToken {
            lines.append(
                getsBackup
                    ? "To get the old state back, run: pipamctl restore \(backupPath)"
                    : "To continue from a backup, run: pipamctl restore FILE")
        }
        return lines
    }

    /// Carries out the steps. After a failure the agent is started again. Either the host is then
    /// as it was, or that start finishes the reset, as repeating the command does.
    package func perform() async throws {
        var isStopped = false
        func stop() throws(OperationError) {
            isStopped = true
            try unit?.stop()
            try checkIsStopped()
        }
        do {
            if let plan { try await begin(plan, stopping: stop) } else { try stop() }
            _ = try await Enrolment.run(configuration, .init(), nowSeconds: Self.now)
        } catch {
            if isStopped { try? unit?.start() }
            throw error
        }
        try unit?.start()
        guard unit != nil, plan?.outcome != .joins, getsBackup else { return }
        let deadline = ContinuousClock.now + Self.backupTimeout
        while !FileContent.exists(backupPath) {
            guard .now < deadline else {
                return JournalStream.complain(
                    "pipam: there is no backup of the old state yet; see journalctl -u pipam",
                    .warning)
            }
            try await Task.sleep(for: .milliseconds(100))
        }
    }

    /// Asks the members again and lets the reset take effect, while no other host can do the same.
    private func begin(
        _ shown: ResetPlan, stopping stop: () throws(OperationError) -> Void
    ) async throws(OperationError) {
        try await files.withLock { shared throws(OperationError) in
            let files = try EnrolmentReset(configuration, nowSeconds: Self.now)
            let found = await ResetSurvey(files, configuration, nowSeconds: Self.now)
            let plan = try ResetPlan(found, isAlone: isAlone, areOthersLost: areOthersLost)
            guard plan.outcome == shown.outcome, plan.isBesideOthers == shown.isBesideOthers,
                files.unfinishedReset == self.files.unfinishedReset,
                files.identity?.node == self.files.identity?.node
            else {
                throw .refused(
                    reason: "nothing was changed, since the cluster has changed meanwhile",
                    remedy: "run the command again")
            }
            try stop()
            // Of two hosts without a common lock, at least one now finds the other one stopped.
            if unit != nil, !found.areAllLocked {
                try ResetPlan.checkMajority(await survey(), areOthersLost: areOthersLost)
            }
            var successor = NodeIdentity.make(nowSeconds: Self.now)
            successor.predecessor = plan.predecessor
            try self.files.begin(
                plan.outcome == .founds ? .founding : .reset, in: shared,
                forgetting: plan.forgotten, successor: successor,
                members: plan.outcome == .joins ? found.contacts : [])
        }
    }

    private static var now: Int64 { Int64(WallClock.nowSeconds()) }

    private func survey() async -> ResetSurvey {
        await ResetSurvey(files, configuration, nowSeconds: Self.now)
    }

    private var joinsByToken: Bool {
        guard files.clusterDirectory == nil, plan?.outcome != .founds else { return false }
        return plan?.outcome == .joins || configuration.cluster.directory == .none
    }

    private var isOfOtherCluster: Bool { files.identity?.cluster != files.cluster }

    /// Without the identity, nobody can open the log.
    private var getsBackup: Bool {
        hasState && files.identity != nil || files.unfinishedReset != nil
    }

    private var backupPath: String { "\(files.archivePath)/\(FormerCluster.backupName)" }

    private func checkIsStopped() throws(OperationError) {
        guard FormerCluster.isAgentRunning(files.data) else { return }
        throw .refused(
            reason: "an agent that systemd did not start runs on \(files.data.path)",
            remedy: "stop it, and try again")
    }
}
