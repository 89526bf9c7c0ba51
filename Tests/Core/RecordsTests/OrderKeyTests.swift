import Inventory
import Records
import TestSupport
import Testing

@Suite struct OrderKeyTests {
    /// The names are short and alike, and have the octets that a key escapes.
    @Test(arguments: 1...5 as ClosedRange<UInt64>) func sortsAsNamesCompare(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        let octets: [UInt8] = [0, 0, 1, 2, UInt8(ascii: "a"), 255]
        let types: [UInt16] = [0, 1, 2, 255, 256, 65_535]
        let keys = try (0..<500).map { _ in
            var name = DomainName.root
            for _ in 0..<Int.random(in: 0...4, using: &random) {
                let label = (0..<Int.random(in: 1...3, using: &random)).compactMap { _ in
                    octets.randomElement(using: &random)
                }
                name = try #require(DomainName(label: label, in: name))
            }
            let type = try #require(types.randomElement(using: &random))
            return RecordSetKey(owner: name, type: RecordType(rawValue: type))
        }
        #expect(keys.inCanonicalOrder == keys.sorted())
    }
}
