import ConfigurationFiles
import GuardedFiles
import Inventory

/// The facts about this host's network by which firewall rules are judged.
struct HostSurroundings {
    /// The addresses that the host's name resolves to.
    var addresses: [IPAddress]
    /// The host's routing table, longest prefix first.
    var routes: [KernelRoutes.Route]
    /// The name servers in /etc/resolv.conf.
    var resolvers: [IPAddress]
    /// The routers that this host uses.
    var routers: [IPAddress] = []

    static func current() -> Self {
        let lines = FileContent.text(at: "/etc/resolv.conf", maximumOctets: 1 << 16)
            .split(whereSeparator: \.isNewline).map { $0.split(whereSeparator: \.isWhitespace) }
        return Self(
            addresses: (try? LocalHost.managementAddresses()) ?? [], routes: KernelRoutes.all(),
            resolvers: lines.filter { $0.count > 1 && $0[0] == "nameserver" }
                .compactMap { IPAddress($0[1]) },
            routers: KernelRoutes.routers().filter(\.isUsable))
    }

    /// The network of this host that has the address, else the address alone.
    func network(of address: IPAddress) -> CIDR? {
        routes.first { $0.isAttached && $0.network.contains(address) }?.network
            ?? CIDR(address, prefixLength: address.bitWidth)
    }

    /// The interface through which the address is reached; empty if there is no route.
    func interface(to address: IPAddress) -> String {
        routes.first { $0.network.contains(address) }?.interface ?? ""
    }

    /// The endpoints that other machines can reach, with this host's own addresses for a wildcard.
    func reachable(_ endpoints: [Endpoint]) -> [Endpoint] {
        endpoints.flatMap { endpoint -> [Endpoint] in
            guard !endpoint.isWildcard else {
                return addresses.filter { endpoint.isIPv6 || $0.isIPv4 }
                    .map { Endpoint(address: $0, port: endpoint.port) }
            }
            return endpoint.address.isLoopback ? [] : [endpoint]
        }
    }
}
