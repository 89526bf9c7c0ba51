package import Inventory
import Zones

/// Users of one address that cannot all have it. At least one of them is a guest.
package struct AddressUseConflict: Hashable, Sendable {
    package let address: ScopedAddress
    /// The guests in the conflict, sorted by VMID.
    package let guests: [AddressUse]
    /// The guests in the conflict that currently answer at the address, on one link.
    package let answering: [AddressUse]
    /// What else has the address: a host, or another's claim, reservation or entry.
    package let other: AddressUse?
    /// Whether two machines answer at the address now.
    package let isInUseTwice: Bool
    /// The guests that answer on a link without an uplink, where no other user of the address is.
    package let isolated: [AddressUse]
}

extension AddressTable {
    /// The conflicts, sorted by address.
    package var conflicts: [AddressUseConflict] { conflicts { _ in true } }

    /// The conflicts at the addresses that meet a condition, sorted by address.
    package func conflicts(where isWanted: (ScopedAddress) -> Bool) -> [AddressUseConflict] {
        let existing = state.guestAddresses.existing
        let besideOthers = existing.usedSpaces.flatMap { space in
            [state.claimStore.active.numbers(in: space), state.entries.numbers(in: space)]
                .flatMap { existing.numbers(in: space).addresses(alsoIn: $0, of: space) }
        }
        var addresses = Set(besideOthers.filter { isWanted($0) && mayBeMeantForOther($0) })
        addresses.formUnion(existing.shared.filter(isWanted))
        addresses.formUnion(state.hostAddresses.keys.filter(isWanted))
        addresses.formUnion(mismatchedSDNAddresses(where: isWanted))
        return conflicts(at: addresses)
    }

    /// Whether the claim or entry at a guest's address may be meant for somebody else.
    private func mayBeMeantForOther(_ address: ScopedAddress) -> Bool {
        guard let id = state.guests(using: address).first else { return false }
        if let claim = state.claim(on: address),
            unintendedGuest(at: claim) != nil
                || isClaimedForOtherMAC(guestUse(.guest, of: address, by: id), at: address)
        {
            return true
        }
        guard let entry = state.manualEntry(at: address), let guest = state.guests[id]?.guest else {
            return false
        }
        return !state.matches(entry, guest)
    }

    /// The addresses in SDN's IPAM that are used by a guest other than the one their entry names.
    private func mismatchedSDNAddresses(where isWanted: (ScopedAddress) -> Bool) -> [ScopedAddress]
    {
        state.sdn.addresses.addresses.filter(isWanted).filter { address in
            state.guests(using: address).contains { id in
                state.sdn.entries(of: address).contains { $0.vmid != id.vmid }
            }
        }
    }

    func conflicts(at addresses: Set<ScopedAddress>) -> [AddressUseConflict] {
        addresses.filter { !state.guests(using: $0).isEmpty && !$0.address.isLinkLocal }.sorted()
            .compactMap(conflict)
    }

    /// The conflict at an address; `nil` if there is none.
    package func conflict(at address: ScopedAddress) -> AddressUseConflict? {
        conflict(at: address, among: uses(of: address))
    }

