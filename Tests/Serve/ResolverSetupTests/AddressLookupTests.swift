import Testing

@testable import ResolverSetup

/// The one DNS query that setup sends.
@Suite struct AddressLookupTests {
    /// web1.lab.internal A 10.0.5.11, with the owner compressed (RFC 1035 section 4.1.4).
    private static let answer: [UInt8] =
        [0x12, 0x34, 0x84, 0, 0, 1, 0, 1, 0, 0, 0, 0]
        + [4, 0x77, 0x65, 0x62, 0x31, 3, 0x6C, 0x61, 0x62, 0, 0, 1, 0, 1]
        + [0xC0, 12, 0, 1, 0, 1, 0, 0, 0, 60, 0, 4, 10, 0, 5, 11]

    private func lookup(_ octets: [UInt8], id: UInt16 = 0x1234) -> AddressLookup? {
        DNSReply(octets, id: id).map { AddressLookup(.reply($0)) }
    }

    @Test func addressesAreReadFromAnswers() {
        #expect(lookup(Self.answer) == .addresses(["10.0.5.11"]))
        #expect(lookup(Self.answer, id: 1) == nil)
        var refusal = Self.answer
        refusal[3] = 3
        #expect(lookup(refusal) == .refusal("NXDOMAIN"))
        for count in Self.answer.indices { #expect(lookup(Array(Self.answer[..<count])) == nil) }
    }

    @Test func questionsAreThoseOfDNS() {
        let question = DNSQuestion(name: "web1.lab.", type: .a).message(id: 0x1234)
        #expect(question?[12..<26] == Self.answer[12..<26])
        #expect(question?[..<12] == [0x12, 0x34, 1, 0, 0, 1, 0, 0, 0, 0, 0, 1])
        #expect(question?[26...] == [0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 0])
        let long = String(repeating: "a", count: 64)
        #expect(DNSQuestion(name: long, type: .a).message(id: 1) == nil)
    }
}
