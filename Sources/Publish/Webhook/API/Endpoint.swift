import Inventory
import JSON
import Records

/// A record set in external-dns' webhook protocol: all targets of one name and type.
struct Endpoint: Hashable, Sendable {
    let key: RecordSetKey
    /// Wire form of the targets; `nil` if one cannot be read, or the type is not read here.
    let data: [[UInt8]]?
    /// The texts of a TXT record set, between quotes.
    let texts: [String]
    /// Whether it has a `setIdentifier`: the DNS host chooses among several sets of this name and
    /// type.
    let isOneOfSeveral: Bool
    /// The JSON as it came or is sent, with everything that only the provider understands.
    let json: JSONValue

    /// Sets with more targets are not ours, and are not read.
    private static let maximumTargets = 4_096

    /// Parses an endpoint; `nil` without a valid name and a type.
    init?(_ json: JSONValue) {
        guard let owner = json["dnsName"]?.text.flatMap({ DomainName($0) }),
            let type = json["recordType"]?.text
        else { return nil }
        self.json = json
        key = RecordSetKey(
            owner: owner, type: RecordType(mnemonic: type.uppercased()) ?? Self.unknownType)
        isOneOfSeveral = !(json["setIdentifier"]?.text ?? "").isEmpty
        let targets = (json["targets"]?.elements ?? []).prefix(Self.maximumTargets + 1)
            .compactMap(\.text)
        texts = key.type == .txt ? targets.map(Self.quoted) : []
        let wires = targets.compactMap { [key] in Self.wire($0, as: key.type) }
        let isReadable =
            wires.count == targets.count && (1...Self.maximumTargets).contains(targets.count)
        data = isReadable ? wires : nil
    }

    /// A set of ours as it is sent.
    ///
    /// - Parameter providerSpecific: what only the provider understands.
    init(_ set: RecordSet, providerSpecific: [JSONValue] = []) {
        let targets = set.presentations.map { text in
            set.key.type == .cname || set.key.type == .ptr ? Self.withoutDot(text) : text
        }
        self.init(
            set.key, targets: targets, data: set.data, ttlSeconds: set.ttlSeconds,
            providerSpecific: providerSpecific)
    }

    /// Creates the TXT endpoint of an ownership mark. The provider chooses its TTL.
    init(mark text: String, at owner: DomainName) {
        self.init(
            RecordSetKey(owner: owner, type: .txt), targets: [text], data: nil, ttlSeconds: nil)
    }

    private init(
        _ key: RecordSetKey, targets: [String], data: [[UInt8]]?, ttlSeconds: UInt32?,
        providerSpecific: [JSONValue] = []
    ) {
        self.key = key
        self.data = data
        texts = key.type == .txt ? targets : []
        isOneOfSeveral = false
        var members: [String: JSONValue] = [
            "dnsName": .string(Self.withoutDot("\(key.owner)")),
            "recordType": .string("\(key.type)"), "targets": .array(targets.map { .string($0) }),
            // Some providers add to the labels, and crash if there are none.
            "labels": .object(["owner": .string("pipam")]),
        ]
        if let ttlSeconds { members["recordTTL"] = .integer(Int(ttlSeconds)) }
        if !providerSpecific.isEmpty { members["providerSpecific"] = .array(providerSpecific) }
        json = .object(members)
    }

    /// What only the provider understands, as names with values.
    var providerSpecific: [JSONValue] { json["providerSpecific"]?.elements ?? [] }

    /// For all types that are not known here. The number is reserved (RFC 6895 section 3.1).
    private static let unknownType = RecordType(rawValue: 65_535)

    private static func withoutDot(_ name: String) -> String {
        name.count > 1 && name.hasSuffix(".") ? String(name.dropLast()) : name
    }

    private static func wire(_ text: String, as type: RecordType) -> [UInt8]? {
        switch type {
        case .a: IPv4Address(text)?.octets
        case .aaaa: IPv6Address(text)?.octets
        case .cname, .ptr, .ns: DomainName(text)?.wire
        default: nil
        }
    }

    /// Normalises TXT data to one quoted string. Providers send it with or without quotes, and long
    /// texts in several pieces.
    private static func quoted(_ text: String) -> String {
        guard text.hasPrefix("\""), text.hasSuffix("\""), text.utf8.count > 1 else {
            return "\"\(text)\""
        }
        return text.replacing("\" \"", with: "")
    }
}
