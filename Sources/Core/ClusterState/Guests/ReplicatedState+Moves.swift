import Inventory
import Zones

// Floating IPv6 addresses, which move from one running guest to another. A router of a pair
// (keepalived) has one as a /128 beside its own address, which looks like a lease of DHCPv6 until
// it moves. A lease that passes to another guest looks the same, except that its former guest gets
// a new one, and the other guest has given up an old one.

extension ReplicatedState {
    /// Records the single IPv6 addresses (/128) that a guest got from another one, which runs on
    /// without them. Called before the guest's claims are derived.
    func recordArrivals(at entry: inout GuestEntry) {
        guard entry.guest.runState == .running else { return }
        for address in entry.singleAddresses(under: settings.naming)
        where entry.addressStamps[address] == nil {
            let others = guestsByPast[address, default: []].subtracting([entry.guest.id])
            let hasMoved = others.contains { other in
                guard let past = guests[other]?.past else { return false }
                return past.moved[address] != nil
                    || entry.past.isSteady(but: address) && hasLost(other, address)
            }
            if hasMoved { entry.past.markFloating(of: address, atSeconds: clockSeconds) }
        }
    }

    /// Whether the guest is running, and recently lost the address without getting a replacement.
    private func hasLost(_ id: GuestID, _ address: ScopedAddress) -> Bool {
        guard let entry = guests[id], entry.goneAtSeconds == nil else { return false }
        return entry.guest.runState == .running && entry.past.addresses[address] != nil
            && entry.past.isSteady(but: address)
    }

    /// Records as moved the IPv6 addresses that this guest lost after they had already appeared on
    /// another guest.
    mutating func recordDepartures(from id: GuestID) {
        guard let addresses = guests[id]?.past.addresses.keys.sorted() else { return }
        for address in addresses where address.address.isIPv6 && hasLost(id, address) {
            for other in zones.guests(having: address) where other != id {
                guard var entry = guests[other], entry.guest.runState == .running,
                    entry.past.moved[address] == nil, entry.past.isSteady(but: address),
                    let stamp = entry.addressStamps[address],
                    stamp.seconds.adding(GuestPast.holdSeconds) > clockSeconds,
                    entry.addressStamps.contains(where: { $0.value.seconds < stamp.seconds }),
                    entry.singleAddresses(under: settings.naming).contains(address)
                else { continue }
                entry.past.markFloating(of: address, atSeconds: clockSeconds)
                derive(entry, atSeconds: clockSeconds)
            }
        }
    }

    /// Updates `guestsByPast` after the past of a guest changed.
    mutating func remember(_ past: GuestPast?, of id: GuestID, after former: GuestPast?) {
        for address in former?.rememberedAddresses ?? [] {
            guestsByPast[address]?.remove(id)
            if guestsByPast[address]?.isEmpty ?? false { guestsByPast[address] = nil }
        }
        for address in past?.rememberedAddresses ?? [] {
            guestsByPast[address, default: []].insert(id)
        }
    }
}

extension GuestEntry {
    /// IPv6 addresses that were seen without a prefix of their own, as they are published.
    fileprivate func singleAddresses(under policy: NamingPolicy) -> Set<ScopedAddress> {
        addresses { found in
            guard found.isSingle, found.address.address.isIPv6 else { return nil }
            return policy.selection.published(for: found.address.address)
        }
    }
}
