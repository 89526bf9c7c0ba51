import DNSWire
import Testing

@Suite struct UpdateMessageTests {
    private static let name: [UInt8] = [1, 97, 1, 122, 0]

    private static var request: RequestWriter {
        RequestWriter(id: 1, opcode: .update, name: [1, 122, 0], type: 6)
    }

    /// An update with a record of every meaning.
    private static var sample: [UInt8] {
        var request = request
        request.add(to: .prerequisites, owner: name, type: 255, .any)
        request.add(to: .prerequisites, owner: name, type: 255, .none)
        request.add(to: .prerequisites, owner: name, type: 1, .any)
        request.add(to: .prerequisites, owner: name, type: 1, .none)
        request.add(to: .prerequisites, owner: name, type: 1, .internet, data: [10, 0, 0, 1])
        request.add(to: .changes, owner: name, type: 5, .internet, ttlSeconds: 9, data: [0xC0, 12])
        request.add(to: .changes, owner: name, type: 255, .any)
        request.add(to: .changes, owner: name, type: 16, .any)
        request.add(to: .changes, owner: name, type: 16, .none, data: [1, 120])
        return request.octets
    }

    private func read(_ octets: [UInt8]) -> UpdateMessage? { try? UpdateMessage(octets.span) }

    @Test func everyMeaningIsRead() throws {
        let message = try #require(read(Self.sample))
        let expected: [UpdateMessage.Meaning] = [
            .nameInUse, .nameNotInUse, .setExists, .setMissing, .setHas, .add, .deleteName,
            .deleteSet, .deleteRecord,
        ]
        #expect(message.steps.map(\.meaning) == expected)
        #expect(message.zone == [1, 122, 0])
        #expect(message.steps[5].record.data == message.zone)
    }

    @Test func noPartOfAMessageIsTakenForTheWhole() {
        let whole = Self.sample
        for count in 0..<whole.count { #expect(read(Array(whole.prefix(count))) == nil) }
        #expect(read(whole + [0]) == nil)
    }

    @Test func recordsWithoutAMeaningAreRefused() {
        var requests = Array(repeating: Self.request, count: 4)
        requests[0].add(to: .prerequisites, owner: Self.name, type: 1, .any, ttlSeconds: 1)
        requests[1].add(to: .changes, owner: Self.name, type: 1, .any, data: [10, 0, 0, 1])
        requests[2].add(to: .changes, owner: Self.name, type: 255, .internet)
        requests[3].add(to: .changes, owner: Self.name, type: 252, .any)
        for request in requests { #expect(read(request.octets) == nil) }
    }
}
