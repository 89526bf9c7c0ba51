import Control
import HTTPClient
import HTTPServer
import InternationalNames
import TerminalText

/// The fields of a request's path, query or body. A route reads those that it knows, and `finish`
/// refuses the others, which are probably misspelt.
struct RequestFields {
    /// Where the fields are, for messages: "query", "body".
    private let place: String
    private var values: [String: JSONValue]

    /// The longest domain name in presentation form, with every octet escaped.
    static let maximumNameOctets = 1004
    /// The longest name of a provider.
    static let maximumProviderOctets = 64
    /// The longest mnemonic of a record type.
    static let maximumTypeOctets = 16

    private init(place: String, values: [String: JSONValue]) {
        self.place = place
        self.values = values
    }

    /// The fields of a query, after the question mark.
    init(query: Substring) throws(ControlError) {
        self.init(place: "query", values: [:])
        guard let fields = URLText.fields(of: query) else {
            throw .invalid("the query is not percent-encoded UTF-8", remedy: "encode it (RFC 3986)")
        }
        for (name, value) in fields {
            guard values.updateValue(.string(value), forKey: name) == nil else {
                throw .invalid("\(Self.quoted(name)) is given twice", remedy: "give it once")
            }
        }
    }

    /// The fields of a body, a JSON object; an empty body has none.
    init(body: [UInt8]) throws(ControlError) {
        guard !body.isEmpty else {
            self.init(place: "body", values: [:])
            return
        }
        let value: JSONValue
        do {
            value = try JSONValue(parsing: body)
        } catch {
            throw .invalid("the body is not JSON: \(error)", remedy: "send a JSON object")
        }
        guard let members = value.members else {
            throw .invalid("the body is not a JSON object", remedy: "send a JSON object")
        }
        self.init(place: "body", values: members)
    }

    /// The variable parts of a path, by their names in the template.
    init(path: [String: String]) {
        self.init(place: "path", values: path.mapValues(JSONValue.string))
    }

    /// Throws if there are fields that the route did not read.
    func finish() throws(ControlError) {
        guard let name = values.keys.min() else { return }
        throw .invalid(
            "\(Self.quoted(name)) is not a known field of the \(place)", remedy: "leave it out"
        )
    }

    // MARK: Values

    /// The field is there, and was not read yet.
    func has(_ name: String) -> Bool { values[name] != nil }

