import AgentStatus
import ClusterMembership
import ClusterState
import ConfigurationFiles
import Consensus
import Control
import ControlServing
import Inventory
import Monitor
import NodeEnrolment
import Problems
import ProviderDescriptors
import StateStorage
import Threads
import Zones

/// Lists the providers, and has every member try them: any of them may become the leader.
struct ProviderListOperations: Sendable {
    /// How long a member may take to say which settings it has.
    private static let timeout = Duration.seconds(2)
    /// How long it may take if it asks the servers, for each of which it waits ten seconds.
    private static let probeTimeout = Duration.seconds(15)

    let store: ControlStore
    let peers: Peers
    let files: SettingsProposer?
    let parts: PartStatus
    let survey: ProblemSurvey

    var routes: [Route] { [Route(ProviderAPI.list, list)] }

    func list(_ query: ProviderQuery) async -> ProviderListAnswer {
        // Another member asks for this host's part, and must not wait for a third.
        guard !ControlForwarding.isUnderWay else { return await ownPart(query) }
        async let own = Part(
            node: peers.nodeName, isLeader: store.lead.isOurs, providers: ownPart(query).providers)
        let others = await otherMembers().concurrentMap { await part(of: $0, query) }
        let isAtHome = await store.read(\.sites.home) == store.site
        let parts = await [own].filter { _ in isAtHome && !peers.isWitness } + others
        let statuses = await survey.overview().providers
        let (addresses, isPaused) = await store.read {
            ($0.settings.providerAddresses, $0.isPublishingPaused)
        }
        let names = Set(addresses.keys).union(parts.flatMap { $0.providers ?? [] }.map(\.name))
        let providers = names.sorted().map { name in
            var provider = ListedProvider(
                name: name, address: addresses[name],
                members: parts.map { $0.access(to: name) }.sorted { $0.node < $1.node })
            provider.status = statuses.first { $0.name == name }
            provider.foreignNames = parts.lazy.compactMap { $0[name]?.foreignNames }.first
            return provider
        }
        return ProviderListAnswer(node: peers.nodeName, isPaused: isPaused, providers: providers)
    }

    /// Other people's names in our zones at all DNS providers, as the leader has last read them. Of
    /// a provider that was not read, it lists the zones that it has in common with us.
    func foreignNames() async -> [ForeignNameList] {
        let shared = await store.read { state in
            state.providers.mapValues { ledger in
                ledger.zones.keys.filter { DomainName($0).flatMap { state.zones.zones[$0] } != nil }
            }
        }
        guard !shared.isEmpty else { return [] }
        let query = ProviderQuery(probes: false)
        let leaders =
            await store.lead.isOurs
            ? await ownPart(query)
            : try? await peers.askLeader(ProviderAPI.list(query), within: Self.timeout)
        return shared.sorted { $0.key < $1.key }.flatMap { name, zones in
            leaders?.providers.first { $0.name == name }?.foreignNames
                ?? zones.sorted().map { ForeignNameList(provider: name, zone: $0, count: nil) }
        }
    }

    // MARK: This host

    /// The providers of this host's configuration, with this host as their only member.
    private func ownPart(_ query: ProviderQuery) async -> ProviderListAnswer {
        let failures = query.probes ? await survey.probeProviders() : []
        let isLeader = await store.lead.isOurs
        let (addresses, isPaused) = await store.read {
            ($0.settings.providerAddresses, $0.isPublishingPaused)
        }
        let providers = parts.current.providers.values.sorted { $0.name < $1.name }.map { status in
            var access = access(to: status.name, isLeader: isLeader)
            // The leader is not probed while it is busy, as with a server that does not answer.
            let known = isLeader && query.probes ? status.problems : []
            let failure = (failures + known).first {
                $0.code == .providerFailing && $0.subject == .provider(status.name)
            }
            if let failure {
                access.outcome = .failing
                access.problem = failure.message
                access.remedy = failure.remedy
            }
            var provider = ListedProvider(
                name: status.name, address: addresses[status.name], members: [access])
            provider.foreignNames = isLeader ? status.foreignNameLists : nil
            return provider
        }
        return ProviderListAnswer(node: peers.nodeName, isPaused: isPaused, providers: providers)
    }

    private func access(to name: String, isLeader: Bool) -> ProviderAccess {
        var access = ProviderAccess(node: peers.nodeName, isLeader: isLeader, outcome: .usable)
        guard let loaded = files?.loaded else { return access }
        let provider = loaded.configuration.providers[name]
        let origin = provider?.secretOrigin
        access.settingsDigest = loaded.providers.digest(ofProvider: name)
        access.secretPlace = origin?.place
        access.isSecretInUnit = origin?.isOfUnit
        access.sharesKey = provider?.keyName.map(loaded.configuration.nameserver.transfer.uses)
        return access
    }

    // MARK: The others

    /// Only home's members can lead, and so write to providers.
    private func otherMembers() async -> [Member] {
        let own = peers.cluster?.identity.node
        return await store.read { $0.members(at: $0.sites.home) }.filter {
            $0.kind == .full && $0.successor == nil && !$0.isUninstalled && $0.node != own
        }
    }

    private func part(of member: Member, _ query: ProviderQuery) async -> Part {
        var part = Part(
            node: member.name, isLeader: await store.lead.leader?.number == member.replica)
        do throws(ControlError) {
            part.providers = try await peers.ask(
                member, ProviderAPI.list(query),
                within: query.probes ? Self.probeTimeout : Self.timeout)?.providers
        } catch {
            part.silence = error.problem
        }
        return part
    }
}

/// What one member says of its providers.
private struct Part: Sendable {
    let node: String
    let isLeader: Bool
    /// `nil` if it did not say.
    var providers: [ListedProvider]?
    /// Why it did not.
    var silence = "its agent does not answer"

    subscript(name: String) -> ListedProvider? { providers?.first { $0.name == name } }

    func access(to name: String) -> ProviderAccess {
        guard providers != nil else {
            return ProviderAccess(
                node: node, isLeader: isLeader, outcome: .unknown, problem: silence)
        }
        var lack = ProviderAccess(
            node: node, isLeader: isLeader, outcome: .unconfigured,
            problem: "its agent does not have the settings or the secret")
        lack.remedy = "see pipamctl status there, or run pipamctl provider add there too"
        return self[name]?.members.first ?? lack
    }
}

extension ClusterSettings {
    /// The URL or address of every provider, by its name.
    var providerAddresses: [String: String] {
        providers.merging(ipamServers) { $1 }.mapValues(\.address)
    }
}

extension ProviderStatus {
    /// Other people's names, by our zone; `nil` unless all usable zones have been read.
    fileprivate var foreignNameLists: [ForeignNameList]? {
        let read = zones.values.filter { $0.obstacle == nil }.map(\.foreignNames)
        let unread = zones.filter { hasUnlistedZones && $0.value.obstacle != nil }.keys.sorted()
        guard !read.isEmpty || !unread.isEmpty, !read.contains(nil) else { return nil }
        let byZone = Dictionary(grouping: read.compactMap(\.self).joined(), by: \.key)
        let counted = byZone.sorted { $0.key < $1.key }.map { zone, parts in
            ForeignNameList(
                provider: name, zone: "\(zone)", count: parts.reduce(0) { $0 + $1.value.count },
                examples: parts.map(\.value.examples).min { $0.lexicographicallyPrecedes($1) }?
                    .map(\.description) ?? [])
        }
        return counted + unread.map { ForeignNameList(provider: name, zone: $0, count: nil) }
    }
}
