import DNSWire
import Nameserver
import Records
import Testing

/// A query with an OPT record gets one in the answer, whatever the answer is.
@Suite("RFC 6891 section 6.1.1: OPT in refusals") struct RefusalOptionTests {
    private static let question = TestQuery("www.example.com", .a, payloadOctets: 1_400)
    /// The content of the question section.
    private static let asked = Array(question.wire[12..<33])
    private static let opt: [UInt8] = [0, 0, 41, 5, 120, 0, 0, 0, 0, 0, 0]

    private func ask(_ wire: [UInt8], _ transport: Transport) throws -> TestAnswer {
        let answer = try #require(try TestServer(exampleStore()).raw(wire, over: transport))
        return try #require(TestAnswer(answer))
    }

    @Test(arguments: [Transport.udp, .tcp, .tls], 1...15 as ClosedRange<UInt16>)
    func notifiesUpdatesAndOtherOpcodes(transport: Transport, opcode: UInt16) throws {
        var query = Self.question
        query.flags |= opcode << 11
        let answer = try ask(query.wire, transport)
        #expect(answer.code == (opcode == 5 ? ResponseCode.refused : .notImplemented).rawValue)
        #expect(answer.optPayloadOctets == 1_232 && answer.question == Self.asked)
        query.payloadOctets = nil
        #expect(try ask(query.wire, transport).optPayloadOctets == nil)
    }

    @Test(arguments: [Transport.udp, .tcp, .tls])
    func messagesThatBreakTheFormat(transport: Transport) throws {
        let whole = Self.question.wire
        var twice = whole + Self.opt
        twice[11] = 2
        // An option that is longer than the record.
        var overlong = whole + [0, 3, 0, 9]
        overlong[whole.count - 1] = 4
        for wire in [whole + [0], twice, overlong] {
            let answer = try ask(wire, transport)
            #expect(answer.code == ResponseCode.formatError.rawValue)
            #expect(answer.optPayloadOctets == 1_232 && answer.question == Self.asked)
        }
        var questions = Array(whole[..<33]) + Array(whole[12...])
        questions[5] = 2
        // The name is a pointer, which no question has.
        let pointer = Array(whole[..<12]) + [0xC0, 12, 0, 1, 0, 1] + Self.opt
        for wire in [questions, pointer] {
            let answer = try ask(wire, transport)
            #expect(answer.code == ResponseCode.formatError.rawValue)
            #expect(answer.optPayloadOctets == 1_232 && answer.question.isEmpty)
        }
    }

    @Test func aVersionToComeIsToldWhateverIsAsked() throws {
        for opcode in [0, 4, 5] as [UInt16] {
            var query = Self.question
            query.flags |= opcode << 11
            var wire = query.wire
            wire[wire.count - 5] = 1
            let answer = try ask(wire, .udp)
            // BADVERS is 16: its upper eight bits stand in the OPT record, with our version.
            #expect(answer.code == 0 && answer.optTTL == 0x0100_0000)
            #expect(answer.question == Self.asked)
        }
    }

    @Test func everyMessageOfATransferHasOne() async throws {
        let texts = (0..<400).map {
            txt("t\($0).example.com.", String(repeating: "x", count: 200))
        }
        let zones = try store(["example.com.": texts])
        try await withServer(zones, change: TransferTests.allow) { endpoint, _ in
            let stream = try Stream(endpoint)
            try stream.send(
                framed(TransferTests.request("example.com", payloadOctets: 1_400)))
            let answers = try TransferTests.messages(stream, until: TransferTests.isWhole)
            #expect(answers.count > 2)
            #expect(answers.allSatisfy { $0.optPayloadOctets == 1_232 })
            // Refused, since there is no such zone.
            try stream.send(framed(TransferTests.request("example.org", payloadOctets: 1_400)))
            let refused = try #require(try stream.receive().flatMap { TestAnswer($0) })
            #expect(refused.code != 0 && refused.optPayloadOctets == 1_232)
        }
    }
}
