package import Inventory
import OpenSSL
import Records
package import Zones

/// Builds the DNSKEY, DS, CDNSKEY and CDS records of a key (RFC 4034 sections 2 and 5).
package enum KeyRecord {
    /// The digest types of DS records.
    package enum DigestType: UInt8, Hashable, Sendable, CaseIterable {
        /// SHA-256, which every resolver supports (RFC 4509).
        case sha256 = 2
        /// SHA-384 (RFC 6605 section 2).
        case sha384 = 4
    }

    private static let zoneKeyFlag: UInt16 = 0x0100
    private static let entryPointFlag: UInt16 = 0x0001
    private static let protocolNumber: UInt8 = 3

    /// The data of a DNSKEY record, and of a CDNSKEY record.
    package static func data(
        role: ZoneKey.Role, algorithm: SigningPolicy.Algorithm, publicKey: [UInt8]
    ) -> [UInt8] {
        let flags = zoneKeyFlag | (role.signsKeys ? entryPointFlag : 0)
        return flags.networkOctets + [protocolNumber, algorithm.rawValue] + publicKey
    }

    /// The data of a key's DNSKEY record.
    package static func data(of key: ZoneKey) -> [UInt8] {
        data(role: key.role, algorithm: key.algorithm, publicKey: key.publicKey)
    }

    /// The tag of a key by the data of its DNSKEY record (RFC 4034 appendix B).
    package static func tag(of data: [UInt8]) -> UInt16 {
        var sum: UInt32 = 0
        for (index, octet) in data.enumerated() {
            sum &+= index & 1 == 0 ? UInt32(octet) << 8 : UInt32(octet)
        }
        sum &+= sum >> 16 & 0xFFFF
        return UInt16(truncatingIfNeeded: sum)
    }

    /// The data of a DS record, and of a CDS record (RFC 4034 section 5.1).
    package static func delegation(
        of key: ZoneKey, apex: DomainName, digest: DigestType = .sha256
    ) -> [UInt8] {
        let input = apex.wire + data(of: key)
        let hash =
            switch digest {
            case .sha256: SHA256Digest.of(input)
            case .sha384: SHA384Digest.of(input)
            }
        return key.tag.networkOctets + [key.algorithm.rawValue, digest.rawValue] + hash
    }

    /// Whether the data of a DS record name this key. A digest of a type that we cannot compute is
    /// not compared.
    package static func fits(_ delegation: [UInt8], _ key: ZoneKey, apex: DomainName) -> Bool {
        guard delegation.starts(with: key.tag.networkOctets + [key.algorithm.rawValue]),
            delegation.count > 4
        else { return false }
        guard let digest = DigestType(rawValue: delegation[3]) else { return true }
        return delegation == self.delegation(of: key, apex: apex, digest: digest)
    }

    /// The data of a CDS record that asks the parent to remove all DS records (RFC 8078 section 4).
    package static let deletingDelegation: [UInt8] = [0, 0, 0, 0, 0]
    /// The data of a CDNSKEY record that asks the parent to remove all DS records.
    package static let deletingKey: [UInt8] = [0, 0, 3, 0, 0]
}

// MARK: - Text forms

extension KeyRecord {
    /// The DS record for the parent, as zone files have it: `example. IN DS 12345 13 2 AB12...`.
    package static func delegationText(
        of key: ZoneKey, apex: DomainName, digest: DigestType = .sha256
    ) -> String {
        let data = delegation(of: key, apex: apex, digest: digest)
        let digits = DigitText.hexadecimal(data.dropFirst(4)).uppercased()
        return "\(apex) IN DS \(key.tag) \(key.algorithm.rawValue) \(digest.rawValue) "
            + digits
    }

    /// The DNSKEY record, as zone files have it: `example. IN DNSKEY 257 3 13 mdss...`.
    package static func text(of key: ZoneKey, apex: DomainName) -> String {
        let data = data(of: key)
        return "\(apex) IN DNSKEY \(UInt16(networkOctets: data[0..<2])) \(data[2]) \(data[3]) "
            + DigitText.base64(key.publicKey)
    }
}
