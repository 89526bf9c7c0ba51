package import Inventory
import Zones

/// The addresses that a network change removes from guests' names while the names remain. Unlike
/// the loss of a whole name, this needs no approval.
package struct PartialLosses: Sendable {
    /// The addresses that each such name loses.
    package private(set) var addresses: [DomainName: Set<IPAddress>] = [:]
    /// The networks of the other IP version that keep these names, each with the domain that the
    /// lost addresses get; `nil` if they get none.
    package private(set) var unchangedPartners: [ClaimPool: DomainName?] = [:]

    /// Computes the losses by comparing each guest's records before and after the change.
    ///
    /// - Parameter state: before the change.
    package init(by change: NetworkChange, in state: ReplicatedState) {
        let settings = state.configuredSettings.applying(change).withAddedNetworksMerged
        let naming = settings.naming
        guard naming != state.settings.naming else { return }
        for id in SettingsReach(of: settings, in: state).guests {
            let before = state.zones.hostClaims(of: id)
            guard before.count > 1, let entry = state.guests[id], entry.goneAtSeconds == nil else {
                continue
            }
            let after = entry.publication(under: naming, state.rules).claims.filter(\.isHost)
            let lost = before.filter { name, address in
                let kept = after.filter { $0.name == name }
                return !kept.isEmpty && !kept.contains { $0.address?.address == address }
            }
            guard !lost.isEmpty else { continue }
            for (name, address) in lost { addresses[name, default: []].insert(address) }
            for pair in DualStack.all(of: entry, in: state)
            where pair.ipv4.domain == pair.ipv6.domain {
                recordChange(pair, losing: lost.map(\.address), under: naming, claims: after)
            }
        }
    }

    /// Adds one network of a dual-stack pair to `unchangedPartners` if the other one's address is
    /// lost.
    ///
    /// - Parameter claims: those of the guest after the change.
    private mutating func recordChange(
        _ pair: DualStack, losing lost: [IPAddress], under naming: NamingPolicy,
        claims: [Publication.Claim]
    ) {
        for (changed, other) in [
            (pair.ipv4.pool, pair.ipv6.pool), (pair.ipv6.pool, pair.ipv4.pool),
        ] {
            guard let address = lost.first(where: changed.subnet.contains) else { continue }
            let named = claims.compactMap(\.address).first { $0.address == address }
            let domain = named.flatMap { naming.mapping(for: $0)?.domain }
            // A name with only an A record works for everybody.
            guard domain != nil || address.isIPv4 else { continue }
            unchangedPartners.updateValue(domain, forKey: other)
        }
    }
}
