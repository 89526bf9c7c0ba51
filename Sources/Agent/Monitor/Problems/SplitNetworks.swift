import ClusterState
import Inventory
import Problems
import Zones

/// Notices about networks whose IPv4 and IPv6 prefixes a command has left in different domains.
struct SplitNetworks {
    let state: ReplicatedState
    let file: LocalNetworkSettings

    var notices: [Problem] {
        guard state.configuredSettings.addedNetworks.contains(where: { $0.names != .unspecified })
        else { return [] }
        var guests: [DualStack: [GuestID]] = [:]
        for entry in state.unusualGuests
        where entry.goneAtSeconds == nil && hasNameWithoutIPv4(entry.guest.id) {
            for pair in DualStack.all(of: entry, in: state)
            where pair.ipv4.domain != pair.ipv6.domain {
                guests[pair, default: []].append(entry.guest.id)
            }
        }
        let pairs = guests.keys.filter { isFromCommand($0.ipv4) || isFromCommand($0.ipv6) }
            .sorted { ($0.ipv4.pool, $0.ipv6.pool) < ($1.ipv4.pool, $1.ipv6.pool) }
        return state.mutes.bounded(
            pairs, .networkSplit, { notice(about: $0, guests[$0, default: []].sorted()) },
            item: { "\($0.ipv4.pool) \($0.ipv6.pool)" })
    }

    private func hasNameWithoutIPv4(_ id: GuestID) -> Bool {
        let claims = state.zones.hostClaims(of: id)
        let withIPv4 = claims.filter { $0.address.isIPv4 }.map(\.name)
        return claims.contains { !withIPv4.contains($0.name) }
    }

    /// Whether a command set this prefix's domain. Different domains in the settings file count as
    /// intended, since whoever writes the two mappings sees both.
    private func isFromCommand(_ side: DualStack.Side) -> Bool {
        state.networks.configured(overlapping: side.pool).contains {
            $0.command?.names == .inDomain(side.domain)
        }
    }

    private func notice(about pair: DualStack, _ guests: [GuestID]) -> Problem {
        let networks = NetworkResolver(state, file: file)
        let move = { (side: DualStack.Side, target: DualStack.Side) in
            Remedy.moveNames(to: target.domain, by: networks.setCommand(for: side.pool))
        }
        let moves = [move(pair.ipv6, pair.ipv4), move(pair.ipv4, pair.ipv6)]
        return .networkSplit(
            count: guests.count, labels: state.label(of: guests),
            networks: "\(pair.ipv4.pool) and \(pair.ipv6.pool)",
            domains: (pair.ipv4.domain, pair.ipv6.domain),
            remedies: isFromCommand(pair.ipv4) ? moves : moves.reversed())
    }
}
