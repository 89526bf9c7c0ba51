package import ClusterState
package import Inventory
package import Planning
import StateStorage

/// Queries to IPAM servers about addresses that somebody other than pipam has allocated there.
extension AddressClaims {
    /// Whether others hold the address at an IPAM server.
    package func isHeld(_ address: IPAddress, in pool: ClaimPool) async throws(ClaimFailure) -> Bool
    {
        try await held(in: pool, entries()).contains { $0.contains(address) }
    }

    /// The name of an IPAM server at which others hold the address. Unlike `isHeld`, this shares
    /// its reads with nobody, and so can be cancelled.
    package func server(holding address: ScopedAddress) async throws(ClaimFailure) -> String? {
        let entries = try entries()
        guard !entries.isEmpty else { return nil }
        let around = await stateStore.read { state in
            state.networks.all().map(\.network).filter { $0.contains(address) }.map(\.prefix)
        }
        let alone = InterfaceAddress(address.address, prefixLength: address.address.bitWidth)
        guard let prefix = around.max(by: { $0.prefixLength < $1.prefixLength }) ?? alone?.network
        else { return nil }
        for server in entries.map(\.server) {
            do throws(ProviderError) {
                let held = try await server.held(in: ClaimPool(prefix, in: address.routingDomain))
                if held.contains(where: { $0.contains(address.address) }) { return server.name }
            } catch {
                throw .server(error)
            }
        }
        return nil
    }

    /// A warning if an IPAM server would keep the key's address after its release.
    package func warning(beforeReleasing key: ClaimKey, in pool: ClaimPool) async -> String? {
        guard let claim = await stateStore.read({ $0.claim(of: key, in: pool) }) else { return nil }
        return await warning(beforeFreeing: claim.scopedAddress)
    }

    /// A warning if an IPAM server would keep an address after its claim or entry has ended.
    package func warning(beforeFreeing address: ScopedAddress) async -> String? {
        for allocation in await stateStore.read({ $0.allocations(of: address) }) {
            let server = servers.current?.first { $0.server.name == allocation.server }?.server
            if let kept = try? await server?.kept(allocation.number), !kept.isEmpty {
                return kept.map(allocation.warning).joined(separator: "; ")
            }
        }
        return nil
    }

    /// The subnets in which IPAM servers give out addresses.
    package func subnetsAtServers() async throws(ClaimFailure) -> [ServerSubnet] {
        var subnets: [ServerSubnet] = []
        for entry in try entries() where !entry.networks.isEmpty {
            do throws(ProviderError) {
                subnets += try await entry.reader.subnets().filter { entry.gives(in: $0.pool) }
            } catch {
                throw .server(error)
            }
        }
        return subnets
    }

    /// The outcome that a claim would have, without a probe. Changes nothing.
    func trying(
        _ request: ClaimRequest, atSeconds seconds: UInt64
    ) async throws(ClaimFailure) -> Outcome {
        var outcome = Outcome.refused(.subnetFull(.pool(request.pool)))
        // As with a real claim, servers have no say in what the key or its guest has already.
        let isOwn = await stateStore.read { state in
            let own = state.claim(of: request.key, in: request.pool)?.scopedAddress
            return state.asksForGuestsOwnAddress(request)
                || own != nil && (request.explicitAddress ?? own) == own
        }
        let spared = isOwn ? [] : try await held(in: request.pool, entries())
        for part in await parts(of: request, sparing: spared) {
            let command = Command(.claim(part), atSeconds: seconds)
            outcome = await stateStore.read { $0.dryRun(command).step.outcome }
            if outcome.refusal == nil { break }
        }
        guard let excluded = outcome.refusal?.excludedAddress,
            spared.contains(where: { $0.contains(excluded) })
        else { return outcome }
        return .refused(.held(.othersAtServer))
    }

    /// Splits a request into requests that avoid the `held` ranges, to be tried in order. One that
    /// may give the key its former address comes first, and none reuses an expired or released
    /// claim's address while a later one may find a free one.
    func parts(
        of request: ClaimRequest, sparing held: [AddressRange]
    ) async -> [ClaimRequest] {
        let parts = request.excluding(held)
        let (remembers, former) = await stateStore.read { state in
            (
                state.hasEndedClaims(in: request.pool),
                state.endedClaim(of: request.key, in: request.pool)
            )
        }
        guard parts.count > 1, remembers else { return parts }
        let first = parts.filter { part in
            former.flatMap { part.range?.contains($0.address) } ?? false
        }
        return (first + parts).map { part in
            var part = part
            part.hasAlternatives = true
            return part
        } + parts
    }

    /// The addresses in the pool that somebody other than pipam holds at any of these IPAM servers.
    func held(
        in pool: ClaimPool, _ entries: [AddressServers.Entry]
    ) async throws(ClaimFailure) -> [AddressRange] {
        var held: [AddressRange] = []
        for entry in entries {
            do throws(ProviderError) { held += try await entry.reader.held(in: pool) } catch {
                throw .server(error)
            }
        }
        return held
    }
}
