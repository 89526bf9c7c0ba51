import Inventory
import Zones

// Addresses that keepalived or a Windows cluster moves between guests, and that are written with
// the prefix of their network. Such an address looks like the guest's own until it moves: from a
// running guest that keeps another one in that network, to a guest that had another one there
// already. `ReplicatedState+FloatingIPv6.swift` has the single addresses of IPv6.

extension ReplicatedState {
    /// Marks a guest's new addresses as floating if they came from another guest by failover.
    /// Called before its claims are derived.
    func markGainedFloatingAddresses(at entry: inout GuestEntry) {
        guard entry.guest.runState == .running else { return }
        let seen = entry.observedNetworks(under: settings.naming)
        for (address, network) in seen.sorted(by: { $0.key < $1.key })
        where entry.addressStamps[address] == nil {
            let others = guestIndex.byFormerAddress[address, default: []]
                .subtracting([entry.guest.id])
            let hasMoved = others.contains { other in
                guests[other]?.history.floating[address] != nil
                    || hasReleased(address, in: network, other)
            }
            guard hasMoved, seen.keys.contains(where: { entry.hadAddress($0, in: network) }) else {
                continue
            }
            entry.history.markFloating(of: address, atSeconds: clockSeconds)
        }
    }

    /// Records as moved the shared addresses that this guest lost after they had already appeared
    /// on another guest.
    mutating func markLostFloatingAddresses(from id: GuestID) {
        guard let lost = guests[id]?.history.lostAddresses else { return }
        for (address, held) in lost.sorted(by: { $0.key < $1.key }) {
            for other in zones.guests(having: address) where other != id {
                guard var entry = guests[other], entry.guest.runState == .running,
                    entry.history.floating[address] == nil,
                    let stamp = entry.addressStamps[address],
                    stamp.order > held.stamp.order,
                    case let seen = entry.observedNetworks(under: settings.naming),
                    let network = seen[address], hasReleased(address, in: network, id),
                    seen.keys.contains(where: {
                        entry.hadAddress($0, in: network, before: stamp.order)
                    }
                    )
                else { continue }
                entry.history.markFloating(of: address, atSeconds: clockSeconds)
                deriveClaims(entry, atSeconds: clockSeconds)
            }
        }
    }

    /// Records as moved the addresses that a guest shares with one other, if the one that had them
    /// first is switched off. Each has to keep another address in that network. A primary address
    /// does not float: whoever else has it has made a mistake.
    mutating func markFailoversFromStoppedGuests(involving id: GuestID) {
        let seen = guests[id]?.observedNetworks(under: settings.naming) ?? [:]
        guard seen.count > 1 else { return }
        for (address, network) in seen.sorted(by: { $0.key < $1.key }) {
            let order = { (entry: GuestEntry) in entry.addressStamps[address]?.order ?? 0 }
            let pair = zones.guests(having: address).compactMap { guests[$0] }
                .filter { $0.goneAtSeconds == nil }.sorted { order($0) < order($1) }
            guard pair.count == 2, pair[0].guest.runState == .stopped,
                pair[1].guest.runState == .running, order(pair[0]) < order(pair[1]),
                pair.allSatisfy({ entry in
                    let own = entry.observedNetworks(under: settings.naming).keys
                    return own.contains(address)
                        && !entry.isPrimary(address, under: settings.naming)
                        && own.contains {
                            $0 != address
                                && entry.hadAddress($0, in: network, before: order(pair[1]))
                        }
                })
            else { continue }
            for var entry in pair where entry.history.floating[address] == nil {
                entry.history.markFloating(of: address, atSeconds: clockSeconds)
                deriveClaims(entry, atSeconds: clockSeconds)
            }
        }
    }

    /// Whether an address of a NIC moves between guests. Names, conflicts and the search for
    /// duplicates all go by this.
    func isFloating(_ address: IPAddress, on interface: GuestInterface, of entry: GuestEntry)
        -> Bool
    {
        let found = interface.addresses(of: address.family)
        guard found.count > 1 || found.first?.deviceMAC != nil else { return false }
        return entry.selection(under: settings.naming).isFloating(address, on: interface)
    }

    /// Whether the guest is running, recently lost the address, and keeps another in that network.
    private func hasReleased(_ address: ScopedAddress, in network: CIDR, _ id: GuestID) -> Bool {
        guard let entry = guests[id], entry.goneAtSeconds == nil, entry.guest.runState == .running,
            entry.history.lostAddresses[address] != nil
        else { return false }
        return entry.observedNetworks(under: settings.naming).keys.contains {
            entry.hadAddress($0, in: network)
        }
    }
}

extension GuestEntry {
    /// Renews the floating status of addresses that the guest still has, since a pair may run for
    /// months without a failover. Clears it for one that is now the guest's only address in its
    /// network.
    mutating func refreshFloatingAddresses(under policy: NamingPolicy, atSeconds now: UInt64) {
        guard !history.floating.isEmpty else { return }
        let seen = observedNetworks(under: policy)
        for (address, network) in seen where history.floating[address] != nil {
            let hasAnother = seen.keys.contains { $0 != address && network.contains($0.address) }
            history.floating[address] = hasAnother ? now.adding(GuestHistory.floatingSeconds) : nil
        }
    }

    /// The addresses that were seen in use with the prefix of a network, each with that network;
    /// both as they are published.
    fileprivate func observedNetworks(under policy: NamingPolicy) -> [ScopedAddress: CIDR] {
        guest.interfaces.reduce(into: [:]) { networks, interface in
            for found in interface.addresses
            where found.origin.isObserved && found.address.impliesSubnet {
                let address = policy.selection.published(for: found.address.address)
                networks[ScopedAddress(address, in: interface.routingDomain)] =
                    InterfaceAddress(address, prefixLength: found.address.prefixLength)?.network
            }
        }
    }

    /// Whether the guest's other addresses in its network were added to this published one.
    fileprivate func isPrimary(_ address: ScopedAddress, under policy: NamingPolicy) -> Bool {
        guest.interfaces.flatMap(\.addresses).contains {
            $0.isPrimary && policy.selection.published(for: $0.address.address) == address.address
        }
    }

    /// Whether the address lies in the network, and the guest had it before the command of this
    /// order (by default, the current command).
    fileprivate func hadAddress(
        _ address: ScopedAddress, in network: CIDR, before order: UInt64 = .max
    )
        -> Bool
    {
        network.contains(address.address) && (addressStamps[address]?.order ?? .max) < order
    }
}
