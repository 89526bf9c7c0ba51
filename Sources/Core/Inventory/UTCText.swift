/// Formats times in UTC for display. Root's observer links this target, so it uses no library.
package enum UTCText {
    /// Seconds since 1970 as day and minute, such as `2026-05-01 12:00 UTC`.
    package static func minute(_ seconds: some BinaryInteger) -> String {
        let seconds = max(0, Int(clamping: seconds))
        // The calendar repeats after 400 years of 146,097 days.
        var year = 1970 + seconds / 86_400 / 146_097 * 400
        var day = seconds / 86_400 % 146_097
        while day >= days(of: year) {
            day -= days(of: year)
            year += 1
        }
        var month = 1
        while day >= days(in: month, of: year) {
            day -= days(in: month, of: year)
            month += 1
        }
        let parts = [month, day + 1, seconds / 3600 % 24, seconds / 60 % 60].map {
            $0 < 10 ? "0\($0)" : "\($0)"
        }
        return "\(year)-\(parts[0])-\(parts[1]) \(parts[2]):\(parts[3]) UTC"
    }

    private static func days(of year: Int) -> Int { days(in: 2, of: year) == 29 ? 366 : 365 }

    /// The length of a month, 1...12.
    private static func days(in month: Int, of year: Int) -> Int {
        guard month == 2 else { return [4, 6, 9, 11].contains(month) ? 30 : 31 }
        return year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) ? 29 : 28
    }
}
