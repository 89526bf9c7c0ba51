import Control
import InternationalNames
import Inventory
import JSON

/// One field as a client sent it, to be checked against its rule.
struct GivenField {
    let name: String
    let value: JSONValue
    /// In a path or query, numbers and flags are texts.
    var isInURL = false

    /// The value in its normal form. Throws if it breaks the rule.
    func checked(by rule: FieldRule) throws(ControlError) -> FieldValue {
        switch rule {
        case .flag: .flag(try flag())
        case .number(let bounds): .number(Int128(try number(in: bounds)))
        case .text(let octets): .text(try text(upTo: octets))
        case .lookup(let octets): .text(try lookup(upTo: octets))
        case .phrase(let octets): .text(try phrase(upTo: octets))
        case .word(let words): .text(try word(of: words))
        case .texts(let count, let length): .texts(try texts(count, length: length))
        case .names(let count, let length): .texts(try texts(count, length: length).map(ascii))
        case .name: .text(try asciiName())
        case .typedName: .text(try ascii(phrase(upTo: FieldRule.maximumNameOctets)))
        case .domainName: .text(try domainName())
        case .recordType: .text(try recordType())
        case .address: .text(try address())
        case .addressRange: .object(try addressRange())
        case .network: .text(try network())
        }
    }

    /// The plain text fields in which users type names. Names of several words are refused.
    private static let nameFields: Set = ["name", "network", "address", "about"]
    private static let usualRemedy = "correct that value and try again"

    /// A validation error whose message is the field's name followed by `words`.
    private func fault(_ words: String, remedy: String = usualRemedy) -> ControlError {
        .invalid("\(name) \(words)", remedy: remedy)
    }

    private func flag() throws(ControlError) -> Bool {
        if case .bool(let flag) = value { return flag }
        if isInURL, case .string(let text) = value, let flag = Bool(text) { return flag }
        throw fault("is neither true nor false")
    }

    private func number(in bounds: ClosedRange<UInt64>) throws(ControlError) -> UInt64 {
        let number: UInt64? =
            switch value {
            case .integer(let number): UInt64(exactly: number)
            // 900.0 is the same number as 900 (JSON Schema 2020-12, section 4.2.3).
            case .real(let number): UInt64(exactly: number)
            case .string(let text): isInURL && text.allSatisfy(\.isNumber) ? UInt64(text) : nil
            case .null, .bool, .array, .object: nil
            }
        guard let number, bounds.contains(number) else {
            throw fault("is not a number from \(bounds.lowerBound) to \(bounds.upperBound)")
        }
        return number
    }

    // MARK: Texts

    private func text(upTo octets: Int) throws(ControlError) -> String {
        if Self.nameFields.contains(name), case .string(let text) = value {
            try ControlError.refuseWords(in: text)
        }
        guard case .string(let text) = value, (1...octets).contains(text.utf8.count),
            text.utf8.allSatisfy({ (0x21...0x7E).contains($0) })
        else {
            throw octets == FieldRule.maximumNameOctets
                ? fault("is empty, too long, or not a name")
                : fault("is not a text of 1 to \(octets) visible ASCII characters")
        }
        return text
    }

    private func lookup(upTo octets: Int) throws(ControlError) -> String {
        guard case .string(let typed) = value, typed.utf8.count <= FieldRule.maximumNameOctets
        else { return try text(upTo: octets) }
        return try Self(name: name, value: .string(ascii(typed))).text(upTo: octets)
    }

    /// Validates free text: at most `octets` bytes, and no control characters.
    private func phrase(upTo octets: Int) throws(ControlError) -> String {
        guard case .string(let text) = value, text.utf8.count <= octets, Self.isOneLine(text) else {
            throw fault("is not text of at most \(octets) bytes in one line")
        }
        return text
    }

