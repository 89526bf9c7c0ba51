import Inventory

/// Reads the data of one record, word by word, into wire form with names in lower case. Numbers
/// must fit their field, and no word may be left over.
struct RecordDataReader {
    private var words: ArraySlice<RecordWord>
    private let origin: DomainName
    private var data: [UInt8] = []

    private static let stringLimitOctets = 255

    private init(_ words: [RecordWord], origin: DomainName) {
        self.words = words[...]
        self.origin = origin
    }

    /// Parses a record's words into wire form. Throws an error about the first invalid field.
    static func data(
        of words: [RecordWord], parts: [RecordForm.Part], origin: DomainName
    ) throws(ZoneTextError) -> [UInt8] {
        var reader = RecordDataReader(words, origin: origin)
        for part in parts { try reader.read(part) }
        if let word = reader.words.first {
            throw ZoneTextError("\"\(word.text)\" is unexpected at the end of the record")
        }
        return reader.data
    }

    private mutating func read(_ part: RecordForm.Part) throws(ZoneTextError) {
        switch part {
        case .octet: append(try number() as UInt8)
        case .short: append(try number() as UInt16)
        case .long: append(try number() as UInt32)
        case .period: append(try period())
        case .name: data += try name().wire
        case .string: try append(string: try next("a text"))
        case .optionalString: if !words.isEmpty { try read(.string) }
        case .strings: try readStrings()
        case .tag: try readTag()
        case .text: data += try next("a text between quotes").octets()
        case .ipv4: data += try address(family: .ipv4).octets
        case .ipv6: data += try address(family: .ipv6).octets
        case .groups: try readGroups()
        case .hyphenated(let octets): try readHyphenated(octets)
        case .digits: data += try digits()
        case .dottedDigits: try readDottedDigits()
        case .digest: try readDigest()
        case .base64: data += try base64()
        case .algorithm: append(try mnemonic(KeyMnemonics.algorithms) as UInt8)
        case .digestType: append(try mnemonic(KeyMnemonics.digestTypes) as UInt8)
        case .certificate: append(try mnemonic(KeyMnemonics.certificates) as UInt16)
        case .types: data += TypeBitmap.octets(of: Set(try rest().map(Self.type)).sorted())
        case .type: append(try Self.type(try next("a record type")).rawValue)
        case .scheme: append(try mnemonic(KeyMnemonics.schemes) as UInt8)
        case .location: data += try LocationText.data(of: rest())
        case .prefixes: for word in rest() { data += try PrefixText.data(of: word) }
        case .gateway: try readGateway()
        case .relay: try readRelay()
        case .parameters: try readParameters()
        }
    }

    // MARK: Words

    /// Consumes the next word. `wanted` describes it for the error if there is none.
    private mutating func next(_ wanted: String) throws(ZoneTextError) -> RecordWord {
        guard let word = words.popFirst() else { throw ZoneTextError("\(wanted) is missing") }
        return word
    }

    /// Consumes all remaining words.
    private mutating func rest() -> [RecordWord] {
        defer { words = [] }
        return Array(words)
    }

    private mutating func append(_ number: some FixedWidthInteger & UnsignedInteger) {
        data += number.networkOctets
    }

    private mutating func append(string word: RecordWord) throws(ZoneTextError) {
        let octets = try word.octets()
        guard octets.count <= Self.stringLimitOctets else {
            throw ZoneTextError("a text has \(octets.count) bytes; the limit is 255")
        }
        data += [UInt8(octets.count)] + octets
    }

    // MARK: Numbers and names

    private mutating func number<Number: FixedWidthInteger & UnsignedInteger>()
        throws(ZoneTextError) -> Number
    {
        let wanted = "a number from 0 to \(Number.max)"
        let word = try next(wanted)
        guard let number: Number = WrittenNumber.decimal(word.text) else {
            throw ZoneTextError("\"\(word.text)\" is not \(wanted)")
        }
        return number
    }

    /// Reads a duration such as "300" or "1h30m", in seconds.
    private mutating func period() throws(ZoneTextError) -> UInt32 {
        let word = try next("a time in seconds")
        guard let seconds = WrittenNumber.seconds(word.text, limit: .max) else {
            throw ZoneTextError("\"\(word.text)\" is not a time in seconds, nor one such as 1h30m")
        }
        return seconds
    }

    private mutating func name() throws(ZoneTextError) -> DomainName {
        try DomainName(written: try next("a domain name").text, in: origin)
    }

    private mutating func address(family: AddressFamily) throws(ZoneTextError) -> IPAddress {
        let wanted = family == .ipv4 ? "an IPv4 address" : "an IPv6 address"
        let word = try next(wanted)
        guard let address = IPAddress(word.text), address.family == family else {
            throw ZoneTextError("\"\(word.text)\" is not \(wanted)")
        }
        return address
    }

    private mutating func mnemonic<Number: FixedWidthInteger & UnsignedInteger>(
        _ names: [String: Number]
    ) throws(ZoneTextError) -> Number {
        if let word = words.first, let number = names[word.text.uppercased()] {
            words = words.dropFirst()
            return number
        }
        return try number()
    }

    // MARK: Texts

    /// Reads the remaining words as character strings. A word over 255 bytes becomes several, which
    /// readers of SPF and DKIM records join again (RFC 7208 section 3.3, RFC 6376 section 3.6.2.2).
    private mutating func readStrings() throws(ZoneTextError) {
        guard !words.isEmpty else { throw ZoneTextError("a text is missing") }
        for word in rest() {
            let octets = try word.octets()
            let starts = stride(from: 0, to: max(1, octets.count), by: Self.stringLimitOctets)
            for start in starts {
                let part = octets[start..<min(start + Self.stringLimitOctets, octets.count)]
                data.append(UInt8(part.count))
                data += part
            }
        }
    }

