import ClusterMessages
import Inventory
import Records

/// Reads typed values from text fields. An error names the field whose value is not valid.
enum FieldReading {
    static func name(_ text: String, _ field: String) throws(ClusterStateError) -> DomainName {
        guard let name = DomainName(text) else { throw .meaningless(field: field) }
        return name
    }

    static func address(_ text: String, _ field: String) throws(ClusterStateError) -> IPAddress {
        guard let address = IPAddress(text) else { throw .meaningless(field: field) }
        return address
    }

    static func network(_ text: String, _ field: String) throws(ClusterStateError) -> CIDR {
        guard let network = CIDR(text) else { throw .meaningless(field: field) }
        return network
    }

    /// Reads the same as `InterfaceAddress` does, without splitting the text: a restart reads one
    /// for each guest and more.
    static func interfaceAddress(
        _ text: String, _ field: String
    ) throws(ClusterStateError) -> InterfaceAddress {
        guard let slash = text.utf8.lastIndex(of: UInt8(ascii: "/")),
            let length = prefixLength(text.utf8[slash...].dropFirst()),
            let address = IPAddress(text[..<slash]),
            let found = InterfaceAddress(address, prefixLength: length)
        else { throw .meaningless(field: field) }
        return found
    }

    /// One to three digits without a leading zero.
    private static func prefixLength(_ digits: Substring.UTF8View) -> Int? {
        guard (1...3).contains(digits.count), digits.count == 1 || digits.first != UInt8(ascii: "0")
        else { return nil }
        var length = 0
        for digit in digits {
            guard (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(digit) else { return nil }
            length = length * 10 + Int(digit - UInt8(ascii: "0"))
        }
        return length
    }

    static func mac(_ bits: UInt64, _ field: String) throws(ClusterStateError) -> MACAddress {
        guard let mac = MACAddress(bits: bits) else { throw .meaningless(field: field) }
        return mac
    }

    static func key(
        _ message: MessageRecordSetKey, _ field: String
    ) throws(ClusterStateError) -> RecordSetKey {
        guard let type = UInt16(exactly: message.type) else { throw .meaningless(field: field) }
        return RecordSetKey(
            owner: try name(message.owner, field), type: RecordType(rawValue: type))
    }

    static func keys(
        _ messages: [MessageRecordSetKey], _ field: String
    ) throws(ClusterStateError) -> [RecordSetKey] {
        var keys: [RecordSetKey] = []
        for message in messages {
            keys.append(try key(message, field))
        }
        return keys
    }

    /// Octets in the type that generated code has for them, which is not named here: Core does not
    /// import Foundation.
    static func bytes<Bytes: RangeReplaceableCollection<UInt8>>(_ octets: [UInt8]) -> Bytes {
        Bytes(octets)
    }

    /// An empty text is the global domain.
    static func routingDomain(
        _ text: String, _ field: String
    ) throws(ClusterStateError) -> RoutingDomain {
        guard !text.isEmpty else { return .global }
        guard let domain = RoutingDomain(text) else { throw .meaningless(field: field) }
        return domain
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
        var addresses: [IPAddress] = []
        for text in message.addresses {
            addresses.append(try FieldReading.address(text, "host.addresses"))
        }
        self.init(name: message.name, addresses: addresses)
        isNameServer = !message.isNoNameServer
    }

    var message: MessageHost {
        var message = MessageHost()
        message.name = name
        message.isNoNameServer = !isNameServer
        message.addresses = addresses.map(\.description)
        return message
    }
}

extension FieldReading {
    static func addresses(
        _ texts: [String], _ field: String
    ) throws(ClusterStateError) -> [IPAddress] {
        try texts.map { text throws(ClusterStateError) in try address(text, field) }
    }
}
