import Inventory

extension RecordSet {
    /// Each record's data in presentation form, in the order of `data`: as in zone files if the
    /// type's form is known here, else in the generic form of RFC 3597 section 5. Reading the text
    /// of valid data gives the same octets again.
    package var presentations: [String] {
        data.map { octets in
            // Capital letters in a name would be read as small ones.
            guard let read = RecordText.read(octets, of: key.type), read.data == octets else {
                return RecordText.opaque(octets)
            }
            return read.text
        }
    }
}

extension RecordType {
    /// Returns record data with its names in lower case, as zones hold them. Data that does not fit
    /// the type stays as it is.
    package func lowercasingNames(in data: [UInt8]) -> [UInt8] {
        RecordText.read(data, of: self)?.data ?? data
    }
}

/// Converts one record's data from wire form to zone file text, field by field.
package struct RecordText {
    /// The whole data. The names that were written so far are in lower case.
    private var data: [UInt8]
    /// What is still to be written, with the indices of `data`.
    private var rest: ArraySlice<UInt8>

    /// Formats wire data as text, and also returns the data with its names in lower case. `nil` if
    /// the bytes do not fit the type's fields, some are left over, or the text would not parse.
    fileprivate static func read(
        _ data: [UInt8], of type: RecordType
    ) -> (text: String, data: [UInt8])? {
        guard let parts = RecordForm.byType[type]?.parts else { return nil }
        var writer = RecordText(data: data, rest: data[...])
        var words: [String] = []
        for part in parts {
            guard let word = writer.text(of: part) else { return nil }
            if !word.isEmpty { words.append(word) }
        }
        guard writer.rest.isEmpty, !words.isEmpty else { return nil }
        return (words.joined(separator: " "), writer.data)
    }

    private mutating func text(of part: RecordForm.Part) -> String? {
        switch part {
        case .octet, .algorithm, .digestType, .scheme: number(octets: 1)
        case .short, .certificate: number(octets: 2)
        case .long, .period: number(octets: 4)
        case .name: name()
        case .string: string()
        case .optionalString: rest.isEmpty ? "" : string()
        case .strings: strings()
        case .tag: tag()
        case .text: Self.quoted(remainder())
        case .ipv4: address(octets: 4)
        case .ipv6: address(octets: 16)
        case .groups: groups()
        case .hyphenated(let octets): hyphenated(octets)
        case .digits: rest.isEmpty ? nil : DigitText.hexadecimal(remainder())
        case .digest: digest()
        case .dottedDigits: rest.isEmpty ? nil : "0x" + DigitText.hexadecimal(remainder())
        case .base64: rest.isEmpty ? nil : DigitText.base64(remainder())
        case .types: types()
        case .type:
            readOctets(2).map { "\(RecordType(rawValue: $0.reduce(0) { $0 << 8 | UInt16($1) }))" }
        case .location: LocationText.text(of: remainder())
        case .prefixes: prefixes()
        case .gateway: gateway()
        case .relay: relay()
        case .parameters: parameters()
        }
    }

    // MARK: Octets

    private mutating func readOctets(_ count: Int) -> ArraySlice<UInt8>? {
        guard rest.count >= count else { return nil }
        defer { rest = rest.dropFirst(count) }
        return rest.prefix(count)
    }

    private mutating func remainder() -> ArraySlice<UInt8> {
        defer { rest = [] }
        return rest
    }

    private mutating func number(octets count: Int) -> String? {
        readOctets(count).map { String($0.reduce(UInt32(0)) { $0 << 8 | UInt32($1) }) }
    }

    private mutating func name() -> String? {
        var end = rest.startIndex
        while end < rest.endIndex, rest[end] != 0 { end += 1 + Int(rest[end]) }
        guard end < rest.endIndex, let name = DomainName(wire: rest[...end]) else { return nil }
        data.replaceSubrange(rest.startIndex...end, with: name.wire)
        rest = rest[(end + 1)...]
        return name.description
    }

    private mutating func string() -> String? {
        rest.popFirst().flatMap { readOctets(Int($0)) }.map { Self.quoted($0) }
    }

    private mutating func strings() -> String? {
        var strings: [String] = []
        while !rest.isEmpty {
            guard let string = string() else { return nil }
            strings.append(string)
        }
        return strings.isEmpty ? nil : strings.joined(separator: " ")
    }

    /// Formats the property tag of a CAA record; `nil` if it is malformed.
    private mutating func tag() -> String? {
        guard let tag = rest.popFirst().flatMap({ readOctets(Int($0)) }), !tag.isEmpty,
            tag.allSatisfy(\.isLetterOrDigit)
        else { return nil }
        return String(decoding: tag, as: UTF8.self)
    }

    private mutating func address(octets count: Int) -> String? {
        readOctets(count).flatMap { IPAddress(octets: $0) }?.description
    }

    /// Formats the 64 bits of an NID or L64 record, like `0014:4fff:ff20:ee64`.
    private mutating func groups() -> String? {
        guard let octets = readOctets(8) else { return nil }
        let digits = DigitText.hexadecimal(octets)
        return stride(from: 0, to: 16, by: 4).map { digits.dropFirst($0).prefix(4) }
            .joined(separator: ":")
    }

    /// Formats an EUI-48 or EUI-64 address: `count` hexadecimal pairs with hyphens between them.
    private mutating func hyphenated(_ count: Int) -> String? {
        readOctets(count)?.map { DigitText.hexadecimal([$0]) }.joined(separator: "-")
    }

    /// Formats a DS digest in hexadecimal; `nil` if its length does not fit the preceding type.
    private mutating func digest() -> String? {
        let wanted = data[..<rest.startIndex].last.flatMap { KeyMnemonics.digestOctets[$0] }
        guard !rest.isEmpty, wanted == nil || wanted == rest.count else { return nil }
        return DigitText.hexadecimal(remainder())
    }

    // MARK: Composite parts

    /// Formats a type bitmap as mnemonics; `nil` unless it is canonically encoded.
    private mutating func types() -> String? {
        let octets = remainder()
        guard let types = TypeBitmap.types(of: octets),
            TypeBitmap.octets(of: types).elementsEqual(octets)
        else { return nil }
        return types.map(\.description).joined(separator: " ")
    }

    /// Formats SVCB or HTTPS parameters; `nil` if malformed, or if a record of priority 0 has any.
    private mutating func parameters() -> String? {
        guard rest.isEmpty || !data.starts(with: [0, 0]) else { return nil }
        return ServiceParameters.text(of: remainder())
    }

    /// Formats the networks of an APL record.
    private mutating func prefixes() -> String? {
        var networks: [String] = []
        while !rest.isEmpty {
            guard let network = PrefixText.text(of: &rest) else { return nil }
            networks.append(network)
        }
        return networks.joined(separator: " ")
    }

    /// Formats an IPSECKEY record's gateway type, algorithm, gateway and key.
    private mutating func gateway() -> String? {
        guard let head = readOctets(2).map({ Array($0) }), let place = place(kind: head[0]) else {
            return nil
        }
        // Algorithm 0 stands for no key.
        guard head[1] == 0 || !rest.isEmpty else { return nil }
        let key = rest.isEmpty ? "" : " " + DigitText.base64(remainder())
        return "\(head[0]) \(head[1]) \(place)\(key)"
    }

    /// Formats an AMTRELAY record's discovery flag, relay type and relay.
    private mutating func relay() -> String? {
        guard let octet = rest.popFirst(), let place = place(kind: octet & 0x7F) else { return nil }
        return "\(octet >> 7) \(octet & 0x7F) \(place)"
    }

    /// Formats a gateway or relay of this type: 0 for none, 1 for IPv4, 2 for IPv6, 3 for a name.
    private mutating func place(kind: UInt8) -> String? {
        switch kind {
        case 0: "."
        case 1: address(octets: 4)
        case 2: address(octets: 16)
        case 3: name()
        default: nil
        }
    }
}

extension RecordText {
    /// The octets between quotes, with escapes for those outside printable ASCII (RFC 1035 section
    /// 5.1): reading the text gives the same octets again.
    package static func quoted(_ octets: some Sequence<UInt8>) -> String {
        let text = octets.map { octet -> String in
            switch octet {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): "\\" + String(Unicode.Scalar(octet))
            case 0x20...0x7E: String(Unicode.Scalar(octet))
            default:
                "\\" + String(repeating: "0", count: octet < 10 ? 2 : octet < 100 ? 1 : 0)
                    + String(octet)
            }
        }
        return "\"\(text.joined())\""
    }

    /// The generic form, which holds data of any type (RFC 3597 section 5).
    fileprivate static func opaque(_ data: [UInt8]) -> String {
        "\\# \(data.count)" + (data.isEmpty ? "" : " \(DigitText.hexadecimal(data))")
    }
}
