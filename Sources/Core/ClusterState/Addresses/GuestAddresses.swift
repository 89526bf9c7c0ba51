import Inventory

/// The guests' part of the address table: their addresses, and the networks and gateways that
/// their interfaces show.
struct GuestAddresses: Sendable {
    /// The addresses of the guests that currently exist.
    private(set) var existing = AddressIndex<GuestID>()
    /// Destroyed guests, until their grace time is over.
    private(set) var destroyed = AddressIndex<GuestID>()
    /// Guests of a restored backup that are not back yet.
    private(set) var missing = AddressIndex<GuestID>()
    /// The addresses that existing guests do not have yet, and get at their next start.
    private(set) var atNextStart = AddressIndex<GuestID>()
    /// The addresses seen in the traffic of existing guests, whether accepted as theirs or not.
    private(set) var heard = AddressIndex<GuestID>()
    /// The addresses in `heard`, plus those that a guest has only sent replies for.
    private(set) var heardOrAnswered = AddressIndex<GuestID>()
    /// For each observed network, the number of existing guests' NICs that show it.
    private(set) var networkSightingCounts: [NetworkSighting: Int] = [:]
    /// For each gateway address, the number of existing guests' NICs that use it.
    private(set) var gatewayCounts: [ScopedAddress: Int] = [:]
    /// The addresses of the guests that changed since the address table was last settled.
    var changed: Set<ScopedAddress> = []
    /// The addresses that guests have given up since the address table was last settled.
    var released: Set<ScopedAddress> = []

    /// All guests that have an address, living or not; sorted.
    subscript(address: ScopedAddress) -> [GuestID] {
        let gone = missing[address] + destroyed[address]
        return gone.isEmpty ? existing[address] : (existing[address] + gone).sorted()
    }

    /// All guests that have an address in a network, living or not.
    func guests(in pool: ClaimPool) -> Set<GuestID> {
        Set(
            [existing, missing, destroyed].flatMap { index in
                index.numbers(in: pool.space).addresses(in: pool).flatMap { index[$0] }
            })
    }

    /// The same for a prefix in whichever routing domain.
    func guests(in prefix: CIDR) -> Set<GuestID> {
        let domains = Set(
            [existing, missing, destroyed].flatMap(\.usedSpaces).map(\.routingDomain))
        return domains.reduce(into: []) { $0.formUnion(guests(in: ClaimPool(prefix, in: $1))) }
    }

    /// Records that a guest came, changed or was removed.
    mutating func replace(_ former: GuestEntry?, with entry: GuestEntry?, as id: GuestID) {
        let before = former?.usedAddresses ?? []
        let after = entry?.usedAddresses ?? []
        let wasGone = former?.goneAtSeconds != nil
        let isGone = entry?.goneAtSeconds != nil
        changed.formUnion(before)
        changed.formUnion(after)
        released.formUnion(before.subtracting(after))
        let wasMissing = former?.isMissing ?? false
        let isMissing = entry?.isMissing ?? false
        guard
            wasGone != isGone || wasMissing != isMissing
                || former?.guest.interfaces != entry?.guest.interfaces
        else { return }
        existing.move(id, from: wasGone ? [] : before, to: isGone ? [] : after)
        missing.move(id, from: wasMissing ? before : [], to: isMissing ? after : [])
        destroyed.move(
            id, from: wasGone && !wasMissing ? before : [], to: isGone && !isMissing ? after : [])
        atNextStart.move(id, from: former?.nextAddresses ?? [], to: entry?.nextAddresses ?? [])
        heard.move(
            id, from: former?.heardAddresses(withEvidence: .announcement) ?? [],
            to: entry?.heardAddresses(withEvidence: .announcement) ?? [])
        heardOrAnswered.move(
            id, from: former?.heardAddresses(withEvidence: .reply) ?? [],
            to: entry?.heardAddresses(withEvidence: .reply) ?? [])
        if let former, !wasGone { adjustCounts(former.guest, by: -1) }
        if let entry, !isGone { adjustCounts(entry.guest, by: 1) }
    }

    /// Adds `change` to the reference counts of the guest's gateways and networks.
    private mutating func adjustCounts(_ guest: Guest, by change: Int) {
        // Other NICs may be inner networks, which are nobody else's.
        for interface in guest.interfaces where !interface.isOtherNIC {
            for gateway in interface.gateways {
                gatewayCounts.add(change, to: ScopedAddress(gateway, in: interface.routingDomain))
            }
            for var sighting in interface.networkSightings {
                sighting.site = guest.id.site
                networkSightingCounts.add(change, to: sighting)
            }
        }
    }
}

extension GuestEntry {
    /// The addresses that it does not have yet, and gets at its next start.
    var nextAddresses: Set<ScopedAddress> {
        guard goneAtSeconds == nil || isMissing else { return [] }
        return guest.interfaces.reduce(into: []) { addresses, interface in
            for address in interface.nextAddresses where !guest.has(address) {
                addresses.insert(ScopedAddress(address, in: interface.routingDomain))
            }
        }
    }

    /// The addresses seen in the guest's own traffic with at least this strength of evidence.
    fileprivate func heardAddresses(withEvidence minimum: HeardAddress.Evidence) -> Set<
        ScopedAddress
    > {
        guard goneAtSeconds == nil else { return [] }
        return guest.interfaces.reduce(into: []) { addresses, interface in
            for heard in interface.heard where heard.evidence >= minimum && heard.otherMAC == nil {
                addresses.insert(ScopedAddress(heard.address, in: interface.routingDomain))
            }
        }
    }
}
