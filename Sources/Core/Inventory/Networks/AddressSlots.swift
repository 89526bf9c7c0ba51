/// Gives each used IP address a small number, its slot. `AddressIndex` keeps its tables here,
/// where they are not generic: other modules run a generic type's code unspecialised.
struct AddressSlots: Sendable {
    /// The used addresses of one routing domain and IP family.
    private struct Space {
        /// The addresses as ranges of integers.
        var numbers = NumberRuns()
        /// The slot of each address. Short keys save most of the memory of a large index.
        var ofIPv4: [UInt32: UInt32] = [:]
        var ofIPv6: [IPv6Address: UInt32] = [:]

        subscript(address: IPAddress) -> UInt32? {
            switch address {
            case .v4(let address): ofIPv4[address.bits]
            case .v6(let address): ofIPv6[address]
            }
        }

        /// Gives an address its slot; `nil` removes the address.
        mutating func put(_ slot: UInt32?, at address: IPAddress) {
            switch address {
            case .v4(let address): ofIPv4[address.bits] = slot
            case .v6(let address): ofIPv6[address] = slot
            }
            if slot == nil {
                numbers.remove(address.number)
            } else {
                numbers.insert(address.number)
            }
        }
    }

    private var spaces: [AddressSpace: Space] = [:]
    /// The slots below `count` that no address has.
    private var vacant: [UInt32] = []
    private var count: UInt32 = 0

    /// The slot of an address; `nil` if it is not used.
    subscript(address: ScopedAddress) -> Int? {
        spaces[AddressSpace(address)]?[address.address].map(Int.init)
    }

    /// Every used address, in no particular order.
    var addresses: [ScopedAddress] {
        spaces.flatMap { space, used in
            let addresses =
                used.ofIPv4.keys.map { IPAddress.v4(IPv4Address(bits: $0)) }
                + used.ofIPv6.keys.map(IPAddress.v6)
            return addresses.map { ScopedAddress($0, in: space.routingDomain) }
        }
    }

    var usedSpaces: [AddressSpace] { Array(spaces.keys) }

    func numbers(in space: AddressSpace) -> NumberRuns { spaces[space]?.numbers ?? NumberRuns() }

    /// Gives an unused address a vacant slot, or else the one after the highest.
    mutating func add(_ address: ScopedAddress) -> Int {
        let slot = vacant.popLast() ?? count
        count = max(count, slot + 1)
        spaces[AddressSpace(address), default: Space()].put(slot, at: address.address)
        return Int(slot)
    }

    /// Makes the slot of an address vacant.
    mutating func remove(_ address: ScopedAddress) {
        guard let slot = self[address] else { return }
        vacant.append(UInt32(slot))
        let space = AddressSpace(address)
        spaces[space]?.put(nil, at: address.address)
        if spaces[space]?.numbers.isEmpty == true { spaces[space] = nil }
    }
}
