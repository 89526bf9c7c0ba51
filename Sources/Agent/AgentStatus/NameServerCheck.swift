package import ClusterState
package import ConfigurationFiles
package import Inventory
package import Problems
import Zones

/// Checks whether the NS records of our zones lead resolvers to servers that answer.
///
/// If the settings name no name servers, the zones name the hosts, with the address that Proxmox
/// has for each. A host whose name server listens on other addresses only is not found that way.
package enum NameServerCheck {
    /// The problem and its remedy if NS records are known to miss the name server; else `nil`.
    package static func problem(
        _ state: borrowing ReplicatedState, _ configuration: Configuration, on id: HostID
    ) -> Problem? {
        guard state.settings.zones.nameServers.isEmpty, !state.zones.zones.isEmpty,
            let places = places(configuration.nameserver),
            let host = state.hosts.first(where: { $0.id == id }), id.site == state.sites.home
        else { return nil }
        return problem(places, host.addresses, host: host.name)
    }

    /// Checks that NS records would reach `host`, as seen locally before any agent has reported it.
    package static func problem(
        _ configuration: Configuration, host: Host
    ) -> Problem? {
        guard configuration.zones.nameServers.isEmpty, configuration.cluster.role == .full,
            let places = places(configuration.nameserver)
        else { return nil }
        return problem(places, host.addresses, host: host.name)
    }

    /// The problem if none of the listen addresses (`places`) is among the host's `addresses`, to
    /// which the NS records lead.
    static func problem(
        _ places: [IPAddress], _ addresses: [IPAddress], host: String
    ) -> Problem? {
        guard !places.isEmpty, !addresses.isEmpty, Set(places).isDisjoint(with: addresses)
        else { return nil }
        return Problem(
            .nameServersUnreachable, .agent,
            """
            the NS records name \(host) at \(text(addresses)), but its name server listens at \
            \(text(places)) only
            """,
            remedies: [remedy(places.first)])
    }

    /// The addresses that the name server listens on and that others can reach. Empty if it listens
    /// on all addresses or on that of the host's name; `nil` if nobody else is to reach it.
    private static func places(_ nameserver: Configuration.Nameserver) -> [IPAddress]? {
        guard nameserver.isEnabled else { return nil }
        guard let listen = nameserver.listen, !listen.contains(where: \.isWildcard) else {
            return []
        }
        let reachable = listen.map(\.address).filter { AddressClass.rejection(of: $0) == nil }
        return reachable.isEmpty ? nil : reachable
    }

    private static func remedy(_ example: IPAddress?) -> Remedy {
        let address = example.map { "\($0)" } ?? "192.0.2.1"
        return """
            list the servers with the addresses where they answer, in dns.name_servers, such as \
            ns1 = [\"\(address)\"]
            """
    }

    private static func text(_ addresses: [IPAddress]) -> String {
        addresses.map { "\($0)" }.joined(separator: ", ")
    }
}
