package import Inventory
import Records
import Zones

/// Whoever asks for an address. `UseKind.verdicts` says which existing uses block each kind.
package enum AddressRequester {
    /// A claim for which pipam or an IPAM server chooses the address.
    case automatic(ClaimRequest)
    /// A claim that names the address or has had it, perhaps for a reservation of Foreman's.
    case explicit(ClaimRequest, for: Reservation? = nil)
    /// The host that Foreman is making. Foreman registers its address last: by then the host may
    /// have a reservation, records and a lease, and run. These are the MAC addresses of that
    /// reservation.
    case foreman(Set<MACAddress>)
    /// A guest that was heard with the address. It can forge every frame of its own.
    case heard(HeardAddress, on: GuestInterface, of: Guest)
    /// An entry of the operator's. `former` is where it was before, `claim` the key of the claim
    /// that found the address for it.
    case entry(ManualEntry, former: ScopedAddress?, claim: ClaimKey? = nil)
    /// A guest for which the operator sets the address.
    case assigned(to: Guest)
}

extension AddressTable {
    /// The use that prevents giving an address to a requester; `nil` if there is none.
    package func blockingUse(of address: ScopedAddress, for requester: AddressRequester)
        -> AddressUse?
    {
        blockingUses(of: address, for: requester).first
    }

    /// Why a claim cannot have an address, if so. Another claim is named before a guest, and a
    /// guest before the rest.
    func refusal(of address: ScopedAddress, for requester: AddressRequester) -> Refusal? {
        let uses = blockingUses(of: address, for: requester)
        if let claim = uses.first(where: { $0.useKind == .claim })?.claim {
            return .held(.claim(claim))
        }
        if let guest = uses.compactMap(\.guest).min() { return .inUse(vmid: guest.vmid) }
        return uses.first.map { .excluded(address.address, use: $0) }
    }

    /// Whether nothing but an ended claim prevents choosing the address for the request.
    func isBlockedOnlyByEndedClaim(_ address: ScopedAddress, for request: ClaimRequest) -> Bool {
        blockingUses(of: address, for: .automatic(request)).allSatisfy { $0.useKind == .endedClaim }
    }

    /// All existing uses that prevent giving an address to a requester.
    func blockingUses(of address: ScopedAddress, for requester: AddressRequester) -> [AddressUse] {
        let uses = uses(of: address)
        return uses.filter { use in
            switch verdict(on: use.useKind, for: requester) {
            case .yes, .ifSilent: false
            case .no: true
            case .own, .last, .optIn: !isCompatible(use, at: address, among: uses, to: requester)
            }
        }
    }

    private func verdict(on kind: UseKind, for requester: AddressRequester) -> UseKind.Verdict {
        switch requester {
        case .automatic: legacyVerdict(on: kind) ?? kind.verdicts.automatic
        case .explicit: legacyVerdict(on: kind) ?? kind.verdicts.explicit
        case .foreman: kind.verdicts.foreman
        case .heard: kind.verdicts.heard
        case .entry, .assigned: kind.verdicts.entry
        }
    }

    /// The verdict for claims under other rules than the latest; `nil` where `UseKind.verdicts`
    /// applies.
    func legacyVerdict(on kind: UseKind) -> UseKind.Verdict? {
        guard state.rules.replay.sharesAddressTable else {
            return [.claim, .guest, .destroyedGuest].contains(kind) ? .own : .yes
        }
        if kind == .destroyedGuest, !state.rules.sparesDestroyedGuests { return .yes }
        return kind == .host && !state.rules.replay.tiesClaimsToGuests ? .own : nil
    }
}

// MARK: - What is a requester's own

extension AddressTable {
    /// Whether an existing use of the address is the requester's own, and so does not block it.
    private func isCompatible(
        _ use: AddressUse, at address: ScopedAddress, among uses: [AddressUse],
        to requester: AddressRequester
    ) -> Bool {
        switch requester {
        case .automatic(let request): isCompatible(use, at: address, among: uses, to: request, nil)
        case .explicit(let request, let reservation):
            isCompatible(use, at: address, among: uses, to: request, reservation)
        case .foreman(let macs): isCompatible(use, at: address, toHostWith: macs)
        case .heard(let heard, let interface, let guest):
            isCompatible(use, at: address, hearing: heard, on: interface, of: guest)
        case .entry(let entry, let former, let key):
            isCompatible(use, to: entry, from: former, claim: key)
        case .assigned(let guest): isCompatible(use, among: uses, at: address, to: guest)
        }
    }

