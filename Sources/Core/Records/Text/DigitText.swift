import FoundationEssentials
import Inventory

/// Octets as hexadecimal digits and in base64 (RFC 4648 sections 4 and 8).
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

    /// Reads base64 with its padding; `nil` for anything else.
    package static func octets(base64 text: String) -> [UInt8]? {
        // Foundation also accepts stray padding, as in "AA=A" and "====".
        let padding = text.utf8.drop { $0 != UInt8(ascii: "=") }
        guard text.utf8.count % 4 == 0, "==".utf8.starts(with: padding) else { return nil }
        return Data(base64Encoded: text).map(Array.init)
    }

    /// Base64 with padding, on one line.
    package static func base64(_ octets: some Collection<UInt8>) -> String {
        Data(octets).base64EncodedString()
    }
}
