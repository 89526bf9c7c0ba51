import Inventory
import Records
import Zones

// At level 1 the brake holds the new address of a running guest like every other change. When the
// level rises, such changes are looked for among what is held.

extension ReplicatedState {
    /// Address sets that the brake holds though a running guest was seen with the new address. Sets
    /// that may have changed because of the settings are left out.
    var heldMoves: Set<RecordSetKey> {
        zones.held.flatMap(\.sets).reduce(into: []) { keys, set in
            if isMove(set) { keys.insert(set.key) }
        }
    }

    /// Whether a change held by the brake is a running guest's move to a new address in its
    /// network.
    private func isMove(_ set: HeldSet) -> Bool {
        guard set.key.type == .a || set.key.type == .aaaa else { return false }
        let current = addresses(in: set.current)
        let wanted = addresses(in: set.wanted)
        let left = current.subtracting(wanted)
        let new = wanted.subtracting(current)
        guard !left.isEmpty, !new.isEmpty else { return false }
        let entries = zones.occupants(of: set.key.owner).compactMap { guests[$0] }
        // After a change of translations, the guest still has the former address.
        let used = entries.reduce(into: Set<IPAddress>()) { addresses, entry in
            addresses.formUnion(entry.usedAddresses.map(\.address))
        }
        return used.isDisjoint(with: left)
            && new.contains { address in
                entries.contains { $0.guest.isSeen(with: address) } && isBeside(left, address)
            }
    }

    private func addresses(in set: RecordSet?) -> Set<IPAddress> {
        Set((set?.data ?? []).compactMap { IPAddress(octets: $0) })
    }

    /// Whether `others` all lie in the innermost mapped network around `address`. Also true if none
    /// of the addresses is in a mapped network, as with IPv6 addresses named in IPv4's domain.
    private func isBeside(_ others: Set<IPAddress>, _ address: IPAddress) -> Bool {
        let networks = settings.naming.mappings.flatMap(\.networks)
        let own = networks.filter { $0.contains(address) }
            .max { $0.prefixLength < $1.prefixLength }
        guard let own else {
            return !others.contains { other in networks.contains { $0.contains(other) } }
        }
        return others.allSatisfy(own.contains)
    }
}

extension Guest {
    /// Whether the guest runs and has exactly this address.
    fileprivate func isSeen(with address: IPAddress) -> Bool {
        interfaces.flatMap(\.addresses).contains { found in
            found.address.address == address && hasInUse(found)
        }
    }
}
