import ClusterState
import Inventory

/// The domains in which the client of an update key, such as a DHCP server, should register names.
struct KeyDomains: Sendable {
    /// The domain for a client that accepts only one; `nil` if the key has no forward zone.
    let main: DomainName?
    /// The key's IPv4 networks that have another domain.
    let others: [(prefix: CIDR, domain: DomainName)]

    /// Prefers the domain of the key's networks, of those with a DHCP range above all, then the
    /// zone that was `given` first, then the cluster's main domain.
    init(_ key: UpdateKey, given: [String], _ state: ReplicatedState) {
        let mayWrite = { (domain: DomainName) in key.subtrees.contains(where: domain.isAtOrBelow) }
        let mapped = state.settings.naming.mappings.filter { mayWrite($0.domain) }
            .flatMap { mapping in mapping.networks.map { (prefix: $0, domain: mapping.domain) } }
            .filter { prefix, _ in
                key.networks.contains { $0.contains(prefix) || prefix.contains($0) }
            }
            .sorted { $0.prefix < $1.prefix }
        let pools = state.networks.configured().flatMap(\.network.dhcpRanges)
        let leased = mapped.filter { prefix, _ in pools.contains { prefix.contains($0.first) } }
        let ofNetworks = (leased.isEmpty ? mapped : leased).map(\.domain)
        let preferred = (given.map { DomainName($0) } + [state.mainDomain]).compactMap(\.self)
        let main =
            preferred.first(where: ofNetworks.contains)
            ?? (ofNetworks + preferred + key.subtrees).first(where: mayWrite)
        self.main = main
        others = mapped.filter { $0.domain != main && $0.prefix.network.isIPv4 }
    }
}