    /// Reads the property tag of a CAA record, such as `issue`.
    private mutating func readTag() throws(ZoneTextError) {
        let word = try next("a word such as issue")
        guard (1...Self.stringLimitOctets).contains(word.text.utf8.count),
            word.text.utf8.allSatisfy(\.isLetterOrDigit)
        else { throw ZoneTextError("\"\(word.text)\" is not a word of letters and digits") }
        try append(string: word)
    }

    // MARK: Digits

    /// Decodes the remaining words as hexadecimal digits.
    private mutating func digits() throws(ZoneTextError) -> [UInt8] {
        let text = rest().map(\.text).joined()
        guard let octets = DigitText.octets(hexadecimal: text), !octets.isEmpty else {
            throw ZoneTextError("\"\(text)\" is not an even number of hexadecimal digits")
        }
        return octets
    }

    /// Reads an NSAP address: "0x" and hexadecimal digits, with optional dots.
    private mutating func readDottedDigits() throws(ZoneTextError) {
        let word = try next("an address such as 0x47.0005")
        let text = word.text.split(separator: ".").joined()
        guard text.lowercased().hasPrefix("0x"),
            let octets = DigitText.octets(hexadecimal: String(text.dropFirst(2))), !octets.isEmpty
        else { throw ZoneTextError("\"\(word.text)\" is not an address such as 0x47.0005") }
        data += octets
    }

    /// Reads a hexadecimal DS digest, and checks its length if the digest type is known.
    private mutating func readDigest() throws(ZoneTextError) {
        let kind = data.last ?? 0
        let octets = try digits()
        if let wanted = KeyMnemonics.digestOctets[kind], octets.count != wanted {
            throw ZoneTextError(
                "a digest of type \(kind) must have \(2 * wanted) digits, not \(2 * octets.count)")
        }
        data += octets
    }

    private mutating func base64() throws(ZoneTextError) -> [UInt8] {
        let text = rest().map(\.text).joined()
        guard let octets = DigitText.octets(base64: text), !octets.isEmpty else {
            throw ZoneTextError(
                text.isEmpty ? "a key is missing" : "\"\(text.prefix(40))\" is not a base64 text")
        }
        return octets
    }

    /// Reads the 64 bits of an NID or L64 record, written like `0014:4fff:ff20:ee64`.
    private mutating func readGroups() throws(ZoneTextError) {
        let word = try next("four groups of digits")
        let groups = word.text.split(separator: ":", omittingEmptySubsequences: false)
        let numbers = groups.compactMap { group in
            group.count <= 4 && group.utf8.allSatisfy(\.isLetterOrDigit)
                ? UInt16(group, radix: 16) : nil
        }
        guard groups.count == 4, numbers.count == 4 else {
            throw ZoneTextError("\"\(word.text)\" is not four groups such as 0014:4fff:ff20:ee64")
        }
        for number in numbers { append(number) }
    }

    /// Reads an EUI-48 or EUI-64 address: `count` hexadecimal pairs with hyphens between them.
    private mutating func readHyphenated(_ count: Int) throws(ZoneTextError) {
        let word = try next("an address such as 00-00-5e")
        let pairs = word.text.split(separator: "-", omittingEmptySubsequences: false)
        let octets = pairs.compactMap { pair in
            pair.utf8.count == 2 ? DigitText.octets(hexadecimal: String(pair))?.first : nil
        }
        guard pairs.count == count, octets.count == count else {
            throw ZoneTextError("\"\(word.text)\" is not \(count) pairs of digits with hyphens")
        }
        data += octets
    }

    // MARK: Composite parts

    /// Reads the parameters of an SVCB or HTTPS record. One of priority 0 is an alias, and must
    /// have none (RFC 9460 section 2.4.2).
    private mutating func readParameters() throws(ZoneTextError) {
        guard words.isEmpty || !data.starts(with: [0, 0]) else {
            throw ZoneTextError("a record of priority 0 must not have parameters")
        }
        data += try ServiceParameters(rest()).wire
    }

    private static func type(_ word: RecordWord) throws(ZoneTextError) -> RecordType {
        guard let type = RecordType(mnemonic: word.text.uppercased()) else {
            throw ZoneTextError("\"\(word.text)\" is not a record type")
        }
        return type
    }

    /// Reads an IPSECKEY record's gateway type, algorithm, gateway and key (RFC 4025 section 3).
    private mutating func readGateway() throws(ZoneTextError) {
        let kind: UInt8 = try number()
        let algorithm: UInt8 = try number()
        data += [kind, algorithm]
        try readPlace(kind: kind)
        if algorithm != 0 || !words.isEmpty { data += try base64() }
    }

    /// Reads an AMTRELAY record's discovery flag, relay type and relay (RFC 8777 section 4.3).
    private mutating func readRelay() throws(ZoneTextError) {
        let isOptional: UInt8 = try number()
        let kind: UInt8 = try number()
        guard isOptional <= 1, kind < 128 else {
            throw ZoneTextError("the second number must be 0 or 1, the third 0 to 3")
        }
        data.append(isOptional << 7 | kind)
        try readPlace(kind: kind)
    }

    /// Reads a gateway or relay of this type: 0 for none, 1 for IPv4, 2 for IPv6, 3 for a name.
    private mutating func readPlace(kind: UInt8) throws(ZoneTextError) {
        switch kind {
        case 0:
            let word = try next("a dot")
            guard word.text == "." else {
                throw ZoneTextError(
                    "with address type 0 the address must be a dot, not \"\(word.text)\"")
            }
        case 1: try read(.ipv4)
        case 2: try read(.ipv6)
        case 3: try read(.name)
        default: throw ZoneTextError("\(kind) is not an address type; use 0 to 3")
        }
    }
}
