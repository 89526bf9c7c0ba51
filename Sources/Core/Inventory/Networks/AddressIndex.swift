/// Maps IP addresses to their users, for look-up by address and scans in address order.
package struct AddressIndex<User: Comparable & Sendable>: Sendable {
    /// The used addresses of one routing domain and IP family.
    private struct Space {
        /// The addresses as ranges of integers.
        var numbers = NumberRuns()
        /// The first user of each address. Short keys save most of the memory of a large index.
        var ofIPv4: [UInt32: User] = [:]
        var ofIPv6: [IPv6Address: User] = [:]

        subscript(address: IPAddress) -> User? {
            get {
                switch address {
                case .v4(let address): ofIPv4[address.bits]
                case .v6(let address): ofIPv6[address]
                }
            }
            set {
                switch address {
                case .v4(let address): ofIPv4[address.bits] = newValue
                case .v6(let address): ofIPv6[address] = newValue
                }
            }
        }
    }

    private var spaces: [AddressSpace: Space] = [:]
    /// All users of the addresses that have more than one, sorted.
    private var sharers: [ScopedAddress: [User]] = [:]

    package init() {}

    /// The users of an address, sorted.
    package subscript(address: ScopedAddress) -> [User] {
        guard let first = spaces[AddressSpace(address)]?[address.address] else { return [] }
        return sharers[address] ?? [first]
    }

    /// The addresses that have more than one user.
    package var shared: Set<ScopedAddress> { Set(sharers.keys) }

    /// Every address that has a user, in no particular order.
    package var addresses: [ScopedAddress] {
        spaces.flatMap { space, used in
            let addresses =
                used.ofIPv4.keys.map { IPAddress.v4(IPv4Address(bits: $0)) }
                + used.ofIPv6.keys.map(IPAddress.v6)
            return addresses.map { ScopedAddress($0, in: space.routingDomain) }
        }
    }

    /// The routing domains and IP families that have used addresses.
    package var usedSpaces: [AddressSpace] { Array(spaces.keys) }

    /// The used addresses of one routing domain and IP family, as ranges of integers.
    package func numbers(in space: AddressSpace) -> NumberRuns {
        spaces[space]?.numbers ?? NumberRuns()
    }

    /// Adds a user, unless the address has it already.
    package mutating func insert(_ user: User, at address: ScopedAddress) {
        let space = AddressSpace(address)
        guard let first = spaces[space]?[address.address] else {
            spaces[space, default: Space()][address.address] = user
            spaces[space]?.numbers.insert(address.address.number)
            return
        }
        var users = sharers.removeValue(forKey: address) ?? [first]
        let place = users.partitionPoint { $0 < user }
        if place == users.count || users[place] != user { users.insert(user, at: place) }
        store(users, at: address)
    }

    /// Removes a user, if the address has it.
    package mutating func remove(_ user: User, at address: ScopedAddress) {
        let space = AddressSpace(address)
        guard let first = spaces[space]?[address.address] else { return }
        var users = sharers.removeValue(forKey: address) ?? [first]
        let place = users.partitionPoint { $0 < user }
        if place < users.count, users[place] == user { users.remove(at: place) }
        store(users, at: address)
        guard users.isEmpty else { return }
        spaces[space]?.numbers.remove(address.address.number)
        if spaces[space]?.numbers.isEmpty == true { spaces[space] = nil }
    }

    /// Records that a user has other addresses than before.
    package mutating func move(
        _ user: User, from before: Set<ScopedAddress>, to after: Set<ScopedAddress>
    ) {
        for address in before where !after.contains(address) { remove(user, at: address) }
        for address in after where !before.contains(address) { insert(user, at: address) }
    }

    private mutating func store(_ users: [User], at address: ScopedAddress) {
        spaces[AddressSpace(address)]?[address.address] = users.first
        if users.count > 1 { sharers[address] = users }
    }
}