    /// Validates that the value is one of `words`.
    private func word(of words: [String]) throws(ControlError) -> String {
        let text = try text(upTo: 32)
        guard words.contains(text) else {
            throw fault(
                "must be one of \(words.joined(separator: ", "))", remedy: "give one of them")
        }
        return text
    }

    private func texts(_ count: Int, length: Int) throws(ControlError) -> [String] {
        guard let elements = value.elements, elements.count <= count else {
            throw fault("is not a list of at most \(count)")
        }
        return try elements.map { element throws(ControlError) in
            guard case .string(let text) = element, text.unicodeScalars.count <= length,
                Self.isOneLine(text)
            else { throw fault("is not a text of at most \(length) characters") }
            return text
        }
    }

    private static func isOneLine(_ text: String) -> Bool {
        text.unicodeScalars.allSatisfy { $0.properties.generalCategory != .control }
    }

    // MARK: DNS

    /// Converts an internationalised domain name to its ASCII form (IDNA).
    private func ascii(_ text: String) throws(ControlError) -> String {
        try ControlError.refuseWords(in: text)
        do throws(InternationalName.Refusal) {
            return try InternationalName.ascii(text)
        } catch {
            throw .invalid(
                "\(name): \(text) is not a domain name: \(error.reason)", remedy: Self.usualRemedy)
        }
    }

    private func asciiName() throws(ControlError) -> String {
        var converted = value
        if case .string(let text) = value, text.utf8.count <= FieldRule.maximumNameOctets {
            // A service instance may have blanks, which get escaped (RFC 6763 section 4.1.1).
            if !text.contains("._"), !text.contains("\\") { try ControlError.refuseWords(in: text) }
            do throws(InternationalName.Refusal) {
                converted = .string(try InternationalName.ascii(text))
            } catch {
                throw fault("is not a domain name: \(error.reason)")
            }
        }
        return try Self(name: name, value: converted).text(upTo: FieldRule.maximumNameOctets)
    }

    private func domainName() throws(ControlError) -> String {
        let text = try asciiName()
        try ControlError.refusePlaceholder(text, as: name)
        guard text == "." || !text.hasPrefix(".") && !text.contains("..") else {
            throw fault("has an empty label")
        }
        return text.lowercased() + (text.hasSuffix(".") ? "" : ".")
    }

    private func recordType() throws(ControlError) -> String {
        let text = try text(upTo: FieldRule.maximumTypeOctets)
        // The type NSAP-PTR has a hyphen.
        guard text.allSatisfy({ $0.isLetter || $0.isNumber || $0 == "-" }) else {
            throw fault("is not a record type", remedy: "give one, such as A")
        }
        return text.uppercased()
    }

    // MARK: IP

    private func address() throws(ControlError) -> String {
        guard let address = IPAddress(try text(upTo: FieldRule.maximumAddressOctets)) else {
            throw fault("is not an IP address")
        }
        return "\(address)"
    }

    private func addressRange() throws(ControlError) -> [String: FieldValue] {
        guard var members = value.members else {
            throw fault("is not a JSON object", remedy: "send one")
        }
        var ends: [String: FieldValue] = [:]
        for end in ["first", "last"] {
            guard let value = members.removeValue(forKey: end) else {
                throw fault("lacks first or last", remedy: "give both")
            }
            ends[end] = try Self(name: end, value: value).checked(by: .address)
        }
        try RequestFields.refuse(unknown: members, in: name)
        return ends
    }

    private func network() throws(ControlError) -> String {
        let text = try text(upTo: FieldRule.maximumNetworkOctets)
        if let prefix = InterfaceAddress(text), prefix.address == prefix.network.network {
            return "\(prefix.network)"
        }
        let isName = text.utf8.allSatisfy { $0.isLetterOrDigit || "._-".utf8.contains($0) }
        guard isName, text.first?.isLetter == true else {
            throw fault(
                "is not a network such as 10.0.0.0/24 or 2001:db8::/64, nor the name of one",
                remedy: "correct it; the host bits must be zero")
        }
        return text.lowercased()
    }
}