    /// A text of visible ASCII; `nil` if it is missing.
    mutating func text(_ name: String, maximumOctets: Int) throws(ControlError) -> String? {
        guard let value = values.removeValue(forKey: name) else { return nil }
        guard case .string(let text) = value, (1...maximumOctets).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            throw .invalid(
                "\(name) is not a text of 1 to \(maximumOctets) visible ASCII characters",
                remedy: "correct that value and try again")
        }
        return text
    }

    /// A text in any script without control characters; `nil` if it is missing.
    mutating func phrase(_ name: String, maximumOctets: Int) throws(ControlError) -> String? {
        guard let value = values.removeValue(forKey: name) else { return nil }
        return try Self.phrase(value, name, maximumOctets: maximumOctets)
    }

    /// A list of texts in any script, without control characters; empty if it is missing.
    mutating func texts(
        _ name: String, maximumCount: Int, maximumLength: Int
    ) throws(ControlError) -> [String] {
        guard let value = values.removeValue(forKey: name) else { return [] }
        guard let elements = value.elements, elements.count <= maximumCount else {
            throw .invalid(
                "\(name) is not a list of at most \(maximumCount)",
                remedy: "correct that value and try again")
        }
        var texts: [String] = []
        for element in elements {
            guard case .string(let text) = element, text.unicodeScalars.count <= maximumLength,
                text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control })
            else {
                throw .invalid(
                    "\(name) is not a text of at most \(maximumLength) characters",
                    remedy: "correct that value and try again")
            }
            texts.append(text)
        }
        return texts
    }

    private static func phrase(
        _ value: JSONValue, _ name: String, maximumOctets: Int
    ) throws(ControlError) -> String {
        guard case .string(let text) = value, text.utf8.count <= maximumOctets,
            text.unicodeScalars.allSatisfy({ $0.properties.generalCategory != .control })
        else {
            throw .invalid(
                "\(name) is not text of at most \(maximumOctets) bytes in one line",
                remedy: "correct that value and try again")
        }
        return text
    }

    /// A domain name, absolute or relative. Letters that are not ASCII are converted to the form
    /// that DNS uses. `nil` if it is missing.
    mutating func nameText(_ name: String) throws(ControlError) -> String? {
        if case .string(let text)? = values[name], text.utf8.count <= Self.maximumNameOctets {
            do throws(InternationalName.Refusal) {
                values[name] = .string(try InternationalName.ascii(text))
            } catch {
                throw .invalid(
                    "\(name) is not a domain name: \(error.reason)",
                    remedy: "correct that value and try again")
            }
        }
        return try text(name, maximumOctets: Self.maximumNameOctets)
    }

    /// A domain name in lower case with the dot at the end; `nil` if it is missing.
    mutating func domainName(_ name: String) throws(ControlError) -> String? {
        guard let text = try nameText(name) else { return nil }
        guard text == "." || !text.hasPrefix(".") && !text.contains("..") else {
            throw .invalid("\(name) has an empty label", remedy: "correct that value and try again")
        }
        return text.lowercased() + (text.hasSuffix(".") ? "" : ".")
    }

    /// A record type in upper case; `nil` if it is missing.
    mutating func recordType(_ name: String) throws(ControlError) -> String? {
        guard let text = try text(name, maximumOctets: Self.maximumTypeOctets) else { return nil }
        // The type NSAP-PTR has a hyphen.
        let octets = text.utf8.filter { $0 != UInt8(ascii: "-") }
        guard octets.allSatisfy({ Unicode.Scalar($0).properties.isAlphabetic || isDigit($0) })
        else { throw .invalid("\(name) is not a record type", remedy: "give one, such as A") }
        return text.uppercased()
    }

    /// True or false, in JSON or as a word; false if it is missing.
    mutating func flag(_ name: String) throws(ControlError) -> Bool {
        try flagIfGiven(name) ?? false
    }

    /// The same; `nil` if it is missing.
    mutating func flagIfGiven(_ name: String) throws(ControlError) -> Bool? {
        switch values.removeValue(forKey: name) {
        case nil: return nil
        case .bool(let flag): return flag
        case .string("true") where place != "body": return true
        case .string("false") where place != "body": return false
        default:
            throw .invalid(
                "\(name) is neither true nor false", remedy: "correct that value and try again")
        }
    }

    /// A number in decimal digits, for a path or query; `nil` if it is missing.
    mutating func number(
        _ name: String, in range: ClosedRange<UInt64>
    ) throws(ControlError) -> UInt64? {
        guard let value = values.removeValue(forKey: name) else { return nil }
        guard case .string(let text) = value, !text.isEmpty, text.utf8.allSatisfy(isDigit),
            let number = UInt64(text), range.contains(number)
        else {
            throw .invalid(
                "\(name) is not a number from \(range.lowerBound) to \(range.upperBound)",
                remedy: "correct that value and try again")
        }
        return number
    }

    /// A whole number in JSON; `nil` if it is missing.
    mutating func integer(
        _ name: String, in range: ClosedRange<UInt64>
    ) throws(ControlError) -> UInt64? {
        guard let value = values.removeValue(forKey: name) else { return nil }
        let number: UInt64? =
            switch value {
            case .integer(let number): UInt64(exactly: number)
            // 900.0 is the same number as 900 (JSON Schema 2020-12, section 4.2.3).
            case .real(let number): UInt64(exactly: number)
            case .null, .bool, .string, .array, .object: nil
            }
        guard let number, range.contains(number) else {
            throw .invalid(
                "\(name) is not a number from \(range.lowerBound) to \(range.upperBound)",
                remedy: "correct that value and try again")
        }
        return number
    }

    /// The fields of an object within the body; `nil` if it is missing.
    mutating func object(_ name: String) throws(ControlError) -> Self? {
        guard let value = values.removeValue(forKey: name) else { return nil }
        guard let members = value.members else {
            throw .invalid("\(name) is not a JSON object", remedy: "send one")
        }
        return Self(place: name, values: members)
    }

    /// The name of an unknown field, shortened and safe to print.
    private static func quoted(_ name: String) -> String {
        let longest = 64
        return String(name.prefix(longest)).printable
    }

    private func isDigit(_ octet: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(octet)
    }
}
