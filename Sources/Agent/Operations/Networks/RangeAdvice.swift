import ClusterState
import Control
import Inventory
import Problems

/// Says how to reserve ranges, which somebody has given in place of single addresses.
struct RangeAdvice {
    private let state: ReplicatedState
    private let file: NetworkFile

    init(_ state: ReplicatedState, file: NetworkFile) {
        self.state = state
        self.file = file
    }

    /// The error for `address add FIRST-LAST`, with the command that reserves the range instead.
    func refusal(of range: AddressRange, in domain: RoutingDomain?) -> ControlError {
        let remedy = holders(of: [range], in: domain).first.map(remedy)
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

    /// Groups the ranges by the network that contains them. Ranges in no network are left out.
    private func holders(of ranges: [AddressRange], in domain: RoutingDomain?) -> [(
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
            .deciding.narrowest?.network.pool
        }
        return listed.compactMap { known in groups[known.network.pool].map { (known, $0) } }
    }

    /// How to reserve the ranges. The command repeats those that are already reserved, since
    /// `--reserved` replaces the list.
    private func remedy(_ known: KnownNetwork, _ ranges: [AddressRange]) -> String {
        guard known.origins[.reserved] != .section else {
            return "add that to reserved in \(known.place(of: .section, path: file.path))"
        }
        let present = known.network.reservedRanges
        let all = present + ranges.filter { !$0.lies(inOneOf: present) }
        let list = all.map(\.description).joined(separator: ",")
        return commandAdvice(
            onPage: "add it to Reserved under Edit network",
            "run `\(known.setCommand) --reserved \(list)`")
    }
}

extension AddressRange {
    fileprivate func lies(inOneOf others: [AddressRange]) -> Bool {
        others.contains { $0.contains(first) && $0.contains(last) }
    }
}
