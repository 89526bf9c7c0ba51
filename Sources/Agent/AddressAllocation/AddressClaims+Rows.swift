import ClusterState
package import Inventory
import Planning
import StateStorage

extension AddressClaims {
    /// A text for each row, range or subnet by which others hold the address at an IPAM server.
    /// Like `server(holding:)`, this can be cancelled.
    ///
    /// - Parameter onceFreed: a row of ours counts too if it would stay, since somebody has edited
    ///   it.
    package func rows(
        holding address: IPAddress, in pool: ClaimPool, onceFreed: Bool = false
    ) async throws(ClaimFailure) -> [String] {
        let scoped = ScopedAddress(address, in: pool.routingDomain)
        let own = onceFreed ? await stateStore.read { $0.allocations(of: scoped) } : []
        var rows: [String] = []
        for server in try entries().map(\.server) {
            do throws(ProviderError) {
                var held = try await server.held(in: pool)
                for allocation in own where allocation.server == server.name {
                    held += try await server.kept(allocation.number).map { $0.address...$0.address }
                }
                rows += held.filter { $0.contains(address) }
                    .map { "\(server.name) \($0.lowerBound) \($0.upperBound)" }
            } catch {
                throw .server(error)
            }
        }
        return rows
    }

    /// The numbers of an address's ending allocations that outlast their rows, since `undo` may
    /// bring an entry back.
    package func allocationsKeptForUndo(of address: ScopedAddress) async -> Set<UInt64> {
        await stateStore.read { state in
            let ending = state.allocationsBeingRemoved(of: address)
            return ending.isEmpty ? [] : ending.intersection(EntryRows(in: state).remembered)
        }
    }
}
