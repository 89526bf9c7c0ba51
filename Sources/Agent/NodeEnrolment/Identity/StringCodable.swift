package import ClusterState
package import Inventory
package import OpenSSL

/// A value that is encoded as a single JSON string.
package protocol StringCodable: Codable, CustomStringConvertible {
    /// Reads what `description` wrote; `nil` for anything else.
    init?(_ text: String)
}

extension StringCodable {
    /// Decodes the value from a string. Throws if the string is not valid.
    package init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        guard let value = Self(try container.decode(String.self)) else {
            throw DecodingError.dataCorruptedError(
                in: container, debugDescription: "not a \(Self.self)")
        }
        self = value
    }

    /// Encodes the value as its `description`.
    package func encode(to encoder: any Encoder) throws {
        var container = encoder.singleValueContainer()
        try container.encode(description)
    }
}

extension ClusterID: StringCodable {}
extension NodeID: StringCodable {}
extension CertificateFingerprint: StringCodable {}
extension MemberAddress: StringCodable {}

/// A Raft replica ID: never 0 and never reused. Encoded as a string, since JSON's numbers are not
/// exact beyond 2^53.
package struct ReplicaNumber: Hashable, Sendable {
    /// The ID as an integer, never 0.
    package let number: UInt64

    /// Wraps a replica ID; `nil` for 0, which means no replica.
    package init?(_ number: UInt64) {
        guard number != 0 else { return nil }
        self.number = number
    }

    /// 64 random bits, so that no other replica ever has the same number.
    package static func random() -> ReplicaNumber {
        while true {
            let octets = RandomOctets.make(8)
            let number = octets.reduce(UInt64(0)) { $0 << 8 | UInt64($1) }
            if let replica = ReplicaNumber(number) { return replica }
        }
    }
}

extension ReplicaNumber: StringCodable {
    /// Parses the string form used in JSON documents; `nil` if it is invalid.
    package init?(_ text: String) {
        guard !text.isEmpty, text.utf8.allSatisfy(\.isDigit), let number = UInt64(text) else {
            return nil
        }
        self.init(number)
    }

    package var description: String { String(number) }
}
