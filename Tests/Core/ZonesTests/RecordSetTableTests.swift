import Inventory
import Records
import TestSupport
import Testing

@testable import Zones

@Suite struct RecordSetTableTests {
    /// The tables grow past the size at which they are split, and are compared across it.
    @Test(arguments: seeds(1...2))
    func aTableHoldsWhatADictionaryHolds(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var table = RecordSetTable()
        var truth: [RecordSetKey: RecordSet] = [:]
        for _ in 1...6 {
            let (formerTable, formerTruth) = (table, truth)
            for _ in 1...RecordSetTable.splitLimit / 2 {
                let number = Int.random(in: 0..<3 * RecordSetTable.splitLimit, using: &random)
                let set = RecordSet(
                    owner: try #require(DomainName("h\(number).example.com")),
                    type: Bool.random(using: &random) ? .a : .txt, ttlSeconds: 60,
                    data: [[3, 0, 0, UInt8.random(in: 0...1, using: &random)]])
                let new = Int.random(in: 0..<5, using: &random) == 0 ? nil : set
                #expect(table.replace(set.key, with: new) == truth[set.key])
                truth[set.key] = new
            }
            #expect(table.byKey == truth && table.count == truth.count)
            #expect(Set(table.owners) == Set(truth.keys.map(\.owner)))
            let changed = truth.values.filter { formerTruth[$0.key] != $0 }
            #expect(Set(table.sets(differentFrom: formerTable)) == Set(changed))
            #expect(table != formerTable)
        }
        #expect(table.owners.count > RecordSetTable.splitLimit)

        var small = RecordSetTable()
        for (key, set) in truth.sorted(by: { $0.key < $1.key }) {
            if small.count < 10 {
                small.replace(key, with: set)
            } else {
                table.replace(key, with: nil)
            }
        }
        #expect(table == small && table.hashValue == small.hashValue)
    }
}
