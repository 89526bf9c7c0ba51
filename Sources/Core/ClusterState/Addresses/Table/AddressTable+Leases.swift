package import Inventory
import Records
import Zones

extension AddressTable {
    /// The lowest address in an IPv4 network that a DHCP server has chosen from a pool which is not
    /// declared, with the guest or record that shows it; `nil` if none is known.
    package func leaseOutsideRanges(in pool: ClaimPool) -> (address: IPAddress, use: AddressUse)? {
        guard pool.subnet.network.isIPv4 else { return nil }
        let numbers = [
            state.guestAddresses.existing.numbers(in: pool.space),
            state.zones.provisioned.keyed.addresses.numbers(in: pool.space),
        ].flatMap { $0.runs(in: pool.subnet.numbers) }
        let nested = state.nestedNetworkRanges(of: pool)
        for number in numbers.joined(within: pool.subnet.numbers).joined()
        where !nested.contains(where: { $0.contains(number) }) {
            let address = ScopedAddress(pool.space.address(number), in: pool.routingDomain)
            guard hasLease(address) else { continue }
            let uses = uses(of: address)
            if !uses.contains(where: { explainsLease($0, at: address) }),
                let use = uses.first(where: { [.guest, .keyRecord].contains($0.useKind) })
            {
                return (address.address, use)
            }
        }
        return nil
    }

    /// Whether a lease at the address comes from a reservation, or from a range that claims avoid.
    private func explainsLease(_ use: AddressUse, at address: ScopedAddress) -> Bool {
        switch use.usedBy {
        case .reservation, .entry, .sdnEntry, .range: true
        // A server that grants what was claimed before has been told to.
        case .claim(let claim):
            use.useKind == .claim
                && state.guests(using: address).allSatisfy { id in
                    let stamp = state.guests[id]?.addressStamps[
                        state.publishedAddress(for: address)]
                    // The claim of a site that has joined has an index from another log.
                    return claim.grantedAtIndex + state.orderOffset < stamp?.order ?? .max
                        || claim.site != .lone && claim.grantedAtSeconds < stamp?.seconds ?? 0
                }
        case .host, .otherHostLink, .guest, .gateway, .record, .keyRecord, .nameServer, .device,
            .behind:
            false
        }
    }

    /// Whether a guest has the address by DHCP, or a DHCP server has written a record for it.
    private func hasLease(_ address: ScopedAddress) -> Bool {
        let nics = state.guestAddresses.existing[address].flatMap {
            state.guests[$0]?.guest.interfaces ?? []
        }
        let keyed = state.zones.provisioned.keyed
        return nics.contains { $0.hasDHCPLease(address.address) }
            || keyed.addresses[address].contains { key in
                keyed.byName[key.owner]?.contains(where: \.records.isLeaseMark) == true
            }
    }
}

extension GuestInterface {
    fileprivate func hasDHCPLease(_ address: IPAddress) -> Bool {
        // Of several addresses, one may be fixed inside the guest.
        isLeased(address) || lease(of: address) != nil
            || usesDHCP && sightings(of: .ipv4).map(\.address.address) == [address]
    }
}
