package import Inventory
import Zones

// The state keeps an index by address for each kind of use, beside what it follows from.
// `AddressTable` joins them.

extension ReplicatedState {
    /// A view of every use of every address. Do not keep it: it retains a copy of the state.
    package var addressTable: AddressTable { AddressTable(state: self) }

    /// The living guests that have an address on an interface, sorted.
    package func guests(using address: ScopedAddress) -> [GuestID] {
        guestAddresses.existing[address]
    }

    /// The guests, living or not, that have an address in a prefix or are published with one there,
    /// in whichever routing domain.
    package func guests(withAddressesIn prefix: CIDR) -> Set<GuestID> {
        let seen = settings.naming.selection.translations.filter {
            $0.published.contains(prefix) || prefix.contains($0.published)
        }.map(\.seen)
        return ([prefix] + seen).reduce(into: []) { $0.formUnion(guestAddresses.guests(in: $1)) }
    }

    /// The MAC addresses that an address is claimed or reserved for, sorted. An offer is made
    /// before it is known which interface gets the address, and does not count.
    func macAddresses(reservedFor address: ScopedAddress) -> [MACAddress] {
        guard let claim = claimStore.active.claim(on: address) else { return [] }
        let reserved = claimStore.reservations.at(address).filter { $0.key.mac != nil }
        let keys = reserved.map(\.key) + (claim.isOffer ? [] : [claim.key])
        return Set(keys.compactMap(\.mac) + reserved.flatMap(\.relatedMACs)).sorted()
    }

    /// The address as DNS has it, after the operator's translations.
    package func publishedAddress(for address: ScopedAddress) -> ScopedAddress {
        ScopedAddress(
            settings.naming.selection.published(for: address.address), in: address.routingDomain)
    }

    /// The networks that the operator declared or amended, here or in Proxmox's SDN.
    func declaredNetworks(overlapping pool: ClaimPool) -> [Network] {
        configuredNetworks.index.overlapping(pool) + sdn.networkIndex.overlapping(pool)
    }

    /// The numeric ranges of the declared networks nested inside a pool. Address selection for the
    /// pool skips them.
    ///
    /// - Parameter ranges: where to choose. One that lies wholly in an inner network means that
    ///   network.
    package func nestedNetworkRanges(
        of pool: ClaimPool, choosingIn ranges: [ClosedRange<UInt128>] = []
    ) -> [ClosedRange<UInt128>] {
        guard rules.replay.tiesClaimsToGuests else { return [] }
        let nested = declaredNetworks(overlapping: pool).filter {
            !$0.isAmendment && $0.prefix.prefixLength > pool.subnet.prefixLength
        }
        return nested.map(\.prefix.numbers).filter { numbers in
            !ranges.contains { $0.clamped(to: numbers) == $0 }
        }
    }
}

// MARK: - Keeping the indexes up

extension ReplicatedState {
    /// The most guests sharing one address that are all rewritten at IPAM servers when its holder
    /// may have changed. More than that suggests an internal network, or a known mistake.
    private static let sharingGuestLimit = 64

    /// Brings up to date what follows from the addresses that a command has touched: claims that
    /// follow guests, the PTR records that are kept, and what IPAM servers show.
    mutating func processChangedAddresses() {
        let changed = guestAddresses.changed.union(claimStore.active.changed)
        defer { clearChangedAddresses() }
        guard rules.replay.sharesAddressTable else { return }
        for address in changed {
            let claim = claimStore.active.claim(on: address)
            if let claim, updatedForGuests(claim) != claim {
                claimStore.active.put(updatedForGuests(claim))
            }
            if let claim { endIfTakenFromMissingGuest(claim) }
            updateEndedClaim(on: address)
            let reservedMACs = macAddresses(reservedFor: address)
            let isReservationChanged = reservedMACs != (zones.keptPointers[address] ?? [])
            zones.keepPointer(of: address, for: reservedMACs)
            let users = guestAddresses[address]
            let mayChangeHolder =
                users.count > 1 || isReservationChanged || guestAddresses.released.contains(address)
            if mayChangeHolder, users.count <= Self.sharingGuestLimit { markPendingForIPAM(users) }
        }
    }

    private mutating func clearChangedAddresses() {
        guestAddresses.changed = []
        guestAddresses.released = []
        claimStore.active.changed = []
        claimStore.ended.changed = []
    }

    /// Rebuilds the derived address indexes after a snapshot was read, and clears change tracking.
    mutating func rebuildAddressIndexes() {
        clearChangedAddresses()
        _ = indexHostAddresses()
        reserveClaimedPTRRecords()
    }

    /// Reserves the PTR record of every claimed address for the MAC addresses it is claimed for.
    mutating func reserveClaimedPTRRecords() {
        guard rules.replay.sharesAddressTable else { return }
        for claim in claimStore.active.claims.values {
            let address = claim.scopedAddress
            zones.keepPointer(of: address, for: macAddresses(reservedFor: address))
        }
    }

    /// Rebuilds the indexes of hosts' addresses, and returns the addresses that changed.
    private mutating func indexHostAddresses() -> Set<ScopedAddress> {
        let linked = links.map { ($0, $1.links.flatMap(\.addresses).map(\.address)) }
        let former = hostAddresses
        hostAddresses = [:]
        for (host, addresses) in hosts.map({ ($0.id, $0.addresses) }) + linked {
            for address in addresses.map({ scoped($0, on: host) }) {
                hostAddresses[address] = min(host, hostAddresses[address] ?? host)
            }
        }
        let secondary = links.flatMap { host, links in
            links.furtherAddresses.map { (scoped($0, on: host), host) }
        }
        otherHostAddresses = Dictionary(
            secondary.filter { hostAddresses[$0.0] == nil }, uniquingKeysWith: min)
        return hostAddresses.keys(differentFrom: former)
    }

    /// Follows a change of hosts or their links. IPAM servers give no guest a host's address.
    mutating func updateHostAddresses() {
        markPendingForIPAM(usersOf: indexHostAddresses())
    }

    /// Marks the guests, living or not, that have addresses whose holder or name may have changed.
    mutating func markPendingForIPAM(usersOf addresses: some Sequence<ScopedAddress>) {
        guard rules.derivesAffectedOnly, !settings.ipamServers.isEmpty else { return }
        for address in addresses {
            let users = guestAddresses[address]
            if users.count <= Self.sharingGuestLimit { markPendingForIPAM(users) }
        }
    }
}
