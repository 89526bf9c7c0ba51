package import ConfigurationFiles
package import Inventory
package import Problems

/// Finds the ports of this host that Proxmox's firewall blocks, and words the commands that open
/// them. pipam writes no rule itself.
package struct FirewallCheck {
    /// A port that others need.
    private struct Port {
        let purpose: String
        let transports: [String]
        let endpoints: [Endpoint]
        /// The other members are its clients.
        var isForMembers = false
    }

    /// A rule that is missing.
    private struct Gap {
        let name: String
        let commands: [String]
    }

    /// More would not fit into a rule.
    private static let networkLimit = 8

    private let firewall: ProxmoxFirewall
    private let node: String
    private let configuration: Configuration
    private let peers: [[Endpoint]]
    private let ownAddresses = (try? LocalHost.managementAddresses()) ?? []
    private let attached = KernelRoutes.attachedNetworks()

    /// The problem, if there is one.
    ///
    /// - `configuration`: the one that the agent was started with.
    /// - `clients`: the networks of the guests.
    /// - `peers`: the addresses of each other member.
    package static func problem(
        node: String, configuration: Configuration, parts: PartStatus.Values, clients: [CIDR],
        peers: [[Endpoint]]
    ) -> Problem? {
        guard let firewall = ProxmoxFirewall.current() else { return nil }
        let check = Self(firewall: firewall, node: node, configuration: configuration, peers: peers)
        var gaps = check.ports(parts).compactMap { check.gap(at: $0, clients: clients) }
        // A lone host does not need the members' port, but may as well open it with the others.
        if !peers.isEmpty || !gaps.isEmpty || ProxmoxFileSystem.hosts()?.count ?? 0 > 1 {
            gaps += [check.gap(at: check.memberPort, clients: []), check.outboundGap].compactMap(
                \.self)
        }
        guard !gaps.isEmpty else { return nil }
        return Problem(
            .firewallBlocks, .agent,
            "Proxmox's firewall is on, and blocks " + gaps.map(\.name).joined(separator: ", "),
            remedy: "run " + gaps.flatMap(\.commands).joined(separator: " && "))
    }

    // MARK: Ports

    private func ports(_ parts: PartStatus.Values) -> [Port] {
        let endpoints = { (texts: [String]) in
            texts.compactMap { text in
                let place = text.split(separator: "/").last?.prefix { $0 != " " }
                return place.flatMap { Endpoint(String($0), defaultPort: 0) }
            }
        }
        let dns = parts.nameserver?.endpoints ?? []
        let page = configuration.web.map { web in
            (web.address.map { [$0] } ?? ownAddresses).map { Endpoint(address: $0, port: web.port) }
        }
        let services: [(String, [String], [Endpoint])] = [
            ("DNS", ["udp", "tcp"], endpoints(dns.filter { !$0.hasSuffix("TLS") })),
            ("DNS over TLS", ["tcp"], endpoints(dns.filter { $0.hasSuffix("TLS") })),
            ("the page", ["tcp"], page ?? []),
            ("the Smart Proxy", ["tcp"], endpoints(parts.smartProxy?.endpoints ?? [])),
            ("metrics", ["tcp"], endpoints(parts.metrics?.endpoints ?? [])),
        ]
        return services.flatMap { purpose, transports, endpoints in
            Dictionary(grouping: endpoints, by: \.port).sorted { $0.key < $1.key }.map {
                Port(purpose: purpose, transports: transports, endpoints: $0.value)
            }
        }
    }

    private var memberPort: Port {
        let endpoints =
            configuration.cluster.listen
            ?? ownAddresses.map { Endpoint(address: $0, port: Configuration.Cluster.port) }
        return Port(
            purpose: "pipam's cluster", transports: ["tcp"], endpoints: endpoints,
            isForMembers: true)
    }

    /// Those that other machines can reach, with this host's own addresses for a wildcard.
    private func reachable(_ endpoints: [Endpoint]) -> [Endpoint] {
        endpoints.flatMap { endpoint -> [Endpoint] in
            guard !endpoint.isWildcard else {
                return ownAddresses.filter { endpoint.isIPv6 || $0.bitWidth == 32 }
                    .map { Endpoint(address: $0, port: endpoint.port) }
            }
            let isLoopback =
                endpoint.isIPv6 ? "\(endpoint.address)" == "::1" : endpoint.address.octets[0] == 127
            return isLoopback ? [] : [endpoint]
        }
    }

    // MARK: Missing rules

    private func gap(at port: Port, clients: [CIDR]) -> Gap? {
        let endpoints = reachable(port.endpoints)
        guard let number = endpoints.first?.port else { return nil }
        let isAnywhere = port.endpoints.contains(where: \.isWildcard)
        let senders: [[IPAddress?]] =
            port.isForMembers && !peers.isEmpty ? peers.map { $0.map(\.address) } : [[nil]]
        let others = port.isForMembers ? peers.joined().map(\.address) : []
        let networks = (endpoints.map(\.address) + others).compactMap(network) + clients
        var gap = (transports: [String](), commands: [String]())
        for transport in port.transports {
            let obstacles = senders.compactMap { sources in
                let packets = sources.flatMap { source in
                    endpoints.filter { source == nil || source?.bitWidth == $0.address.bitWidth }
                        .map {
                            ProxmoxFirewall.Packet(
                                transport: transport, port: $0.port, isIPv6: $0.isIPv6,
                                source: source,
                                destination: isAnywhere ? nil : $0.address)
                        }
                }
                return obstacle(toAll: packets)
            }
            guard !obstacles.isEmpty else { continue }
            gap.transports.append(transport)
            gap.commands += commands(
                "--type in --proto \(transport) --dport \(number) --source",
                networks.filter { network in
                    endpoints.contains { $0.address.bitWidth == network.network.bitWidth }
                }, obstacles)
        }
        guard !gap.commands.isEmpty else { return nil }
        let names = gap.transports.map { "\(number)/\($0)" }.joined(separator: " and ")
        return Gap(name: "\(names) (\(port.purpose))", commands: gap.commands)
    }

    private var outboundGap: Gap? {
        let obstacles = peers.compactMap { peer in
            obstacle(
                toAll: reachable(peer).map {
                    .init(
                        isInbound: false, transport: "tcp", port: $0.port, isIPv6: $0.isIPv6,
                        destination: $0.address)
                })
        }
        guard !obstacles.isEmpty else { return nil }
        let ports = Set(peers.joined().map(\.port)).sorted().map { "\($0)" }.joined(separator: ",")
        return Gap(
            name: "connections to the other members at \(ports)/tcp",
            commands: commands(
                "--type out --proto tcp --dport \(ports) --dest",
                peers.joined().compactMap { network(of: $0.address) }, obstacles))
    }

    /// `nil` if one of the packets passes, or there is none.
    private func obstacle(toAll packets: [ProxmoxFirewall.Packet]) -> ProxmoxFirewall.Obstacle? {
        let obstacles = packets.map(firewall.obstacle)
        return obstacles.contains(nil) ? nil : obstacles.first ?? nil
    }

    /// The network of this host that has the address, else the address alone.
    private func network(of address: IPAddress) -> CIDR? {
        attached.filter { $0.contains(address) }.max { $0.prefixLength < $1.prefixLength }
            ?? CIDR(address, prefixLength: address.bitWidth)
    }

    /// A new rule comes first in its file, and has addresses of one family.
    ///
    /// - `options`: they end with the one that takes the networks.
    private func commands(
        _ options: String, _ networks: [CIDR], _ obstacles: [ProxmoxFirewall.Obstacle]
    ) -> [String] {
        let place = obstacles.contains(.host) ? "/nodes/\(node)" : "/cluster"
        var seen: Set<CIDR> = []
        let distinct = networks.filter { seen.insert($0).inserted }
        return [32, 128].compactMap { width in
            let list = distinct.filter { $0.network.bitWidth == width }.prefix(Self.networkLimit)
            guard !list.isEmpty else { return nil }
            return "pvesh create \(place)/firewall/rules --action ACCEPT --enable 1 \(options) "
                + list.map(\.description).joined(separator: ",")
        }
    }
}
