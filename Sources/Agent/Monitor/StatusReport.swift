import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
package import Control
import Inventory
import Planning
import Problems
package import ResolverSetup
import StateStorage
import TerminalText

/// Reports the agent's status, for pipamctl and for systemd.
package struct StatusReport: Sendable {
    private let survey: ProblemSurvey
    private let backups: BackupWatch?
    private var peers: Peers { survey.peers }

    package init(_ survey: ProblemSurvey, backups: BackupWatch?) {
        self.survey = survey
        self.backups = backups
    }

    /// The whole status, after a survey of the problems.
    package func status() async throws(ControlError) -> StatusAnswer {
        let overview = await survey.overview()
        let parts = overview.parts
        let view = overview.state
        let now = overview.nowSeconds
        let all = await survey.explained(parts.problems.all)
        let error = ProblemCode.Severity.error.rawValue
        var answer = StatusAnswer(
            version: PipamVersion.text, host: peers.host, cluster: view.cluster,
            stateIndex: view.index, time: now, uptimeSeconds: now - min(now, parts.startedSeconds),
            isPublishingPaused: view.isPaused, sources: peers.isWitness ? [] : Self.sources(parts),
            nameServer: Self.nameServer(parts, zones: view.zones), providers: overview.providers,
            problems: all.filter { $0.severity == error },
            notices: all.filter { $0.severity != error && $0.isMuted != true },
            guests: parts.guests?.count, muted: all.filter { $0.isMuted == true },
            mutes: parts.problems.mutes.count)
        let resolvers = await survey.store.read(\.resolvers.all).map(\.server.shortText).map {
            address in
            parts.resolvers.first { $0.address == address } ?? ResolverStatus(address: address)
        }
        answer.backup = await backups?.status
        answer.resolvers = resolvers.isEmpty ? nil : resolvers
        if view.hasDomain, parts.nameserver != nil, await needsResolver {
            answer.needsResolver = true
        }
        return answer
    }

    /// Whether the user still has to set up a resolver: none is watched, and neither a provider nor
    /// a zone transfer takes the names to other computers.
    private var needsResolver: Bool {
        get async {
            if let transfer = survey.files?.loaded.configuration.nameserver.transfer,
                !transfer.secondaries.isEmpty || !transfer.networks.isEmpty
                    || !transfer.allowedKeys.isEmpty
            {
                return false
            }
            return await survey.store.read { state in
                state.resolvers.all.isEmpty && !state.resolvers.isReminderDismissed
                    && state.settings.providers.isEmpty
            }
        }
    }

    /// The agent's status in one line for systemd. Asks no other host or provider.
    package func statusLine() async -> String {
        let parts = survey.parts.current
        if let problem = parts.problems.all.first(where: \.isError) {
            return "\(problem.about): \(problem.message)"
        }
        guard !peers.isWitness else { return "Votes" }
        let zones = await survey.stateView(parts).zones
        let places = parts.nameserver?.endpoints.joined(separator: ", ") ?? "no address"
        return "Serves \(Wording.count(zones, "zone")) at \(places)"
    }

    private static func sources(_ parts: PartStatus.Values) -> [StatusAnswer.Source] {
        // Problems of single guests are listed elsewhere: software in one guest can cause them.
        let failure = parts.problems.problems(of: .api).first { problem in
            if case .guest = problem.subject { false } else { problem.isError }
        }
        let api = source("proxmox", failure, lastSuccess: parts.source.lastSuccessSeconds)
        let host = parts.host.map {
            source(
                "host", parts.problems.problems(of: .observer).first,
                lastSuccess: $0.lastHeardSeconds)
        }
        return [parts.source.isOff ? nil : api, host].compactMap(\.self)
    }

    private static func source(
        _ name: String, _ problem: Problem?, lastSuccess: UInt64?
    ) -> StatusAnswer.Source {
        StatusAnswer.Source(
            name: name,
            state: problem != nil ? .failing : lastSuccess == nil ? .starting : .working,
            lastSuccessAt: lastSuccess, problem: problem?.message, remedy: problem?.remedy)
    }

    private static func nameServer(
        _ parts: PartStatus.Values, zones: Int
    ) -> StatusAnswer.NameServer? {
        let problem = parts.problems.problems(of: .nameServer).first
        return parts.nameserver.map { listener in
            StatusAnswer.NameServer(
                endpoints: listener.endpoints, zones: zones, problem: problem?.message,
                remedy: problem?.remedy, taken: listener.taken)
        }
    }
}

extension StatusAnswer.Provider {
    init(_ provider: ProviderStatus, _ view: StateView) {
        let held = provider.entries(.held)
        self.init(
            name: provider.name, server: provider.server, state: provider.state(view),
            owedEntries: (view.unblockedWrites[provider.name] ?? 0) + provider.count(.drifted),
            conflicts: provider.count(.conflict), lastSuccessAt: provider.lastSuccessSeconds,
            nextAttemptAt: provider.failure == nil ? nil : provider.nextAttemptSeconds,
            problem: provider.failure?.reason, remedy: provider.failure?.remedy,
            zones: provider.zones.sorted { $0.key < $1.key }.map { name, zone in
                StatusAnswer.ProviderZone(
                    name: name, isApproved: zone.isApproved, entries: zone.entries ?? 0,
                    isCounted: zone.entries != nil,
                    heldSteps: held.count { $0.open.zone == name },
                    problem: zone.obstacle?.description, warnings: zone.warnings.map(\.description))
            })
    }
}

extension WatchedResolver {
    package var server: NameServerEndpoint {
        .init(address: "\(endpoint.address)", port: endpoint.port)
    }
}
