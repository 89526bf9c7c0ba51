import Inventory

/// The ETag of an object at NetBox, made from the time of its last change: lists have no ETags.
struct NetBoxETag: Hashable, Sendable {
    /// The value of `If-Match`.
    let text: String

    /// Derives the ETag from a timestamp; `nil` unless that has an offset, such as
    /// `2026-01-01T00:30:00.123456+01:00`.
    ///
    /// - Parameter time: `last_updated` as the API has it, in the time zone that TIME_ZONE names at
    ///   NetBox. ETags have it in UTC.
    init?(lastUpdated time: String) {
        let isUTC = time.hasSuffix("Z")
        let local = time.dropLast(isUTC ? 1 : 6)
        let offset = isUTC ? "+00:00" : String(time.suffix(6))
        let numbers = Self.numbers(local.prefix(16))
        let shift = Self.numbers(offset.dropFirst())
        guard numbers.count == 5, shift.count == 2, offset.hasPrefix("+") || offset.hasPrefix("-"),
            (1...12).contains(numbers[1]), (1...31).contains(numbers[2]),
            (0...23).contains(numbers[3]), (0...59).contains(numbers[4]),
            (0...23).contains(shift[0]), (0...59).contains(shift[1])
        else { return nil }
        let ahead = (shift[0] * 60 + shift[1]) * (offset.hasPrefix("-") ? -1 : 1)
        let minutes = numbers[3] * 60 + numbers[4] - ahead
        var year = numbers[0]
        var month = numbers[1]
        var day = numbers[2]
        if minutes < 0 {
            day -= 1
            if day == 0 {
                (year, month) = month == 1 ? (year - 1, 12) : (year, month - 1)
                day = UTCText.days(in: month, of: year)
            }
        } else if minutes >= Self.minutesOfDay {
            day += 1
            if day > UTCText.days(in: month, of: year) {
                (year, month, day) = month == 12 ? (year + 1, 1, 1) : (year, month + 1, 1)
            }
        }
        let minute = (minutes + Self.minutesOfDay) % Self.minutesOfDay
        let date = "\(year)-\(Self.digits(month))-\(Self.digits(day))"
        let clock = "\(Self.digits(minute / 60)):\(Self.digits(minute % 60))"
        text = "W/\"\(date)T\(clock)\(local.dropFirst(16))+00:00\""
    }

    private static let minutesOfDay = 1_440

    private static func numbers(_ text: Substring) -> [Int] {
        text.split(whereSeparator: { !$0.isNumber }).compactMap { Int($0) }
    }

    /// Pads a number with a zero to two digits.
    private static func digits(_ number: Int) -> String {
        number < 10 ? "0\(number)" : "\(number)"
    }
}
