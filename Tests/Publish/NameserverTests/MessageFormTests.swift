import DNSWire
import Inventory
import Nameserver
import Records
import Testing
import Zones

@Suite("RFC 6891: EDNS")
struct RFC6891 {
    @Test func section6_1_1AnOPTIsAnsweredByOne() throws {
        let server = try TestServer(exampleStore())
        let answer = try server.ask(TestQuery("www.example.com", .a, payloadOctets: 4_096))
        #expect(answer.optPayloadOctets == 1_232)
        #expect(answer.optTTL == 0)
    }

    @Test func section6_1_3VersionsAboveOursAreToldSo() throws {
        var wire = TestQuery("www.example.com", .a, payloadOctets: 4_096).wire
        wire[wire.count - 5] = 1
        let raw = try #require(try TestServer(exampleStore()).raw(wire))
        let answer = try #require(TestAnswer(raw))
        #expect(answer.code == 0 && answer.optTTL == 0x0100_0000)
        #expect(answer.answer.isEmpty && !answer.question.isEmpty)
    }

    @Test func section6_1_4TheDOBitIsCopied() throws {
        var wire = TestQuery("www.example.com", .a, payloadOctets: 4_096).wire
        wire[wire.count - 4] = 0x80
        let raw = try #require(try TestServer(exampleStore()).raw(wire))
        #expect(try #require(TestAnswer(raw)).optTTL == 0x8000)
    }

    @Test(arguments: [(0, 512), (100, 512), (600, 600), (4_096, 1_232)] as [(UInt16, Int)])
    func section6_2_3TheLesserPayloadBinds(client: UInt16, limit: Int) throws {
        // A record has 16 octets, and OPT has 11: the largest answers show the limit.
        let sets = (1...80).map { count in
            RecordSet(
                owner: name("n\(count).example.com."), type: .a, ttlSeconds: 1,
                data: (0..<UInt8(count)).map { [10, 0, 0, $0] })
        }
        let server = try TestServer(store(["example.com.": sets]))
        for count in 1...80 {
            let query = TestQuery("n\(count).example.com", .a, payloadOctets: client)
            let raw = try #require(server.raw(query.wire))
            let full = 12 + query.name.count + 4 + 16 * count + 11
            #expect(raw.count == (full <= limit ? full : 12 + query.name.count + 4 + 11))
            #expect(try #require(TestAnswer(raw)).isTruncated == (full > limit))
        }
    }
}

@Suite("RFC 2181 section 9: truncation")
struct RFC2181Section9 {
    @Test func aSetThatDoesNotFitLeavesNothing() throws {
        let big = RecordSet(
            owner: name("big.example.com."), type: .a, ttlSeconds: 1,
            data: (0..<100).map { [10, 0, 0, $0] })
        let server = try TestServer(store(["example.com.": [big]]))
        let answer = try server.ask("big.example.com", .a)
        #expect(answer.isTruncated && answer.answer.isEmpty && answer.authority.isEmpty)
        #expect(answer.isAuthoritative && answer.code == 0)
        #expect(try server.ask("big.example.com", .a, over: .tcp).answer.count == 100)
    }

    @Test func additionalRecordsAreLeftOutSilently() throws {
        let hosts = (0..<30).map { aaaa("h\($0).example.com.", "2001:db8::\($0)") }
        let all = RecordSet(
            owner: name("s.example.com."), type: .mx, ttlSeconds: 1,
            data: (0..<30).map { octets(UInt16($0)) + name("h\($0).example.com.").wire })
        let server = try TestServer(store(["example.com.": hosts + [all]]))
        let answer = try server.ask(TestQuery("s.example.com", .mx, payloadOctets: 1_232))
        #expect(answer.answer.count == 30)
        #expect(!answer.isTruncated && (1..<30).contains(answer.additional.count))
        #expect(try server.ask("s.example.com", .mx, over: .tcp).additional.count == 30)
    }
}

@Suite("RFC 1035 section 4.1.4: names of servers in referrals")
struct ServerNames {
    private let zone = [
        names(
            "sub.example.com.", .ns, "ns.sub.example.com.", "a.b.sub.example.com.",
            "sub.example.com.", "ns.xsub.example.com.", "ns.example.com.", "ns.example.net."),
        a("ns.sub.example.com.", "192.0.2.1"), a("a.b.sub.example.com.", "192.0.2.2"),
        a("sub.example.com.", "192.0.2.3"), a("ns.example.com.", "192.0.2.4"),
    ]

