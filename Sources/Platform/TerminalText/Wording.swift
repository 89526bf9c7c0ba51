import FoundationEssentials

/// Numbers and states as words for people.
package enum Wording {
    /// The text of a cell without a value.
    package static let nothing = "-"

    /// Formats a duration: "45 s", "12 min", "3 h 5 min", "4 d 2 h".
    package static func span(seconds: UInt64) -> String {
        let minutes = seconds / 60
        let hours = seconds / 3600
        let days = seconds / 86_400
        if days > 0 { return "\(days) d" + part(hours % 24, "h") }
        if hours > 0 { return "\(hours) h" + part(minutes % 60, "min") }
        return minutes > 0 ? "\(minutes) min" : "\(seconds) s"
    }

    /// Formats a past time: "3 min ago"; "never" for `nil`. Times are in seconds since 1970.
    package static func past(_ time: UInt64?, now: UInt64) -> String {
        guard let time else { return "never" }
        return time < now ? span(seconds: now - time) + " ago" : "now"
    }

    /// Formats a future time: "in 3 min"; "-" for `nil`. Times are in seconds since 1970.
    package static func future(_ time: UInt64?, now: UInt64) -> String {
        guard let time else { return nothing }
        return time > now ? "in " + span(seconds: time - now) : "now"
    }

    /// Seconds since 1970 as `2026-11-22T08:00:00Z`.
    package static func time(_ seconds: UInt64) -> String {
        Date(timeIntervalSince1970: Double(seconds)).formatted(.iso8601)
    }

    /// Seconds since 1970 as a day in UTC: `2026-11-22`.
    package static func day(_ seconds: UInt64) -> String { String(time(seconds).prefix(10)) }

    /// A count with its noun: "1 zone", "2 zones". `many` is the plural if not `one` plus "s".
    package static func count(_ number: Int, _ one: String, _ many: String? = nil) -> String {
        "\(number) \(number == 1 ? one : many ?? one + "s")"
    }

    /// The first ten of a list, with the number of the others: "a, b, and 7 more".
    package static func first(_ items: [String]) -> String {
        let shown = items.prefix(10)
        let rest = items.count > shown.count ? ", and \(items.count - shown.count) more" : ""
        return shown.joined(separator: ", ") + rest
    }

    /// Formats a flag as "yes" or "no".
    package static func yesOrNo(_ flag: Bool) -> String { flag ? "yes" : "no" }

    /// Formats a size in binary units: "4 GiB", "1.5 GiB", "512 MiB".
    package static func size(_ bytes: UInt64) -> String {
        let units = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"]
        var value = bytes
        var tenths: UInt64 = 0
        var unit = 0
        while value >= 1024, unit < units.count - 1 {
            tenths = value % 1024 * 10 / 1024
            value /= 1024
            unit += 1
        }
        return tenths == 0 ? "\(value) \(units[unit])" : "\(value).\(tenths) \(units[unit])"
    }

    /// A value of the API as words: "awaiting_approval" as "awaiting approval".
    package static func words(_ value: some RawRepresentable<String>) -> String {
        value.rawValue.split(separator: "_").joined(separator: " ")
    }

    /// The second unit of a duration, such as " 5 min"; empty for zero.
    private static func part(_ number: UInt64, _ unit: String) -> String {
        number == 0 ? "" : " \(number) \(unit)"
    }
}

/// A title with indented lines below it; empty if there are no lines. A line may have a command,
/// so it is left to the terminal to wrap it.
package func section(_ title: String, _ lines: [String]) -> String {
    section(title, body: lines.map { "  \($0.printable)\n" }.joined())
}

/// A title with wrapped paragraphs below it, which have no commands.
package func section(_ title: String, prose paragraphs: [String]) -> String {
    section(
        title, body: paragraphs.map { Prose.paragraph($0, indentation: 2, hanging: 2) }.joined())
}

/// A title above text that is laid out already; empty if that is.
package func section(_ title: String, body: String) -> String {
    body.isEmpty ? "" : "\n\(title):\n\(body)"
}
