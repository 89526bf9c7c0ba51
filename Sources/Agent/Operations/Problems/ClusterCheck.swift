import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems
import StateStorage
import Synchronization
import TerminalText

/// Finds the problems of this host as a member of the cluster.
struct ClusterCheck: Sendable {
    /// A certificate that expires within this time should have been renewed already.
    private static let certificateNoticeSeconds: Int64 = 14 * 86_400
    /// A restarting host is silent for a while, so shorter silence is not shown.
    private static let notedSilence = Duration.seconds(30)

    let store: ControlStore
    let cluster: ClusterRuntime?
    let files: SettingsProposer?
    let parts: PartStatus
    let onlineHosts: @Sendable () async -> Set<String>

    /// The cluster problems that every host can detect without asking the leader.
    func clusterProblems(_ facts: ClusterFacts, nowSeconds: UInt64) async -> [Problem] {
        let settings = files.flatMap { files in
            files.problem.map {
                Problem(
                    .sharedSettingsUnusable, .file(files.loaded.shared?.file.path ?? files.path),
                    relaying: $0)
            }
        }
        let own = [await obstacle(facts), certificateProblem(nowSeconds), settings].compactMap(
            \.self)
        let network = await firewallProblems(facts) + lostAddressProblems(facts) + pageProblems
        return own + network + facts.problems
            + (cluster?.removals.returnedHosts.map(\.problem) ?? [])
    }

    /// The members that do not answer the leader.
    func silentMembers(_ facts: ClusterFacts, nowSeconds: UInt64) async -> [Problem] {
        let silent = (cluster?.silentMembers ?? [:]).filter { $0.value >= Self.notedSilence }
        let online = silent.isEmpty ? [] : await onlineHosts()
        return facts.list.compactMap { member in
            guard let silence = silent[member.node] else { return nil }
            let name = member.name
            let isDeleted =
                member.kind == .full && !facts.hosts.isEmpty && !facts.hosts.contains(name)
            var problem = Problem(
                member.isVoter ? .voterDead : .memberSilent, .host(name),
                "\(name), a \(member.isVoter ? "voter" : "member"), does not answer"
                    + (isDeleted ? ", and is not in Proxmox's cluster" : ""),
                remedy: (online.contains(name)
                    ? "\(networkRemedy(for: [member])); if pipam was removed there"
                    : "bring \(name) back; if it is gone for good")
                    + ", run pipamctl cluster remove \(name)")
            problem.sinceSeconds = nowSeconds - min(nowSeconds, UInt64(silence.components.seconds))
            return problem
        }
    }

    /// The first reason why the cluster cannot make changes, or this host cannot publish zones.
    private func obstacle(_ facts: ClusterFacts) async -> Problem? {
        if let reason = await store.stateStore.publishingProblem {
            return Problem(
                .zonesNotServed, .agent, "the name server serves outdated zones: \(reason)")
        }
        guard let cluster else { return nil }
        guard cluster.current != nil else {
            return Problem(
                .noCluster, .agent, "this host belongs to no cluster yet",
                remedy: CertificateIssuer(cluster.configuration).joiningRemedy)
        }
        if cluster.wasRemoved {
            if facts.list.isEmpty, let reply = cluster.joinReply, reply.state == .refused {
                return Problem(
                    .hostRemoved, .agent, "the cluster does not let this host in: \(reply.reason)",
                    remedy: "see Add a host in /usr/share/doc/pipam/CLUSTER.md")
            }
            return Problem(
                .hostRemoved, .agent,
                "this host was removed from the cluster"
                    + (cluster.removals.reportedBy.map { ", as \($0) says" } ?? "")
                    + ": it changes nothing, and answers DNS with old records",
                remedy: ProblemCode.hostRemoved.remedy.replacing(
                    "DATA_DIR", with: cluster.configuration.dataDirectory.shellWord))
        }
        if let reason = cluster.diskProblem {
            return Problem(
                .logNotWritable, .file(cluster.configuration.dataDirectory),
                relaying: "changes are not possible, DNS still answers: \(reason)")
        }
        if let problem = cluster.listeningProblem.withLock({ $0 }) { return problem }
        guard await store.lead.leader == nil else { return nil }
        if let reason = cluster.obstacle {
            return Problem(
                .joinRefused, .agent, "the members do not let this host in: \(reason)",
                remedy: cluster.obstacleRemedy)
        }
        let message = "no quorum: changes are not possible, DNS still answers"
        let others = facts.list.filter { $0.isVoter && $0.node != cluster.identity.node }
        guard !others.isEmpty else { return Problem(.noQuorum, .agent, message) }
        return Problem(
            .noQuorum, .agent, message, remedy: await quorumRemedy(others),
            absentHosts: others.map(\.name))
    }

    private func certificateProblem(_ nowSeconds: UInt64) -> Problem? {
        guard let cluster, let expiry = cluster.certificateExpirySeconds else { return nil }
        let left = expiry - Int64(clamping: nowSeconds)
        guard left < Self.certificateNoticeSeconds else { return nil }
        let (end, hasEnded) = (UTCText.minute(expiry), left <= 0)
        return Problem(
            hasEnded ? .memberCertificateEnded : .memberCertificateEnding, .agent,
            hasEnded
                ? "this host's member certificate expired on \(end), so the other members refuse it"
                : "this host's member certificate expires on \(end), and was not renewed",
            remedy: CertificateIssuer(cluster.configuration).remedy(hasEnded: hasEnded))
    }
}

extension ReturnedHost {
    var problem: Problem {
        Problem(
            .removedHostBack, .host(name),
            "\(name) was removed from the cluster, and runs with its old state: it "
                + (isFenced
                    ? "answers DNS with old records"
                    : "may give out addresses twice and write to providers"),
            remedy: ProblemCode.removedHostBack.remedy.replacing("NAME", with: name))
    }
}

extension ClusterFacts {
    /// Problems of the membership: pending joins and settings, only two hosts, mixed versions.
    fileprivate var problems: [Problem] {
        var problems = pendingJoins.map { join in
            let name = join.request.name
            var problem = Problem(
                .joinWaiting, .host(name),
                "a host called \(name) wants to join, and a member has that name",
                remedy: "if it was reinstalled, run pipamctl cluster replace \(name)")
            problem.sinceSeconds = join.sinceSeconds
            return problem
        }
        if let held = heldSettings {
            var problem = Problem(
                .settingsWaiting, .agent,
                "new settings wait for approval, since they would remove "
                    + Wording.count(held.count, "published name"))
            problem.sinceSeconds = held.sinceSeconds
            problems.append(problem)
        }
        if list.count(where: { $0.successor == nil }) == 2 {
            problems.append(
                Problem(
                    .twoHosts, .agent,
                    "two hosts: if one crashes, the other answers DNS, but new guests get no "
                        + "names until both run again"))
        }
        if Set(list.map(\.level)).count > 1 {
            problems.append(
                Problem(
                    .versionsDiffer, .agent,
                    "the cluster has members of several versions, so newer features wait: the "
                        + "level stays at \(level)"
                ))
        }
        return problems
    }
}

extension ClusterRuntime {
    /// When the member certificate expires. Read from the files, since root may have renewed it.
    /// Files that cannot be read are reported by the parts that use them.
    var certificateExpirySeconds: Int64? {
        CredentialFiles.expirySeconds(inDirectory: configuration.dataDirectory)
    }
}
