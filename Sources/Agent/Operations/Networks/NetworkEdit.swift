import ClusterState
import Control
import Inventory
import Monitor
import StateStorage

/// Turns a `network add`, `set` or `remove` request into a change of the network's stored values.
struct NetworkEdit {
    let request: NetworkRequest
    let state: ReplicatedState
    let networks: NetworkResolver
    /// The settings as they were given, with the file's networks in their routing domains.
    let given: ClusterSettings

    init(_ request: NetworkRequest, in state: ReplicatedState, file: LocalNetworkSettings) {
        self.request = request
        self.state = state
        networks = NetworkResolver(state, file: file)
        given = state.configuredSettings.withRoutingDomains(from: state.sdnLayout)
    }

    /// The path of the settings file, for messages.
    var path: String { networks.file.path }

    /// The change that declares a network. Values from an earlier `network set` are kept.
    func addition() throws(ControlError) -> NetworkChange {
        guard CIDR(request.network) == nil else {
            throw .invalid(
                "\(request.network) is not a name",
                remedy: "give a name such as lan, then the prefix")
        }
        try checkName(request.network)
        try ControlError.refusePlaceholder(request.network, as: "name")
        let network = Network(
            try AddedNetwork.prefix(request.prefix ?? ""),
            in: try request.routingDomain.map(RoutingDomain.checked) ?? .global)
        var new = AddedNetwork(network)
        try new.apply(request)
        if request.routingDomain == nil {
            new.network.routingDomain = state.sdnLayout.routingDomain(of: new.network)
        }
        let amendment = networks.configured(new.network.pool).command.flatMap {
            $0.network.isAmendment && ($0.network.name ?? request.network) == request.network
                ? $0 : nil
        }
        if let amendment {
            new = amendment
            try new.apply(request)
        }
        new.network.name = request.network
        new.network.isAmendment = false
        try checkSections(against: new)
        try settleNames(of: &new, formerly: nil)
        // The same command again changes nothing.
        return try checked(
            NetworkChange(from: amendment ?? given.addedNetworks.first { $0 == new }, to: new),
            of: new.network.pool)
    }

    /// Changes some fields of any network.
    func change() throws(ControlError) -> NetworkChange {
        guard let former = try declaration() else { return try amendment(of: listedNetwork()) }
        try checkName(former.name)
        var new = former
        if CIDR(request.network) == nil, let text = request.routingDomain {
            new.network.routingDomain = try RoutingDomain.checked(text)
        }
        try new.apply(request)
        let domain = former.network.routingDomain
        let placed = state.sdnLayout.routingDomain(of: former.network)
        if request.routingDomain == nil, [.global, placed].contains(domain) {
            new.network.routingDomain = state.sdnLayout.routingDomain(of: new.network)
        }
        try checkSections(against: new)
        try settleNames(of: &new, formerly: former.network.pool)
        return try checked(NetworkChange(from: former, to: new), of: former.network.pool)
    }

    /// The change that removes everything that `network add` or `set` has stored for a network.
    func removal() throws(ControlError) -> NetworkChange {
        if let former = try declaration() { return NetworkChange(from: former, to: nil) }
        let known = try listedNetwork()
        if let former = known.command { return NetworkChange(from: former, to: nil) }
        let problem =
            "\(known.network.pool) comes from \(known.place(of: known.source, path: path))"
        guard [.section, .mapping].contains(known.source) else {
            throw .notFound(
                "no network \(request.network) was added; \(problem)",
                remedy: "to keep its guests out of DNS, run \(known.setCommand) --no-names")
        }
        throw .conflict(problem, remedy: "remove it there")
    }

    // MARK: The subject

    /// The name and prefix by which the answer calls the network.
    func subject(after change: NetworkChange) throws(ControlError) -> Network {
        guard let said = change.new ?? change.former else { return try listedNetwork().network }
        guard said.network.isAmendment else { return said.network }
        var subject = said.network
        if change.new == nil { subject.prefix = said.replacedPrefix ?? subject.prefix }
        subject.name =
            networks.configured(subject.pool).values(from: [.section]).name
            ?? change.new?.network.name
        return subject
    }

    /// The network with the request's name or prefix, if `network add` has declared it.
    private func declaration() throws(ControlError) -> AddedNetwork? {
        let declared = given.addedNetworks.filter { !$0.network.isAmendment }
        return try meant(among: declared.map(\.network)).map { declared[$0] }
    }

    private func listedNetwork() throws(ControlError) -> KnownNetwork {
        let listed = networks.listed
        if let index = try meant(among: listed.map(\.network)) { return listed[index] }
        // A wide mapping is not listed beside the networks in it.
        let stated = networks.configured()
        if let index = try meant(among: stated.map(\.network)) { return stated[index] }
        if request.allowUnknown == true, CIDR(request.network) != nil {
            let domain = try request.routingDomain.map(RoutingDomain.checked) ?? .global
            return networks[ClaimPool(try AddedNetwork.prefix(request.network), in: domain)]
        }
        throw .notFound(
            "no network \(request.network) is known"
                + (request.routingDomain.map { " in the routing domain \($0)" } ?? ""),
            remedy: commandHint(
                "pipamctl network list shows the networks; pipamctl network add declares one"))
    }

