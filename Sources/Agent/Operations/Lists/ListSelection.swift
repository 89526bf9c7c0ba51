import ClusterState
import Control
import Inventory
import Monitor
import Zones

/// Decides which guests, addresses and records a `ListFilter` selects in one state. It is a
/// class, since closures would copy the state for each row.
final class ListSelection {
    private let filter: ListFilter
    private let state: ReplicatedState
    private let conflicts: AddressConflicts
    /// The filter's network.
    private let pool: ClaimPool?
    /// The networks in the filter's VLAN, for addresses that are no guest's.
    private let vlanNetworks: PrefixIndex<Network>
    /// The addresses of the filter's host.
    private let hostAddresses: Set<IPAddress>

    /// Prepares a filter for matching.
    /// - Parameter pool: the network that the filter names.
    init(_ filter: ListFilter, pool: ClaimPool?, among conflicts: AddressConflicts) {
        let state = conflicts.state
        self.conflicts = conflicts
        self.filter = filter
        self.pool = pool
        self.state = state
        let known = filter.vlan == nil ? [] : state.networks.all()
        let inVLAN = known.filter { known in
            ([known.network.vlan] + known.ports.map(\.vlan)).contains {
                $0.map { Int($0.number) } == filter.vlan
            }
        }
        vlanNetworks = PrefixIndex(inVLAN.map(\.network))
        let linked = state.links.filter { filter.selects($0.key) }.values
            .flatMap(\.links).flatMap(\.addresses).map(\.address)
        hostAddresses = Set(
            state.hosts.filter { filter.selects($0.id) }.flatMap(\.addresses) + linked)
    }

    func admits(_ entry: GuestEntry) -> Bool {
        filter.isEmpty
            || admits(entry, on: entry.guest.interfaces) && admits(Array(entry.usedAddresses))
    }

    /// Whether an address or a record is selected.
    ///
    /// - Parameter addresses: those that it stands for, as guests have them or as they are
    ///   published.
    /// - Parameter guests: those that it belongs to.
    func admits(_ addresses: [ScopedAddress], of guests: [GuestEntry]) -> Bool {
        func isMeant(_ found: ScopedAddress) -> Bool {
            addresses.contains {
                $0 == found || $0.address == state.publishedAddress(for: found).address
            }
        }
        let hasGuest = guests.contains { entry in
            let interfaces = entry.guest.interfaces.filter { interface in
                interface.addresses.contains {
                    isMeant(ScopedAddress($0.address.address, in: interface.routingDomain))
                }
            }
            return admits(entry, on: interfaces) && admits(entry.usedAddresses.filter(isMeant))
        }
        guard !hasGuest else { return true }
        guard filter.tag == nil, filter.pool == nil, filter.state?.isOfGuests != true,
            !filter.namesHosts || addresses.contains(where: { hostAddresses.contains($0.address) })
        else { return false }
        let isInVLAN =
            guests.isEmpty && addresses.contains { !vlanNetworks.containing($0).isEmpty }
        return (filter.vlan == nil || isInVLAN) && admits(addresses)
    }

    private func admits(_ entry: GuestEntry, on interfaces: [GuestInterface]) -> Bool {
        let guest = entry.guest
        let tags = (guest.tags + guest.settings.tags).map(\.asciiLowercased)
        let pools = GuestFilter(onlyPools: filter.pool.map { [$0] } ?? [])
        let vlans = interfaces.map { $0.vlan.map { Int($0.number) } }
        guard !filter.namesHosts || filter.selects(guest.host),
            filter.tag.map({ tags.contains($0.asciiLowercased) }) ?? true,
            pools.objection(to: guest) == nil, filter.vlan == nil || vlans.contains(filter.vlan)
        else { return false }
        switch filter.state {
        case nil, .held, .confirmed, .conflict: return true
        case .hidden: return entry.hiding != nil
        case .destroyed: return entry.goneAtSeconds != nil && !entry.isMissing
        case .missing: return entry.isMissing
        case .running, .stopped, .paused, .unknown:
            return entry.goneAtSeconds == nil && guest.runState.rawValue == filter.state?.rawValue
        }
    }

    /// Whether one of the addresses matches the filter's network and its claim or conflict state.
    private func admits(_ addresses: some Collection<ScopedAddress>) -> Bool {
        let inside = addresses.filter { address in
            guard let pool else { return true }
            // A prefix means its addresses in every routing domain.
            let isNamed = filter.network.flatMap { CIDR($0) } == nil
            return [address, state.publishedAddress(for: address)].contains {
                pool.subnet.contains($0.address)
            }
                && (!isNamed || address.routingDomain == pool.routingDomain)
        }
        switch filter.state {
        case .conflict:
            return inside.contains { conflicts.includes(conflicts.table.entry(of: $0)) }
        case .held, .confirmed:
            let claims = inside.compactMap { state.claim(on: $0) }
            return claims.contains { ($0.expiresAtSeconds == nil) == (filter.state == .confirmed) }
        case nil, .running, .stopped, .paused, .unknown, .destroyed, .hidden, .missing:
            return pool == nil || !inside.isEmpty
        }
    }
}

extension ListFilter.State {
    fileprivate var isOfGuests: Bool { ![.held, .confirmed, .conflict].contains(self) }
}

extension ListSelection {
    /// The records that are selected.
    func select(_ records: [RecordItem]) -> [RecordItem] {
        guard !filter.isEmpty else { return records }
        let aliases = AliasIndex(state)
        return records.filter { record in
            guard let name = DomainName(record.name) else { return false }
            let address =
                ["A", "AAAA"].contains(record.type)
                ? IPAddress(record.data)
                : record.type == "PTR" ? IPAddress(reverseName: name) : nil
            let target = record.type == "CNAME" ? aliases.end(of: name) : name
            var ids =
                address != nil || record.type == "CNAME" ? state.zones.guests(claiming: target) : []
            let vmid = record.guest.map { VMID($0, key: record.site) }
            if let entry = vmid.flatMap(state.guest(numbered:)) {
                ids.insert(entry.guest.id)
            }
            var guests = ids.filter(state.hasName).compactMap { state.guests[$0] }
            guard let address else {
                let own = guests.flatMap(\.usedAddresses).filter { !$0.address.isLinkLocal }
                return admits(own, of: guests)
            }
            // Several guests answer for a service, each with its own addresses.
            guests.removeAll { !$0.addressStamps.keys.contains { $0.address == address } }
            return admits([ScopedAddress(address)], of: guests)
        }
    }
}

extension ListFilter {
    fileprivate var namesHosts: Bool { host != nil || site != nil }

    /// Whether the filter names this host or its site, and no other.
    fileprivate func selects(_ id: HostID) -> Bool {
        let wanted = host.map { HostID($0, usual: id.site) } ?? id
        return namesHosts && wanted.site == id.site
            && wanted.name.asciiLowercased == id.name.asciiLowercased
            && (site?.asciiLowercased ?? id.site.name) == id.site.name
    }
}
