/// Writes JSON (RFC 8259) piece by piece; the caller is responsible for the order. Unlike
/// `JSONEncoder` it keeps the order of members, and unlike jansson it writes 0.1 as 0.1.
package struct JSONWriter {
    /// The text written so far.
    package private(set) var octets: [UInt8] = []

    package init() {}

    /// Adds punctuation, names of members or numbers without quoting or escaping them.
    package mutating func raw(_ text: StaticString) {
        text.withUTF8Buffer { octets.append(contentsOf: $0) }
    }

    /// Adds an integer.
    package mutating func number(_ number: some FixedWidthInteger) {
        octets.append(contentsOf: String(number).utf8)
    }

    /// Adds a number, which must be finite.
    package mutating func number(_ number: Double) {
        octets.append(contentsOf: String(number).utf8)
    }

    /// Adds an array; `write` adds one element.
    package mutating func array<Element>(
        _ elements: [Element], write: (inout Self, Element) -> Void
    ) {
        raw("[")
        for (place, element) in elements.enumerated() {
            if place > 0 { raw(",") }
            write(&self, element)
        }
        raw("]")
    }

    /// Adds an object with its members in this order; `write` adds one value.
    package mutating func object<Value>(
        _ members: [(String, Value)], write: (inout Self, Value) -> Void
    ) {
        raw("{")
        for (place, (name, value)) in members.enumerated() {
            if place > 0 { raw(",") }
            string(name)
            raw(":")
            write(&self, value)
        }
        raw("}")
    }

    /// Adds a string, quoted and escaped.
    package mutating func string(_ text: String) {
        octets.append(UInt8(ascii: "\""))
        for octet in text.utf8 {
            switch octet {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"):
                octets += [UInt8(ascii: "\\"), octet]
            case 0..<0x20:
                let digits = String(octet, radix: 16)
                octets.append(contentsOf: "\\u00\(octet < 16 ? "0" : "")\(digits)".utf8)
            default:
                octets.append(octet)
            }
        }
        octets.append(UInt8(ascii: "\""))
    }
}
