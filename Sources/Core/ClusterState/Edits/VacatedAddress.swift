package import Inventory

/// An address that an entry has moved away from. Its device may still have it, so it is remembered
/// as an ended claim: free, and given out last.
package struct VacatedAddress {
    package let address: ScopedAddress

    /// The addresses that these steps leave without an entry because it has moved, in their order.
    package static func all(after steps: [EditStep]) -> [VacatedAddress] {
        var removed: [ManualEntry] = []
        var added: [ManualEntry] = []
        for case .entry(_, let from, let to) in steps {
            if let to { added.append(to) } else if let from { removed.append(from) }
        }
        guard !removed.isEmpty else { return [] }
        let names = Set(added.compactMap(\.name))
        let macs = Set(added.compactMap(\.mac))
        // An entry that moves alone may change its name and MAC address on the way.
        let isSingleMove =
            removed.count == 1
            && steps.contains { if case .entry(_, nil, _?) = $0 { true } else { false } }
        return removed.filter { entry in
            isSingleMove && !entry.isNote || entry.name.map(names.contains) == true
                || entry.mac.map(macs.contains) == true
        }.map { VacatedAddress(address: $0.address) }
    }

    /// The synthetic claim key under which the address is remembered.
    var key: ClaimKey { .token("entry moved from \(address.address)") }

    /// The ended claim that remembers the address; `nil` if an active claim holds it.
    func endedClaim(in state: ReplicatedState) -> Claim? {
        state.endedClaim(remembering: address, as: key)
    }
}

extension ReplicatedState {
    /// An ended claim by which an address is given out last; `nil` if an active claim holds it.
    func endedClaim(remembering address: ScopedAddress, as key: ClaimKey) -> Claim? {
        // Claims look for ended ones by address, so any prefix around it will do.
        let length = address.address.family.usualPrefixLength
        guard claim(on: address) == nil,
            let prefix = InterfaceAddress(address.address, prefixLength: length)?.network
        else { return nil }
        return Claim(
            pool: ClaimPool(prefix, in: address.routingDomain), key: key, address: address.address,
            grantedAtIndex: index, grantedAtSeconds: clockSeconds, expiresAtSeconds: clockSeconds,
            site: sites.home)
    }
}
