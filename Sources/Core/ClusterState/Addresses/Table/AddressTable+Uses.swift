import Inventory
import Records
import Zones

extension AddressTable {
    /// Every use of an address, in the order of their kinds.
    func uses(of address: ScopedAddress) -> [AddressUse] {
        let declared =
            state.configuredNetworks.index.containing(address)
            + state.sdn.networkIndex.containing(address)
        var all: [AddressUse] = []
        for kind in Self.kinds { all += uses(kind, of: address, declared) }
        return all
    }

    private static let kinds = UseKind.allCases

    /// The uses of one kind at an address.
    ///
    /// - Parameter declared: the declared networks and the subnets of SDN that have the address.
    private func uses(
        _ kind: UseKind, of address: ScopedAddress, _ declared: [Network]
    ) -> [AddressUse] {
        switch kind {
        case .host: state.hostAddresses[address].map { [AddressUse(kind, .host($0))] } ?? []
        case .guest: guestUses(kind, of: address, in: state.guestAddresses.existing)
        case .missingGuest: guestUses(kind, of: address, in: state.guestAddresses.missing)
        case .nextAddress:
            state.guestAddresses.atNextStart[address].compactMap {
                useAtNextStart(of: address, by: $0)
            }
        case .destroyedGuest: guestUses(kind, of: address, in: state.guestAddresses.destroyed)
        case .reservation:
            state.claimStore.reservations.at(address).map {
                AddressUse(kind, .reservation($0), sinceSeconds: $0.sinceSeconds)
            }
        case .claim: claimUses(kind, state.claimStore.active.claim(on: address))
        case .entry:
            state.manualEntry(at: address).map {
                [AddressUse(kind, .entry($0), sinceSeconds: $0.sinceSeconds)]
            } ?? []
        case .endedClaim: claimUses(kind, state.claimStore.ended.claim(on: address))
        case .gateway:
            gatewayEvidence(of: address, declared).map { [AddressUse(kind, .gateway($0))] } ?? []
        case .sdnEntry: sdnEntries(of: address).map { AddressUse(kind, .sdnEntry($0)) }
        case .record: records(naming: address)
        case .keyRecord: keyRecords(naming: address)
        case .nameServer: isNameServer(address, declared) ? [AddressUse(kind, .nameServer)] : []
        case .furtherHostAddress:
            state.otherHostAddresses[address].map { [AddressUse(kind, .otherHostLink($0))] } ?? []
        case .device: deviceUses(of: address)
        case .behindGuest: usesBehindGuests(of: address)
        case .range:
            declared.flatMap(rangeUses).filter { $0.range.contains(address.address) }.map(\.use)
        }
    }

    private func claimUses(_ kind: UseKind, _ claim: Claim?) -> [AddressUse] {
        claim.map { [AddressUse(kind, .claim($0), sinceSeconds: $0.grantedAtSeconds)] } ?? []
    }

    private func useAtNextStart(of address: ScopedAddress, by id: GuestID) -> AddressUse? {
        guard let guest = state.guests[id]?.guest,
            let nic = guest.interfaces.first(where: { $0.nextAddresses.contains(address.address) })
        else { return nil }
        let origin: GuestAddress.Origin = guest.kind == .qemu ? .cloudInit : .configured
        return AddressUse(
            .nextAddress, .guest(id, interface: nic.key, mac: nic.mac, origin: origin))
    }

    private func guestUses(
        _ kind: UseKind, of address: ScopedAddress, in index: AddressIndex<GuestID>
    ) -> [AddressUse] {
        index[address].compactMap { guestUse(kind, of: address, by: $0) }
    }

    func guestUse(_ kind: UseKind, of address: ScopedAddress, by id: GuestID) -> AddressUse? {
        guard let entry = state.guests[id] else { return nil }
        for interface in entry.guest.interfaces
        where interface.routingDomain == address.routingDomain {
            let found = interface.addresses.lazy.filter { $0.address.address == address.address }
            guard let origin = found.map(\.origin).max() else { continue }
            return AddressUse(
                kind, .guest(id, interface: interface.key, mac: interface.mac, origin: origin),
                sinceSeconds: entry.addressStamps[state.publishedAddress(for: address)]?.seconds)
        }
        return nil
    }

    /// The static and Foreman-provisioned records for an address, forward records before PTR.
    private func records(naming address: ScopedAddress) -> [AddressUse] {
        let statics = state.zones.statics.addresses[address].map { key in
            (key, false, state.staticIndex.notes[StaticKey(key)]?.seconds)
        }
        let provisioned = state.zones.provisioned.addresses[address].map { key in
            (key, true, state.provisionMetadata[key]?.sinceSeconds)
        }
        // A forward record says more to people than a reverse one.
        let all = statics + provisioned
        return (all.filter { $0.0.type != .ptr } + all.filter { $0.0.type == .ptr }).map {
            AddressUse(.record, .record($0, isProvisioned: $1), sinceSeconds: $2)
        }
    }

    /// The A and AAAA records for an address that dynamic updates wrote. Includes those hidden by
    /// another owner of the name: a laptop named like a guest still has its lease.
    private func keyRecords(naming address: ScopedAddress) -> [AddressUse] {
        let keyed = state.zones.provisioned.keyed
        return keyed.addresses[address].flatMap { keyed[$0] }
            .filter { $0.records.data.contains(address.address.octets) }.map {
                AddressUse(
                    .keyRecord, .keyRecord($0.records.key, keyName: $0.keyName),
                    sinceSeconds: $0.sinceSeconds)
            }
    }

    private func gatewayEvidence(
        of address: ScopedAddress, _ declared: [Network]
    ) -> AddressUse.GatewayEvidence? {
        if let network = declared.first(where: { $0.gateways.contains(address.address) }) {
            return state.configuredNetworks.index.containing(address).contains(network)
                ? .declared : .sdn
        }
        if let count = state.guestAddresses.gatewayCounts[address] { return .guests(count) }
        return state.links.filter {
            $1.routers.contains(address.address) && state.scoped(address.address, on: $0) == address
        }.keys.min().map(AddressUse.GatewayEvidence.host)
    }

    private func isNameServer(_ address: ScopedAddress, _ declared: [Network]) -> Bool {
        declared.contains { $0.nameServers.contains(address.address) }
            || address.routingDomain == .global
                && state.settings.zones.nameServers.contains {
                    $0.addresses.contains(address.address)
                }
    }

    /// The ranges of a network that claims avoid: DHCP and reserved ranges, and its network and
    /// broadcast addresses, which matter when it is nested in another network.
    func rangeUses(of network: Network) -> [(range: AddressRange, use: AddressUse)] {
        let boundaries = network.isAmendment ? [] : networkAndBroadcast(of: network.pool)
        let ranges: [(AddressRange, AddressUse.RangePurpose)] =
            network.dhcpRanges.map { ($0, .dhcp) } + network.reservedRanges.map { ($0, .reserved) }
            + boundaries.map { (AddressRange($0), .edge(of: network.prefix)) }
        return ranges.map { ($0, AddressUse(.range, .range($0, $1))) }
    }

    /// The network and broadcast addresses of a subnet, as far as hosts cannot use them.
    func networkAndBroadcast(of pool: ClaimPool) -> [IPAddress] {
        guard state.rules.replay.tiesClaimsToGuests else { return [] }
        let all = pool.subnet.numbers
        return [all.lowerBound, all.upperBound].filter { !pool.subnet.hostNumbers.contains($0) }
            .map(pool.space.address)
    }
}
