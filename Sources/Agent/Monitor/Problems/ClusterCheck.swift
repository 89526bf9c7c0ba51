import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Inventory
import NodeEnrolment
import Problems
import StateStorage
import Synchronization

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
                Problem.sharedSettingsUnusable(
                    path: files.loaded.shared?.file.path ?? files.path, error: $0)
            }
        }
        let certificates = certificateProblems(facts, nowSeconds: Int64(clamping: nowSeconds))
        let own =
            [await obstacle(facts)].compactMap(\.self) + certificates
            + [settings].compactMap(\.self)
        let network = await firewallProblems(facts) + lostAddressProblems(facts) + pageProblems
        return own + network + facts.problems + estrangedMembers(facts)
            + siteProblems(facts, nowSeconds: nowSeconds)
            + (cluster?.removals.returnedHosts.map(\.problem) ?? [])
    }

    /// The other hosts that were rolled back, have a log of their own, or were split off.
    private func estrangedMembers(_ facts: ClusterFacts) -> [Problem] {
        guard let cluster, !cluster.wasRemoved else { return [] }
        let copies = cluster.oldCopies.replicas
        return facts.list.filter { copies.contains($0.replica) && $0.successor == nil }
            .map { facts.rollbackProblem(of: $0.name, among: copies) }
            + cluster.removals.rivals.map { .twoClusters(beside: $0, own: cluster.nodeName) }
            + cluster.split.leavers.sorted().map { .hostSplitOff($0, isMember: true) }
    }

    /// The sites that do not answer, and a second home.
    private func siteProblems(_ facts: ClusterFacts, nowSeconds: UInt64) -> [Problem] {
        guard let cluster, !cluster.wasRemoved else { return [] }
        let otherHome = cluster.removals.otherHome
        let away = facts.sites.silent.filter { $0 != store.site && $0.name != otherHome }.compactMap
        { site in
            facts.sites[site].attendance.silence(atSeconds: nowSeconds).map {
                Problem.siteAway(site, sinceSeconds: $0)
            }
        }
        return away + (otherHome.map { [.twoHomes($0, facts.sites.home.name)] } ?? [])
    }

    /// The members whose hosts Proxmox sees online, by their names.
    private func onlineMembers() async -> Set<String> {
        Set(await onlineHosts().map(store.site.qualifying))
    }

    /// The hosts that the leader does not let in.
    var refusedHosts: [Problem] {
        (cluster?.refusedHosts ?? [:]).sorted { $0.key < $1.key }.map { name, objection in
            switch objection {
            case .tooOld(let version): .hostTooOld(name, version: version)
            case .splitOff: .hostSplitOff(name, isMember: false)
            }
        }
    }

    /// The members that do not answer the leader.
    func silentMembers(_ facts: ClusterFacts, nowSeconds: UInt64) async -> [Problem] {
        let silent = (cluster?.silentMembers ?? [:]).filter { $0.value >= Self.notedSilence }
        let online = silent.isEmpty ? [] : await onlineMembers()
        return facts.list.compactMap { member in
            // One notice stands for all hosts of a site, which may fall silent one after the other.
            let site = facts.list.filter { $0.host.site == member.host.site }
            let isSiteSilent = site.allSatisfy { cluster?.silentMembers[$0.node] != nil }
            guard let silence = silent[member.node], !isSiteSilent,
                cluster?.oldCopies.replicas.contains(member.replica) != true
            else { return nil }
            let name = member.name
            let isDeleted =
                member.kind == .full && !facts.hosts.contains(member.host)
                && facts.hosts.contains { $0.site == member.host.site }
            var problem = Problem.memberSilent(
                name, isVoter: member.isVoter, isDeleted: isDeleted,
                networkRemedy: online.contains(name) ? networkRemedy(for: [member]) : nil)
            problem.sinceSeconds = nowSeconds - min(nowSeconds, UInt64(silence.components.seconds))
            return problem
        }
    }

    /// The first reason why the cluster cannot make changes, or this host cannot publish zones.
    private func obstacle(_ facts: ClusterFacts) async -> Problem? {
        if let reason = await store.stateStore.publishingProblem {
            return .zonesNotServed(reason: "\(reason)")
        }
        guard let cluster else { return nil }
        guard cluster.current != nil else {
            return .noCluster(CertificateIssuer(cluster.configuration))
        }
        if cluster.removals.isOldCopy { return ownRollback(facts, cluster) }
        if cluster.wasRemoved {
            if facts.list.isEmpty, let reply = cluster.joinReply, reply.state == .refused {
                return .hostRefused(reason: reply.reason)
            }
            return .hostRemoved(
                reportedBy: cluster.removals.reportedBy, isAtSite: cluster.isAwayFromHome)
        }
        if let reason = cluster.diskProblem {
            return .logNotWritable(in: cluster.configuration.dataDirectory, error: reason)
        }
        if let problem = cluster.listeningProblem.withLock({ $0 }) { return problem }
        let hasLeader = await store.lead.leader != nil
        let older = facts.holdingUpPause(besides: cluster.identity.node)
        guard older.isEmpty else {
            return .upgradeUnfinished(waitingFor: older, hasLeader: hasLeader)
        }
        guard !hasLeader else { return nil }
        if cluster.isTooNew { return .membersTooOld }
        if let reason = cluster.obstacle {
            return .joinRefused(
                reason: reason, CertificateIssuer(cluster.configuration),
                isUnanswered: cluster.isUnanswered)
        }
        if facts.list.isEmpty, cluster.joinReply?.state == .waiting {
            return .awaitsReplacement(cluster.nodeName)
        }
        if cluster.isUnanswered { return .notAdmitted }
        let others = facts.list.filter { $0.isVoter && $0.node != cluster.identity.node }
        guard store.site == facts.sites.home else {
            return .homeUnreachable(
                facts.sites.home, voters: others.map { ($0.name, $0.addresses.first ?? "") })
        }
        // An old copy answers, so it is not the network that keeps it away.
        let copies = facts.list.filter { cluster.oldCopies.replicas.contains($0.replica) }
        let online = others.isEmpty ? [] : await onlineMembers().subtracting(copies.map(\.name))
        let running = others.filter { online.contains($0.name) }
        return .noQuorum(
            voters: others.map(\.name), online: online,
            networkRemedy: running.isEmpty ? nil : networkRemedy(for: running))
    }

    /// This host's own list of members is old too, so the word of a member counts first.
    private func ownRollback(_ facts: ClusterFacts, _ cluster: ClusterRuntime) -> Problem {
        guard let teller = cluster.removals.reportedBy,
            let needsRecovery = cluster.removals.needsRecovery,
            !facts.list.contains(where: { $0.name == teller && $0.kind == .witness })
        else { return facts.rollbackProblem(of: cluster.nodeName) }
        return .hostRolledBack(cluster.nodeName, survivor: needsRecovery ? teller : nil)
    }

    private func certificateProblems(_ facts: ClusterFacts, nowSeconds: Int64) -> [Problem] {
        guard let cluster, let files = cluster.credentialFiles else { return [] }
        let issuer = CertificateIssuer(cluster.configuration)
        let expiry = files.expirySeconds
        var problems: [Problem] = []
        if expiry - nowSeconds < Self.certificateNoticeSeconds {
            problems = [.memberCertificate(expiry: expiry, hasEnded: expiry <= nowSeconds, issuer)]
        }
        // Only a host that has the CA can replace it.
        if issuer != .otherMember, let ca = files.expiringCA(nowSeconds: nowSeconds) {
            problems.append(
                .caEnding(
                    expiry: ca.expirySeconds, hasSuccessor: ca.hasSuccessor,
                    canRotate: issuer == .root && facts.sites.others.isEmpty || facts.list.count < 2
                ))
        }
        return problems
    }
}

