package import ConfigurationFiles
package import Inventory
package import Problems

/// Finds the ports of this host that Proxmox's firewall blocks, and words the commands that open
/// them. pipam writes no rule itself.
package struct FirewallCheck {
    /// A blocked port, with the commands that add the missing firewall rules.
    private struct Gap {
        let code: ProblemCode
        let name: String
        let commands: [ShellCommand]
        /// Who is admitted and who is not, where that is known.
        var detail: String?
    }

    /// The most networks in one suggested firewall rule; more would not fit.
    private static let networksPerRule = 8
    /// The most networks of one address family for which rules are suggested. The rest are left to
    /// the operator.
    private static let networkLimit = 32

    let firewall: ProxmoxFirewall
    let host: HostSurroundings
    let node: String
    /// The networks of the guests.
    let guests: [CIDR]
    /// The addresses of each other member.
    let peers: [[Endpoint]]
    /// The addresses of the watched resolvers.
    var watched: [IPAddress] = []

    /// Checks the agent's ports against the firewall. Returns an error for ports closed to
    /// everybody or to a member, and a notice for those open only to other than the usual clients.
    ///
    /// - Parameter configuration: the one that the agent was started with.
    package static func problems(
        node: String, configuration: Configuration, parts: PartStatus.Values, guests: [CIDR],
        peers: [[Endpoint]], watched: [IPAddress]
    ) -> [Problem] {
        guard let check = current(node: node, guests: guests, peers: peers, watched: watched) else {
            return []
        }
        return check.problems(
            at: FirewallPort.all(configuration, parts, own: check.host.addresses),
            isAlone: peers.isEmpty && (ProxmoxFileSystem.hosts()?.count ?? 0) < 2)
    }

    /// The check with this host's files and routes; `nil` if the firewall is off.
    static func current(node: String, guests: [CIDR], peers: [[Endpoint]], watched: [IPAddress])
        -> Self?
    {
        lazy var host = HostSurroundings.current()
        let firewall = ProxmoxFirewall.current { host.addresses.first.flatMap(host.network) }
        guard let firewall else { return nil }
        return Self(
            firewall: firewall, host: host, node: node, guests: guests, peers: peers,
            watched: watched)
    }

    func problems(at ports: [FirewallPort], isAlone: Bool) -> [Problem] {
        var all: [Gap] = []
        for port in ports {
            // A lone host does not need the members' port, but may as well open it with the others.
            let codes = all.map(\.code)
            all += gaps(at: port).filter {
                port.clients != .members || !isAlone || codes.contains($0.code)
            }
        }
        all += [outboundGap].compactMap(\.self)
        return Dictionary(grouping: all, by: \.code).map { code, gaps in
            Problem.firewall(
                code, Self.reasons(code, gaps),
                ports: gaps.map { String($0.name.prefix { $0 != " " }) },
                rules: gaps.flatMap(\.commands),
                guessesResolver: watched.isEmpty && gaps.contains { $0.detail != nil })
        }.sorted()
    }

    /// Describes the blocked ports, as the rest of a sentence that begins "Proxmox's firewall".
    private static func reasons(_ code: ProblemCode, _ gaps: [Gap]) -> String {
        let names = gaps.filter { $0.detail == nil }.map(\.name).joined(separator: ", ")
        guard code != .firewallBlocks else {
            return "is on, and blocks \(names)"
        }
        let general = "lets others reach \(names), but neither this host's network nor its resolver"
        let clauses =
            gaps.compactMap { gap in gap.detail.map { "opens \(gap.name) \($0)" } }
            + (names.isEmpty ? [] : [general])
        return clauses.joined(separator: "; it ")
    }

    // MARK: Who is blocked

    private func gaps(at port: FirewallPort) -> [Gap] {
        guard let number = host.reachable(port.endpoints).first?.port else { return [] }
        return Dictionary(grouping: port.transports) { judge(port, $0) }.compactMap {
            code, transports in
            guard let code else { return nil }
            let names = transports.map { "\(number)/\($0)" }.joined(separator: " and ")
            return Gap(
                code: code, name: "\(names) (\(port.purpose))",
                commands: transports.flatMap { commands(opening: port, $0) },
                detail: code == .firewallLimits && port.clients == .resolvers
                    ? resolverDetail(port.endpoints, transports[0]) : nil)
        }
    }

    /// The problem code if the firewall blocks or restricts the port; `nil` if its clients can
    /// reach it.
    private func judge(_ port: FirewallPort, _ transport: String) -> ProblemCode? {
        let endpoints = host.reachable(port.endpoints)
        let isAnywhere = port.endpoints.contains(where: \.isWildcard)
        if port.clients == .members, !peers.isEmpty {
            let blocksOne = peers.contains { isBlocked($0, at: endpoints, isAnywhere: isAnywhere) }
            return blocksOne ? .firewallBlocks : nil
        }
        let open = endpoints.flatMap { endpoint in
            interfaces.map { verdict(transport, endpoint, on: $0, isAnywhere: isAnywhere) }
                .filter { !$0.possible.isSubset(of: AddressSet(addresses: [endpoint.address])) }
        }
        guard !open.isEmpty else { return .firewallBlocks }
        if port.clients == .resolvers, let missed = missedResolvers(port.endpoints, transport) {
            return missed.isEmpty ? nil : .firewallLimits
        }
        guard !endpoints.contains(where: { admitsNeighbour(transport, $0) }) else { return nil }
        guard port.clients != .resolvers else { return .firewallLimits }
        let isLikeProxmox =
            port.clients == .operators
            && !endpoints.contains { admitsNeighbour("tcp", $0.ofProxmox) }
        return isLikeProxmox || open.contains(where: \.isDeliberate) ? nil : .firewallLimits
    }

    private func isBlocked(_ peer: [Endpoint], at endpoints: [Endpoint], isAnywhere: Bool) -> Bool {
        let passes = peer.map(\.address).flatMap { source in
            endpoints.filter { $0.address.family == source.family }.map {
                verdict("tcp", $0, on: host.interface(to: source), isAnywhere: isAnywhere)
                    .possible.contains(source.number)
            }
        }
        return !passes.isEmpty && !passes.contains(true)
    }

    /// Whether the host's private resolver, or any other machine in its network, may connect.
    private func admitsNeighbour(_ transport: String, _ endpoint: Endpoint) -> Bool {
        let own = AddressSet(addresses: [endpoint.address])
        let neighbours = neighbours(of: endpoint).filter {
            AddressSet(numbers: [$0.numbers]) != own
        }
        // A host with a /32 and a public resolver has none that could be shut out.
        return neighbours.isEmpty
            || neighbours.contains { network in
                !verdict(transport, endpoint, on: host.interface(to: network.network)).admitted
                    .intersection(AddressSet(numbers: [network.hostNumbers])).isSubset(of: own)
            }
    }

    /// The endpoint's own subnet, and the host's private resolvers of the same address family.
    private func neighbours(of endpoint: Endpoint) -> [CIDR] {
        let family = endpoint.address.family
        let resolvers = host.resolvers.filter { AddressClass.isPrivate($0) && $0.family == family }
        return
            ([host.network(of: endpoint.address)]
            + resolvers.map { CIDR($0, prefixLength: family.bitWidth) })
            .compactMap(\.self)
    }

    /// The missing rules for outgoing connections to other members; `nil` if none is blocked.
    private var outboundGap: Gap? {
        let blocked = peers.flatMap {
            peer -> [(number: UInt128, verdict: ProxmoxFirewall.Verdict)] in
            let verdicts = host.reachable(peer).map { endpoint in
                let flow = ProxmoxFirewall.Flow(
                    isInbound: false, transport: "tcp", port: endpoint.port,
                    family: endpoint.address.family,
                    interface: host.interface(to: endpoint.address))
                return (number: endpoint.address.number, verdict: firewall.verdict(on: flow))
            }
            return verdicts.contains { $1.possible.contains($0) } ? [] : verdicts
        }
        guard !blocked.isEmpty else { return nil }
        let ports = Set(peers.joined().map(\.port)).sorted().map { "\($0)" }.joined(separator: ",")
        return Gap(
            code: .firewallBlocks, name: "connections to the other members at \(ports)/tcp",
            commands: commands(
                "--type out --proto tcp --dport \(ports) --dest", peerNetworks,
                isForHost: blocked.contains { $1.stoppedByHost.contains($0) }))
    }

    /// The interfaces that rules name, and "" for all others if the host has any.
    var interfaces: [String] {
        let named = firewall.interfaces
        let hasOthers = named.isEmpty || host.routes.contains { !named.contains($0.interface) }
        return (hasOthers ? [""] : []) + named.sorted()
    }

    /// Evaluates the firewall for incoming connections to an endpoint through an interface.
    ///
    /// - Parameter isAnywhere: the server also listens at the host's other addresses.
    func verdict(
        _ transport: String, _ endpoint: Endpoint, on interface: String, isAnywhere: Bool = false
    ) -> ProxmoxFirewall.Verdict {
        firewall.verdict(
            on: .init(
                transport: transport, port: endpoint.port, family: endpoint.address.family,
                interface: interface, local: isAnywhere ? nil : endpoint.address))
    }

    // MARK: Commands

    private var peerNetworks: [CIDR] { peers.joined().compactMap { host.network(of: $0.address) } }

    private func commands(opening port: FirewallPort, _ transport: String) -> [ShellCommand] {
        var seen: Set<ShellCommand> = []
        return host.reachable(port.endpoints).flatMap { endpoint in
            let stopped = interfaces.map { verdict(transport, endpoint, on: $0).stoppedByHost }
            return sources(for: port.clients, at: endpoint).flatMap { interface, networks in
                let wanted = AddressSet(numbers: networks.map(\.numbers))
                let inlet = interface.map { ["--iface", $0] } ?? []
                return commands(
                    """
                    --type in \(words: inlet) --proto \(transport) --dport \(endpoint.port) --source
                    """,
                    networks,
                    isForHost: stopped.contains { !$0.isDisjoint(wanted) }
                        || port.clients == .operators && !firewall.host.rules.isEmpty)
            }
        }.filter { seen.insert($0).inserted }
    }

    private typealias Sources = (interface: String?, networks: [CIDR])

    /// The source networks that a suggested rule should allow for this kind of client.
    private func sources(for clients: FirewallPort.Clients, at endpoint: Endpoint) -> [Sources] {
        var networks = [host.network(of: endpoint.address)].compactMap(\.self)
        switch clients {
        case .resolvers:
            networks += guests + neighbours(of: endpoint)
            networks += watched.filter(\.isUsable).compactMap {
                CIDR($0, prefixLength: $0.bitWidth)
            }
        case .others: networks += guests
        case .members: networks += peerNetworks
        case .operators:
            let operators = operators(at: endpoint.ofProxmox)
            if !operators.isEmpty { return operators }
        }
        return [(nil, networks.filter { $0.network.family == endpoint.address.family })]
    }

    /// The networks that may reach Proxmox's web interface: first those allowed on all network
    /// interfaces, then those of each interface that allows more.
    private func operators(at endpoint: Endpoint) -> [Sources] {
        let family = endpoint.address.family
        let names = firewall.interfaces.union([host.interface(to: endpoint.address)]).sorted()
        let admitted = { verdict("tcp", endpoint, on: $0).admitted }
        let common = names.reduce(admitted("")) { $0.intersection(admitted($1)) }
        let further = names.filter { !$0.isEmpty && admitted($0) != common }
        let all: [Sources] =
            [(nil, common.networks(family: family))]
            + further.map { ($0, admitted($0).networks(family: family)) }
        return all.filter { !$0.networks.isEmpty }
    }

    /// The `pvesh` commands that add ACCEPT rules for the networks, to the host's or the cluster's
    /// firewall. Proxmox puts a new rule first in its file; each has addresses of one family.
    ///
    /// - Parameter options: they end with the one that takes the networks.
    func commands(_ options: ShellCommand, _ networks: [CIDR], isForHost: Bool) -> [ShellCommand] {
        let place = isForHost ? "/nodes/\(node)" : "/cluster"
        return AddressFamily.allCases.flatMap { family in
            var list: [CIDR] = []
            for network in networks
            where network.network.family == family && list.count < Self.networkLimit {
                if !list.contains(where: { $0.contains(network) }) { list.append(network) }
            }
            return stride(from: 0, to: list.count, by: Self.networksPerRule).map {
                start -> ShellCommand in
                let sources = list[start...].prefix(Self.networksPerRule).map(\.description).joined(
                    separator: ",")
                return """
                    pvesh create \(place)/firewall/rules --action ACCEPT --enable 1 \(options) \
                    \(sources)
                    """
            }
        }
    }
}

extension Endpoint {
    /// Proxmox's own page at the same address.
    fileprivate var ofProxmox: Endpoint {
        Endpoint(address: address, port: ProxmoxFirewall.proxmoxPort)
    }
}
