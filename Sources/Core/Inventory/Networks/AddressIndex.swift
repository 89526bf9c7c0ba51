/// Maps IP addresses to their users, for look-up by address and scans in address order.
package struct AddressIndex<User: Comparable & Sendable>: Sendable {
    private var users: [ScopedAddress: [User]] = [:]
    /// The used addresses as integer ranges, keyed by routing domain and IP family.
    private var numbers: [AddressSpace: NumberRuns] = [:]
    /// The addresses that have more than one user.
    package private(set) var shared: Set<ScopedAddress> = []

    package init() {}

    /// The users of an address, sorted.
    package subscript(address: ScopedAddress) -> [User] { users[address] ?? [] }

    /// Every address with its users, in no particular order.
    package var all: some Collection<(key: ScopedAddress, value: [User])> { users }

    /// The used addresses of one routing domain and IP family, as ranges of integers.
    package func numbers(in space: AddressSpace) -> NumberRuns { numbers[space] ?? NumberRuns() }

    /// Adds a user, unless the address has it already.
    package mutating func insert(_ user: User, at address: ScopedAddress) {
        let count = users[address]?.count ?? 0
        let place = self[address].partitionPoint { $0 < user }
        guard place == count || self[address][place] != user else { return }
        users[address, default: []].insert(user, at: place)
        if count > 0 {
            shared.insert(address)
        } else {
            numbers[AddressSpace(address), default: NumberRuns()].insert(address.address.number)
        }
    }

    /// Removes a user, if the address has it.
    package mutating func remove(_ user: User, at address: ScopedAddress) {
        let count = users[address]?.count ?? 0
        let place = self[address].partitionPoint { $0 < user }
        guard place < count, self[address][place] == user else { return }
        guard count > 1 else {
            users[address] = nil
            numbers[AddressSpace(address)]?.remove(address.address.number)
            return
        }
        users[address]?.remove(at: place)
        if count == 2 { shared.remove(address) }
    }

    /// Records that a user has other addresses than before.
    package mutating func move(
        _ user: User, from before: Set<ScopedAddress>, to after: Set<ScopedAddress>
    ) {
        for address in before where !after.contains(address) { remove(user, at: address) }
        for address in after where !before.contains(address) { insert(user, at: address) }
    }
}
