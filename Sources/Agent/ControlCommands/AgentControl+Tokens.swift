import ClusterState
import Control
import ControlAnswers
import ControlServing
import Inventory
import StateStorage

/// What holders of Proxmox's API tokens may claim.
extension AgentControl {
    /// The user whose claim a request is about; `nil` for one of those that are made on hosts. A
    /// token has its own user's claims, and only somebody on a host can name another user.
    func owner(named user: String?) async throws(ControlError) -> String? {
        let caller = RemoteCaller.current?.user
        if let caller, let user, user != caller.name {
            throw .notPermitted(
                "the claims of \(user) are not those of \(caller.name)",
                remedy: "on a host, run pipamctl address release --user")
        }
        guard let owner = caller?.hasToken ?? false ? caller?.name : user else { return nil }
        try await requireAddressTable(for: "a claim that belongs to a user")
        return owner
    }

    /// Throws unless the caller may attach guests to the network, and stays within its ranges.
    func admitToken(
        to pool: ClaimPool, wanting range: AddressRange?, _ strategy: ClaimStrategy
    ) async throws(ControlError) {
        let network = await stateStore.read { $0.settings.networks.first { $0.pool == pool } }
        guard let network, !network.bridges.isEmpty else {
            throw .notPermitted(
                "no bridge is declared for \(pool), so no token may claim there",
                remedy: "set prefix and bridge in [network.NAME]")
        }
        let tag = network.vlan.map { "/\($0.number)" } ?? ""
        try RemoteCaller.current?.requireUse(
            ofOne: network.bridges.map { bridge in
                "/sdn/zones/\(network.zone ?? zoneOfVNet(bridge) ?? "localnetwork")/\(bridge)\(tag)"
            })
        var wanted = range
        if case .exactly(let address) = strategy { wanted = AddressRange(address) }
        guard let wanted, !network.ranges.isEmpty,
            !network.ranges.contains(where: {
                $0.contains(wanted.first) && $0.contains(wanted.last)
            })
        else { return }
        throw .addressConflict(
            "\(wanted) lies outside the ranges of \(pool)",
            remedy: "stay within \(network.ranges.map(\.description).joined(separator: " or "))",
            AddressConflict(.outsideRange))
    }
}
