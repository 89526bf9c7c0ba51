import AddressAllocation
import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage

/// Lists networks and their addresses.
struct NetworkOperations: Sendable {
    /// Up to this many rows are read in place, which delays a command less than a copy would.
    private static let quickRows = 1_024

    let store: ControlStore
    let files: SettingsProposer?
    let memberList: MemberListOperations
    let hints: DeviceHints
    let servers: AddressServers

    var routes: [Route] { [Route(NetworkAPI.list, list), Route(NetworkAPI.show, show)] }

    func list() async throws(ControlError) -> NetworkListAnswer {
        let state = await store.state
        let conflicts = AddressConflicts(in: state, files: files, atSeconds: store.clock())
        var answer = NetworkListAnswer(
            index: state.index,
            networks: conflicts.summaries(
                of: NetworkResolver(state, file: files.networkFile).listed, held: servers.held()))
        if state.networks.defaultPool(at: store.site) != nil { answer.defaultSubnet = Site.unnamed }
        return answer
    }

    func show(_ query: NetworkQuery) async throws(ControlError) -> NetworkAnswer {
        let pool = try await store.pool(query.network, query.routingDomain)
        let from = query.from.flatMap { IPAddress($0) }
        guard from.map(pool.subnet.contains) ?? true else {
            throw .invalid(
                "the start address (from) is not in \(pool.subnet)",
                remedy: "give an address in that network")
        }
        let down = await hostsThatAreDown()
        let held = servers.held(including: pool)
        let ranges = held.ranges(in: pool)
        let answer = { @Sendable (state: ReplicatedState) -> NetworkAnswer in
            let known = NetworkResolver(state, file: files.networkFile)[pool]
            let usage = NetworkUsage(of: known, in: state, held: ranges)
            let all = AddressConflicts(in: state, files: files, atSeconds: store.clock())
            let conflicts = all.addresses(where: known.network.contains)
            let (rows, next) = usage.rows(from: from, limit: query.limit)
            var answer = NetworkAnswer(
                index: state.index, time: store.clock(),
                network: NetworkSummary(known, usage, conflicts: conflicts.count),
                conflicts: conflicts.prefix(query.limit).map {
                    hints.adding(to: AddressRow($0, among: all))
                },
                rows: rows.map {
                    hints.adding(to: AddressRow($0, of: known.network, among: all, held: held))
                },
                next: next?.description,
                unheard: HearingGaps(of: known, in: state, down: down).phrases)
            answer.origins = known.originList(path: files.settingsPath)
            return answer
        }
        return await max(query.limit, ranges.count) > Self.quickRows
            ? answer(store.state) : store.read(answer)
    }

    /// The hosts whose agents are down. Only the leader knows them, so it is asked only if several
    /// hosts listen for devices; otherwise the set is empty.
    private func hostsThatAreDown() async -> Set<String> {
        let listeners = await store.read { state in
            state.links.values.count { $0.hearing != .off && $0.hearing != .unknown }
        }
        guard listeners > 1 else { return [] }
        return Set(await memberList.knownToLeader().filter { $0.state == .down }.map(\.name))
    }
}

extension AddressConflicts {
    /// Summarises the utilisation and conflicts of each of these networks.
    func summaries(
        of networks: some Collection<KnownNetwork>, held: HeldAddresses
    ) -> [NetworkSummary] {
        guard !networks.isEmpty else { return [] }
        let conflicts = PrefixIndex(addresses(), address: \.self)
        let seen = ObservedInfrastructure(state)
        return networks.map {
            NetworkSummary(
                $0,
                NetworkUsage(of: $0, in: state, seen: seen, held: held.ranges(in: $0.network.pool)),
                conflicts: conflicts.overlapping($0.network.pool).count)
        }
    }
}
