import Inventory

// In an SDN zone without DHCP, the IPAM entry of a guest that is gone is no use of its address.

extension AddressTable {
    /// The entries of SDN's IPAM that use an address, sorted by zone.
    func sdnEntries(of address: ScopedAddress) -> [SDNEntry] {
        let unmanaged =
            state.rules.replay.ignoresOrphanedSDNEntries ? state.sdn.unmanaged[address] : []
        return state.sdn.entries(of: address).filter {
            !unmanaged.contains(.init(site: $0.site, key: $0.key)) || hasGuest($0)
        }
    }

    func hasSDNEntry(at address: ScopedAddress) -> Bool { !sdnEntries(of: address).isEmpty }

    /// The addresses that entries of SDN's IPAM use, as numbers; exact only within the pool.
    func sdnNumbers(in pool: ClaimPool) -> NumberRuns {
        var numbers = state.sdn.addresses.numbers(in: pool.space)
        let unmanaged = state.sdn.unmanaged.numbers(in: pool.space).runs(in: pool.subnet.numbers)
        for number in unmanaged.joined() {
            let address = ScopedAddress(pool.space.address(number), in: pool.routingDomain)
            if !hasSDNEntry(at: address) { numbers.remove(number) }
        }
        return numbers
    }

    /// Whether the entry's guest exists, or is awaited after a restore. The MAC address decides if
    /// there is one, since Proxmox gives a free VMID to the next guest.
    private func hasGuest(_ entry: SDNEntry) -> Bool {
        let exists = { (id: GuestID) in
            self.state.guests[id].map { $0.goneAtSeconds == nil || $0.isMissing } ?? false
        }
        if let mac = entry.mac {
            return state.guestIndex.byMAC[mac]?.contains(where: exists) ?? false
        }
        return entry.vmid.flatMap { state.guestIndex.byVMID[$0] }.map(exists) ?? false
    }
}
