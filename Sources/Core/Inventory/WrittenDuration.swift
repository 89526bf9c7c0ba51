/// Reads durations as people write them in settings, zone files and commands.
package enum WrittenDuration {
    /// The sum of terms such as "1h30m" or "1 min 30 s"; `nil` for other text, and on overflow.
    ///
    /// - Parameter units: the length of each unit, by its word. Letter case counts.
    package static func sum(_ text: some StringProtocol, units: [String: UInt64]) -> UInt64? {
        var sum: UInt64 = 0
        var rest = text.utf8[...]
        repeat {
            let digits = rest.prefix(while: \.isDigit)
            rest = rest[digits.endIndex...].drop { $0 == UInt8(ascii: " ") }
            let word = rest.prefix { !$0.isDigit && $0 != UInt8(ascii: " ") }
            rest = rest[word.endIndex...].drop { $0 == UInt8(ascii: " ") }
            guard let number = UInt64(String(decoding: digits, as: UTF8.self)),
                let unit = units[String(decoding: word, as: UTF8.self)],
                number <= (.max - sum) / unit
            else { return nil }
            sum += number * unit
        } while !rest.isEmpty
        return sum
    }
}
