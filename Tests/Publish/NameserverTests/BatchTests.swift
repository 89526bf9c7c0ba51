import Inventory
import Nameserver
import Records
import Testing

/// Queries that arrive faster than they are answered, so that a worker takes many at once.
@Suite struct BatchTests {
    @Test func eachQueryOfABurstGetsItsOwnAnswerAmongBrokenOnes() async throws {
        let deepest = String(repeating: "a.", count: 121) + "example.com"
        let cases: [(name: String, code: UInt16, records: Int)] = [
            ("WWW.example.com", 0, 3), ("mail.example.com", 0, 1), ("none.example.com", 3, 0),
            (deepest, 3, 0), (".", 5, 0),
        ]
        try await withServer(exampleStore()) { endpoint, _ in
            let client = try Datagrams()
            let foreign = try Datagrams()
            for length in 0..<40 {
                for (id, asked) in cases.enumerated() {
                    var query = TestQuery(asked.name, .a)
                    query.id = UInt16(id)
                    try foreign.send(Array(query.wire.prefix(length)), to: endpoint)
                    try client.send(query.wire, to: endpoint)
                }
                for _ in cases {
                    let answer = try #require(
                        try client.receive().flatMap { TestAnswer($0.octets) })
                    let asked = cases[Int(answer.id)]
                    #expect(answer.code == asked.code && answer.answer.count == asked.records)
                }
            }
        }
    }
}
