import Inventory
import ResolverSetup
import Synchronization

/// Looks up the PTR names of the devices that a scan has found, at the local DNS servers.
final class RouterInquiry: Sendable {
    typealias Lookup = @Sendable ([NameServerEndpoint], [IPAddress]) async -> ReverseLookup

    private let lookup: Lookup
    /// The servers that did not reply in an earlier step of this scan.
    private let silent = Mutex<Set<NameServerEndpoint>>([])

    init(lookup: @escaping Lookup = ReverseLookup.ask) { self.lookup = lookup }

    /// The DNS servers to query: the watched resolvers, or else the gateway. Public addresses are
    /// left out, so that no outside server learns about the network.
    static func servers(watched: [Endpoint], gateways: [IPAddress]) -> [NameServerEndpoint] {
        let own = watched.filter { AddressClass.isPrivate($0.address) || $0.address.isLoopback }
        guard own.isEmpty else { return own.map { .init(address: "\($0.address)", port: $0.port) } }
        return gateways.filter(AddressClass.isPrivate).prefix(1).map { .init(address: "\($0)") }
    }

    /// Looks up the PTR names for one batch of a scan. A server that does not reply is skipped for
    /// the rest of the scan, so it delays only one batch.
    func ask(_ servers: [NameServerEndpoint], about addresses: [IPAddress], isFirstStep: Bool) async
        -> [IPAddress: ReverseLookup.Answer]
    {
        let awake = silent.withLock { silent in
            if isFirstStep { silent = [] }
            return servers.filter { !silent.contains($0) }
        }
        let result = await lookup(awake, addresses)
        silent.withLock { $0.formUnion(result.silent) }
        return result.answers
    }
}