    func conflict(at address: ScopedAddress, among uses: [AddressUse]) -> AddressUseConflict? {
        guard uses.count > 1 else { return nil }
        let guestUses = uses.filter { $0.useKind == .guest }
        let competitors = competingGuests(among: guestUses, at: address)
        guard !competitors.isEmpty else { return nil }
        let other = uses.first { use in
            switch use.usedBy {
            // A node of the cluster may itself be a VM in it.
            case .host(let host): competitors.contains { !$0.entry.guest.isNamed(host.name) }
            case .sdnEntry(let entry):
                !competitors.contains { entry.fits($0.entry.guest.id, mac: $0.interface.mac) }
            case .reservation:
                isClaimedForOtherMAC(winningGuest(of: address, among: guestUses), at: address)
            case .claim(let claim):
                use.useKind == .claim
                    && (unintendedGuest(at: claim) != nil
                        || isClaimedForOtherMAC(
                            winningGuest(of: address, among: guestUses), at: address))
            case .entry(let entry): !competitors.contains { state.matches(entry, $0.entry.guest) }
            case .otherHostLink, .guest, .gateway, .record, .keyRecord, .nameServer, .device,
                .behind, .range:
                false
            }
        }
        guard competitors.count > 1 || other != nil else { return nil }
        let active = competitors.filter(\.isActive).map {
            ($0.use, isolatedSegment(of: $0, at: address))
        }
        var counts = Dictionary(active.map { ($0.1, 1) }, uniquingKeysWith: +)
        if other?.useKind == .host { counts[nil, default: 0] += 1 }
        let clash = active.first { counts[$0.1, default: 0] > 1 }
        let segment = (clash ?? active.first { $0.1 == nil } ?? active.first)?.1
        let countsBySegment = Dictionary(
            competitors.map { (isolatedSegment(of: $0, at: address), 1) }, uniquingKeysWith: +)
        let hasSeveralMachines = competitors.count > 1 || other?.useKind == .host
        return AddressUseConflict(
            address: address, guests: competitors.map(\.use),
            answering: active.filter { $0.1 == segment }.map(\.0), other: other,
            isInUseTwice: clash != nil,
            isolated: active.filter {
                hasSeveralMachines && $0.1 != nil && countsBySegment[$0.1] == 1
            }.map(\.0))
    }

    /// An isolated layer 2 segment on one host: a bridge or VLAN without an uplink.
    private struct IsolatedSegment: Hashable {
        let host: HostID
        /// `nil` for bridges with other links, which may join them to each other.
        let bridge: String?
        let vlan: VLANID?
    }

    /// The isolated segment that the guest's NIC is on; `nil` if its bridge may have an uplink, or
    /// the host routes the address there.
    private func isolatedSegment(of user: GuestUse, at address: ScopedAddress) -> IsolatedSegment? {
        let nic = user.interface
        let host = user.entry.guest.host
        guard nic.hasUplink == false, let bridge = nic.attachment?.bridge else { return nil }
        let relatedLinks = (state.links[host]?.links ?? []).filter {
            $0.name == bridge || $0.master == bridge || $0.below == bridge
        }
        // On a VLAN-aware bridge, the host's own address is not in the guest's VLAN.
        let isRouted = relatedLinks.contains { link in
            (nic.attachment?.tag.map { link.kind == .vlan($0) } ?? true)
                && link.addresses.contains { $0.network.contains(address.address) }
        }
        return isRouted
            ? nil
            : IsolatedSegment(
                host: host, bridge: relatedLinks.count > 1 ? nil : bridge, vlan: nic.vlan)
    }

    /// The guests that compete for an address. If one has it by DHCP lease or from the operator,
    /// omits those that neither run nor have it configured: they will ask for a new lease anyway.
    /// A floating address belongs to whichever guest answers there.
    private func competingGuests(among guestUses: [AddressUse], at address: ScopedAddress)
        -> [GuestUse]
    {
        let all = guestUses.compactMap { GuestUse($0, at: address, in: state) }
            .filter { $0.isExclusive && !$0.isStale }
        guard all.count > 1 else { return all }
        if all.allSatisfy({ state.isFloating(address.address, on: $0.interface, of: $0.entry) }) {
            return all.filter(\.isActive)
        }
        guard all.contains(where: { $0.isLeased || $0.isAssigned }) else { return all }
        return all.filter { $0.isRunning || $0.isConfigured }
    }

    /// A guest that uses an address claimed for another guest; `nil` if the intended one uses it.
    func unintendedGuest(at claim: Claim) -> GuestID? {
        guard let intended = claim.guest else { return nil }
        let address = claim.scopedAddress
        let guestIDs = state.guests(using: address)
        guard
            !guestIDs.contains(where: {
                state.guests[$0].map { intended.matches($0.guest) } ?? false
            })
        else { return nil }
        return guestIDs.first { id in
            guestUse(.guest, of: address, by: id).flatMap { GuestUse($0, at: address, in: state) }?
                .isExclusive ?? false
        }
    }
}
