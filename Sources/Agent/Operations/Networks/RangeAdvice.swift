import ClusterState
import Control
import Imports
import Inventory
import Monitor
import Problems
import StateStorage

/// Says how to keep claims out of ranges: those that somebody has given in place of single
/// addresses, and the pools in a DHCP server's settings.
struct RangeAdvice {
    private let state: ReplicatedState
    private let file: LocalNetworkSettings

    init(_ state: ReplicatedState, file: LocalNetworkSettings) {
        self.state = state
        self.file = file
    }

    /// The error for `address add FIRST-LAST`, with the command that reserves the range instead.
    func refusal(of range: AddressRange, in domain: RoutingDomain?) -> ControlError {
        let remedy = holders(of: [range], in: domain).first.map { self.remedy($0.0, $0.1) }
        return .invalid(
            "\(range) is a range, and an entry has one address",
            remedy: "to reserve it, "
                + (remedy ?? "run pipamctl network add NAME PREFIX --reserved \(range)"))
    }

    /// One warning for each network that may still give out some of the ranges of an import.
    func warnings(about ranges: [AddressRange]) -> [String] {
        holders(of: ranges, in: nil).compactMap { known, ranges in
            let kept = known.network.dhcpRanges + known.network.reservedRanges
            let open = ranges.filter { !$0.lies(inOneOf: kept) }
            guard !open.isEmpty else { return nil }
            return "an import reserves no range\(commandHint(" (give a DHCP pool with --dhcp)")); "
                + "if pipam should not give out "
                + open.map(\.description).joined(separator: " and ") + ", \(remedy(known, open))"
        }
    }

    /// The warnings about an imported file's DHCP pools that are not recorded.
    func warnings(aboutPoolsOf list: HostList, besides recorded: Set<AddressRange>) -> [String] {
        let all = list.pools.prefix(PoolImport.limit).filter {
            $0.range.map(recorded.contains) != true
        }
        let rest = list.pools.count - PoolImport.limit
        return warnings(aboutPools: all.filter(\.isInUse), of: list)
            + all.filter { !$0.isInUse }.map {
                "line \($0.line): the DHCP pool \($0) is not imported, "
                    + "since no enabled server uses it"
            } + (rest > 0 ? ["\(rest) more DHCP pools are not imported"] : [])
    }

    private func warnings(aboutPools pools: [DHCPPool], of list: HostList) -> [String] {
        let groups = holders(of: pools.compactMap(\.range), in: nil)
        let placed = Set(groups.flatMap(\.1))
        var warnings = groups.compactMap { known, ranges -> String? in
            let open = ranges.filter { !$0.lies(inOneOf: known.network.dhcpRanges) }
            guard !open.isEmpty else { return nil }
            return "the DHCP pool \(open.map(\.description).joined(separator: " and ")) is not "
                + "imported; to keep claims out of it, \(remedy(known, open, as: .dhcp))"
        }
        let home = pools.contains { $0.range == nil } ? network(ofMostHostsIn: list) : nil
        let all = list.pools.prefix(PoolImport.limit).filter(\.isInUse)
        for pool in pools where pool.range.map(placed.contains) != true {
            guard let advice = advice(forUnplaced: pool, among: all, home: home) else { continue }
            warnings.append("line \(pool.line): the DHCP pool \(pool) is not imported; \(advice)")
        }
        return warnings
    }

    /// What to do about a pool whose network is not known for sure; `nil` if it is recorded.
    private func advice(
        forUnplaced pool: DHCPPool, among all: [DHCPPool], home: KnownNetwork?
    ) -> String? {
        if case .offsets(let offsets, let interface) = pool.extent {
            let networks = NetworkResolver(state, file: file)
            let named = networks.pool(named: interface.lowercased()).map { networks.configured($0) }
            if let known = named ?? (all.count == 1 || interface == "lan" ? home : nil),
                let range = known.network.prefix.range(at: offsets)
            {
                guard !range.lies(inOneOf: known.network.dhcpRanges) else { return nil }
                return "if that is \(range), \(remedy(known, [range], as: .dhcp))"
            }
        }
        let argument = pool.argument(among: all)
        return "to keep claims out of it, "
            + commandAdvice(
                onPage: "enter it as the DHCP pool of its network",
                "run pipamctl network set PREFIX --allow-unknown --dhcp \(argument)")
    }

    private func network(ofMostHostsIn list: HostList) -> KnownNetwork? {
        let addresses = list.hosts.flatMap(\.addresses).filter(\.isIPv4).prefix(PoolImport.limit)
        return holders(of: addresses.map { AddressRange($0) }, in: nil)
            .max { $0.1.count < $1.1.count }?.0
    }

    /// Groups the ranges by the network that contains them. Ranges in no network are left out.
    func holders(of ranges: [AddressRange], in domain: RoutingDomain?) -> [(
        KnownNetwork, [AddressRange]
    )] {
        let listed = ranges.isEmpty ? [] : NetworkResolver(state, file: file).listed
        let groups = Dictionary(
            grouping: Set(ranges).sorted { ($0.first, $0.last) < ($1.first, $1.last) }
        ) { range in
            let first = state.scoped(range.first, in: domain)
            return listed.filter {
                $0.network.contains(first) && $0.network.prefix.contains(range.last)
            }
            .authoritativeForPrefix.narrowest?.network.pool
        }
        return listed.compactMap { known in groups[known.network.pool].map { (known, $0) } }
    }

    /// How to add the ranges to a network's `reserved` or `dhcp`. The command repeats those that
    /// are there already, since its option replaces the list.
    private func remedy(
        _ known: KnownNetwork, _ ranges: [AddressRange], as field: NetworkField = .reserved
    ) -> String {
        guard known.origins[field] != .section else {
            return "add that to \(field.rawValue) in \(known.place(of: .section, path: file.path))"
        }
        let present = field == .dhcp ? known.network.dhcpRanges : known.network.reservedRanges
        let all = present + ranges.filter { !$0.lies(inOneOf: present) }
        let option = "--\(field.rawValue)"
        let list = all.map(\.description).joined(separator: ",")
        return commandAdvice(
            onPage: "add it to \(field == .dhcp ? "DHCP pool" : "Reserved") under Edit network",
            "run `\(known.setCommand) \(option) \(list)`")
    }
}

extension CIDR {
    /// The IPv4 addresses at these offsets in the network, short of its broadcast address.
    fileprivate func range(at offsets: ClosedRange<UInt32>) -> AddressRange? {
        let first = numbers.lowerBound + UInt128(offsets.lowerBound)
        guard network.isIPv4, first < numbers.upperBound else { return nil }
        let last = min(numbers.lowerBound + UInt128(offsets.upperBound), numbers.upperBound - 1)
        return AddressRange(
            first: .v4(IPv4Address(bits: UInt32(first))), last: .v4(IPv4Address(bits: UInt32(last)))
        )
    }
}

extension AddressRange {
    func lies(inOneOf others: [AddressRange]) -> Bool {
        others.contains { $0.contains(first) && $0.contains(last) }
    }
}
