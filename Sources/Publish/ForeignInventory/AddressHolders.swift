package import Inventory
package import Planning

extension IPAMPlanRequest {
    /// By the server's key for an address, the guest that holds it. Where the server cannot tell
    /// two routing domains apart, a guest that exists gets it, then the lowest number.
    ///
    /// - `key`: `nil` if the server has none for an address.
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
