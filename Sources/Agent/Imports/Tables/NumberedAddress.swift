import Inventory

/// An IPv4 address that a spreadsheet has stored as a number. In German, and wherever else dots
/// group digits, 192.168.178.120 becomes 192168178120.
struct NumberedAddress {
    /// The recovered address; `nil` unless exactly one address can have become the number.
    private(set) var address: IPAddress?

    /// Why such a cell cannot be read, to follow "since".
    static let cause =
        "the spreadsheet has made a number of the address; "
        + "format the column as text, and type it again"
    private static let digitCounts = 7...12
    /// The fewest digits from which an ungrouped number is read as an address without its dots. A
    /// shorter one may also be an address as a 32-bit integer.
    private static let clearDigits = 11

    /// `nil` for a cell that is no such number.
    init?(_ cell: String) {
        guard cell.utf8.allSatisfy("0123456789,.E+".utf8.contains) else { return nil }
        // "1,92168E+11" has lost its last digits.
        if ["E+09", "E+10", "E+11"].contains(where: cell.hasSuffix) { return }
        let groups = cell.split(separator: ",")
        let digits = groups.joined()
        guard Self.digitCounts.contains(digits.count), digits.allSatisfy(\.isNumber) else {
            return nil
        }
        var readings = Set<[UInt8]>()
        if groups.count == 4 || groups.count == 1 && digits.count >= Self.clearDigits {
            let thousands = [digits.dropLast(9)] + [6, 3, 0].map { digits.dropLast($0).suffix(3) }
            readings = [(groups.count == 4 ? groups : thousands).compactMap { UInt8($0) }]
            if groups.count == 1 { readings.formUnion(Self.readings(of: digits[...], count: 4)) }
        }
        let addresses = readings.compactMap { IPAddress(octets: $0) }
        address = addresses.count == 1 ? addresses.first : nil
    }

    /// All ways to cut the digits into this many octets without leading zeros.
    private static func readings(of digits: Substring, count: Int) -> [[UInt8]] {
        guard count > 0 else { return digits.isEmpty ? [[]] : [] }
        return (1...3).flatMap { length -> [[UInt8]] in
            guard let octet = UInt8(digits.prefix(length)), "\(octet)".count == length else {
                return []
            }
            return readings(of: digits.dropFirst(length), count: count - 1).map { [octet] + $0 }
        }
    }
}
