import ClusterMembership
import ClusterState
import Control
import ControlServing
import Inventory
import Zones

/// Edits the networks that are declared by command, beside those of the settings file.
struct NetworkEditOperations: Sendable {
    let editor: Editor
    let files: SettingsProposer?

    var routes: [Route] {
        [
            Route(NetworkAPI.add, add),
            Route(NetworkAPI.set, set),
            Route(NetworkAPI.remove, remove),
        ]
    }

    private var feature: Feature { .addedNetworks(settingsPath: files.settingsPath) }

    func add(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await editor.run(request, needs: feature, plan: planAdd)
    }

    private func planAdd(_ request: NetworkRequest, _ state: ReplicatedState) throws(ControlError)
        -> PlannedEdit<NetworkChangeAnswer>
    {
        guard CIDR(request.network) == nil else {
            throw .invalid(
                "\(request.network) is not a name",
                remedy: "give a name such as lan, then the prefix")
        }
        var network = Network(
            try AddedNetwork.prefix(request.prefix ?? ""),
            in: try request.routingDomain.map(RoutingDomain.checked) ?? .global)
        network.name = request.network
        var new = AddedNetwork(network)
        try new.apply(request)
        let given = givenSettings(in: state)
        if request.routingDomain == nil {
            new.network.routingDomain = state.sdn.layout.routingDomain(of: new.network)
        }
        // The same command again changes nothing.
        let same = given.addedNetworks.first { $0 == new }
        try check(new, replacing: same, given)
        return plan(NetworkChange(from: same, to: new), in: state)
    }

    func set(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await editor.run(request, needs: feature, plan: planSet)
    }

    private func planSet(_ request: NetworkRequest, _ state: ReplicatedState) throws(ControlError)
        -> PlannedEdit<NetworkChangeAnswer>
    {
        let given = givenSettings(in: state)
        let former = try added(request.network, request.routingDomain, given)
        var new = former
        if CIDR(request.network) == nil, let text = request.routingDomain {
            new.network.routingDomain = try RoutingDomain.checked(text)
        }
        try new.apply(request)
        let domain = former.network.routingDomain
        let placed = state.sdn.layout.routingDomain(of: former.network)
        if request.routingDomain == nil, [.global, placed].contains(domain) {
            new.network.routingDomain = state.sdn.layout.routingDomain(of: new.network)
        }
        try check(new, replacing: former, given)
        return plan(NetworkChange(from: former, to: new), in: state)
    }

    func remove(_ request: NetworkRequest) async throws(ControlError) -> NetworkChangeAnswer {
        try await editor.run(request, needs: feature, plan: planRemove)
    }

    private func planRemove(_ request: NetworkRequest, _ state: ReplicatedState)
        throws(ControlError) -> PlannedEdit<NetworkChangeAnswer>
    {
        let former = try added(request.network, request.routingDomain, givenSettings(in: state))
        return plan(NetworkChange(from: former, to: nil), in: state)
    }

    /// The settings as they were given, with the file's networks in their routing domains.
    private func givenSettings(in state: ReplicatedState) -> ClusterSettings {
        state.givenSettings.placed(by: state.sdn.layout)
    }

    /// The added network with this name or prefix.
    private func added(
        _ text: String, _ routingDomain: String?, _ given: ClusterSettings
    ) throws(ControlError) -> AddedNetwork {
        let domain = try routingDomain.map(RoutingDomain.checked) ?? .global
        let pool = CIDR(text).map { ClaimPool($0, in: domain) }
        let isMeant = { (network: Network) in network.name == text || network.pool == pool }
        if let added = given.addedNetworks.first(where: { isMeant($0.network) }) { return added }
        let same = given.addedNetworks.filter { $0.network.prefix == pool?.subnet }
        if routingDomain == nil, same.count == 1 { return same[0] }
        if let network = given.networks.first(where: isMeant) { throw standsInFile(network) }
        if let pool, let mapping = given.mapping(of: Network(pool.subnet, in: domain)) {
            throw isMapped(pool.subnet, by: mapping)
        }
        throw .notFound(
            "no network \(text) was added",
            remedy: "pipamctl network list shows the networks; pipamctl network add declares one")
    }

