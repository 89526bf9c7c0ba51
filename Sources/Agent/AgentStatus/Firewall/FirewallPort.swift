import ConfigurationFiles
import Inventory

/// A port of this host that other machines need.
struct FirewallPort {
    /// The kind of clients that need to reach the port.
    enum Clients {
        /// The network's resolver, which may be a guest.
        case resolvers
        /// Whoever may reach Proxmox's own page.
        case operators
        case members
        /// A server that may be anywhere, such as Prometheus.
        case others
    }

    let purpose: String
    let clients: Clients
    /// The addresses that the server listens on, all with the same port number.
    let endpoints: [Endpoint]

    var transports: [String] { clients == .resolvers ? ["udp", "tcp"] : ["tcp"] }

    /// The ports of all servers that are on, that of the members last.
    static func all(
        _ configuration: Configuration, _ parts: PartStatus.Values, own: [IPAddress]
    ) -> [Self] {
        let endpoints = { (texts: [String]?) in texts?.compactMap(Endpoint.init(listener:)) ?? [] }
        let dns = parts.nameserver?.endpoints ?? []
        let page = configuration.web.map {
            Endpoint(address: $0.listenAddress ?? .v6(IPv6Address(high: 0, low: 0)), port: $0.port)
        }
        let members =
            configuration.cluster.listen
            ?? own.map { Endpoint(address: $0, port: Configuration.Cluster.port) }
        let servers: [(String, Clients, [Endpoint])] = [
            ("DNS", .resolvers, endpoints(dns.filter { !$0.hasSuffix("TLS") })),
            ("DNS over TLS", .others, endpoints(dns.filter { $0.hasSuffix("TLS") })),
            ("the page", .operators, [page].compactMap(\.self)),
            ("the Smart Proxy", .others, endpoints(parts.smartProxy?.endpoints)),
            ("metrics", .others, endpoints(parts.metrics?.endpoints)),
            ("pipam's cluster", .members, members),
        ]
        return servers.flatMap { purpose, clients, endpoints in
            Dictionary(grouping: endpoints, by: \.port).sorted { $0.key < $1.key }.map {
                Self(purpose: purpose, clients: clients, endpoints: $0.value)
            }
        }
    }
}
