import Inventory
import Zones

// Floating IPv6 addresses, which move from one running guest to another. A router of a pair
// (keepalived) has one as a /128 beside its own address, which looks like a lease of DHCPv6 until
// it moves. A lease that passes to another guest looks the same, except that its former guest gets
// a new one, and the other guest has given up an old one.

extension ReplicatedState {
    /// Records the single IPv6 addresses (/128) that a guest got from another one, which runs on
    /// without them. Called before the guest's claims are derived.
    func markGainedFloatingIPv6(at entry: inout GuestEntry) {
        guard entry.guest.runState == .running else { return }
        for address in entry.hostRouteAddresses(under: settings.naming)
        where entry.addressStamps[address] == nil {
            let others = guestIndex.byFormerAddress[address, default: []]
                .subtracting([entry.guest.id])
            let hasMoved = others.contains { other in
                guard let past = guests[other]?.history else { return false }
                return past.floating[address] != nil
                    || entry.history.hasLostNoIPv6(besides: address) && hasLost(other, address)
            }
            if hasMoved { entry.history.markFloating(of: address, atSeconds: clockSeconds) }
        }
    }

    /// Whether the guest is running, and recently lost the address without getting a replacement.
    private func hasLost(_ id: GuestID, _ address: ScopedAddress) -> Bool {
        guard let entry = guests[id], entry.goneAtSeconds == nil else { return false }
        return entry.guest.runState == .running && entry.history.lostAddresses[address] != nil
            && entry.history.hasLostNoIPv6(besides: address)
    }

    /// Records as moved the IPv6 addresses that this guest lost after they had already appeared on
    /// another guest.
    mutating func markLostFloatingIPv6(from id: GuestID) {
        guard let addresses = guests[id]?.history.lostAddresses.keys.sorted() else { return }
        for address in addresses where address.address.isIPv6 && hasLost(id, address) {
            for other in zones.guests(having: address) where other != id {
                guard var entry = guests[other], entry.guest.runState == .running,
                    entry.history.floating[address] == nil,
                    entry.history.hasLostNoIPv6(besides: address),
                    let stamp = entry.addressStamps[address],
                    stamp.seconds.adding(GuestHistory.retentionSeconds) > clockSeconds,
                    entry.addressStamps.contains(where: { $0.value.seconds < stamp.seconds }),
                    entry.hostRouteAddresses(under: settings.naming).contains(address)
                else { continue }
                entry.history.markFloating(of: address, atSeconds: clockSeconds)
                deriveClaims(entry, atSeconds: clockSeconds)
            }
        }
    }
}

extension GuestEntry {
    /// IPv6 addresses that were seen without a prefix of their own, as they are published.
    fileprivate func hostRouteAddresses(under policy: NamingPolicy) -> Set<ScopedAddress> {
        addresses { found in
            guard found.isSingle, found.address.address.isIPv6 else { return nil }
            return policy.selection.published(for: found.address.address)
        }
    }
}
