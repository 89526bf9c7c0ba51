package import ClusterState
package import Control
import Inventory
import StateStorage
import Threads

extension AgentControl {
    package func networks() async throws(ControlError) -> NetworkListAnswer {
        await store.read { [ownNetworks] state in
            NetworkListAnswer(
                index: state.index,
                networks: state.summaries(of: state.knownNetworks(besides: ownNetworks)))
        }
    }

    package func network(_ query: NetworkQuery) async throws(ControlError) -> NetworkAnswer {
        let pool = try await store.pool(query.network, query.routingDomain)
        let from = query.from.flatMap { IPAddress($0) }
        guard from.map(pool.subnet.contains) ?? true else {
            throw .invalid(
                "the start address (from) is not in \(pool.subnet)",
                remedy: "give an address in that network")
        }
        return await store.read { [ownNetworks] state in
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
