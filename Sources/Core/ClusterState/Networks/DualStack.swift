package import Inventory
import Zones

/// An IPv4 network and an IPv6 prefix that one interface of a guest is in. Each has a domain of its
/// own, and only if that is the same does one name lead to both addresses.
package struct DualStack: Hashable, Sendable {
    /// One of the two networks.
    package struct Side: Hashable, Sendable {
        package let pool: ClaimPool
        package let domain: DomainName
    }

    package let ipv4: Side
    package let ipv6: Side

    /// A guest's pairs of networks. Omits IPv6 prefixes without a domain, which use IPv4's.
    package static func all(of entry: GuestEntry, in state: ReplicatedState) -> Set<DualStack> {
        let naming = state.settings.naming
        let accepted = entry.verdicts(under: naming).filter(\.isAccepted)
        let byInterface = Dictionary(grouping: accepted) { [$0.interface, $0.found.device] }
        var all: Set<DualStack> = []
        for verdicts in byInterface.values {
            let sides = verdicts.compactMap { verdict -> Side? in
                guard let domain = naming.mapping(for: verdict.address)?.domain,
                    let network = state.network(ofFirst: [verdict], in: entry.guest)
                else { return nil }
                return Side(pool: network.pool, domain: domain)
            }
            let ipv4 = sides.filter { $0.pool.space.family == .ipv4 }
            for ipv6 in sides where ipv6.pool.space.family == .ipv6 {
                guard let partner = ipv4.first(where: { $0.domain == ipv6.domain }) ?? ipv4.first
                else { continue }
                all.insert(DualStack(ipv4: partner, ipv6: ipv6))
            }
        }
        return all
    }
}
