package import Inventory

/// What only this host's settings say of networks, since it is not replicated.
package struct NetworkFile: Sendable {
    /// The file with the sections and mappings, for messages.
    package var path = "the settings file"
    /// The networks of `smart_proxy.networks`.
    package var foreman: [Network] = []
    /// `probe` of the sections that have that key.
    package var probes: [ClaimPool: Bool] = [:]

    package init() {}
}

/// Makes one `KnownNetwork` of all that says something about a network.
///
/// `stated` gives what people have said, and costs little. The others add what is seen.
package struct NetworkResolver {
    let state: ReplicatedState
    package let file: NetworkFile

    /// Do not keep the resolver for long: it retains a copy of the state.
    package init(_ state: ReplicatedState, file: NetworkFile) {
        self.state = state
        self.file = file
    }

    var table: StatedNetworks { state.statedNetworks }

    /// What was said of one network, which may be nothing.
    package func stated(_ pool: ClaimPool) -> KnownNetwork {
        var known = KnownNetwork(network: Network(pool.subnet, in: pool.routingDomain))
        known.command = table.command(for: pool)
        var source: KnownNetwork.Origin?
        if var section = table.sections[pool] {
            // The file does not know the routing domain of the section's bridge.
            let written =
                table.sections[ClaimPool(pool.subnet)] == nil ? ClaimPool(pool.subnet) : pool
            section.probes = file.probes[pool] ?? file.probes[written]
            known.fill(from: section, .section)
            source = .section
        }
        if let said = table[pool] {
            known.fill(from: said, .command)
            if !said.isAmendment { source = source ?? .command }
        }
        if source == nil, let own = file.foreman.first(where: { $0.pool == pool }) {
            known.fill(from: own, .foreman)
            source = .foreman
        }
        known.isDeclared = source != nil
        addSubnet(to: &known)
        addNames(to: &known)
        known.origins[.prefix] = source ?? undeclaredSource(of: known)
        return known
    }

    /// The networks that the settings or commands mention; sorted.
    package func stated() -> [KnownNetwork] {
        Set((table.all + file.foreman).map(\.pool) + table.mappedPools).sorted().map(stated)
    }

    /// Those of them that have addresses in common with a network; sorted.
    package func stated(overlapping pool: ClaimPool) -> [KnownNetwork] {
        let said = table.index.overlapping(pool) + file.foreman.filter { $0.pool.overlaps(pool) }
        return Set(said.map(\.pool) + table.mappedIndex.overlapping(pool)).sorted().map(stated)
    }

    /// Those of them that have an address; sorted.
    package func stated(around address: ScopedAddress) -> [KnownNetwork] {
        CIDR(address.address, prefixLength: address.address.bitWidth)
            .map { stated(overlapping: ClaimPool($0, in: address.routingDomain)) } ?? []
    }

    /// The routing domains in which one of them has an address.
    package func routingDomains(of address: IPAddress) -> Set<RoutingDomain> {
        let pools = state.settings.networks.map(\.pool) + table.mappedPools
        return Set(pools.filter { $0.subnet.contains(address) }.map(\.routingDomain))
    }

    package var names: Set<String> { Set(table.all.compactMap(\.name)) }

    /// The network with this name.
    package func pool(named name: String) -> ClaimPool? {
        table.all.first { $0.name == name }?.pool
    }

    private func undeclaredSource(of known: KnownNetwork) -> KnownNetwork.Origin {
        let prefix = known.network.prefix
        if known.isSubnet { return .sdn }
        if known.command?.replacedPrefix ?? prefix != prefix { return .command }
        return known.mapping?.networks.contains(prefix) == true ? .mapping : .seen
    }

    /// Subnets on other vnets than the network's own are not its.
    private func addSubnet(to known: inout KnownNetwork) {
        let pool = known.network.pool
        let bridges = known.network.bridges
        let subnets = state.sdn.networkIndex.overlapping(pool).filter { $0.pool == pool }
        known.isSubnet = !subnets.isEmpty
        let own = subnets.first { bridges.isEmpty || $0.bridges.contains(where: bridges.contains) }
        guard let own else { return }
        known.fill(from: own, .sdn)
        // Proxmox goes on serving its ranges, whatever else was said.
        let present = known.network.dhcpRanges
        known.network.dhcpRanges += own.dhcpRanges.filter { !present.contains($0) }
    }

    private func addNames(to known: inout KnownNetwork) {
        let pool = known.network.pool
        let command = known.command
        let first = state.published(ScopedAddress(pool.subnet.network, in: pool.routingDomain))
        var domain = state.settings.naming.mapping(for: first)?.domain
        known.isMapped = domain != nil || table.mappedIndex.hasPool(inside: pool)
        known.isNamedAsWhole = table.mappedIndex.overlapping(pool).contains(pool)
        known.mapping =
            ([pool] + (command?.replacedPools ?? [])).compactMap(table.fileMapping).first
        let isCovered = table.mappedIndex.overlapping(pool).contains {
            $0.subnet.contains(pool.subnet)
        }
        // A network that has left this prefix has taken the domain along.
        if !isCovered, command?.replacedPrefix == nil,
            known.mapping?.networks.contains(pool.subnet) == true
        {
            domain = nil
            known.mapping = nil
        }
        let isOverruled = known.mapping.map {
            $0.networks.contains(pool.subnet) && !($0.isPlain && command?.replacedPrefix != nil)
        }
        if let names = command?.names, names != .unsaid, isOverruled != true {
            known.names = names
            known.namesOrigin = .command
        } else if let domain {
            let isFiled = state.givenSettings.naming.mappings.contains { $0.domain == domain }
            known.names = .inDomain(domain)
            known.namesOrigin = isFiled ? .mapping : .command
        }
    }
}
