package import Inventory
import Records
import Zones

// The address table: every use of an address, and the one rule for who holds it. Its parts are kept
// beside what they follow from: `GuestAddresses`, `ClaimTable`, `ReservationTable`, the records'
// indexes, the hosts and the settings.

// MARK: - Who holds an address

extension ReplicatedState {
    /// The living guests that have an address on an interface, sorted.
    package func guests(using address: ScopedAddress) -> [GuestID] {
        guestAddresses.living[address]
    }

    /// An address with its holder, which is the first of these:
    ///
    /// 1. a host
    /// 2. the guest that gets it, unless the address is claimed for another hardware address
    /// 3. a reservation, then a claim
    /// 4. a gateway, a record, a name server
    /// 5. a destroyed guest
    /// 6. a range
    package func entry(of address: ScopedAddress) -> AddressEntry {
        var uses = uses(of: address)
        let living = uses.filter { $0.guest.map(isLiving) ?? false }
        let kept = hardwareAddresses(keeping: address)
        let hasHost = if case .host? = uses.first?.user { true } else { false }
        let owner = owner(of: address, among: living)
        let isDisplaced = owner.map { !$0.isAt(oneOf: kept) } ?? false
        let place: Int?
        if !hasHost, !isDisplaced, !living.isEmpty {
            place = owner.flatMap(uses.firstIndex)
        } else {
            place = uses.firstIndex { !($0.guest.map(isLiving) ?? false) }
        }
        let rivals = Set(living.filter { isRival($0, at: address) }.compactMap(\.guest))
        let holder = place.map { uses.remove(at: $0) }
        return AddressEntry(
            address: address, holder: holder, others: uses,
            isConflict: rivals.count > 1 || !rivals.isEmpty && (hasHost || isDisplaced))
    }

    /// The living guest that answers at an address: its holder, else the first of those that
    /// contest it.
    package func occupant(of address: ScopedAddress) -> AddressUse? {
        let entry = entry(of: address)
        let use = entry.holder ?? entry.others.first
        return use?.guest.map(isLiving) ?? false ? use : nil
    }

    private func isLiving(_ id: GuestID) -> Bool { guests[id]?.goneAtSeconds == nil }

    /// The hardware addresses that an address is claimed or reserved for, sorted. An offer is made
    /// before it is known which interface gets the address, and does not count.
    func hardwareAddresses(keeping address: ScopedAddress) -> [MACAddress] {
        guard let claim = claimTable.claim(on: address) else { return [] }
        let reserved = reservationTable.reservations(of: address).filter { $0.key.mac != nil }
        let keys = reserved.map(\.key) + (claim.isOffer ? [] : [claim.key])
        return Set(keys.compactMap(\.mac) + reserved.flatMap(\.relatedMACs)).sorted()
    }

    /// Of living guests, the one that gets the address. Those that have a name for it come first,
    /// so that a guest which is not published takes no record away.
    private func owner(of address: ScopedAddress, among uses: [AddressUse]) -> AddressUse? {
        guard uses.count > 1 else { return uses.first }
        let owner =
            zones.namedOwner(of: published(address))
            ?? AddressClaimant.owner(among: uses.compactMap { claimant($0, at: address) })
        return uses.first { $0.guest == owner }
    }

    private func claimant(_ use: AddressUse, at address: ScopedAddress) -> AddressClaimant? {
        guard case .guest(let id, let key, let mac, _) = use.user, let entry = guests[id],
            let interface = entry.guest.interfaces.first(where: { $0.key == key })
        else { return nil }
        let origins = interface.found(address.address).map(\.origin)
        let evidence = Publication.Evidence(
            mac: mac, isRunning: entry.guest.runState == .running,
            isConfigured: origins.contains(where: \.isConfigured),
            isPluggedIn: !interface.isLinkDown,
            isWeak: origins == [.heard] || !isRival(use, at: address),
            isLeased: interface.isLeased(address.address))
        return AddressClaimant(
            id, evidence: evidence, order: entry.addressStamps[published(address)]?.order ?? .max,
            presence: entry.presence(by: rules))
    }

    /// The guest has the address for itself. Templates never run, other cards may be inner
    /// networks, and a virtual router's address is there to be shared.
    private func isRival(_ use: AddressUse, at address: ScopedAddress) -> Bool {
        guard case .guest(let id, let key, _, _) = use.user, let guest = guests[id]?.guest,
            let interface = guest.interfaces.first(where: { $0.key == key })
        else { return false }
        return !guest.isTemplate && !interface.isOtherCard && !address.address.isLinkLocal
            && interface.found(address.address).contains { $0.deviceMAC == nil && !$0.isGivenUp }
    }

    /// The address as DNS has it, after the operator's translations.
    package func published(_ address: ScopedAddress) -> ScopedAddress {
        ScopedAddress(
            settings.naming.selection.published(for: address.address), in: address.routingDomain)
    }

    /// The addresses in conflict, sorted.
    package var conflictingAddresses: [AddressEntry] {
        let contested = guestAddresses.living.shared.union(hostAddresses.keys)
            .union(zones.keptPointers.keys)
        return contested.filter { !guests(using: $0).isEmpty && !$0.address.isLinkLocal }.sorted()
            .map(entry).filter(\.isConflict)
    }
}

// MARK: - Every use

