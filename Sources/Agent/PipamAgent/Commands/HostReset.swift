import ClusterMembership
import ConfigurationFiles
import GuardedFiles
import NodeEnrolment
import Threads

/// `pipam reset`: puts this host's state aside, and starts its agent under a new identity.
package struct HostReset {
    /// Longer than the unit may take to start.
    private static let unitTimeout = Duration.seconds(180)
    /// How long the agent gets to make a backup of the old state.
    private static let backupTimeout = Duration.seconds(20)

    private let configuration: Configuration
    private let files: EnrolmentReset
    private let plan: ResetPlan
    private let members: [MemberRoster.Entry]
    /// The host has had the cluster's state, and has not just waited to join.
    private let hasState: Bool
    /// `nil` unless systemd runs the agent of this configuration.
    private let systemctl: ChildProgram?

    /// Asks the other members, and changes nothing. Throws if the reset is refused.
    package init(
        path: String?, environment: [String: String], isAlone: Bool, areOthersLost: Bool
    ) async throws {
        let loaded = try ConfigurationFile.load(
            path: path, environment: environment, for: .enrolment)
        let now = Int64(WallClock.nowSeconds())
        configuration = loaded.configuration
        files = try EnrolmentReset(configuration, nowSeconds: now)
        let node = files.identity?.node
        hasState =
            FileContent.exists("\(files.data.path)/log")
            && MemberRoster.read(in: files.data)?.members.contains { (node ?? $0.node) == $0.node }
                != false
        let survey = await ResetSurvey(files, configuration, nowSeconds: now)
        plan = try ResetPlan(survey, isAlone: isAlone, areOthersLost: areOthersLost)
        members = plan.outcome == .joins ? survey.contacts : []
        let isPackaged =
            loaded.path.hasPrefix("/etc/pipam/") && FileContent.exists("/run/systemd/system")
        systemctl = isPackaged ? ChildProgram(named: "systemctl") : nil
        if systemctl == nil { try checkIsStopped() }
        // A name or address that enrolment refuses must not leave the host without an identity.
        if files.place != nil {
            _ = try Enrolment.request(configuration, options: .init(), nowSeconds: now)
        }
    }

    /// What will be done, a line each.
    package var steps: [String] {
        var lines = ["Put this host's state aside in \(files.asidePath)."]
        switch plan.outcome {
        case .joins:
            lines.append("Join the cluster as a new member, which gets the state from the others.")
        case .beginsAnew:
            lines.append("Begin with an empty state, since this is the last member.")
        case .founds:
            if let place = files.place {
                lines.append("Put the cluster's CA aside in \(place.path)/\(FormerCluster.folder).")
            }
            lines.append("Found a new cluster with an empty state.")
        }
        if plan.outcome != .joins, hasState {
            lines.append("Your own records, entries, claims and keys are then no longer served.")
        }
        return (systemctl == nil ? [] : ["Restart the agent, which interrupts DNS on this host."])
            + lines
    }

    /// What the owner has to do afterwards, or may want to; a line each.
    package var advice: [String] {
        var lines = systemctl == nil ? ["Start the agent."] : []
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

    /// Whether another reset would do the same.
    package func agrees(with other: HostReset) -> Bool { plan == other.plan }

    /// Carries out the steps. After a failure the agent is started again, and the command can be
    /// repeated.
    package func perform() async throws {
        try unit("stop")
        do {
            try await renewIdentity()
        } catch {
            try? unit("start")
            throw error
        }
        try unit("start")
        guard systemctl != nil, plan.outcome != .joins, getsBackup else { return }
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

    private var joinsByToken: Bool {
        guard files.place == nil, plan.outcome != .founds else { return false }
        return plan.outcome == .joins || configuration.cluster.directory == .none
    }

    /// Without the identity, nobody can open the log.
    private var getsBackup: Bool { hasState && files.identity != nil }

    private var backupPath: String { "\(files.asidePath)/\(FormerCluster.backupName)" }

    private func renewIdentity() async throws {
        try checkIsStopped()
        let now = Int64(WallClock.nowSeconds())
        try await files.perform(
            forgetting: plan.forgotten, endsCluster: plan.outcome == .founds,
            predecessor: plan.predecessor, members: members, nowSeconds: now)
        guard files.place != nil || plan.outcome == .founds else { return }
        var options = Enrolment.Options()
        options.foundsCluster = files.place == nil
        _ = try await Enrolment.run(configuration, options, nowSeconds: now)
    }

    private func checkIsStopped() throws(OperationError) {
        guard FormerCluster.isInUse(files.data) else { return }
        throw .refused(
            reason: "an agent that systemd did not start runs on \(files.data.path)",
            remedy: "stop it, and try again")
    }

    private func unit(_ verb: String) throws(OperationError) {
        let result: ChildProgram.Result?
        do {
            result = try systemctl?.execute([verb, "pipam.service"], deadline: Self.unitTimeout)
        } catch {
            throw .refused(reason: error.reason, remedy: error.remedy)
        }
        guard let result, result.status != 0 else { return }
        throw .refused(
            reason: "systemctl \(verb) pipam failed: \(result.errors)",
            remedy: "see journalctl -u pipam, and run that command again")
    }
}