    /// The index of the network that the request identifies by name or prefix; `nil` if none fits.
    private func meant(among all: [Network]) throws(ControlError) -> Int? {
        let domain = try request.routingDomain.map(RoutingDomain.checked)
        guard let prefix = CIDR(request.network) else {
            return all.firstIndex { $0.name == request.network }
        }
        let same = all.indices.filter { all[$0].prefix == prefix }
        return same.first { all[$0].routingDomain == (domain ?? .global) }
            ?? (domain == nil && request.allowUnknown != true && same.count == 1 ? same.first : nil)
    }

    // MARK: Amendments

    /// The change for `network set` on a network that `network add` has not declared. Its values
    /// are stored as an amendment, on top of those from the settings file, the SDN or guests.
    private func amendment(of known: KnownNetwork) throws(ControlError) -> NetworkChange {
        var blank = AddedNetwork(amending: known.network.pool)
        var new = known.command ?? blank
        try checkName(known.network.name)
        try checkOwners(of: known)
        try new.apply(request)
        new.network.name = request.name ?? new.network.name
        for field in request.fields where known.origins[field] == .section {
            new.network.copy(field, from: blank.network)
        }
        try checkSections(
            against: new, amending: new.network.isAmendment ? known.network.pool : nil)
        try checkRoutingDomain(of: new.network, known)
        try settleNames(of: &new, formerly: known.network.pool)
        blank.network.prefix = new.network.prefix
        return try checked(
            NetworkChange(from: known.command, to: new == blank ? nil : new), of: known.network.pool
        )
    }

    /// Throws if the request changes a value that must be changed in the settings or in the SDN.
    private func checkOwners(of known: KnownNetwork) throws(ControlError) {
        var wanted = AddedNetwork(known.values(from: []))
        try wanted.apply(request)
        wanted.network.name = request.name
        wanted.network.probes = request.probe
        // These decide which Proxmox users may claim there, so a section's silence counts too.
        if known.source == .section,
            let field = wanted.network.fields.first(where: {
                [.bridge, .vlan, .sdnZone].contains($0) && known.origins[$0] != .section
            })
        {
            throw .conflict(
                "the bridge and VLAN of network \(known.handle) belong to "
                    + known.place(of: .section, path: path),
                remedy: "set \(field.rawValue) there")
        }
        for field in request.fields
        where wanted.network.text(of: field) != known.network.text(of: field) {
            let owners: [KnownNetwork.Origin] =
                field == .prefix ? [.section, .foreman, .sdn] : [.section]
            guard let origin = known.origins[field], owners.contains(origin) else { continue }
            throw .conflict(
                "\(field.rawValue) of network \(known.handle) is set in "
                    + known.place(of: origin, path: path),
                remedy: "change \(field.rawValue) there")
        }
    }

    /// Throws if the amendment would move its network to another routing domain.
    private func checkRoutingDomain(of new: Network, _ known: KnownNetwork) throws(ControlError) {
        var moved = known.network
        for field in request.fields where new.text(of: field) != nil {
            moved.copy(field, from: new)
        }
        let before = state.sdnLayout.routingDomain(of: known.network)
        let after = state.sdnLayout.routingDomain(of: moved)
        let wanted =
            try request.routingDomain.map(RoutingDomain.checked) ?? (before == after ? nil : after)
        guard let wanted, wanted != new.routingDomain else { return }
        throw .conflict(
            "this would move \(known.network.pool) to the routing domain \(wanted)",
            remedy: known.source == .section
                ? "set routing_domain in \(known.place(of: .section, path: path))"
                : "declare it there under a new name: " + "pipamctl network add NAME \(new.prefix) "
                    + "--routing-domain \(wanted)"
        )
    }

    // MARK: Clashes

    private func checkName(_ present: String?) throws(ControlError) {
        guard let name = request.name else { return }
        if let present, present != name {
            throw .conflict(
                "network \(present) cannot be renamed, since scripts and OpenTofu's state "
                    + "may hold its name",
                remedy: "give it a \(commandHint("--"))description instead")
        }
        if present == nil { try ControlError.refusePlaceholder(name, as: "name") }
        guard CIDR(name) == nil, name != "none" else {
            throw .invalid("\(name) is not a name", remedy: "give one such as lan")
        }
    }

    /// Throws if a `[network]` section of the settings file has the same name or prefix, unless it
    /// is the network being amended.
    private func checkSections(against new: AddedNetwork, amending own: ClaimPool? = nil)
        throws(ControlError)
    {
        let rival = given.networks.first { new.clashes(with: $0) && $0.pool != own }
        guard let rival else { return }
        throw .conflict(
            "\(rival.pool) is declared as network \(rival.name ?? "\"\(rival.prefix)\"") "
                + "in \(path)",
            remedy: "change \(rival.sectionTitle) there")
    }

    /// Returns the change, unless commands have given another network the same name or prefix, or
    /// its gateway cannot work.
    private func checked(_ change: NetworkChange, of former: ClaimPool) throws(ControlError)
        -> NetworkChange
    {
        try checkGateways(after: change, of: former)
        let other = given.addedNetworks.first {
            $0 != change.former && change.new?.clashes(with: $0.network) == true
        }
        guard let other else { return change }
        throw .conflict(
            "network \(other.name) (\(other.network.pool)) is there already",
            remedy: commandHint("change it with pipamctl network set \(other.name)"))
    }
}