    /// Whether an existing use of the address is compatible with a claim request.
    private func isCompatible(
        _ use: AddressUse, at address: ScopedAddress, among uses: [AddressUse],
        to request: ClaimRequest, _ reservation: Reservation?
    ) -> Bool {
        // A guest keeps what it has, also a gateway's address: it may be the firewall.
        let hasGuest = uses.contains { $0.useKind == .guest }
        switch use.usedBy {
        case .claim(let claim):
            return claim.key == request.key
                && (claim.pool == request.pool || use.useKind == .endedClaim)
        // The claim that holds its address speaks for it.
        case .reservation: return true
        case .guest(let id, _, let mac, _) where use.beginsAtNextStart:
            guard let guest = state.guests[id]?.guest else { return true }
            let ended = state.claimStore.ended.claim(on: address)
            return hasGuest || request.isFor(guest, mac: mac)
                || ended?.key == request.key && ended?.isFor(guest, mac: mac) == true
        case .guest(let id, _, _, _):
            return hasNIC(id, request.key.mac, at: address) || isForGuest(at: address, request)
        // A key's record takes nothing from whoever has the address.
        case .keyRecord:
            return hasGuest || uses.contains { $0.useKind == .claim || $0.useKind == .missingGuest }
        case .sdnEntry(let entry):
            return hasGuest || entry.mac != nil && entry.mac == request.key.mac
        case .record(let key, _):
            return hasGuest || reservation.map { isCompatibleRecord(key, of: $0) } ?? false
        case .device(let device): return hasGuest || device.mac == request.key.mac
        case .behind(let id, _, let seen):
            return hasGuest || id.vmid == request.takeoverVMID
                || seen != nil && seen?.mac == request.key.mac
        case .entry(let entry):
            // A note on an address does not keep a rebuilt guest from it.
            return hasGuest || entry.mac != nil && entry.mac == request.key.mac
                || entry.isNote && state.claimStore.ended.claim(on: address)?.key == request.key
        // The address may have been claimed for that very link.
        case .otherHostLink: return hasGuest || uses.contains { $0.useKind == .claim }
        case .host, .gateway, .nameServer, .range: return hasGuest
        }
    }

    /// Whether the guest has a NIC with both this MAC address and this IP address.
    private func hasNIC(_ guest: GuestID, _ mac: MACAddress?, at address: ScopedAddress) -> Bool {
        guard let mac else { return false }
        return state.guests[guest]?.guest.interfaces.contains { interface in
            interface.mac == mac && interface.routingDomain == address.routingDomain
                && interface.has(address.address)
        } ?? false
    }

    /// Whether a guest at the address is the one that the request is for: either `takeoverVMID`
    /// names it, or the key's ended claim on the address was for it.
    func isForGuest(at address: ScopedAddress, _ request: ClaimRequest) -> Bool {
        let ended = state.claimStore.ended.claim(on: address).flatMap { claim in
            claim.key == request.key ? claim.likelyGuest : nil
        }
        let guestIDs = state.guests(using: address) + state.guestAddresses.missing[address]
        return guestIDs.compactMap { state.guests[$0]?.guest }.contains { guest in
            guest.id.vmid == request.takeoverVMID || ended?.matches(guest) ?? false
        }
    }

    /// Whether a record set is compatible with a reservation: Foreman made it, or it is the
    /// operator's record for the same host name.
    private func isCompatibleRecord(_ key: RecordSetKey, of wanted: Reservation) -> Bool {
        guard let set = state.zones.statics.sets[key] else { return true }
        guard let name = wanted.hostName else { return false }
        return key.owner == name || set.data == [name.wire]
    }

    /// Whether an existing use belongs to the host with these MACs that Foreman is provisioning.
    private func isCompatible(
        _ use: AddressUse, at address: ScopedAddress, toHostWith macs: Set<MACAddress>
    ) -> Bool {
        let isHostMAC = { (mac: MACAddress?) in mac.map(macs.contains) ?? false }
        switch use.usedBy {
        case .guest(_, _, let mac, _): return isHostMAC(mac) || state.isOffered(address)
        case .reservation(let reservation): return isHostMAC(reservation.key.mac)
        case .claim(let claim):
            return !state.reservations(of: address).isEmpty
                || claim.expiresAtSeconds != nil && claim.isOffer
        case .sdnEntry(let entry): return isHostMAC(entry.mac)
        case .entry(let entry): return isHostMAC(entry.mac)
        case .record(_, let isProvisioned): return isProvisioned || !macs.isEmpty
        case .keyRecord: return !state.guests(using: address).isEmpty || !macs.isEmpty
        case .otherHostLink: return !macs.isEmpty
        case .host, .gateway, .nameServer, .device, .behind, .range: return false
        }
    }

    /// Whether an existing use is compatible with accepting an address seen in a guest's traffic.
    private func isCompatible(
        _ use: AddressUse, at address: ScopedAddress, hearing heard: HeardAddress,
        on interface: GuestInterface, of guest: Guest
    ) -> Bool {
        let isReservedForNIC = state.macAddresses(reservedFor: address).contains {
            $0 == interface.mac
        }
        switch use.usedBy {
        case .guest(let other, _, _, _):
            return other.vmid == guest.id.vmid || losesAddress(other, address, to: heard)
        case .claim(let claim): return isReservedForNIC || claim.isFor(guest, mac: interface.mac)
        case .reservation: return isReservedForNIC
        case .sdnEntry(let entry): return entry.fits(guest.id, mac: interface.mac)
        // Every guest may answer for its gateway, but only the gateway asks from its address.
        case .gateway: return heard.evidence == .request
        case .host, .otherHostLink, .entry, .record, .keyRecord, .nameServer, .device, .behind,
            .range:
            return false
        }
    }

    /// Whether a guest loses an address to another that was heard with it. A template always does.
    /// Others lose it to a DHCP server's grant, if they are stopped or have given the address up.
    private func losesAddress(_ id: GuestID, _ address: ScopedAddress, to heard: HeardAddress)
        -> Bool
    {
        guard let guest = state.guests[id]?.guest else { return false }
        if isTemplate(guest) { return true }
        guard heard.evidence == .grant else { return false }
        return guest.runState == .stopped
            || guest.interfaces.flatMap(\.addresses)
                .allSatisfy { $0.address.address != address.address || $0.isGivenUp }
    }
}
