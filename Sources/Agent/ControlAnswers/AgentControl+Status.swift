import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
package import Control
import Inventory
import Nameserver
import NodeEnrolment
import Planning
import Proxmox
import StateStorage
import Synchronization
import TerminalText
import Threads
import Zones

extension AgentControl {
    package func status() async throws(ControlError) -> StatusAnswer {
        let now = WallClock.nowSeconds()
        let parts = parts.current
        let view = await stateView(parts)
        async let providers = providers(parts, view)
        let problems = ProblemList(
            parts, view, cluster: await clusterProblems(), isWitness: isWitness,
            secondaries: transfers()?.secondaries ?? [], nameServers: await nameServerProblem(),
            network: await stateStore.read { $0.networkProblems(hasAPI: !parts.source.isOff) }
                .map(ProblemText.init),
            zones: await zoneProblems(nowSeconds: now), nowSeconds: now)
        return StatusAnswer(
            version: PipamVersion.text, host: host, cluster: view.cluster,
            stateIndex: view.index, time: now, uptimeSeconds: now - min(now, parts.startedSeconds),
            isPublishingPaused: view.isPaused, sources: isWitness ? [] : Self.sources(parts),
            nameServer: parts.nameserver.map { Self.nameServer($0, zones: view.zones) },
            providers: await providers, problems: problems.all)
    }

    /// The agent's status in one line for systemd. Asks no other host or provider.
    package func statusLine() async -> String {
        let parts = parts.current
        let view = await stateView(parts)
        let problem = ProblemList(
            parts, view, cluster: await clusterProblems(), isWitness: isWitness,
            nowSeconds: WallClock.nowSeconds()
        ).all.first
        if let problem { return "\(problem.about): \(problem.message)" }
        guard !isWitness else { return "Votes" }
        let places = parts.nameserver?.endpoints.joined(separator: ", ") ?? "no address"
        return "Serves \(Wording.count(view.zones, "zone")) at \(places)"
    }

    /// Collects what status and health need from the state.
    func stateView(_ parts: PartStatus.Values) async -> StateView {
        let lead = await stateStore.lead
        let isSettled = lead.leader != nil && .now > lead.since + Self.reportPatience
        let node = cluster?.identity.node
        let now = WallClock.nowSeconds()
        return await stateStore.read { state in
            StateView(
                state, parts.providers,
                clockOffset: state.clockOffset(of: node, atSeconds: now, isCurrent: isSettled))
        }
    }

    /// Within this time after a change of the leader, every voter has reported its time.
    private static let reportPatience = Duration.seconds(30)

    /// Why resolvers that follow the NS records of our zones get no answer; `nil` if they do.
    func nameServerProblem(includesUpgrade: Bool = true) async -> ProblemText? {
        guard let cluster, !isWitness else { return nil }
        let (configuration, node) = (cluster.configuration, cluster.nodeName)
        return await stateStore.read { state in
            NameServerCheck.problem(
                state, configuration, node: node, includesUpgrade: includesUpgrade)
        }.map(ProblemText.init)
    }

    /// The status of the providers. Only the leader writes to them, so it is asked. Empty if it
    /// does not answer.
    private func providers(
        _ parts: PartStatus.Values, _ view: StateView
    ) async -> [StatusAnswer.Provider] {
        if let cluster, cluster.current != nil, await !stateStore.lead.isOurs {
            let told = try? await onLeader(.status, within: .seconds(2)) {
                () throws(ControlError) in
                throw .unavailable("nobody leads", remedy: "")
            }
            return told?.providers ?? []
        }
        return parts.providers.values.sorted { $0.name < $1.name }.map { Self.provider($0, view) }
    }

    /// This node is a witness: it reads no guests and answers no DNS.
    var isWitness: Bool { cluster?.configuration.cluster.role == .witness }

