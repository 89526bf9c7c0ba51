package import Inventory
package import Planning

extension IPAMPlanRequest {
    /// Maps each address, by its key at the IPAM server, to the guest that holds it. If two routing
    /// domains share a key, a guest that still exists wins, then the lowest VMID.
    ///
    /// - Parameter key: `nil` if the server has none for an address.
    package func holders<Key: Hashable>(
        by key: (ScopedAddress) -> Key?
    ) -> [Key: GuestID] {
        var holders: [Key: GuestID] = [:]
        let rank = { (guest: IPAMGuest) in (guest.isDestroyed ? 1 : 0, guest.id) }
        for guest in guests.values.sorted(by: { rank($0) < rank($1) }) {
            for address in guest.interfaces.flatMap(\.addresses) where address.rival == nil {
                guard let key = key(address.scoped) else { continue }
                holders[key] = holders[key] ?? guest.id
            }
        }
        return holders
    }
}
