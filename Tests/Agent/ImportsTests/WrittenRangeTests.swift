import Inventory
import Testing

@testable import Imports

@Suite struct WrittenRangeTests {
    @Test(arguments: [
        "10.0.5.20-10.0.5.29", "10.0.5.20 – 29", "10.0.5.20-.29", "10.0.5.20..29",
        "| MetalLB | `10.0.5.20 to 10.0.5.29` |", "\"10.0.5.20-29\";pool", "VPN (10.0.5.20 bis 29)",
    ])
    func aRangeIsFoundHoweverItIsWritten(text: String) {
        #expect(WrittenRange.first(in: text)?.description == "10.0.5.20-10.0.5.29")
        for length in 0..<text.count {
            let found = WrittenRange.first(in: String(text.prefix(length)))?.description
            #expect(found == nil || found == "10.0.5.20-10.0.5.29")
        }
    }

    @Test(arguments: [
        "10.0.5.20", "10.0.5.0/24", "10.0.5.20 - nas", "10.0.5.1 - 2nd floor", "10.0.5.29-20",
        "10.0.5.20-300", "10.0.5.20-fd00::1", "lan-2",
    ])
    func otherTextsAreNoRange(text: String) { #expect(WrittenRange.first(in: text) == nil) }

    @Test func onlyAWholeTextIsTheRangeOfACommand() {
        #expect(WrittenRange.whole("fd00::10-fd00::1f")?.description == "fd00::10-fd00::1f")
        #expect(WrittenRange.whole("10.0.5.20-29 pool") == nil)
    }
}
