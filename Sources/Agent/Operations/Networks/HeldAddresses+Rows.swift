import AddressAllocation
import ClusterState
import Control
import Inventory
import Planning
import ProviderCatalog
import ProviderDescriptors

extension HeldAddresses {
    /// The row with those who hold its address at IPAM servers. They come after pipam's own uses,
    /// and a range is shown only where nothing else is.
    func adding(to row: AddressRow, in state: ReplicatedState) -> AddressRow {
        guard hasServers, let number = IPAddress(row.address),
            let domain = RoutingDomain(row.routingDomain)
        else { return row }
        let address = ScopedAddress(number, in: domain)
        var row = row
        for (server, holding) in holdings(of: address) {
            // The copy may be older than the row's mark.
            guard !state.allocations(of: address).contains(where: { $0.server == server }) else {
                continue
            }
            let product = ProviderCatalog.kind(of: server)?.product ?? server
            var use = AddressHolder(
                .ipam, name: holding.holder,
                evidence: holding.isSingle ? "an address in \(product)" : "a range in \(product)")
            use.provider = server
            let uses = [row.holder].compactMap(\.self) + row.others
            if uses.allSatisfy({ $0.kind == .dhcp || $0.kind == .reserved }) {
                if row.last == nil { row.others = uses }
                row.holder = row.last == nil ? use : row.holder ?? use
            } else if holding.isSingle, row.others.count < AddressRow.maximumOthers {
                row.others.append(use)
            }
        }
        return row
    }
}
