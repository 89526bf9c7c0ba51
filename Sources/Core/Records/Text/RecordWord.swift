package import Inventory

/// A word of a zone file, or of a record that somebody gives on the command line.
package struct RecordWord: Hashable, Sendable {
    /// Printable ASCII without its quotes. Escapes are as they were written: a backslash before one
    /// character, or before three digits (RFC 1035 section 5.1).
    package let text: String
    /// Whether the word was written in quotes.
    package let isQuoted: Bool
    /// Whether no space separates the word from the one before: `alpn="h2"` is two such words.
    package let isAttached: Bool

    package init(_ text: String, isQuoted: Bool = false, isAttached: Bool = false) {
        self.text = text
        self.isQuoted = isQuoted
        self.isAttached = isAttached
    }
}

/// Why a text is not valid record data, worded for its author.
package struct ZoneTextError: Error, Hashable, Sendable {
    package let reason: String

    /// Makes an error from a phrase without a full stop, which callers may continue.
    package init(_ reason: String) {
        self.reason = reason
    }
}

extension RecordWord {
    /// The octets of the word, with its escapes resolved.
    func octets() throws(ZoneTextError) -> [UInt8] {
        guard text.utf8.contains(UInt8(ascii: "\\")) else { return Array(text.utf8) }
        var octets: [UInt8] = []
        var rest = text.utf8[...]
        while let octet = rest.popFirst() {
            guard octet == UInt8(ascii: "\\") else {
                octets.append(octet)
                continue
            }
            guard let first = rest.first else { throw ZoneTextError("it ends with a lone \\") }
            guard first.isDigit else {
                octets.append(first)
                rest = rest.dropFirst()
                continue
            }
            let digits = rest.prefix(3)
            guard digits.count == 3, digits.allSatisfy(\.isDigit),
                let octet = UInt8(Substring(digits))
            else {
                throw ZoneTextError("a \\ with three digits must be a byte from \\000 to \\255")
            }
            octets.append(octet)
            rest = rest.dropFirst(3)
        }
        return octets
    }
}

extension DomainName {
    /// Reads a name as in zone files: "@" is the origin, and a name without a dot at its end is
    /// relative to it.
    package init(written text: String, in origin: DomainName) throws(ZoneTextError) {
        let text = Self.nameBelowOrigin(text) ?? text
        guard text != "@" else {
            self = origin
            return
        }
        guard let name = DomainName(text) else {
            throw ZoneTextError("\"\(text)\" is not a domain name")
        }
        guard !Self.isAbsolute(text) else {
            self = name
            return
        }
        guard let whole = DomainName(wire: name.wire.dropLast() + origin.wire) else {
            throw ZoneTextError("\(text).\(origin) is longer than 255 bytes")
        }
        self = whole
    }

    /// "_sip._tls" for "_sip._tls.@", as GoDaddy writes it; `nil` for texts without such an end.
    private static func nameBelowOrigin(_ text: String) -> String? {
        guard text.utf8.last == UInt8(ascii: "@"), isAbsolute(String(text.dropLast())) else {
            return nil
        }
        let name = String(text.dropLast(2))
        return name.isEmpty || isAbsolute(name) ? nil : name
    }

    /// Whether the text ends with a dot that is not escaped.
    package static func isAbsolute(_ text: String) -> Bool {
        guard text.last == "." else { return false }
        return text.dropLast().reversed().prefix { $0 == "\\" }.count % 2 == 0
    }
}

/// Parses numbers and times as in zone files.
package enum WrittenNumber {
    /// Parses unsigned decimal digits; `nil` for any other text, and on overflow.
    package static func decimal<Number: FixedWidthInteger & UnsignedInteger>(
        _ text: some StringProtocol
    ) -> Number? {
        text.utf8.allSatisfy(\.isDigit) ? Number(text) : nil
    }

    /// Parses a duration into seconds: "300", "5m", "1h30m" with weeks, days, hours, minutes and
    /// seconds; `nil` for anything else, and for more than the limit.
    package static func seconds(_ text: some StringProtocol, limit: UInt32) -> UInt32? {
        if let plain: UInt32 = decimal(text) { return plain <= limit ? plain : nil }
        guard text.utf8.first?.isDigit == true, text.utf8.count <= 32, !text.contains(" "),
            let sum = WrittenDuration.sum(String(text).asciiLowercased, units: units), sum <= limit
        else { return nil }
        return UInt32(sum)
    }

    private static let units: [String: UInt64] = [
        "s": 1, "m": 60, "h": 3_600, "d": 86_400, "w": 604_800,
    ]
}
