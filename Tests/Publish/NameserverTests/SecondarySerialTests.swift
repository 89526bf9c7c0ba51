import DNSWire
import Inventory
import Records
import Testing

@testable import Nameserver

/// The serials that other name servers have of our zones.
@Suite struct SecondarySerialTests {
    private static let answer: [UInt8] =
        [0x12, 0x34, 0x84, 0, 0, 1, 0, 1, 0, 0, 0, 0] + name("example.com").wire
        + [0, 6, 0, 1, 0xC0, 12, 0, 6, 0, 1, 0, 0, 0, 60, 0, 31]
        + [2, 0x6E, 0x73, 0xC0, 12, 3, 0x62, 0x6F, 0x62, 0xC0, 12]
        + [0x78, 0xBF, 0x43, 0x2A] + [UInt8](repeating: 1, count: 16)

    @Test func anAnswerIsRead() throws {
        let reply = try #require(SerialReply(Self.answer))
        #expect(reply.id == 0x1234 && reply.zone == name("example.com"))
        #expect(reply.serial == SerialNumber(0x78BF_432A))
        var refused = Self.answer
        refused[3] = 5
        #expect(SerialReply(refused)?.serial == nil && SerialReply(refused)?.id == 0x1234)
        refused[7] = 0
        for code: UInt8 in 0...9 {
            refused[3] = code
            #expect(
                SerialReply(refused)?.holding == (code == 2 ? .nothing : .untold))
        }
        refused[2] |= 0x02
        refused[3] = 2
        #expect(SerialReply(refused)?.holding == .untold)
    }

    @Test func whatIsCutOrIsNoAnswerIsNot() {
        for count in Self.answer.indices {
            #expect(SerialReply(Array(Self.answer.prefix(count))) == nil)
        }
        // A question, another operation, another type, another class, two questions.
        for (place, octet) in [(2, 0x04), (2, 0xA4), (26, 1), (28, 3), (5, 2)] as [(Int, UInt8)] {
            var other = Self.answer
            other[place] = octet
            #expect(SerialReply(other) == nil, "\(place)")
        }
    }

    /// The kernel refuses to send to port 0, as it does without a route.
    @Test func aServerThatCannotBeAskedHidesNoOther() async throws {
        let store = try NameserverTests.store(["example.com.": []])
        try await withServer(store) { endpoint, _ in
            let nowhere = Endpoint(address: endpoint.address, port: 0)
            let heard = await SecondarySerials.ask(
                [nowhere, endpoint], for: [name("example.com")], within: .seconds(3))
            #expect(heard.latest.count == 1 && heard.silent == [nowhere])
        }
    }

    @Test func theLatestOfAllCounts() async throws {
        let zones = [name("example.com"), name("nowhere.example")]
        let store = try NameserverTests.store(["example.com.": []])
        try await withServer(store) { endpoint, _ in
            let gone = try Datagrams()
            let heard = await SecondarySerials.ask(
                [endpoint, gone.endpoint], for: zones, within: .seconds(3))
            let own = store.snapshot
            #expect(own.statistics.zones >= 1)
            #expect(heard.latest.count == 1 && heard.latest[zones[0]] != nil)
            #expect(heard.silent == [gone.endpoint])
            let alone = await SecondarySerials.ask([endpoint], for: zones, within: .seconds(60))
            #expect(alone.latest == heard.latest && alone.silent.isEmpty)
        }
    }

    @Test func copiesAreFoundWithTheirKeys() async throws {
        let zones = ["example.com.", "example.net.", "nowhere.example.", "alias.example.com."]
            .map { name($0) }
        let keys = RecordSet(
            owner: zones[0], type: .dnskey, ttlSeconds: 60,
            data: [[1, 1, 3, 13] + Array(repeating: 1, count: 64)])
        let alias = names("*.example.com.", .cname, "example.com.")
        let store = try NameserverTests.store(["example.com.": [keys, alias], "example.net.": []])
        try await withServer(store) { endpoint, _ in
            let found = await SecondaryCopies.ask(
                zones.reduce(into: [:]) { $0[$1] = [endpoint] }, from: [endpoint],
                within: .seconds(5))
            let keys = found.compactMapValues {
                if case .copy(let copy) = $0[endpoint] { copy.isSigned } else { nil }
            }
            #expect(keys == [zones[0]: true, zones[1]: false] && found.count == 2)
        }
    }

    @Test func aSecondaryThatAnswersOnlyOurListenAddressIsAskedFromThere() async throws {
        let secondary = try Datagrams()
        let listening = Endpoint(address: try #require(IPAddress("127.0.0.2")), port: 53)
        let zone = name("example.com.")
        let finding = Task { [server = secondary.endpoint] in
            await SecondaryCopies.ask([zone: [server]], from: [listening], within: .seconds(60))
        }
        // Its refusal comes first.
        for isKnown in [false, true] {
            var (reply, sender) = try #require(try secondary.receive())
            while (sender.address == listening.address) != isKnown {
                (reply, sender) = try #require(try secondary.receive())
            }
            reply.replaceSubrange(2..<4, with: isKnown ? [0x80, 2] : [0x80, 5])
            try secondary.send(reply, to: sender)
        }
        #expect(await finding.value == [zone: [secondary.endpoint: .nothing]])
    }
}