    @Test func pointAtTheDelegatedName() throws {
        let server = try TestServer(store(["example.com.": zone]))
        let query = TestQuery("sub.example.com", .a)
        let wire = try #require(server.raw(query.wire))
        let answer = try #require(TestAnswer(wire))
        #expect(Set(answer.authority.map(\.data)) == Set(zone[0].data))
        #expect(
            answer.additional.map(\.owner) == [
                "a.b.sub.example.com.", "ns.sub.example.com.", "sub.example.com.",
                "ns.example.com.",
            ])
        // Each name takes its new labels and a pointer; the last one is written out.
        let data = [5 - 2 + 2, 4 + 2, 2, 8 + 2, 3 + 2, 16].reduce(0, +)
        let records = 12 * (6 + 4) + data + 4 * 4
        #expect(wire.count == 12 + 21 + records)
    }

    @Test(arguments: ["x.SUB.example.com", "alias.example.com"])
    func pointWhereverThatStands(question: String) throws {
        let alias = names("alias.example.com.", .cname, "y.sub.example.com.")
        let server = try TestServer(store(["example.com.": zone + [alias]]))
        let answer = try server.ask(question, .a)
        // Names have the letters of the question, since comparisons ignore their case.
        let data = answer.authority.map { $0.data.map { (0x41...0x5A ~= $0) ? $0 + 0x20 : $0 } }
        #expect(Set(data) == Set(zone[0].data))
        #expect(answer.additional.count == 4)
    }

    @Test func areCutNowhere() throws {
        let servers = RecordSet(
            owner: name("sub.example.com."), type: .ns, ttlSeconds: 1,
            data: (0..<40).map { name("server\($0).sub.example.com.").wire })
        let server = try TestServer(store(["example.com.": [servers]]))
        let answer = try server.ask("sub.example.com", .a)
        #expect(answer.isTruncated && answer.authority.isEmpty)
        #expect(try server.ask("sub.example.com", .a, over: .tcp).authority.count == 40)
    }
}

@Suite("RFC 1035 section 4.1.1: headers")
struct RFC1035Section4_1_1 {
    @Test func answersAreNotAnswered() throws {
        var query = TestQuery("www.example.com", .a)
        query.flags |= 0x8000
        #expect(try TestServer(exampleStore()).raw(query.wire) == nil)
    }

    @Test(arguments: 1...15) func otherOpcodesAreNotImplemented(opcode: UInt16) throws {
        var query = TestQuery("www.example.com", .a)
        query.flags |= opcode << 11
        let raw = try #require(try TestServer(exampleStore()).raw(query.wire))
        // An update without a signature is refused.
        let flags: UInt16 = opcode == 5 ? 0x8105 : 0x8104
        let head = [0x1234, flags | opcode << 11, 1, 0, 0, 0].flatMap(octets)
        #expect(raw == head + query.wire.dropFirst(12))
    }

    @Test func otherClassesAreRefused() throws {
        var query = TestQuery("version.bind", .txt)
        query.recordClass = 3
        #expect(try TestServer(exampleStore()).ask(query).code == 5)
    }

    @Test(arguments: [RecordTypeNumber.axfr, RecordTypeNumber.ixfr])
    func transfersAreRefused(type: UInt16) throws {
        for transport in [Transport.udp, .tcp] {
            let answer = try TestServer(exampleStore()).ask(
                TestQuery("example.com", type), over: transport)
            #expect(answer.code == 5 && answer.answer.isEmpty)
        }
    }

    @Test func recursionIsNotOfferedAndADAndCDAreCleared() throws {
        var query = TestQuery("www.example.com", .a)
        query.flags = 0x01F0
        #expect(try TestServer(exampleStore()).ask(query).flags == 0x8500)
    }

    @Test func countersReportWhatWasAnswered() throws {
        let counters = AnswerCounters()
        let server = TestServer(try exampleStore(), counters: counters)
        _ = try server.ask("www.example.com", .a)
        _ = try server.ask("none.example.com", .aaaa)
        _ = server.raw([])
        var sum = AnswerStatistics()
        sum.add(counters)
        #expect(sum.codes[.noError] == 1 && sum.codes[.nameError] == 1)
        #expect(sum.types[.a] == 1 && sum.types[.aaaa] == 1 && sum.dropped == 1)
    }
}
