import SwiftProtobuf

/// Computes the encoded size of a message without encoding it, and measures each nested message
/// once. SwiftProtobuf measures it again for each message that it is nested in.
///
/// Only the kinds of fields that cluster.proto has are handled. A test compares the result with the
/// encoded message.
struct MessageSize: Visitor {
    /// The size so far.
    private(set) var octets = 0

    /// The size of a whole message.
    static func octets(of message: some Message) -> Int {
        var size = MessageSize()
        // None of the methods below throws.
        try? message.traverse(visitor: &size)
        return size.octets
    }

    /// The size of a varint, which has seven bits in each octet.
    private static func octets(ofNumber number: UInt64) -> Int {
        (70 - (number | 1).leadingZeroBitCount) / 7
    }

    /// Adds the size of a field's tag and of `count` bytes of payload.
    private mutating func add(_ count: Int, under field: Int) {
        octets += Self.octets(ofNumber: UInt64(field) << 3) + count
    }

    /// Adds the size of a length-delimited field: tag, length prefix and `count` bytes.
    private mutating func add(counted count: Int, under field: Int) {
        add(Self.octets(ofNumber: UInt64(count)) + count, under: field)
    }
}

// MARK: - Numbers

extension MessageSize {
    mutating func visitSingularDoubleField(value: Double, fieldNumber: Int) {
        add(8, under: fieldNumber)
    }

    mutating func visitSingularInt64Field(value: Int64, fieldNumber: Int) {
        add(Self.octets(ofNumber: UInt64(bitPattern: value)), under: fieldNumber)
    }

    mutating func visitSingularUInt64Field(value: UInt64, fieldNumber: Int) {
        add(Self.octets(ofNumber: value), under: fieldNumber)
    }

    mutating func visitSingularFixed32Field(value: UInt32, fieldNumber: Int) {
        add(4, under: fieldNumber)
    }

    mutating func visitSingularFixed64Field(value: UInt64, fieldNumber: Int) {
        add(8, under: fieldNumber)
    }

    mutating func visitSingularBoolField(value: Bool, fieldNumber: Int) {
        add(1, under: fieldNumber)
    }

    mutating func visitSingularEnumField<Value: Enum>(value: Value, fieldNumber: Int) {
        visitSingularInt64Field(value: Int64(value.rawValue), fieldNumber: fieldNumber)
    }

    mutating func visitPackedUInt32Field(value: [UInt32], fieldNumber: Int) {
        visitPackedUInt64Field(value: value.map { UInt64($0) }, fieldNumber: fieldNumber)
    }

    mutating func visitPackedUInt64Field(value: [UInt64], fieldNumber: Int) {
        add(counted: value.reduce(0) { $0 + Self.octets(ofNumber: $1) }, under: fieldNumber)
    }

    mutating func visitPackedFixed64Field(value: [UInt64], fieldNumber: Int) {
        add(counted: 8 * value.count, under: fieldNumber)
    }
}

// MARK: - Fields with a length

extension MessageSize {
    mutating func visitSingularStringField(value: String, fieldNumber: Int) {
        add(counted: value.utf8.count, under: fieldNumber)
    }

    /// Adds a `bytes` field. It is generic because Core cannot name Foundation's `Data`.
    mutating func visitSingularBytesField(value: some Collection<UInt8>, fieldNumber: Int) {
        add(counted: value.count, under: fieldNumber)
    }

    mutating func visitSingularMessageField<Value: Message>(
        value: Value, fieldNumber: Int
    ) throws {
        let before = octets
        try value.traverse(visitor: &self)
        let count = octets - before
        octets = before
        add(counted: count, under: fieldNumber)
    }

    mutating func visitUnknown(bytes: some Collection<UInt8>) { octets += bytes.count }
}

// MARK: - Kinds of fields that cluster.proto does not have

extension MessageSize {
    mutating func visitMapField<Key, Value: MapValueType>(
        fieldType: _ProtobufMap<Key, Value>.Type, value: _ProtobufMap<Key, Value>.BaseType,
        fieldNumber: Int
    ) { preconditionFailure("field \(fieldNumber) is a map") }

    mutating func visitMapField<Key, Value>(
        fieldType: _ProtobufEnumMap<Key, Value>.Type, value: _ProtobufEnumMap<Key, Value>.BaseType,
        fieldNumber: Int
    ) where Value.RawValue == Int { preconditionFailure("field \(fieldNumber) is a map") }

    mutating func visitMapField<Key, Value>(
        fieldType: _ProtobufMessageMap<Key, Value>.Type,
        value: _ProtobufMessageMap<Key, Value>.BaseType, fieldNumber: Int
    ) { preconditionFailure("field \(fieldNumber) is a map") }
}