extension ReturnedHost {
    var problem: Problem { .removedHostBack(name, isFenced: isFenced) }
}

extension ClusterFacts {
    /// - Parameter copies: the replica numbers of all members that are known to be old copies.
    fileprivate func rollbackProblem(of name: String, among copies: Set<UInt64> = []) -> Problem {
        let others = list.filter { $0.name != name && !copies.contains($0.replica) }
        let hasMajority = others.count(where: \.isVoter) > list.count(where: \.isVoter) / 2
        let survivor = others.first { $0.kind == .full }?.name ?? name
        return .hostRolledBack(name, survivor: hasMajority ? nil : survivor)
    }

    /// Problems of the membership: pending joins and settings, only two hosts, mixed versions.
    fileprivate var problems: [Problem] {
        var problems = pendingJoins.map { join in
            var problem = Problem.joinWaiting(join.request.name)
            problem.sinceSeconds = join.sinceSeconds
            return problem
        }
        if let held = heldSettings {
            var problem = Problem.settingsWaiting(removing: held.count)
            problem.sinceSeconds = held.sinceSeconds
            problems.append(problem)
        }
        if list.count(where: { $0.successor == nil && $0.host.site == sites.home }) == 2 {
            problems.append(.twoHosts)
        }
        if !isPaused, Set(list.map(\.level)).count > 1 {
            let oldest = list.map(\.level).min()
            let late = Set(list.filter { $0.level == oldest }.map(\.host.site)).subtracting([.lone])
            problems.append(
                .versionsDiffer(level: Int(level), waitingFor: late.sorted().map(\.name)))
        }
        return problems
    }
}

extension ClusterRuntime {
    /// The member certificate and the CAs. Read from the files, since root may have renewed them.
    /// Files that cannot be read are reported by the parts that use them.
    var credentialFiles: CredentialFiles? {
        CredentialFiles.readable(inDirectory: configuration.dataDirectory)
    }
}
