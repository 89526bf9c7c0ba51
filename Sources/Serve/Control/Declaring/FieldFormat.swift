import Inventory

/// The values that a field may have. Rules are data, which the server checks.
package enum FieldRule: Hashable, Sendable {
    case flag
    case number(ClosedRange<UInt64>)
    /// Visible ASCII, not empty.
    case text(octets: Int)
    /// What identifies an existing thing: as `text`, after a name was converted to ASCII (IDNA).
    case lookup(octets: Int)
    /// One line in any script, perhaps empty.
    case phrase(octets: Int)
    /// One of these words.
    case word([String])
    /// A list of lines in any script.
    case texts(count: Int, length: Int)
    /// A list of names, which are converted to ASCII (IDNA).
    case names(count: Int, length: Int)
    /// A relative or absolute name, which is converted to ASCII.
    case name
    /// A name that is converted to ASCII, and may be empty.
    case typedName
    /// A name that is converted to ASCII and lower case, with the dot at the end.
    case domainName
    /// The mnemonic of a record type, which is converted to upper case.
    case recordType
    /// An IP address, which is converted to its shortest form.
    case address
    /// An object with the addresses `first` and `last`.
    case addressRange
    /// A prefix without host bits, or the name of a network.
    case network

    /// The longest domain name in presentation form, with every octet escaped.
    package static let maximumNameOctets = 1004
    /// The longest mnemonic of a record type.
    package static let maximumTypeOctets = 16
    package static let maximumAddressOctets = 45
    /// The longest prefix or name of a network.
    package static let maximumNetworkOctets = 64
}

/// A rule, tied to the Swift type of the values that pass it.
struct FieldFormat<Value: Sendable>: Sendable {
    let rule: FieldRule
    let encode: @Sendable (Value) -> FieldValue
    let decode: @Sendable (FieldValue) -> Value?
}

extension FieldFormat<Bool> {
    static let flag = Self(rule: .flag, encode: FieldValue.flag) { $0 == .flag(true) }
}

extension FieldFormat where Value: FixedWidthInteger {
    /// Every number that the type and JSON's signed integers have room for.
    static var number: Self { number(0...Value(clamping: Int64.max)) }

    static func number(_ bounds: ClosedRange<some BinaryInteger>) -> Self {
        Self(
            rule: .number(UInt64(bounds.lowerBound)...UInt64(bounds.upperBound)),
            encode: { .number(Int128($0)) },
            decode: { if case .number(let number) = $0 { Value(exactly: number) } else { nil } })
    }
}

extension FieldFormat<String> {
    static let name = Self(.name)
    static let typedName = Self(.typedName)
    static let domainName = Self(.domainName)
    static let recordType = Self(.recordType)
    static let address = Self(.address)
    static let network = Self(.network)
    static let routingDomain = text(64)
    static let provider = text(64)
    static let site = text(SiteID.nameLimitOctets)
    /// The name or id of a member.
    static let node = text(255)

    static func text(_ octets: Int) -> Self { Self(.text(octets: octets)) }
    static func lookup(_ octets: Int) -> Self { Self(.lookup(octets: octets)) }
    static func phrase(_ octets: Int) -> Self { Self(.phrase(octets: octets)) }

    private init(_ rule: FieldRule) {
        self.init(rule: rule, encode: FieldValue.text, decode: \.text)
    }
}

extension FieldFormat<[String]> {
    static func texts(_ count: Int, length: Int) -> Self {
        Self(.texts(count: count, length: length))
    }

    static func names(_ count: Int, length: Int) -> Self {
        Self(.names(count: count, length: length))
    }

    private init(_ rule: FieldRule) {
        self.init(rule: rule, encode: FieldValue.texts) {
            if case .texts(let texts) = $0 { texts } else { nil }
        }
    }
}

extension FieldFormat where Value: RawRepresentable<String> & CaseIterable {
    static var word: Self {
        Self(
            rule: .word(Value.allCases.map(\.rawValue)), encode: { .text($0.rawValue) },
            decode: { $0.text.flatMap(Value.init) })
    }
}

extension FieldFormat<AddressBounds> {
    static let addressRange = Self(
        rule: .addressRange,
        encode: { .object(["first": .text($0.first), "last": .text($0.last)]) },
        decode: { value in
            guard case .object(let ends) = value, let first = ends["first"]?.text,
                let last = ends["last"]?.text
            else { return nil }
            return AddressBounds(first: first, last: last)
        })
}