    /// Throws if a network conflicts with the settings file or with another added network.
    private func check(
        _ new: AddedNetwork, replacing former: AddedNetwork?, _ given: ClusterSettings
    ) throws(ControlError) {
        if let network = given.networks.first(where: new.clashes) { throw standsInFile(network) }
        if let other = given.addedNetworks.first(where: {
            $0 != former && new.clashes(with: $0.network)
        }) {
            throw .conflict(
                "network \(other.name) (\(other.network.pool)) is there already",
                remedy: "change it with pipamctl network set \(other.name)")
        }
        let prefix = new.network.prefix
        if let mapping = given.mapping(of: new.network),
            ![.unsaid, .inDomain(mapping.domain)].contains(new.names)
        {
            throw isMapped(prefix, by: mapping)
        }
        guard case .inDomain(let domain) = new.names else { return }
        if let skipped = given.naming.selection.skipped.first(where: { $0.contains(prefix) }) {
            throw .conflict(
                "\(prefix) gets no names, since skip_cidrs in \(files.settingsPath) has \(skipped)",
                remedy: "remove it from skip_cidrs there")
        }
        if let catalog = given.zones.catalog,
            catalog.isAtOrBelow(domain) || domain.isAtOrBelow(catalog)
        {
            throw .conflict(
                "\(domain) overlaps the catalog zone \(catalog)",
                remedy: "give another domain")
        }
    }

    private func standsInFile(_ network: Network) -> ControlError {
        let section = network.name ?? "\"\(network.prefix)\""
        return .conflict(
            "\(network.pool) is declared as network \(section) in \(files.settingsPath)",
            remedy: "change [network.\(section)] there; [mapping] in the same file gives its "
                + "guests names")
    }

    private func isMapped(_ prefix: CIDR, by mapping: NamingPolicy.Mapping) -> ControlError {
        let domain = "\(mapping.domain)".dropLast()
        return .conflict(
            "\(prefix) is mapped to \(domain) in \(files.settingsPath)",
            remedy: "change networks in [mapping.\"\(domain)\"] there")
    }

    private func plan(_ change: NetworkChange, in state: ReplicatedState) -> PlannedEdit<
        NetworkChangeAnswer
    > {
        let (isSame, waits) = (change.former == change.new, change.waits(in: state))
        var planned = PlannedEdit<NetworkChangeAnswer>(
            command: isSame || waits ? nil : .changeNetwork(change),
            otherwise: waits ? .waiting : .unchanged
        ) { result, state in
            let outcome: NetworkChangeAnswer.Outcome =
                if isSame {
                    .unchanged
                } else if result.outcome == .waiting || change.waits(in: state) { .held } else {
                    change.former == nil ? .added : change.new == nil ? .removed : .changed
                }
            return NetworkChangeAnswer(change, outcome, index: result.index, in: state)
        }
        if case .inDomain(let domain)? = change.new?.names, !state.zones.holds(domain) {
            planned.warnings = { _ in
                [
                    "\(domain) is a new zone, which your resolver must forward; pipamctl resolver "
                        + "prints its configuration"
                ]
            }
        }
        return planned.about("network \(change.name)", fingerprint: change.former?.fingerprint ?? 0)
    }
}

extension NetworkChangeAnswer {
    fileprivate init(
        _ change: NetworkChange, _ outcome: Outcome, index: UInt64, in state: ReplicatedState
    ) {
        let subject = (change.new ?? change.former)?.network
        self.init(
            index: index, outcome: outcome, name: change.name,
            prefix: subject.map { "\($0.prefix)" } ?? "")
        guard outcome != .held else {
            held = HeldSettings(in: state)
            return
        }
        guard let new = change.new?.network else { return }
        network = state.summaries(of: [state.knownNetwork(new.pool)]).first
        namedGuests = state.guests.count { id, entry in
            entry.usedAddresses.contains { address in
                new.contains(state.published(address))
                    && state.name(of: state.published(address), for: id) != nil
            }
        }
    }
}

extension NetworkChange {
    /// Whether this change is among the settings that wait for approval.
    fileprivate func waits(in state: ReplicatedState) -> Bool {
        guard let waiting = state.pendingSettings?.settings else { return false }
        return waiting.addedNetwork(named: name) == new
            && state.givenSettings.addedNetwork(named: name) != new
    }
}
