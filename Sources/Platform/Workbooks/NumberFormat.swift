import Glibc

/// A format code such as "dd.mm.yyyy" or "0.0%" (ECMA-376 part 1, 18.8.31), for positive numbers.
/// Months and days get their English names, since a workbook does not store its reader's language.
struct NumberFormat {
    private enum Token: Equatable {
        case literal(Character)
        /// "0" is always shown, "#" only if the number has such a digit.
        case digit(isPadded: Bool)
        /// A run of one of the letters y, m, d, h and s.
        case time(Character, count: Int)
        case point, grouping, percent, meridiem, elapsedHours
    }

    /// Numbers from this size on are not formatted, since a spreadsheet keeps only 15 digits.
    static let limit = 1e15
    /// The fewest digits that get thousands separators. Smaller numbers, such as TTLs, get none, so
    /// that they can still be parsed.
    private static let groupedDigits = 10
    private static let daySeconds = 86_400
    /// The spreadsheet day number of 31 December 9999, the last valid date.
    private static let lastDay = 2_958_465.0

    /// The parsed format code; empty for "General", fractions and exponents.
    private var tokens: [Token] = []

    init(_ code: String) {
        var rest = code[...]
        while let next = rest.popFirst(), next != ";" {
            switch next.lowercased() {
            case "\"":
                let quoted = rest.prefix { $0 != "\"" }
                tokens += quoted.map(Token.literal)
                rest = rest.dropFirst(quoted.count + 1)
            case "[":
                let word = rest.prefix { $0 != "]" }
                if word.lowercased().hasPrefix("h") { tokens.append(.elapsedHours) }
                // A currency with its language: "[$€-407]".
                if word.first == "$" {
                    tokens += word.dropFirst().prefix { $0 != "-" }.map(Token.literal)
                }
                rest = rest.dropFirst(word.count + 1)
            case "\\": if let escaped = rest.popFirst() { tokens.append(.literal(escaped)) }
            case "_", "*": rest = rest.dropFirst()
            case "0", "#": tokens.append(.digit(isPadded: next == "0"))
            case ".": tokens.append(.point)
            case ",": tokens.append(.grouping)
            case "%": tokens.append(.percent)
            case "a" where rest.lowercased().hasPrefix("m/pm"):
                tokens.append(.meridiem)
                rest = rest.dropFirst("m/pm".count)
            case "y", "m", "d", "h", "s":
                let run = rest.prefix { $0 == next }
                tokens.append(.time(Character(next.lowercased()), count: run.count + 1))
                rest = rest.dropFirst(run.count)
            case "g", "e", "?", "@":
                tokens = []
                rest = ""
            default: tokens.append(.literal(next))
            }
        }
    }

    /// A number below `limit` without a format, and without the noise of binary fractions.
    static func general(_ value: Double) -> String {
        if value == value.rounded() { return "\(Int(value))" }
        let scale = pow(10, 14 - floor(log10(abs(value))))
        return "\(scale.isFinite ? (value * scale).rounded() / scale : value)"
    }

    /// Formats a value as a number, date or time; `nil` if the format cannot show it.
    func text(of value: Double, countsFrom1904: Bool) -> String? {
        guard value >= 0, !tokens.isEmpty else { return nil }
        guard tokens.contains(where: { Self.letter(of: $0) != nil }) else { return number(value) }
        guard value <= Self.lastDay else { return nil }
        let seconds = Int((value * Double(Self.daySeconds)).rounded())
        var since1970 = seconds - (countsFrom1904 ? 24_107 : 25_569) * Self.daySeconds
        var date = tm()
        gmtime_r(&since1970, &date)
        return tokens.indices.map { text(at: $0, of: date, hours: seconds / 3_600) }.joined()
    }

    // MARK: Numbers

    private func number(_ given: Double) -> String? {
        let value = tokens.contains(.percent) ? given * 100 : given
        let isDigit = { (token: Token) in if case .digit = token { true } else { false } }
        let point = tokens.firstIndex(of: .point) ?? tokens.endIndex
        let places = value == value.rounded() ? 0 : tokens[point...].count(where: isDigit)
        let scaled = (value * pow(10, Double(places))).rounded()
        guard scaled < Self.limit, let first = tokens[..<point].firstIndex(where: isDigit) else {
            return nil
        }
        let digits = Self.padded(Int(scaled), to: places + 1)
        var whole = grouped(digits.dropLast(places))
        var text = ""
        for place in (0..<point).reversed() {
            if case .digit(let isPadded) = tokens[place] {
                text = (whole.popLast().map(String.init) ?? (isPadded ? "0" : "")) + text
                if place == first { text = whole + text }
            } else {
                text = Self.sign(tokens[place]) + text
            }
        }
        return text + (places > 0 ? ".\(digits.suffix(places))" : "")
            + tokens[point...].map(Self.sign).joined()
    }

    private func grouped(_ digits: Substring) -> String {
        guard tokens.contains(.grouping), digits.count >= Self.groupedDigits else {
            return String(digits)
        }
        return digits.enumerated().map { place, digit in
            place > 0 && (digits.count - place).isMultiple(of: 3) ? ",\(digit)" : "\(digit)"
        }.joined()
    }

    /// The text of a literal or percent token; empty for any other.
    private static func sign(_ token: Token) -> String {
        if case .literal(let sign) = token { "\(sign)" } else { token == .percent ? "%" : "" }
    }

    private static func padded(_ number: some BinaryInteger, to count: Int) -> String {
        String(repeating: "0", count: max(0, count - "\(number)".count)) + "\(number)"
    }

    // MARK: Dates and times

    private func text(at place: Int, of date: tm, hours: Int) -> String {
        switch tokens[place] {
        case .time("y", let count): Self.part(count > 2 ? "%Y" : "%y", of: date)
        case .time("m", let count) where count > 2: Self.part(count == 4 ? "%B" : "%b", of: date)
        case .time("m", let count):
            Self.padded(isMinute(at: place) ? date.tm_min : date.tm_mon + 1, to: count)
        case .time("d", let count) where count > 2: Self.part(count > 3 ? "%A" : "%a", of: date)
        case .time("d", let count): Self.padded(date.tm_mday, to: count)
        case .time("h", let count):
            Self.padded(
                tokens.contains(.meridiem) ? (date.tm_hour + 11) % 12 + 1 : date.tm_hour, to: count)
        case .time(_, let count): Self.padded(date.tm_sec, to: count)
        case .meridiem: Self.part("%p", of: date)
        case .elapsedHours: "\(hours)"
        case .point: "."
        case .grouping: ","
        case .digit: "0"
        case .literal, .percent: Self.sign(tokens[place])
        }
    }

    /// "m" is a minute after hours or before seconds, and else a month.
    private func isMinute(at place: Int) -> Bool {
        tokens[..<place].lazy.compactMap(Self.letter).last == "h"
            || tokens[(place + 1)...].lazy.compactMap(Self.letter).first == "s"
    }

    /// The letter (y, m, d, h or s) of a date or time token; `nil` for any other.
    private static func letter(of token: Token) -> Character? {
        if case .time(let letter, _) = token { letter } else { token == .elapsedHours ? "h" : nil }
    }

    /// Formats a date with a strftime(3) pattern.
    private static func part(_ pattern: String, of date: tm) -> String {
        var date = date
        var octets = [UInt8](repeating: 0, count: 32)
        let count = strftime(&octets, octets.count, pattern, &date)
        return String(decoding: octets.prefix(count), as: UTF8.self)
    }
}