    /// Problems of the cluster that a person has to solve.
    private func clusterProblems() async -> [ProblemText] {
        var problems = [
            memberCertificateProblem(hasEnded: true), await clusterProblem(),
            files?.problem.map(ProblemText.init), memberCertificateProblem(hasEnded: false),
        ].compactMap(\.self)
        // Copied first: a borrowed value's members crash the optimising compiler (Swift 6.3.1).
        let pending = await stateStore.read { $0.pendingSettings }
        let held = pending?.count
        let joins = await stateStore.read { $0.pendingJoins.values.map(\.request.name).sorted() }
        if let held {
            problems.append(
                ProblemText(
                    "new settings wait for approval, since they would remove "
                        + "\(Wording.count(held, "published name")); see pipamctl plan show, then "
                        + "run pipamctl plan apply or pipamctl config withdraw"))
        }
        for name in joins {
            problems.append(
                ProblemText(
                    "a host called \(name) wants to join, and a member has that name; if it was "
                        + "reinstalled, run pipamctl cluster replace \(name)"))
        }
        return problems
    }

    /// Why the cluster cannot make changes, or this host cannot publish zones; `nil` if all is
    /// well.
    func clusterProblem() async -> ProblemText? {
        if let problem = await stateStore.publishingProblem {
            return ProblemText("zones cannot be seen: \(problem); restart the agent")
        }
        guard let cluster else { return nil }
        guard cluster.current != nil else {
            return ProblemText(
                "this host belongs to no cluster yet; run pipam enroll as root, or pipamctl "
                    + "cluster join with a token")
        }
        if cluster.wasRemoved {
            return ProblemText(
                "this host was removed from the cluster; empty its data_dir and let it join again")
        }
        if let problem = cluster.diskProblem {
            return ProblemText("changes are not possible, DNS still answers: \(problem)")
        }
        if let problem = cluster.listeningProblem.withLock({ $0 }) { return ProblemText(problem) }
        guard await stateStore.lead.leader == nil else { return nil }
        if let obstacle = cluster.obstacle {
            return ProblemText(
                "the members do not let this host in: \(obstacle); \(cluster.obstacleRemedy)")
        }
        return ProblemText(
            "no quorum: changes are not possible, DNS still answers; pipamctl cluster members "
                + "--stale lists the members")
    }

    private static func sources(_ parts: PartStatus.Values) -> [StatusAnswer.Source] {
        let host = parts.host.map { host in
            StatusAnswer.Source(
                name: "host",
                state: host.problem != nil
                    ? .failing : host.lastHeardSeconds == nil ? .starting : .working,
                lastSuccessAt: host.lastHeardSeconds, problem: host.problem,
                remedy: host.problem.map { _ in "look at systemctl status pipam-observer" })
        }
        return (parts.source.isOff ? [] : [source(parts)]) + [host].compactMap(\.self)
    }

    private static func source(_ parts: PartStatus.Values) -> StatusAnswer.Source {
        let source = parts.source
        // Problems of single guests are listed elsewhere: software in one guest can cause them.
        let gap = source.gaps.first ?? source.problems.first { !$0.isOfGuest }
        let state: StatusAnswer.SourceState
        if source.failure != nil || gap != nil {
            state = .failing
        } else {
            state = source.lastSuccessSeconds == nil ? .starting : .working
        }
        return StatusAnswer.Source(
            name: "proxmox", state: state, lastSuccessAt: source.lastSuccessSeconds,
            problem: source.failure.map { "\($0)" } ?? gap?.message,
            remedy: source.failure?.remedy ?? gap?.remedy)
    }

    private static func nameServer(
        _ listener: PartStatus.Listener, zones: Int
    ) -> StatusAnswer.NameServer {
        let problem = listener.problem.map(ProblemText.init)
        return StatusAnswer.NameServer(
            endpoints: listener.endpoints, zones: zones, problem: problem?.message,
            remedy: problem?.remedy)
    }

