import FoundationEssentials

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
        // A `Date` would round the microseconds, so they are copied.
        let fraction = time.drop { $0 != "." }.prefix { $0 == "." || $0.isNumber }
        let whole = String(time[..<fraction.startIndex] + time[fraction.endIndex...])
        guard let date = try? Date(whole, strategy: .iso8601) else { return nil }
        text = "W/\"\(date.formatted(.iso8601).dropLast())\(fraction)+00:00\""
    }
}
