import Inventory

/// What the settings file and commands say of networks, indexed. `apply` reads this; everything
/// else asks `NetworkResolver`.
struct ConfiguredNetworks: Sendable {
    /// The declared networks with their amendments, then the other amendments.
    private(set) var all: [Network] = []
    private(set) var index = PrefixIndex<Network>()
    /// The `[network]` sections, each in the routing domain of its bridge.
    private(set) var sections: [ClaimPool: Network] = [:]
    /// The networks whose guests get names.
    private(set) var mappedPools: [ClaimPool] = []
    private(set) var mappedIndex = PrefixIndex<ClaimPool>()
    private var commands: [ClaimPool: AddedNetwork] = [:]
    private var fileMappings = PrefixIndex<(pool: ClaimPool, mapping: NamingPolicy.Mapping)>()

    init() {}

    /// Indexes the networks and mappings of the settings.
    ///
    /// - Parameter settings: those in force, which follow from the `given` ones.
    init(_ settings: ClusterSettings, given: ClusterSettings) {
        let namesInFile = Set(given.networks.map(\.name))
        let added = Dictionary(grouping: given.addedNetworks, by: \.name)
        var unmatched = Dictionary(given.addedNetworks.map { ($0.network.pool, $0) }) { $1 }
        for network in settings.networks {
            if !namesInFile.contains(network.name), let command = added[network.name ?? ""]?.first {
                commands[network.pool] = command
                unmatched[command.network.pool] = nil
            } else {
                sections[network.pool] = network
            }
        }
        commands.merge(unmatched) { declaration, _ in declaration }
        let amendments = commands.mapValues(\.network).filter(\.value.isAmendment)
        for var network in settings.networks {
            if let amendment = amendments[network.pool] {
                network.fill(from: amendment)
                // A site that joins brings its own bridges to a network of home's file.
                let own = network.bridges
                network.bridges += amendment.bridges.filter {
                    $0.contains(":") && !own.contains($0)
                }
            }
            all.append(network)
        }
        all += amendments.values.filter { sections[$0.pool] == nil }.sorted { $0.pool < $1.pool }
        index = PrefixIndex(all)
        mappedPools = settings.naming.pools.map(\.pool)
        mappedIndex = PrefixIndex(pools: mappedPools)
        fileMappings = PrefixIndex(
            given.naming.pools, prefix: { ($0.pool.subnet, $0.pool.routingDomain) })
    }

    subscript(pool: ClaimPool) -> Network? { index.overlapping(pool).first { $0.pool == pool } }

    /// What commands have stored for a network. Includes a declaration that is ignored because a
    /// `[network]` section has its name or prefix.
    func command(for pool: ClaimPool) -> AddedNetwork? { commands[pool] }

    /// Whether another pipam gives out addresses in a network, and nobody has said which are ours.
    func needsRange(_ pool: ClaimPool) -> Bool {
        index.overlapping(pool).contains {
            $0.ranges.isEmpty && commands[$0.pool]?.isShared == true
        }
    }

    /// The file's mapping with the narrowest prefix around a network.
    func fileMapping(around pool: ClaimPool) -> NamingPolicy.Mapping? {
        fileMappings.overlapping(pool).filter { $0.pool.subnet.contains(pool.subnet) }
            .max { $0.pool.subnet.prefixLength < $1.pool.subnet.prefixLength }?.mapping
    }
}

extension NamingPolicy {
    fileprivate var pools: [(pool: ClaimPool, mapping: Mapping)] {
        mappings.flatMap { mapping in
            mapping.networks.map { (ClaimPool($0, in: mapping.routingDomain), mapping) }
        }
    }
}
