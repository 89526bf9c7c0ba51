import ClusterState
import Control
import ControlServing
import Inventory
import Monitor
import StateStorage

/// What holders of Proxmox's API tokens may claim.
extension ClaimOperations {
    /// Whether the caller may see guests, devices and other users' claims.
    var mayRead: Bool { RemoteCaller.current?.user.right != .nothing }

    /// The user whose claim a request is about; `nil` for one of those that are made on hosts. A
    /// token has its own user's claims, and only somebody on a host can name another user.
    func owner(named user: String?) throws(ControlError) -> String? {
        let caller = RemoteCaller.current?.user
        if let caller, let user, user != caller.name {
            throw .notPermitted(
                "\(caller.name) may not change the claims of \(user)",
                remedy: "as root on a host, run pipamctl address release NETWORK --key KEY "
                    + "--user \(user)")
        }
        return caller?.hasToken ?? false ? caller?.name : user
    }

    /// Throws for a token that may not attach guests to the network.
    func admitToken(to pool: ClaimPool) async throws(ControlError) {
        guard RemoteCaller.current?.user.hasToken ?? false else { return }
        let site = store.site
        let (known, isFirst) = await store.read { state in
            let networks = state.networks.at(site)
            return (networks.local(networks.configured(pool)), site == state.sites.first)
        }
        let network = known.network
        guard !network.bridges.isEmpty else {
            throw .notPermitted(
                "no bridge is declared for \(pool), so no token may claim there",
                remedy: "as root on a host, run \(known.setCommand) --bridge "
                    + (isFirst ? SiteID.lone : site).qualifying("BRIDGE"))
        }
        let tags = await store.read { state in
            network.bridges.map { state.networks.at(site).tag(for: network.vlan, on: $0) }
        }
        // Only a declared VLAN counts: a tenant could show the network in one of its own.
        let declared = network.vlan.map { "/\($0.number)" } ?? ""
        try RemoteCaller.current?.requireUse(
            ofOne: zip(network.bridges, tags).flatMap { bridge, tag in
                let zone = network.zone ?? self.network.zoneOfVNet(bridge) ?? "localnetwork"
                let path = "/sdn/zones/\(zone)/\(bridge)"
                return (tag == network.vlan ? [] : [path]) + [path + declared]
            })
    }

    /// Throws if a token asks for something outside the network's ranges that its key has not had.
    func requireRanges(of request: ClaimRequest) async throws(ControlError) {
        guard RemoteCaller.current?.user.hasToken ?? false else { return }
        let pool = request.pool
        let (ranges, wanted) = await store.read { state in
            let ranges = state.networks.configured(pool).network.ranges
            guard case .exactly(let address) = request.strategy else {
                return (ranges, request.range)
            }
            let last =
                state.claim(of: request.key, in: pool)
                ?? state.endedClaim(of: request.key, in: pool)
            // The cluster refuses it, and names the holder.
            let isTaken = [.held, .inUse].contains(
                state.refusal(of: address, for: request)?.reason)
            return (ranges, last?.address == address || isTaken ? nil : AddressRange(address))
        }
        guard let wanted, !ranges.isEmpty,
            !ranges.contains(where: { $0.contains(wanted.first) && $0.contains(wanted.last) })
        else { return }
        throw .addressConflict(
            "\(wanted) is outside the ranges of \(pool)",
            remedy: "stay within \(ranges.map(\.description).joined(separator: " or "))",
            AddressConflict(.outsideRange))
    }
}
