package import Inventory
import OpenSSL

/// The hash of a name by which NSEC3 records deny it (RFC 5155 section 5): SHA-1, once, without
/// salt, as RFC 9276 section 3.1 wants it.
package struct NameHash: Hashable, Sendable {
    // 160 bits in network order.
    private let first: UInt64
    private let second: UInt64
    private let third: UInt32

    /// The length of a hash in octets.
    package static let count = 20
    /// The length of its base32 text as a label of a name, in octets.
    static let labelOctets = 33

    /// Hashes one name.
    package init(_ name: DomainName) {
        (first, second, third) = SHA1Hasher.digest(of: name.wire)
    }

    /// The hash in the owner's name of an NSEC3 set; `nil` if its first label is none.
    package init?(owner: DomainName) {
        guard owner.wire[0] == 32 else { return nil }
        var octets: [UInt8] = []
        octets.reserveCapacity(Self.count)
        var bits: UInt64 = 0
        for (index, digit) in owner.wire[1...32].enumerated() {
            switch digit {
            case 0x30...0x39: bits = bits << 5 | UInt64(digit - 0x30)
            case 0x61...0x76: bits = bits << 5 | UInt64(digit - 0x61 + 10)
            default: return nil
            }
            // Eight digits are five octets.
            if index & 7 == 7 {
                for shift in [32, 24, 16, 8, 0] as [UInt64] {
                    octets.append(UInt8(truncatingIfNeeded: bits >> shift))
                }
                bits = 0
            }
        }
        first = UInt64(networkOctets: octets[0..<8])
        second = UInt64(networkOctets: octets[8..<16])
        third = UInt32(networkOctets: octets[16..<20])
    }

    /// The hash as its 20 bytes.
    package var octets: [UInt8] {
        [UInt8](unsafeUninitializedCapacity: Self.count) { buffer, count in
            for index in 0..<8 {
                let shift = UInt64(56 - 8 * index)
                buffer[index] = UInt8(truncatingIfNeeded: first >> shift)
                buffer[8 + index] = UInt8(truncatingIfNeeded: second >> shift)
            }
            for index in 0..<4 {
                buffer[16 + index] = UInt8(truncatingIfNeeded: third >> UInt32(24 - 8 * index))
            }
            count = Self.count
        }
    }

    /// The owner of the NSEC3 set: the hash in base32 with extended hex alphabet (RFC 4648 section
    /// 7), in lower case, in front of the zone's name. `nil` if that is longer than a name may be.
    package func owner(in apex: DomainName) -> DomainName? {
        let octets = octets
        let label = [UInt8](unsafeUninitializedCapacity: 32) { buffer, count in
            // Five octets are eight digits.
            for group in 0..<4 {
                var bits: UInt64 = 0
                for index in 5 * group..<5 * group + 5 { bits = bits << 8 | UInt64(octets[index]) }
                for digit in 0..<8 {
                    let value = UInt8(truncatingIfNeeded: bits >> UInt64(35 - 5 * digit)) & 31
                    buffer[8 * group + digit] = value < 10 ? 0x30 + value : 0x61 - 10 + value
                }
            }
            count = 32
        }
        return DomainName(label: label, in: apex)
    }
}

extension NameHash: Comparable {
    package static func < (left: Self, right: Self) -> Bool {
        (left.first, left.second, left.third) < (right.first, right.second, right.third)
    }
}
