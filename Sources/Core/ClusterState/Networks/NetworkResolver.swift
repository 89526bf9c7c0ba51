package import Inventory

/// The network settings that exist only in this host's settings file and are not replicated.
package struct LocalNetworkSettings: Sendable {
    /// The file with the sections and mappings, for messages.
    package var path = "the settings file"
    /// The networks of `smart_proxy.networks`.
    package var foreman: [Network] = []
    /// The `probe` setting of each network section that has one.
    package var probes: [ClaimPool: Bool] = [:]

    package init() {}
}

/// Merges all sources of information about a network into one `KnownNetwork`.
///
/// The `configured` methods use only what is configured, and are cheap. The subscript, `all` and
/// `listed` add what is observed on hosts and guests.
package struct NetworkResolver {
    let state: ReplicatedState
    package let file: LocalNetworkSettings
    /// The site whose hosts and guests count; `nil` for all.
    var site: SiteID?

    /// Do not keep the resolver for long: it retains a copy of the state.
    package init(_ state: ReplicatedState, file: LocalNetworkSettings) {
        self.state = state
        self.file = file
    }

    var table: ConfiguredNetworks { state.configuredNetworks }

    /// Returns a network as the settings, commands and SDN configure it. An unknown network is
    /// returned with just its prefix.
    package func configured(_ pool: ClaimPool) -> KnownNetwork {
        var known = KnownNetwork(network: Network(pool.subnet, in: pool.routingDomain))
        known.command = table.command(for: pool)
        var source: KnownNetwork.Origin?
        if var section = table.sections[pool] {
            // The file does not know the routing domain of the section's bridge.
            let filePool =
                table.sections[ClaimPool(pool.subnet)] == nil ? ClaimPool(pool.subnet) : pool
            section.probes = file.probes[pool] ?? file.probes[filePool]
            known.fill(from: section, .section)
            source = .section
        }
        if let declared = table[pool] {
            known.fill(from: declared, .command)
            known.network.bridges = declared.bridges
            if !declared.isAmendment { source = source ?? .command }
        }
        if source == nil, let own = file.foreman.first(where: { $0.pool == pool }) {
            known.fill(from: own, .foreman)
            source = .foreman
        }
        known.isDeclared = source != nil
        addSDNSubnet(to: &known)
        addNames(to: &known)
        known.origins[.prefix] = source ?? undeclaredSource(of: known)
        return known
    }

    /// The networks that the settings or commands mention; sorted.
    package func configured() -> [KnownNetwork] {
        Set((table.all + file.foreman).map(\.pool) + table.mappedPools).sorted().map(configured)
    }

    /// Returns the networks from the settings or commands that overlap `pool`, sorted.
    package func configured(overlapping pool: ClaimPool) -> [KnownNetwork] {
        let declared =
            table.index.overlapping(pool) + file.foreman.filter { $0.pool.overlaps(pool) }
        return Set(declared.map(\.pool) + table.mappedIndex.overlapping(pool)).sorted().map(
            configured)
    }

    /// Returns the networks from the settings or commands that contain an address, sorted.
    package func configured(around address: ScopedAddress) -> [KnownNetwork] {
        CIDR(address.address, prefixLength: address.address.bitWidth)
            .map { configured(overlapping: ClaimPool($0, in: address.routingDomain)) } ?? []
    }

    /// Returns the routing domains in which a declared or mapped network contains the address.
    package func routingDomains(of address: IPAddress) -> Set<RoutingDomain> {
        let pools = state.settings.networks.map(\.pool) + table.mappedPools
        return Set(pools.filter { $0.subnet.contains(address) }.map(\.routingDomain))
    }

    package var names: Set<String> { Set(table.all.compactMap(\.name)) }

    /// The network with this name, or else one that had it at a site before that joined.
    package func pool(named name: String) -> ClaimPool? {
        name == Site.unnamed ? nil : pools(everNamed: name).first(where: isNamedOrDeclared)
    }

    /// Whether a former name of this network still counts, since nobody has removed it.
    package func isNamedOrDeclared(_ pool: ClaimPool) -> Bool {
        configured(pool).isDeclared || table.all.contains { $0.pool == pool && $0.name != nil }
    }

    /// The network with this name, and those that had it at a site before that joined.
    package func pools(everNamed name: String) -> [ClaimPool] {
        [table.all.first { $0.name == name }?.pool].compactMap(\.self)
            + state.sites.all.compactMap { state.sites[$0].networkNames[name] }
    }

    /// The network that was a site's only declared one before others came with another site.
    package func defaultPool(at site: SiteID) -> ClaimPool? {
        state.sites[site].networkNames[Site.unnamed].flatMap {
            configured($0).isDeclared ? $0 : nil
        }
    }

    private func undeclaredSource(of known: KnownNetwork) -> KnownNetwork.Origin {
        let prefix = known.network.prefix
        if known.isSDNSubnet { return .sdn }
        if (known.command?.replacedPrefix ?? prefix) != prefix { return .command }
        return known.mapping?.networks.contains(prefix) == true ? .mapping : .seen
    }

    /// Fills in values from the Proxmox SDN subnet with the same prefix. If the network lists
    /// bridges, values from subnets on other vnets are ignored.
    private func addSDNSubnet(to known: inout KnownNetwork) {
        let pool = known.network.pool
        let bridges = known.network.bridges
        let subnets = state.sdn.networkIndex.overlapping(pool).filter { $0.pool == pool }
        known.isSDNSubnet = !subnets.isEmpty
        let subnet = subnets.first {
            bridges.isEmpty || $0.bridges.contains(where: bridges.contains)
        }
        guard let subnet else { return }
        known.fill(from: subnet, .sdn)
        // Proxmox serves the subnet's DHCP ranges even if other ranges are configured in pipam.
        let present = known.network.dhcpRanges
        known.network.dhcpRanges += subnet.dhcpRanges.filter { !present.contains($0) }
    }

    private func addNames(to known: inout KnownNetwork) {
        let pool = known.network.pool
        let command = known.command
        let first = state.publishedAddress(
            for: ScopedAddress(pool.subnet.network, in: pool.routingDomain))
        var domain = state.settings.naming.mapping(for: first)?.domain
        known.isMapped = domain != nil || table.mappedIndex.hasPool(inside: pool)
        known.hasOwnDomain = table.mappedIndex.overlapping(pool).contains(pool)
        known.mapping =
            ([pool] + (command?.replacedPools ?? [])).compactMap(table.fileMapping).first
        let isCovered = table.mappedIndex.overlapping(pool).contains {
            $0.subnet.contains(pool.subnet)
        }
        // If the mapped network has changed to another prefix, its domain has moved with it.
        if !isCovered, command?.replacedPrefix == nil,
            known.mapping?.networks.contains(pool.subnet) == true
        {
            domain = nil
            known.mapping = nil
        }
        let isOverruled = known.mapping.map {
            $0.networks.contains(pool.subnet)
                && !($0.hasOnlyDefaults && command?.replacedPrefix != nil)
        }
        if let names = command?.names, names != .unspecified, isOverruled != true {
            known.names = names
            known.namesOrigin = .command
        } else if let domain {
            let isInFile = state.configuredSettings.naming.mappings.contains { $0.domain == domain }
            known.names = .inDomain(domain)
            known.namesOrigin = isInFile ? .mapping : .command
        }
    }
}
