package import Inventory

// A sighting says that a MAC address used an IP address. Whether that was a device, something
// behind a guest or the guest itself is worked out here, from the guests as they are now.

/// A sighting of an address that is not the own address of its sender.
package struct Sighting: Sendable {
    package let device: Device
    /// The guests behind whose NIC the address is, running ones first; empty for a device. Only
    /// copies of one guest share a NIC.
    package let guests: [Guest]
}

extension AddressTable {
    /// The sightings at an address, one for each MAC address, the latest first.
    package func sightings(at address: ScopedAddress) -> [Sighting] {
        let fromGuests = state.deviceStore.behindGuests.at(address).map {
            Sighting(device: $0, guests: guests(thatSent: $0))
        }
        let fromDevices = state.deviceStore.devices.at(address)
        guard state.rules.replay.keepsSightings else {
            return fromGuests
                + fromDevices.filter { $0.mac != fromGuests.first?.device.mac }
                .map { Sighting(device: $0, guests: []) }
        }
        var macs: Set<MACAddress> = []
        return
            (fromGuests
            + fromDevices.map { Sighting(device: $0, guests: guests(with: $0.mac).map(\.guest)) })
            .sorted {
                ($0.device.lastSeconds, $0.device.mac) > ($1.device.lastSeconds, $1.device.mac)
            }
            .filter { macs.insert($0.device.mac).inserted }
            .filter { !$0.guests.contains { $0.has(address.address) } }
    }

    /// The guests with a MAC address, running ones first. Includes those awaited after a restore.
    package func guests(with mac: MACAddress) -> [GuestEntry] {
        let all = (state.guestIndex.byMAC[mac] ?? []).sorted().compactMap { state.guests[$0] }
            .filter { $0.goneAtSeconds == nil || $0.isMissing }
        return all.filter { $0.guest.runState == .running }
            + all.filter { $0.guest.runState != .running }
    }

    /// The guests that have a sighting's MAC address, or else the one whose port it came from.
    func guests(thatSent seen: Device) -> [Guest] {
        let owners = guests(with: seen.mac).map(\.guest)
        guard owners.isEmpty, let entry = seen.port.flatMap({ state.guest(numbered: $0.vmid) }),
            entry.goneAtSeconds == nil || entry.isMissing
        else { return owners }
        return [entry.guest]
    }

    /// The guests whose NIC was seen using the address for something else, such as a load balancer
    /// or an ipvlan container; the latest first.
    package func guests(forwardingFor address: ScopedAddress) -> [Guest] {
        sightings(at: address).flatMap(\.guests).filter { !isTemplate($0) }
    }

    /// A sighting at a claim's address that is not that of the claim's own guest or NIC. Of those
    /// behind guests only the latest counts, since an address may move between them.
    package func sighting(conflictingWith claim: Claim) -> Device? {
        let all = sightings(at: claim.scopedAddress)
        return (all.filter(\.guests.isEmpty) + all.filter { !$0.guests.isEmpty }.prefix(1)).first {
            seen in
            claim.key.mac != seen.device.mac && !seen.guests.contains { claim.isFor($0, mac: nil) }
        }?.device
    }

    /// The addresses in the lists of guests' ports that count as used. Those of
    /// IPv4 are sightings instead.
    func heardAddresses(of family: AddressFamily) -> AddressIndex<GuestID> {
        if family == .ipv4, state.rules.replay.keepsSightings { return AddressIndex() }
        if state.rules.replay.avoidsAnsweredAddresses {
            return state.guestAddresses.heardOrAnswered
        }
        return state.rules.replay.avoidsHeardAddresses ? state.guestAddresses.heard : AddressIndex()
    }

    func deviceUses(of address: ScopedAddress) -> [AddressUse] {
        sightings(at: address).filter(\.guests.isEmpty).map(\.device).map {
            AddressUse(.device, .device($0), sinceSeconds: $0.firstSeconds)
        }
    }

    /// The latest use of an address by something behind a guest's NIC, such as a load balancer.
    func usesBehindGuests(of address: ScopedAddress) -> [AddressUse] {
        guard let seen = sightings(at: address).first(where: { !$0.guests.isEmpty }),
            let guest = seen.guests.first,
            let key = guest.interfaces.first(where: { $0.mac == seen.device.mac })?.key
                ?? seen.device.port?.interface
        else { return heardUses(of: address) }
        let user = AddressUse.User.behind(guest.id, interface: key, seen: seen.device)
        return [AddressUse(.behindGuest, user, sinceSeconds: seen.device.firstSeconds)]
    }

    /// A use for each guest whose traffic shows the address although it is not the guest's own.
    private func heardUses(of address: ScopedAddress) -> [AddressUse] {
        let holders = state.guestAddresses.existing[address]
        let ids = heardAddresses(of: address.address.family)[address]
        return ids.filter { !holders.contains($0) }.compactMap { id in
            state.guests[id]?.guest.interfaces.first { interface in
                interface.heard.contains { $0.address == address.address }
            }
            .map { AddressUse(.behindGuest, .behind(id, interface: $0.key, seen: nil)) }
        }
    }
}
