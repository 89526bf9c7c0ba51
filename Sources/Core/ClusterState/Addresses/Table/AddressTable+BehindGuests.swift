package import Inventory

// The addresses behind guests: those that a guest's NIC uses for something else than the guest
// itself, such as a load balancer or an ipvlan container.

extension AddressTable {
    /// Whether a sighting is that of a guest's NIC, at an address that is not the guest's own.
    package func isBehindGuest(_ seen: Device, in pool: ClaimPool, atSeconds now: UInt64) -> Bool {
        guard state.rules.keepsAddressesBehindGuests, state.isOnGuest(seen.mac) else {
            return false
        }
        let address = ScopedAddress(seen.address, in: pool.routingDomain)
        // A router may answer for others by proxy ARP.
        if seen.isReply,
            state.hostAddresses[address] != nil || !state.guests(using: address).isEmpty
        {
            return false
        }
        return guests(with: seen.mac).allSatisfy { entry in
            // Linux sends ARP for one NIC's address on the others too.
            !entry.guest.interfaces.contains { $0.has(seen.address) }
                && entry.past.ipv4Losses.recent[address] ?? 0 <= now
        }
    }

    /// The guests with a MAC address, running ones first. Includes those awaited after a restore.
    package func guests(with mac: MACAddress) -> [GuestEntry] {
        let all = (state.guestsByMAC[mac] ?? []).sorted().compactMap { state.guests[$0] }
            .filter { $0.goneAtSeconds == nil || $0.isMissing }
        return all.filter { $0.guest.runState == .running }
            + all.filter { $0.guest.runState != .running }
    }

    /// The guests whose NIC was seen using the address for something else, such as a load balancer
    /// or an ipvlan container; the latest first.
    package func guests(inFrontOf address: ScopedAddress) -> [Guest] {
        state.behindGuests.at(address).flatMap { guests(with: $0.mac) }.map(\.guest)
    }

    /// Whether a claim is for the guest or NIC with this MAC address.
    package func isHolder(_ mac: MACAddress, of claim: Claim) -> Bool {
        claim.key.mac == mac
            || guests(with: mac).contains { claim.guest?.matches($0.guest) == true }
    }

    /// The addresses seen on guests' bridge ports that count as used at the cluster's level.
    var heardAddresses: AddressIndex<GuestID> {
        if state.rules.endsAddresses { return state.guestAddresses.heardOrAnswered }
        return state.rules.weighsEvidence ? state.guestAddresses.heard : AddressIndex()
    }

    /// The use of an address by something behind a guest's NIC, such as a load balancer. Falls back
    /// to the traffic seen on running VMs' ports, since `behindGuests` has no IPv6 addresses and is
    /// empty before level 7.
    func usesBehindGuests(of address: ScopedAddress) -> [AddressUse] {
        guard let seen = state.behindGuests.at(address).first,
            let guest = guests(with: seen.mac).first?.guest,
            let nic = guest.interfaces.first(where: { $0.mac == seen.mac })
        else { return heardUses(of: address) }
        let user = AddressUse.User.behind(guest.id, interface: nic.key)
        return [AddressUse(.behindGuest, user, sinceSeconds: seen.firstSeconds)]
    }

    /// A use for each guest whose traffic shows the address although it is not the guest's own.
    private func heardUses(of address: ScopedAddress) -> [AddressUse] {
        let holders = state.guestAddresses.living[address]
        return heardAddresses[address].filter { !holders.contains($0) }.compactMap { id in
            state.guests[id]?.guest.interfaces.first { interface in
                interface.heard.contains { $0.address == address.address }
            }
            .map { AddressUse(.behindGuest, .behind(id, interface: $0.key)) }
        }
    }
}
