package import Inventory

// The existing guests that a request for a claim is about.

/// A guest, and the address that it has in one network.
package struct AddressedGuest: Sendable {
    package let guest: Guest
    package let address: IPAddress
}

extension AddressTable {
    /// The existing guest whose current address a request asks for, either by VMID or by giving the
    /// address together with the VMID or name. `nil` if the request names no such guest, or its key
    /// gets that address anyway.
    package func existingGuest(requestedBy request: ClaimRequest) -> AddressedGuest? {
        guard request.key.mac == nil, !state.asksForGuestsOwnAddress(request)
        else { return nil }
        if let address = request.explicitAddress {
            guard state.claim(on: address) == nil else { return nil }
            let named = request.guest ?? ClaimedGuest(name: request.guestName, at: request.site)
            return guests(at: address).first {
                named.matches($0) && competingUse(of: $0, address) == nil
            }
            .map { AddressedGuest(guest: $0, address: address.address) }
        }
        let held = state.claim(of: request.key, in: request.pool)
        guard request.isAutomatic, held == nil || held?.expiresAtSeconds != nil,
            let existing = existingGuest(withVMIDOf: request),
            request.guest?.matchesVMIDAndName(of: existing.guest) ?? false
        else { return nil }
        // A key keeps what it got for this guest, whatever address a new clone has meanwhile.
        let last = held ?? state.endedClaim(of: request.key, in: request.pool)
        return last?.guest?.matchesVMIDAndName(of: existing.guest) ?? false ? nil : existing
    }

    /// The guest with the request's VMID, if it has an address in the request's network.
    package func existingGuest(withVMIDOf request: ClaimRequest) -> AddressedGuest? {
        guard let entry = request.guest?.vmid.flatMap({ state.guest(numbered: $0) }),
            entry.goneAtSeconds == nil || entry.isMissing
        else { return nil }
        return AddressedGuest(entry.guest, in: request.pool)
    }

    /// The guest for which the request's key holds or held an address, if it is at that address.
    package func existingGuest(forKeyOf request: ClaimRequest) -> AddressedGuest? {
        let held = state.claim(of: request.key, in: request.pool)
        guard let claim = held ?? state.endedClaim(of: request.key, in: request.pool) else {
            return nil
        }
        let own = guests(at: claim.scopedAddress).filter {
            claim.guest == nil && held != nil || claim.likelyGuest.matches($0)
        }
        return (own.first { competingUse(of: $0, claim.scopedAddress) == nil } ?? own.first)
            .map { AddressedGuest(guest: $0, address: claim.address) }
    }

    /// Why a guest needs another address than the one it has: that one is somebody else's, as with
    /// a clone, or a DHCP server's. `nil` if it can keep it.
    package func blockingUse(toKeeping existing: AddressedGuest, in pool: ClaimPool) -> AddressUse?
    {
        let address = ScopedAddress(existing.address, in: pool.routingDomain)
        // A running guest is not moved for an entry, which may be outdated.
        let other = conflict(at: address)?.other.flatMap {
            $0.canBeReleased || existing.guest.runState != .running ? $0 : nil
        }
        return competingUse(of: existing.guest, address) ?? other ?? dhcpRange(at: address)
    }

    /// The DHCP range that an address lies in, as its use; `nil` if there is none.
    func dhcpRange(at address: ScopedAddress) -> AddressUse? {
        uses(of: address).first { if case .range(_, .dhcp) = $0.usedBy { true } else { false } }
    }

    /// A site's guests of this name in a network, sorted by VMID.
    package func existingGuests(named name: String, in pool: ClaimPool, at site: SiteID)
        -> [AddressedGuest]
    {
        (state.guestIndex.byLabel[Guest.label(of: name)] ?? []).sorted().compactMap { id in
            guard id.site == site, let entry = state.guests[id], entry.guest.isNamed(name),
                !entry.guest.isTemplate
            else { return nil }
            let isInNetwork = entry.usedAddresses.contains { address in
                address.routingDomain == pool.routingDomain && pool.subnet.contains(address.address)
                    && state.guestAddresses.existing[address].contains(id)
            }
            return isInNetwork ? AddressedGuest(entry.guest, in: pool) : nil
        }
    }

    /// Whether a claim is for the guest or NIC with this MAC address, or for the guest behind whose
    /// NIC it was seen at the claim's address.
    package func isHolder(_ mac: MACAddress, of claim: Claim) -> Bool {
        claim.key.mac == mac || guests(with: mac).contains { claim.isFor($0.guest, mac: mac) }
            || sightings(at: claim.scopedAddress).contains { seen in
                seen.device.mac == mac && seen.guests.contains { claim.isFor($0, mac: nil) }
            }
    }

    /// The guests that have an address, except templates. Includes those awaited after a restore.
    package func guests(at address: ScopedAddress) -> [Guest] {
        (state.guestAddresses.existing[address] + state.guestAddresses.missing[address])
            .compactMap { state.guests[$0]?.guest }.filter { !$0.isTemplate }
    }

    /// The host or the other guest that holds an address, or has an equal right to it.
    private func competingUse(of guest: Guest, _ address: ScopedAddress) -> AddressUse? {
        let entry = entry(of: address)
        guard entry.holder?.guest != guest.id else { return nil }
        return ([entry.holder].compactMap(\.self) + entry.others).first { use in
            use.useKind == .host
                || use.useKind == .guest && use.guest != guest.id
                    && GuestUse(use, at: address, in: state)?.isExclusive ?? false
        }
    }
}

extension AddressedGuest {
    /// Takes the guest's main address in a network: one in use before one that is only configured,
    /// a configured one before others, then the lowest.
    fileprivate init?(_ guest: Guest, in pool: ClaimPool) {
        let own = guest.interfaces.filter {
            $0.routingDomain == pool.routingDomain && !$0.isOtherNIC
        }
        let ranked = own.flatMap { interface in
            interface.addresses.filter { found in
                pool.subnet.contains(found.address.address) && found.deviceMAC == nil
                    && !found.isGivenUp
            }.map { found in
                let address = found.address.address
                let isUnused = guest.hasBeenObserved && found.origin.isConfigured
                return (isUnused ? 1 : 0, interface.isConfigured(address) ? 0 : 1, address)
            }
        }
        guard let main = ranked.min(by: { $0 < $1 }) else { return nil }
        self.init(guest: guest, address: main.2)
    }
}

extension ClaimedGuest {
    /// Whether the VMID is the guest's, and the name, if given, is too.
    fileprivate func matchesVMIDAndName(of guest: Guest) -> Bool {
        vmid == guest.id.vmid && name.map(guest.isNamed) ?? true
    }
}
