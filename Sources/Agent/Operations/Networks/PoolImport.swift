import ClusterState
import Control
import Imports
import Inventory

/// Plans how `address import` records the pools in a DHCP server's settings.
struct PoolImport {
    /// The most pools of one file that are recorded or listed.
    static let limit = 1_000

    private(set) var changes: [NetworkChange] = []
    /// The pools that their networks have, once the changes are made.
    private(set) var recorded: Set<AddressRange> = []

    /// Leaves out a pool whose server is off or whose network is not known for sure, and one that
    /// `network set` would refuse, as when the settings file has the network's pools.
    init(_ pools: [DHCPPool], into state: ReplicatedState, file: LocalNetworkSettings) {
        let ranges = pools.prefix(Self.limit).filter(\.isInUse).compactMap(\.range)
        for (known, ranges) in RangeAdvice(state, file: file).holders(of: ranges, in: nil) {
            let new = ranges.filter { !$0.lies(inOneOf: known.network.dhcpRanges) }
            recorded.formUnion(ranges.filter { !new.contains($0) })
            guard !new.isEmpty, state.rules.importsPools else { continue }
            var request = NetworkRequest(network: "\(known.network.prefix)")
            request.routingDomain = "\(known.network.routingDomain)"
            // SDN's ranges count by themselves, and have to follow Proxmox.
            let own =
                (known.command?.network.dhcpRanges ?? [])
                + known.values(from: [.foreman]).dhcpRanges
            request.dhcp = (own.filter { !$0.lies(inOneOf: new) } + new).map(\.description)
            guard let change = try? NetworkEdit(request, in: state, file: file).change() else {
                continue
            }
            changes.append(change)
            recorded.formUnion(new)
        }
    }
}
