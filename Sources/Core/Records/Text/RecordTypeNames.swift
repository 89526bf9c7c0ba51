package import Inventory

/// Names of types, and what a type is used for.
extension RecordType {
    /// The known record types, keyed by mnemonic.
    private static let types = Dictionary(
        uniqueKeysWithValues: RecordForm.byType.values.map { ($0.mnemonic, $0.type) })

    /// The CAs that may issue certificates, RFC 8659.
    package static let caa = RecordType(rawValue: 257)

    /// Reads a type as `description` writes it: `A`, or `TYPE65280` (RFC 3597 section 5).
    package init?(mnemonic text: String) {
        if let known = Self.types[text] {
            self = known
        } else {
            guard text.hasPrefix("TYPE"),
                let number: UInt16 = WrittenNumber.decimal(text.dropFirst(4))
            else { return nil }
            self.init(rawValue: number)
        }
    }

    /// Whether the text names a type.
    package static func isMnemonic(_ text: String) -> Bool { RecordType(mnemonic: text) != nil }

    /// Whether this is a query or meta type, which no zone holds (RFC 6895 section 3.1).
    package var isForMessages: Bool { rawValue == 0 || rawValue == 41 || 128...255 ~= rawValue }

    /// Record sets of this type are written to providers.
    package var isForProviders: Bool {
        self == .a || self == .aaaa || self == .cname || self == .ptr
    }

    /// Only signing makes records of this type, such as signatures, keys and denials of existence.
    package var isForSigning: Bool { [46, 47, 48, 50, 51, 59, 60, 63].contains(rawValue) }

    /// Reads the data of one record as zone files have them into wire form with names in lower
    /// case; `nil` if the type's own form is not known here.
    ///
    /// - Parameter origin: the domain of names without a dot at their end.
    ///
    /// Throws what is wrong, with an example of correct data.
    package func data(
        of words: [RecordWord], in origin: DomainName
    ) throws(ZoneTextError) -> [UInt8]? {
        if let words = words.first.flatMap({ $0.isOpaqueMark ? words.dropFirst() : nil }) {
            return try Self.opaque(words)
        }
        guard let form = RecordForm.byType[self], let parts = form.parts else { return nil }
        do throws(ZoneTextError) {
            return try RecordDataReader.data(of: words, parts: parts, origin: origin)
        } catch {
            throw ZoneTextError("\(error.reason); write it like: \(self) \(form.example)")
        }
    }

    /// Parses generic record data (RFC 3597 section 5): the number of bytes, then their hexadecimal
    /// digits, with or without spaces.
    private static func opaque(
        _ words: ArraySlice<RecordWord>
    ) throws(ZoneTextError) -> [UInt8] {
        guard let word = words.first, let count: UInt16 = WrittenNumber.decimal(word.text),
            let octets = DigitText.octets(hexadecimal: words.dropFirst().map(\.text).joined()),
            octets.count == count
        else {
            throw ZoneTextError(
                "\\# must be followed by the number of bytes and as many hex pairs: \\# 2 0a1b")
        }
        return octets
    }
}

extension RecordWord {
    /// The mark that begins the generic form of RFC 3597.
    fileprivate var isOpaqueMark: Bool { text == "\\#" && !isQuoted }
}

extension RecordType: CustomStringConvertible {
    /// The mnemonic, or `TYPE123` for a type without one here (RFC 3597 section 5).
    package var description: String { RecordForm.byType[self]?.mnemonic ?? "TYPE\(rawValue)" }
}
