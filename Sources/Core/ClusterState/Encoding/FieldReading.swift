import ClusterMessages
import Inventory
import Records

/// Reads typed values from text fields. An error names the field whose value is not valid.
enum FieldReading {
    /// Unwraps a parsed value. Throws an error that names the field if it is `nil`.
    static func require<Value>(_ value: Value?, _ field: String) throws(ClusterStateError) -> Value
    {
        guard let value else { throw .invalidValue(field: field) }
        return value
    }

    /// The case of an enum that is stored as its number.
    static func enumCase<Value: RawRepresentable<UInt8>>(
        _ number: UInt32, _ field: String
    ) throws(ClusterStateError) -> Value {
        try require(UInt8(exactly: number).flatMap(Value.init(rawValue:)), field)
    }

    /// Reads each element of a repeated field.
    static func each<Stored, Value>(
        _ stored: [Stored], _ field: String,
        _ read: (Stored, String) throws(ClusterStateError) -> Value
    ) throws(ClusterStateError) -> [Value] {
        try stored.map { element throws(ClusterStateError) in try read(element, field) }
    }

    static func name(_ text: String, _ field: String) throws(ClusterStateError) -> DomainName {
        try require(DomainName(text), field)
    }

    static func address(_ text: String, _ field: String) throws(ClusterStateError) -> IPAddress {
        try require(IPAddress(text), field)
    }

    static func network(_ text: String, _ field: String) throws(ClusterStateError) -> CIDR {
        try require(CIDR(text), field)
    }

    static func interfaceAddress(
        _ text: String, _ field: String
    ) throws(ClusterStateError) -> InterfaceAddress {
        try require(InterfaceAddress(text), field)
    }

    static func mac(_ bits: UInt64, _ field: String) throws(ClusterStateError) -> MACAddress {
        try require(MACAddress(bits: bits), field)
    }

    static func key(
        _ message: MessageRecordSetKey, _ field: String
    ) throws(ClusterStateError) -> RecordSetKey {
        guard let type = UInt16(exactly: message.type) else { throw .invalidValue(field: field) }
        return RecordSetKey(
            owner: try name(message.owner, field), type: RecordType(rawValue: type))
    }

    static func names(_ texts: [String], _ field: String) throws(ClusterStateError) -> [DomainName]
    {
        try each(texts, field, name)
    }

    static func addresses(_ texts: [String], _ field: String) throws(ClusterStateError)
        -> [IPAddress]
    {
        try each(texts, field, address)
    }

    static func networks(_ texts: [String], _ field: String) throws(ClusterStateError) -> [CIDR] {
        try each(texts, field, network)
    }

    static func keys(
        _ messages: [MessageRecordSetKey], _ field: String
    ) throws(ClusterStateError) -> [RecordSetKey] {
        try each(messages, field, key)
    }

    /// Converts bytes to the type of protobuf `bytes` fields. It is generic because Core does not
    /// import Foundation, and so cannot name `Data`.
    static func bytes<Bytes: RangeReplaceableCollection<UInt8>>(
        _ octets: some Sequence<UInt8>
    ) -> Bytes {
        Bytes(octets)
    }

    /// Parses a routing domain. An empty text is the global one.
    static func routingDomain(
        _ text: String, _ field: String
    ) throws(ClusterStateError) -> RoutingDomain {
        text.isEmpty ? .global : try require(RoutingDomain(text), field)
    }
}

extension RoutingDomain {
    /// The text of a field; empty for the global domain.
    var fieldText: String { self == .global ? "" : name }
}

extension RecordSetKey {
    var message: MessageRecordSetKey {
        var message = MessageRecordSetKey()
        message.owner = owner.description
        message.type = UInt32(type.rawValue)
        return message
    }
}

extension ClusterID {
    init(_ message: MessageFound) {
        self.init(high: message.clusterHigh, low: message.clusterLow)
    }

    var message: MessageFound {
        var message = MessageFound()
        message.clusterHigh = high
        message.clusterLow = low
        return message
    }
}

extension Host {
    init(_ message: MessageHost) throws(ClusterStateError) {
        let addresses = try FieldReading.addresses(message.addresses, "host.addresses")
        self.init(name: message.name, addresses: addresses)
        isNameServer = !message.isNoNameServer
        site = try SiteID(field: message.site, "host.site")
        isNamesake = message.isNamesake
    }

    var message: MessageHost {
        var message = MessageHost()
        message.name = name
        message.isNoNameServer = !isNameServer
        message.site = site.name
        message.isNamesake = isNamesake
        message.addresses = addresses.map(\.description)
        return message
    }
}
