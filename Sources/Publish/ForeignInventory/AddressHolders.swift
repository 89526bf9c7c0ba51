package import Inventory
package import Planning

extension IPAMQuestion {
    /// By address, the guest that has it: of several, one that runs, then one that exists, then the
    /// lowest number.
    ///
    /// - `key`: the server's key for an address; `nil` if it has none.
    package func holders<Key: Hashable>(
        by key: (ScopedAddress) -> Key?
    ) -> [Key: GuestID] {
        let rank = { (guest: IPAMGuest) in
            guest.runState == .running ? 0 : guest.isDestroyed ? 2 : 1
        }
        let ordered = guests.values.sorted { (rank($0), $0.id) < (rank($1), $1.id) }
        var holders: [Key: GuestID] = [:]
        for guest in ordered {
            for address in guest.interfaces.flatMap(\.addresses) {
                guard let key = key(address.scoped) else { continue }
                holders[key] = holders[key] ?? guest.id
            }
        }
        return holders
    }
}
