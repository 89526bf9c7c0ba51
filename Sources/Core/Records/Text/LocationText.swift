import Inventory

/// The text form of LOC records (RFC 1876): `52 22 23.000 N 4 53 32.000 E -2.00m 0.00m 10000m 10m`.
/// Minutes, seconds and everything after the altitude may be missing.
enum LocationText {
    /// The value of the equator and the prime meridian, in thousandths of a second.
    private static let middle: UInt32 = 1 << 31
    /// Altitudes count from this many centimetres below the reference spheroid (WGS 84).
    private static let base: Int64 = 100_000_00
    /// The default size of 1 m, and the default precisions of 10 km and 10 m.
    private static let usual: [UInt8] = [0x12, 0x16, 0x13]
    /// Angles are stored in thousandths of an arcsecond; this is one arcsecond.
    private static let thousandths: Int64 = 1_000

    /// Parses the words of a LOC record into wire form.
    static func data(of words: [RecordWord]) throws(ZoneTextError) -> [UInt8] {
        var rest = words[...]
        let latitude = try angle(&rest, limit: 90, positive: "N", negative: "S")
        let longitude = try angle(&rest, limit: 180, positive: "E", negative: "W")
        guard let word = rest.popFirst(), let height = decimal(metres(word), places: 2),
            let altitude = UInt32(exactly: height + base)
        else { throw ZoneTextError("an altitude such as 10m is missing") }
        guard rest.count <= usual.count else {
            throw ZoneTextError("only a size and two precisions may follow the altitude")
        }
        var sizes = usual
        for (place, word) in rest.enumerated() {
            guard let centimetres = decimal(metres(word), places: 2),
                (0...90_000_000_00).contains(centimetres)
            else { throw ZoneTextError("\"\(word.text)\" is not a size from 0m to 90000000m") }
            sizes[place] = power(centimetres)
        }
        return [0] + sizes + latitude.networkOctets + longitude.networkOctets
            + altitude.networkOctets
    }

    /// Reads degrees, minutes, seconds and the hemisphere as thousandths of a second.
    private static func angle(
        _ rest: inout ArraySlice<RecordWord>, limit: Int64, positive: String, negative: String
    ) throws(ZoneTextError) -> UInt32 {
        var sum: Int64 = 0
        for (place, unit) in [3_600 * thousandths, 60 * thousandths, thousandths].enumerated() {
            guard let word = rest.first, place == 0 || word.text.utf8.first?.isDigit == true else {
                break
            }
            rest = rest.dropFirst()
            let places = place == 2 ? 3 : 0
            guard let number = decimal(word.text, places: places), number >= 0,
                place == 0 ? number <= limit : number < (place == 2 ? 60 * thousandths : 60)
            else { throw ZoneTextError("\"\(word.text)\" is not part of an angle") }
            sum += place == 2 ? number : number * unit
        }
        guard let half = rest.popFirst()?.text.uppercased(), half == positive || half == negative,
            sum <= limit * 3_600 * thousandths
        else { throw ZoneTextError("an angle ends with \(positive) or \(negative)") }
        return half == positive ? middle + UInt32(sum) : middle - UInt32(sum)
    }

    /// The word without its optional unit "m".
    private static func metres(_ word: RecordWord) -> String {
        word.text.hasSuffix("m") ? String(word.text.dropLast()) : word.text
    }

    /// A decimal fraction as a whole number: "-1.5" with two places is -150.
    private static func decimal(_ text: String, places: Int) -> Int64? {
        let isNegative = text.hasPrefix("-")
        let parts = text.dropFirst(isNegative || text.hasPrefix("+") ? 1 : 0).split(
            separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        let fraction = parts.count == 2 ? String(parts[1]) : ""
        guard let whole: UInt32 = WrittenNumber.decimal(parts[0]), fraction.utf8.count <= places
        else { return nil }
        let digits = fraction + String(repeating: "0", count: places - fraction.utf8.count)
        guard let part: UInt32 = digits.isEmpty ? 0 : WrittenNumber.decimal(digits) else {
            return nil
        }
        let scale = (0..<places).reduce(Int64(1)) { scale, _ in 10 * scale }
        let value = Int64(whole) * scale + Int64(part)
        return isNegative ? -value : value
    }

    /// Centimetres as one digit and a power of ten.
    private static func power(_ centimetres: Int64) -> UInt8 {
        var digit = centimetres
        var exponent = UInt8(0)
        while digit >= 10 {
            digit = digit / 10
            exponent = exponent + 1
        }
        return UInt8(digit) << 4 | exponent
    }

    // MARK: Writing

    /// Formats a LOC record's wire data; `nil` if it is malformed, or its version is not 0.
    static func text(of wire: ArraySlice<UInt8>) -> String? {
        let octets = Array(wire)
        guard octets.count == 16, octets[0] == 0 else { return nil }
        let numbers = [4, 8, 12].map { start in
            octets[start..<start + 4].reduce(Int64(0)) { $0 << 8 | Int64($1) }
        }
        let sizes = octets[1...3].compactMap(size)
        guard let latitude = angle(numbers[0], limit: 90, halves: "NS"),
            let longitude = angle(numbers[1], limit: 180, halves: "EW"), sizes.count == 3
        else { return nil }
        let altitude = numbers[2] - base
        let sign = altitude < 0 ? "-" : ""
        return "\(latitude) \(longitude) \(sign)\(fraction(abs(altitude), places: 2))m "
            + sizes.joined(separator: " ")
    }

    /// Formats a latitude or longitude; `nil` beyond `limit` degrees. `halves` is "NS" or "EW".
    private static func angle(_ number: Int64, limit: Int64, halves: String) -> String? {
        let offset = number - Int64(middle)
        let size = abs(offset)
        guard size <= limit * 3_600 * thousandths else { return nil }
        let minutes = size / (60 * thousandths)
        let seconds = fraction(size % (60 * thousandths), places: 3)
        let half = offset < 0 ? halves.suffix(1) : halves.prefix(1)
        return "\(minutes / 60) \(minutes % 60) \(seconds) \(half)"
    }

    /// Formats a size or precision byte (a digit and a power of ten) in metres; `nil` if invalid.
    private static func size(_ octet: UInt8) -> String? {
        let digit = Int64(octet >> 4)
        let exponent = octet & 15
        guard digit < 10, exponent < 10, digit > 0 || exponent == 0 else { return nil }
        return fraction((0..<exponent).reduce(digit) { size, _ in 10 * size }, places: 2) + "m"
    }

    /// Formats a fixed-point number: 150 with two places is "1.50".
    private static func fraction(_ number: Int64, places: Int) -> String {
        let digits = String(number)
        let filled = String(repeating: "0", count: max(0, places + 1 - digits.count)) + digits
        return "\(filled.dropLast(places)).\(filled.suffix(places))"
    }
}
