import ConfigurationFiles
package import Inventory
import Problems

/// Checks whether the firewall lets the operator's DNS resolvers reach the name server.
extension FirewallCheck {
    /// How many of the admitted networks a message names.
    private static let namedNetworks = 4

    /// The commands that let a resolver ask this host; empty if it is not shut out.
    package static func commands(
        admitting resolver: IPAddress, node: String, parts: PartStatus.Values
    ) -> [String] {
        let endpoints = (parts.nameserver?.endpoints ?? []).filter { !$0.hasSuffix("TLS") }
            .compactMap(Endpoint.init(listener:))
        guard let check = current(node: node, guests: [], peers: [], watched: []),
            let source = CIDR(resolver, prefixLength: resolver.bitWidth)
        else { return [] }
        return ["udp", "tcp"].flatMap { transport -> [String] in
            guard check.admits(resolver, endpoints, transport) == false,
                let (port, verdict) = check.verdicts(on: resolver, endpoints, transport).first
            else { return [] }
            return check.commands(
                "--type in --proto \(transport) --dport \(port) --source", [source],
                isForHost: verdict.stoppedByHost.contains(resolver.number)
            ).map(\.description)
        }
    }

    /// The watched resolvers that the firewall blocks. If none are watched: `likelyResolvers`, but
    /// only if all of them are blocked. `nil` if there is no resolver to check.
    func missedResolvers(_ endpoints: [Endpoint], _ transport: String) -> [IPAddress]? {
        let known = (watched.isEmpty ? likelyResolvers : watched).filter {
            admits($0, endpoints, transport) != nil
        }
        guard !known.isEmpty else { return nil }
        let missed = known.filter { admits($0, endpoints, transport) == false }
        return watched.isEmpty && missed != known ? [] : Set(missed).sorted()
    }

    /// Names the allowed sources and the blocked resolvers for a message: "to A, but not to B".
    func resolverDetail(_ endpoints: [Endpoint], _ transport: String) -> String? {
        guard let missed = missedResolvers(endpoints, transport) else { return nil }
        let names = missed.map { address in
            let guess = host.routers.contains(address) ? "the router" : "this host's resolver"
            return "\(watched.isEmpty ? guess : "the watched resolver") \(address)"
        }
        return "to \(admitted(endpoints, transport)), but not to \(names.joined(separator: " or "))"
    }

    /// The host's routers and name servers that have a private address or one in the host's subnet.
    private var likelyResolvers: [IPAddress] {
        let networks = host.addresses.compactMap(host.network)
        return (host.routers + host.resolvers).filter { address in
            AddressClass.isPrivate(address) || networks.contains { $0.contains(address) }
        }
    }

    /// Whether the firewall may let the resolver reach one of the endpoints. `nil` if the name
    /// server has no address of the resolver's family.
    private func admits(_ resolver: IPAddress, _ endpoints: [Endpoint], _ transport: String)
        -> Bool?
    {
        // The host's own packets pass the firewall.
        guard !host.addresses.contains(resolver), LocalHost.lacks(resolver) else { return true }
        let all = verdicts(on: resolver, endpoints, transport)
        return all.isEmpty ? nil : all.contains { $1.possible.contains(resolver.number) }
    }

    private func verdicts(on resolver: IPAddress, _ endpoints: [Endpoint], _ transport: String)
        -> [(port: UInt16, ProxmoxFirewall.Verdict)]
    {
        let interface = host.interface(to: resolver)
        let isAnywhere = endpoints.contains(where: \.isWildcard)
        return host.reachable(endpoints).filter { $0.address.family == resolver.family }.map {
            ($0.port, verdict(transport, $0, on: interface, isAnywhere: isAnywhere))
        }
    }

    /// The source networks that the firewall allows to reach the endpoints, as a list for a
    /// message.
    private func admitted(_ endpoints: [Endpoint], _ transport: String) -> String {
        var names: [String] = []
        for endpoint in host.reachable(endpoints) {
            let family = endpoint.address.family
            for interface in interfaces {
                let sources = verdict(transport, endpoint, on: interface).admitted
                for network in sources.networks(family: family).prefix(Self.namedNetworks + 1) {
                    let name =
                        network.prefixLength == family.bitWidth
                        ? "\(network.network)" : "\(network)"
                    let placed = interface.isEmpty ? name : "\(name) on \(interface)"
                    if !names.contains(name), !names.contains(placed) { names.append(placed) }
                }
            }
        }
        guard !names.isEmpty else { return "others" }
        return names.prefix(Self.namedNetworks).joined(separator: ", ")
            + (names.count > Self.namedNetworks ? " and more" : "")
    }
}
