package import Inventory

/// An address that an entry has moved away from. Its device may still have it, so it is remembered
/// as an ended claim: free, and given out last.
package struct VacatedAddress {
    package let address: ScopedAddress

    /// The addresses that these steps leave without an entry because it has moved, in their order.
    package static func all(after steps: [EditStep]) -> [VacatedAddress] {
        var gone: [OwnEntry] = []
        var placed: [OwnEntry] = []
        for case .entry(_, let from, let to) in steps {
            if let to { placed.append(to) } else if let from { gone.append(from) }
        }
        guard !gone.isEmpty else { return [] }
        let names = Set(placed.compactMap(\.name))
        let macs = Set(placed.compactMap(\.mac))
        // An entry that moves alone may change its name and MAC address on the way.
        let isAlone =
            gone.count == 1
            && steps.contains { if case .entry(_, nil, _?) = $0 { true } else { false } }
        return gone.filter { entry in
            isAlone && !entry.isNote || entry.name.map(names.contains) == true
                || entry.mac.map(macs.contains) == true
        }.map { VacatedAddress(address: $0.address) }
    }

    /// The synthetic claim key under which the address is remembered.
    var key: ClaimKey { .token("entry moved from \(address.address)") }

    /// The ended claim that remembers the address; `nil` if an active claim holds it.
    func endedClaim(in state: ReplicatedState) -> Claim? {
        // Claims look for ended ones by address, so any prefix around it will do.
        let length = address.address.family.usualPrefixLength
        guard state.claim(on: address) == nil,
            let prefix = InterfaceAddress(address.address, prefixLength: length)?.network
        else { return nil }
        return Claim(
            pool: ClaimPool(prefix, in: address.routingDomain), key: key, address: address.address,
            grantedAtIndex: state.index, grantedAtSeconds: state.clockSeconds,
            expiresAtSeconds: state.clockSeconds)
    }
}
