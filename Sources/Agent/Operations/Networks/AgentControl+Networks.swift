package import ClusterState
package import Control
package import Inventory
import StateStorage
import Threads

extension AgentControl {
    package func networks() async throws(ControlError) -> NetworkListAnswer {
        await stateStore.read { [ownNetworks] state in
            NetworkListAnswer(
                index: state.index,
                networks: state.summaries(of: state.knownNetworks(besides: ownNetworks)))
        }
    }

    package func network(_ query: NetworkQuery) async throws(ControlError) -> NetworkAnswer {
        let pool = try await pool(query.network, query.routingDomain)
        let from = query.from.flatMap { IPAddress($0) }
        guard from.map(pool.subnet.contains) ?? true else {
            throw .invalid(
                "the start address (from) is not in \(pool.subnet)",
                remedy: "give an address in that network")
        }
        return await stateStore.read { [ownNetworks] state in
            let state = copy state
            let known = state.knownNetwork(pool, besides: ownNetworks)
            let usage = NetworkUsage(of: known.network, in: state)
            let table = state.addressTable
            let conflicts = table.conflicts.filter { known.network.contains($0.address) }
            let (rows, next) = usage.rows(from: from, limit: query.limit)
            return NetworkAnswer(
                index: state.index, time: WallClock.nowSeconds(),
                network: NetworkSummary(known, usage, conflicts: conflicts),
                conflicts: conflicts.prefix(query.limit).map {
                    AddressRow(table.entry(of: $0.address), in: state)
                },
                rows: rows.map { AddressRow($0, of: known.network, in: state) },
                next: next?.description)
        }
    }

    /// The network with this prefix or name.
    package func pool(_ text: String, _ domain: String?) async throws(ControlError) -> ClaimPool {
        let routingDomain = try domain.map(Self.routingDomain)
        if let prefix = CIDR(text) {
            if let routingDomain { return ClaimPool(prefix, in: routingDomain) }
            return await stateStore.read { $0.pool(meantBy: prefix) }
        }
        let network = await stateStore.read { $0.settings.networks.first { $0.name == text } }
        guard let network, routingDomain ?? network.routingDomain == network.routingDomain else {
            throw .notFound(
                "no network is named \(text)",
                remedy: "pipamctl network list shows the names; pipamctl network add declares one")
        }
        return network.pool
    }

    /// Throws for a text that names none.
    package static func routingDomain(_ text: String) throws(ControlError) -> RoutingDomain {
        guard let domain = RoutingDomain(spelled: text) else {
            throw .invalid(
                "routing_domain: \"\(text)\" is not a valid name",
                remedy: "give a name of 1 to 64 characters")
        }
        return domain
    }
}

extension ReplicatedState {
    /// How full each of these networks is.
    package func summaries(of networks: some Collection<KnownNetwork>) -> [NetworkSummary] {
        let conflicts = networks.isEmpty ? [] : addressTable.conflicts
        return networks.map {
            NetworkSummary($0, NetworkUsage(of: $0.network, in: self), conflicts: conflicts)
        }
    }
}
