import Inventory
import TestSupport
import Testing

/// The index has what a plain dictionary has, also after its slots were used again.
@Suite struct AddressIndexTests {
    @Test(arguments: 1...5 as ClosedRange<UInt64>) func equalsADictionary(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let domains = [RoutingDomain.global, try #require(RoutingDomain("blue"))]
        let texts = ["0.0.0.0", "10.0.0.1", "10.0.0.2", "10.0.0.3", "::", "::a00:1", "fd00::1"]
        let addresses = try texts.flatMap { text in
            try domains.map { ScopedAddress(try #require(IPAddress(text)), in: $0) }
        }
        var index = AddressIndex<Int>()
        var truth: [ScopedAddress: Set<Int>] = [:]
        for _ in 0..<400 {
            let address = try #require(addresses.randomElement(using: &random))
            let user = Int.random(in: 1...3, using: &random)
            if Int.random(in: 0..<3, using: &random) == 0 {
                index.insert(user, at: address)
                truth[address, default: []].insert(user)
            } else {
                index.remove(user, at: address)
                truth[address]?.remove(user)
            }
            let used = truth.filter { !$0.value.isEmpty }
            #expect(addresses.map { index[$0] } == addresses.map { (truth[$0] ?? []).sorted() })
            #expect(index.addresses.sorted() == used.keys.sorted())
            #expect(index.shared == Set(used.filter { $0.value.count > 1 }.keys))
            #expect(Set(index.usedSpaces) == Set(used.keys.map(AddressSpace.init)))
            let isCounted = index.numbers(in: AddressSpace(address)).contains(
                address.address.number)
            #expect(isCounted == (used[address] != nil))
        }
    }
}
