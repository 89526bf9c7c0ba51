import Inventory
import ResolverSetup
import Synchronization

/// Asks the owner's own DNS servers what they call the devices that a scan has found.
final class RouterInquiry: Sendable {
    typealias Lookup = @Sendable ([NameServerEndpoint], [IPAddress]) async -> ReverseLookup

    private let lookup: Lookup
    /// The servers that did not reply in an earlier step of this scan.
    private let silent = Mutex<Set<NameServerEndpoint>>([])

    init(lookup: @escaping Lookup = ReverseLookup.ask) { self.lookup = lookup }

    /// The watched resolvers, or else the gateway. A public server learns nothing of the network.
    static func servers(watched: [Endpoint], gateways: [IPAddress]) -> [NameServerEndpoint] {
        let own = watched.filter { AddressClass.isPrivate($0.address) || $0.address.isLoopback }
        guard own.isEmpty else { return own.map { .init(address: "\($0.address)", port: $0.port) } }
        return gateways.filter(AddressClass.isPrivate).prefix(1).map { .init(address: "\($0)") }
    }

    /// Asks about the addresses of one step. A silent server delays only one step of a scan.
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
