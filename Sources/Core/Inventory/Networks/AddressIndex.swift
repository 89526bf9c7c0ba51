/// Maps IP addresses to their users, for look-up by address and scans in address order.
package struct AddressIndex<User: Comparable & Sendable>: Sendable {
    private var slots = AddressSlots()
    /// The first user of the address in each slot. A vacant slot keeps its last one.
    private var firstUsers: [User] = []
    /// All users of the addresses that have more than one, sorted.
    private var sharers: [ScopedAddress: [User]] = [:]

    package init() {}

    /// The users of an address, sorted.
    package subscript(address: ScopedAddress) -> [User] {
        guard let slot = slots[address] else { return [] }
        return sharers[address] ?? [firstUsers[slot]]
    }

    /// The addresses that have more than one user.
    package var shared: Set<ScopedAddress> { Set(sharers.keys) }

    /// Every address that has a user, in no particular order.
    package var addresses: [ScopedAddress] { slots.addresses }

    /// The routing domains and IP families that have used addresses.
    package var usedSpaces: [AddressSpace] { slots.usedSpaces }

    /// The used addresses of one routing domain and IP family, as ranges of integers.
    package func numbers(in space: AddressSpace) -> NumberRuns { slots.numbers(in: space) }

    /// Adds a user, unless the address has it already.
    package mutating func insert(_ user: User, at address: ScopedAddress) {
        guard let slot = slots[address] else {
            let slot = slots.add(address)
            if slot < firstUsers.count { firstUsers[slot] = user } else { firstUsers.append(user) }
            return
        }
        var users = sharers.removeValue(forKey: address) ?? [firstUsers[slot]]
        let place = users.partitionPoint { $0 < user }
        if place == users.count || users[place] != user { users.insert(user, at: place) }
        store(users, at: address, in: slot)
    }

    /// Removes a user, if the address has it.
    package mutating func remove(_ user: User, at address: ScopedAddress) {
        guard let slot = slots[address] else { return }
        var users = sharers.removeValue(forKey: address) ?? [firstUsers[slot]]
        let place = users.partitionPoint { $0 < user }
        if place < users.count, users[place] == user { users.remove(at: place) }
        store(users, at: address, in: slot)
    }

    /// Records that a user has other addresses than before.
    package mutating func move(
        _ user: User, from before: Set<ScopedAddress>, to after: Set<ScopedAddress>
    ) {
        for address in before where !after.contains(address) { remove(user, at: address) }
        for address in after where !before.contains(address) { insert(user, at: address) }
    }

    private mutating func store(_ users: [User], at address: ScopedAddress, in slot: Int) {
        guard let first = users.first else { return slots.remove(address) }
        firstUsers[slot] = first
        if users.count > 1 { sharers[address] = users }
    }
}