    private static func provider(
        _ provider: ProviderStatus, _ view: StateView
    ) -> StatusAnswer.Provider {
        let held = provider.entries(.held)
        return StatusAnswer.Provider(
            name: provider.name, server: provider.server, state: provider.state(view),
            owedEntries: (view.pending[provider.name] ?? 0) + provider.count(.drifted),
            conflicts: provider.count(.conflict), lastSuccessAt: provider.lastSuccessSeconds,
            nextAttemptAt: provider.failure == nil ? nil : provider.nextAttemptSeconds,
            problem: provider.failure?.reason, remedy: provider.failure?.remedy,
            zones: provider.zones.sorted { $0.key < $1.key }.map { name, zone in
                StatusAnswer.ProviderZone(
                    name: name, isApproved: zone.isApproved, entries: zone.entries,
                    heldSteps: held.count { $0.open.zone == name },
                    problem: zone.obstacle, warnings: zone.warnings)
            })
    }
}

/// What status and health need from the state.
struct StateView: Sendable {
    let index: UInt64
    let cluster: String?
    /// How many seconds this host's clock is ahead of the cluster's; negative if it is behind, 0 if
    /// it is right.
    let clockOffset: Int64
    let isPaused: Bool
    let zones: Int
    let guests: Int
    /// Whether a domain was chosen for guests' names.
    let hasDomain: Bool
    /// How many entries are owed to each provider.
    let owed: [String: Int]
    /// How many of those can be written without a person, as far as is known.
    let pending: [String: Int]
    /// For each provider, its zones that were approved or written to and belong to none of our
    /// zones any more.
    let former: [String: Set<String>]
    /// Providers that left the settings, with the zones where our records may still be.
    let abandoned: [String: [String]]
    /// Our zones in which the brake holds changes, with the reason and number of record sets.
    let braked: [(zone: String, reason: String, count: Int)]

    init(
        _ state: borrowing ReplicatedState, _ statuses: [String: ProviderStatus],
        clockOffset: Int64 = 0
    ) {
        self.clockOffset = clockOffset
        index = state.index
        cluster = state.cluster?.description
        isPaused = state.isPublishingPaused
        zones = state.zones.zones.count
        guests = state.guests.count
        hasDomain = !state.settings.naming.mappings.isEmpty
        let providers = state.providers
        let ledgers = state.guestLedgers
        owed = statuses.keys.reduce(into: [:]) {
            $0[$1] = (providers[$1]?.owed.count ?? 0) + (ledgers[$1]?.owed.count ?? 0)
        }
        var former: [String: Set<String>] = [:]
        for name in statuses.keys {
            for zone in (providers[name]?.zones ?? [:]).keys
            where !state.concernsOurZones(zone, at: name) {
                former[name, default: []].insert(zone)
            }
        }
        self.former = former
        abandoned = state.abandonedProviders.mapValues { $0.zones.keys.sorted() }
        pending = statuses.mapValues { provider in
            if let ledger = ledgers[provider.name] {
                // An open entry belongs to an object, but guests are owed.
                let open = Set(provider.openObjects.values.compactMap(\.guest))
                return ledger.owed.keys.count { !open.contains($0) }
            }
            return providers[provider.name]?.owed.keys.count { provider.open[$0] == nil } ?? 0
        }
        braked = state.zones.held.map {
            ($0.apex.description, $0.reason.description, $0.sets.count)
        }
    }
}

extension ProviderStatus {
    /// The provider's most serious state.
    func state(_ view: StateView) -> StatusAnswer.ProviderState {
        if view.isPaused { return .paused }
        let causes = causes
        if failure != nil || zones.values.contains(where: { $0.obstacle != nil }) {
            return .failing
        }
        if causes.contains(.held) { return .braked }
        if causes.contains(.unapproved) || zones.values.contains(where: { !$0.isApproved }) {
            return .awaitingApproval
        }
        return (view.pending[name] ?? 0) > 0 || causes.contains(.drifted) ? .behind : .inStep
    }
}
