package import Inventory
package import Records
import Zones

/// The data of an RRSIG record (RFC 4034 section 3.1).
package struct SignatureRecord: Hashable, Sendable {
    /// The type of the set that is signed.
    package let type: RecordType
    /// The DNSSEC algorithm number.
    package let algorithm: UInt8
    /// The owner's label count, without the root's and without the asterisk of a wildcard.
    package let labels: UInt8
    /// The set's TTL in the zone, in seconds.
    package let originalTTLSeconds: UInt32
    /// When the signature expires, in seconds since 1970, modulo 2^32.
    package let expiration: UInt32
    /// When the signature becomes valid, in seconds since 1970, modulo 2^32.
    package let inception: UInt32
    /// The tag of the key that made the signature.
    package let tag: UInt16
    /// The zone that the key belongs to.
    package let signer: DomainName
    package var signature: [UInt8] = []

    /// The length of the RRSIG fields before the signer's name.
    static let fixedOctets = 18
}

extension SignatureRecord {
    /// Fills in the RRSIG fields for a set, leaving `signature` empty.
    init(
        of set: RecordSet, inception: UInt32, expiration: UInt32, tag: UInt16,
        algorithm: SigningPolicy.Algorithm, signer: DomainName
    ) {
        let owner = set.key.owner
        type = set.key.type
        self.algorithm = algorithm.rawValue
        labels = UInt8(owner.labelCount - (owner.isWildcard ? 1 : 0))
        originalTTLSeconds = set.ttlSeconds
        self.expiration = expiration
        self.inception = inception
        self.tag = tag
        self.signer = signer
    }

    /// The record data without the signature. What is signed begins with it.
    var prefix: [UInt8] {
        var octets: [UInt8] = []
        octets.reserveCapacity(Self.fixedOctets + signer.wire.count + 64)
        octets.append(number: type.rawValue)
        octets.append(algorithm)
        octets.append(labels)
        octets.append(number: originalTTLSeconds)
        octets.append(number: expiration)
        octets.append(number: inception)
        octets.append(number: tag)
        octets += signer.wire
        return octets
    }

    /// The bytes that the signature over `set` covers (RFC 4034 section 3.1.8.1).
    package func input(for set: RecordSet) -> [UInt8] {
        var head = set.key.owner.wire
        head.append(number: set.key.type.rawValue)
        head.append(number: UInt16(1))
        head.append(number: originalTTLSeconds)
        let records = CanonicalData.records(of: set)
        var octets = prefix
        octets.reserveCapacity(
            octets.count + records.reduce(0) { $0 + head.count + 2 + $1.count })
        for record in records {
            octets += head
            octets.append(number: UInt16(record.count))
            octets += record
        }
        return octets
    }
}

/// The parts of an RRSIG record's data that are asked for often, without reading all of it.
struct SignatureHead {
    /// The tag of the key that made it.
    let tag: UInt16
    /// The end of its validity, in seconds since 1970, modulo 2^32.
    let expiration: UInt32
    /// The start of its validity, in the same form.
    let inception: UInt32

    /// Reads the leading fields of RRSIG data; `nil` if the data is too short.
    init?(_ data: [UInt8]) {
        guard data.count > 18 else { return nil }
        let number = { (place: Int) in
            UInt32(data[place]) << 24 | UInt32(data[place + 1]) << 16
                | UInt32(data[place + 2]) << 8 | UInt32(data[place + 3])
        }
        expiration = number(8)
        inception = number(12)
        tag = UInt16(data[16]) << 8 | UInt16(data[17])
    }
}
