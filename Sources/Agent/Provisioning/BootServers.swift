import ClusterState
import GuardedFiles
import Inventory
import Records
import StateStorage
import Zones

/// The IPv4 addresses of the boot servers that reservations give by name, as Foreman does.
struct BootServers {
    /// How long an address is used before the name is looked up again.
    private static let life = Duration.seconds(60)
    private static let retryInterval = Duration.seconds(10)
    /// The most boot server names that are looked up; the rest are ignored.
    private static let limit = 256

    /// The boot servers' addresses, keyed by name. A name whose lookup fails keeps its last one.
    private(set) var addresses: [String: IPAddress] = [:]
    private var names: [String] = []
    private var checkedAt = ContinuousClock.now

    /// How soon to check again; `nil` if there are no names.
    var nextCheck: Duration? {
        names.isEmpty ? nil : problem == nil ? Self.life : Self.retryInterval
    }

    var problem: OperationError? {
        names.first { addresses[$0] == nil }.map { name in
            .refused(
                reason: "the boot server \(name) has no IPv4 address, so hosts cannot boot from it",
                remedy: "give it a record, or give Foreman's TFTP proxy an address as its name")
        }
    }

    /// Resolves the reservations' `nextServer` names, in our own zones first and then with this
    /// host's resolver.
    mutating func resolve(for reservations: [Reservation], in stateStore: StateStore) async {
        let given = Set(reservations.compactMap { $0.option("nextServer") })
        names = Array(given.filter { IPv4Address($0) == nil }.sorted().prefix(Self.limit))
        addresses = addresses.filter { given.contains($0.key) }
        let isDue = .now - checkedAt >= Self.life
        if isDue { checkedAt = .now }
        for name in names where isDue || addresses[name] == nil {
            let own = await stateStore.read { state in
                DomainName(name).flatMap { state.zones.set(RecordSetKey(owner: $0, type: .a)) }?
                    .data.first.flatMap { IPAddress(octets: $0) }
            }
            if let address = own {
                addresses[name] = address
            } else if let address = await HostNameLookup.ipv4Address(of: name) {
                addresses[name] = address
            }
        }
    }
}