extension ReplicatedState {
    /// Every use of an address, in the order of the rule.
    func uses(of address: ScopedAddress) -> [AddressUse] {
        var uses = hostAddresses[address].map { [AddressUse(.host($0))] } ?? []
        uses += guestAddresses.living[address].compactMap { use(of: address, by: $0) }
        let reservations = reservationTable.reservations(of: address)
        uses += reservations.map { AddressUse(.reservation($0), sinceSeconds: $0.sinceSeconds) }
        if reservations.isEmpty, let claim = claimTable.claim(on: address) {
            uses.append(AddressUse(.claim(claim), sinceSeconds: claim.grantedAtSeconds))
        }
        let declared = settings.networks.filter { $0.contains(address) }
        if let evidence = gatewayEvidence(of: address, declared) {
            uses.append(AddressUse(.gateway(evidence)))
        }
        uses += records(naming: address)
        if isNameServer(address, declared) { uses.append(AddressUse(.nameServer)) }
        uses += guestAddresses.destroyed[address].compactMap { use(of: address, by: $0) }
        return uses
            + declared.flatMap(\.rangeUses).filter { $0.range.contains(address.address) }
            .map(\.use)
    }

    private func use(of address: ScopedAddress, by id: GuestID) -> AddressUse? {
        guard let entry = guests[id] else { return nil }
        for interface in entry.guest.interfaces
        where interface.routingDomain == address.routingDomain {
            guard let origin = interface.found(address.address).map(\.origin).max() else {
                continue
            }
            return AddressUse(
                .guest(id, interface: interface.key, mac: interface.mac, origin: origin),
                sinceSeconds: entry.addressStamps[published(address)]?.seconds)
        }
        return nil
    }

    private func records(naming address: ScopedAddress) -> [AddressUse] {
        let own = zones.statics.addresses[address].map { key in
            AddressUse(
                .record(key, isProvisioned: false),
                sinceSeconds: staticIndex.notes[StaticKey(key)]?.seconds)
        }
        let provisioned = zones.provisioned.addresses[address].map { key in
            AddressUse(
                .record(key, isProvisioned: true), sinceSeconds: provisionNotes[key]?.sinceSeconds)
        }
        // A forward record says more to people than a reverse one.
        let isForward = { (use: AddressUse) in
            if case .record(let key, _) = use.user { key.type != .ptr } else { false }
        }
        return (own + provisioned).filter(isForward) + (own + provisioned).filter { !isForward($0) }
    }

    private func gatewayEvidence(
        of address: ScopedAddress, _ declared: [Network]
    ) -> AddressUse.GatewayEvidence? {
        if declared.contains(where: { $0.gateways.contains(address.address) }) { return .declared }
        if let count = guestAddresses.gateways[address] { return .guests(count) }
        guard address.routingDomain == .global else { return nil }
        return links.values.filter { $0.routers.contains(address.address) }.map(\.node).min()
            .map(AddressUse.GatewayEvidence.host)
    }

    private func isNameServer(_ address: ScopedAddress, _ declared: [Network]) -> Bool {
        declared.contains { $0.nameServers.contains(address.address) }
            || address.routingDomain == .global
                && settings.zones.nameServers.contains { $0.addresses.contains(address.address) }
    }
}

// MARK: - Keeping it up

extension ReplicatedState {
    /// So many guests with one address are an inner network, or a mistake that they all know of.
    private static let rivalLimit = 64

    /// Brings up to date what follows from the addresses that a command has touched: claims that
    /// follow guests, the PTR records that are kept, and what IPAM servers show.
    mutating func settleAddresses() {
        let touched = guestAddresses.touched.union(claimTable.touched)
        defer { (guestAddresses.touched, guestAddresses.left, claimTable.touched) = ([], [], []) }
        guard rules.sharesAddressTable else { return }
        for address in touched {
            let claim = claimTable.claim(on: address)
            if let claim, following(claim) != claim { claimTable.put(following(claim)) }
            let kept = hardwareAddresses(keeping: address)
            let isKeptAnew = kept != zones.keptPointers[address] ?? []
            zones.keepPointer(of: address, for: kept)
            let users = guestAddresses[address]
            let mayPass = users.count > 1 || isKeptAnew || guestAddresses.left.contains(address)
            if mayPass, users.count <= Self.rivalLimit { oweToIPAM(users) }
        }
    }

    /// Completes the table after a snapshot was read, which has nothing left to settle.
    mutating func restoreAddressTable() {
        (guestAddresses.touched, guestAddresses.left, claimTable.touched) = ([], [], [])
        indexHostAddresses()
        keepAllPointers()
    }

    /// Keeps the PTR records of all claims for their hardware addresses.
    mutating func keepAllPointers() {
        guard rules.sharesAddressTable else { return }
        for claim in claimTable.claims.values {
            let address = claim.scopedAddress
            zones.keepPointer(of: address, for: hardwareAddresses(keeping: address))
        }
    }

    /// Called when the hosts or their links have changed.
    mutating func indexHostAddresses() {
        let linked = links.values.map { ($0.node, $0.links.flatMap(\.addresses).map(\.address)) }
        hostAddresses = [:]
        for (name, addresses) in hosts.map({ ($0.name, $0.addresses) }) + linked {
            for address in addresses.map({ ScopedAddress($0) }) {
                hostAddresses[address] = min(name, hostAddresses[address] ?? name)
            }
        }
    }
}

extension GuestInterface {
    fileprivate func found(_ address: IPAddress) -> [GuestAddress] {
        addresses.filter { $0.address.address == address }
    }
}

extension AddressUse {
    /// It is an interface with one of these hardware addresses, or there are none.
    fileprivate func isAt(oneOf macs: [MACAddress]) -> Bool {
        guard case .guest(_, _, let mac?, _) = user else { return macs.isEmpty }
        return macs.isEmpty || macs.contains(mac)
    }
}

extension Network {
    /// The ranges to keep away from.
    var rangeUses: [(range: AddressRange, use: AddressUse)] {
        dhcpRanges.map { ($0, AddressUse(.range($0, isDHCP: true))) }
            + reservedRanges.map { ($0, AddressUse(.range($0, isDHCP: false))) }
    }
}
