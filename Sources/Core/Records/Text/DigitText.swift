import Inventory

/// Octets as hexadecimal digits and in base64 (RFC 4648 sections 4 and 8). Written here, since the
/// core does not import Foundation.
package enum DigitText {
    /// The octets of hexadecimal digits; `nil` unless they are whole octets.
    package static func octets(hexadecimal text: String) -> [UInt8]? {
        var octets: [UInt8] = []
        octets.reserveCapacity(text.utf8.count / 2)
        var high: UInt8?
        for digit in text.utf8 {
            guard let value = digit.hexDigitValue else { return nil }
            if let first = high {
                octets.append(first << 4 | value)
                high = nil
            } else {
                high = value
            }
        }
        return high == nil ? octets : nil
    }

    /// Two digits for each octet, in small letters.
    package static func hexadecimal(_ octets: some Collection<UInt8>) -> String {
        let digits = Array("0123456789abcdef".utf8)
        let text = octets.flatMap { [digits[Int($0 >> 4)], digits[Int($0 & 15)]] }
        return String(decoding: text, as: UTF8.self)
    }

    private static let alphabet = Array(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/".utf8)
    /// The value of each base64 digit, indexed by its ASCII code; `nil` for other bytes.
    private static let values: [UInt8?] = {
        var values = [UInt8?](repeating: nil, count: 256)
        for (value, digit) in alphabet.enumerated() { values[Int(digit)] = UInt8(value) }
        return values
    }()
    private static let padding = UInt8(ascii: "=")

    /// Reads base64 with its padding; `nil` for anything else.
    package static func octets(base64 text: String) -> [UInt8]? {
        let digits = Array(text.utf8)
        let count = digits.lastIndex { $0 != padding }.map { $0 + 1 } ?? 0
        guard digits.count % 4 == 0, digits.count - count <= 2 else { return nil }
        var octets: [UInt8] = []
        octets.reserveCapacity(count * 3 / 4)
        var bits: UInt32 = 0
        var width = 0
        for digit in digits[..<count] {
            guard let value = values[Int(digit)] else { return nil }
            bits = bits << 6 | UInt32(value)
            width += 6
            if width >= 8 {
                width -= 8
                octets.append(UInt8(truncatingIfNeeded: bits >> UInt32(width)))
            }
        }
        return octets
    }

    /// Base64 with padding, on one line.
    package static func base64(_ octets: some Collection<UInt8>) -> String {
        var text: [UInt8] = []
        text.reserveCapacity((octets.count + 2) / 3 * 4)
        var rest = Array(octets)[...]
        while !rest.isEmpty {
            let group = rest.prefix(3)
            let bits = (Array(group) + [0, 0]).prefix(3).reduce(UInt32(0)) { $0 << 8 | UInt32($1) }
            for place in 0..<4 {
                let digit = alphabet[Int(bits >> UInt32(18 - 6 * place) & 63)]
                text.append(place <= group.count ? digit : padding)
            }
            rest = rest.dropFirst(3)
        }
        return String(decoding: text, as: UTF8.self)
    }
}
