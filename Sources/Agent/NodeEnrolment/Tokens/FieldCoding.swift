/// Writes fields one after the other: numbers in network order, octets after their count.
struct FieldWriter {
    private(set) var octets: [UInt8] = []

    mutating func number<Number: FixedWidthInteger>(_ number: Number) {
        withUnsafeBytes(of: number.bigEndian) { octets += $0 }
    }

    /// Appends a length-prefixed field of at most 65,535 bytes.
    package mutating func field(_ field: some Collection<UInt8>) {
        precondition(field.count <= Int(UInt16.max), "a field of \(field.count) bytes")
        number(UInt16(field.count))
        octets += field
    }
}

/// Reads the format of `FieldWriter` from octets of any sender: fields that are too short, too long
/// or not UTF-8 are `nil`.
struct FieldReader {
    private var rest: ArraySlice<UInt8>

    init(_ octets: some Collection<UInt8>) {
        rest = Array(octets)[...]
    }

    /// Whether everything was read.
    var isAtEnd: Bool { rest.isEmpty }

    mutating func number<Number: FixedWidthInteger & UnsignedInteger>(
        _ type: Number.Type
    ) -> Number? {
        octets(Number.bitWidth / 8).map { $0.reduce(0) { $0 << 8 | Number($1) } }
    }

    mutating func octets(_ count: Int) -> [UInt8]? {
        guard rest.count >= count else { return nil }
        defer { rest = rest.dropFirst(count) }
        return Array(rest.prefix(count))
    }

    mutating func field(maximumOctets: Int) -> [UInt8]? {
        guard let count = number(UInt16.self), Int(count) <= maximumOctets else { return nil }
        return octets(Int(count))
    }

    mutating func text(maximumOctets: Int) -> String? {
        field(maximumOctets: maximumOctets).flatMap { String(validating: $0, as: UTF8.self) }
    }
}
