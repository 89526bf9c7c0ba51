import Testing

@testable import Simulation

/// The schema finds the parts of entries at which programs of the former level stop.
@Suite struct LevelSchemaTests {
    /// A field of protocol buffers with octets in it.
    private func field(_ number: UInt8, _ content: [UInt8]) -> [UInt8] {
        precondition(number < 16 && content.count < 128, "longer numbers are not needed here")
        return [number << 3 | 2, UInt8(content.count)] + content
    }

    private func unknownField(_ octets: [UInt8]) -> String? {
        LevelSchema.former.unknownField(in: octets[...], as: "Proposal")
    }

    @Test func whatWasThereIsKnown() {
        let advance = field(5, [1 << 3, 100] + field(7, []))
        #expect(unknownField([]) == nil)
        #expect(unknownField([2 << 3, 1, 3 << 3, 200, 1] + advance) == nil)
    }

    @Test func newFieldsCommandsAndValuesAreFound() {
        #expect(unknownField([15 << 3, 1]) == "Proposal.15")
        // Found.founder.node, and one more in it.
        #expect(unknownField(field(5, field(2, [15 << 3, 1])))?.contains("Found.15") == true)
        // A guest of a kind that the former level does not have.
        let guest = field(4, field(1, field(1, [2 << 3, 9])))
        let path = "Proposal.5: Command.4: ReportGuests.1: GuestReport.1: Guest.2 of 9"
        #expect(unknownField(field(5, guest)) == path)
    }

    @Test func whatIsCutOffIsNoMessage() {
        let whole = field(5, [1 << 3, 100] + field(7, []))
        for length in 1..<whole.count { #expect(unknownField(Array(whole.prefix(length))) != nil) }
    }
}
