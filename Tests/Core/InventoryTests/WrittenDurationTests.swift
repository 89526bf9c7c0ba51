import Inventory
import Testing

struct WrittenDurationTests {
    private static let units: [String: UInt64] = ["s": 1, "m": 60, "min": 60, "h": 3_600]

    @Test(arguments: [("0s", 0), ("90s", 90), ("1h30m", 5_400), ("1 min 30 s", 90)])
    func termsAreAddedUp(_ text: String, _ seconds: UInt64) {
        #expect(WrittenDuration.sum(text, units: Self.units) == seconds)
    }

    /// To systemd, "1M" is a month.
    @Test(arguments: ["", "90", "s", "1h30", "1M", "-1s", "1.5h", " 1s", "1x"])
    func otherTextIsRefused(_ text: String) {
        #expect(WrittenDuration.sum(text, units: Self.units) == nil)
    }

    @Test func aSumThatOverflowsIsRefused() {
        #expect(WrittenDuration.sum("\(UInt64.max)s", units: Self.units) == .max)
        #expect(WrittenDuration.sum("\(UInt64.max)s1s", units: Self.units) == nil)
        #expect(WrittenDuration.sum("\(UInt64.max)m", units: Self.units) == nil)
    }
}
