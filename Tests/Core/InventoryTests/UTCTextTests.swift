import Inventory
import Testing

/// The expected texts are those of `date -u`.
@Suite struct UTCTextTests {
    @Test(arguments: [
        (0, "1970-01-01 00:00"), (951_868_799, "2000-02-29 23:59"),
        (1_735_689_599, "2024-12-31 23:59"), (1_735_689_600, "2025-01-01 00:00"),
        (4_107_542_400, "2100-03-01 00:00"), (12_622_780_800, "2370-01-01 00:00"),
    ]) func followsTheCalendar(seconds: Int, text: String) {
        #expect(UTCText.minute(seconds) == "\(text) UTC")
    }
}
