/// Names for numbers in the records of keys, certificates and notifications.
enum KeyMnemonics {
    /// RFC 4034 appendix A.1 and the IANA registry of DNSSEC algorithms.
    static let algorithms: [String: UInt8] = [
        "RSAMD5": 1, "DH": 2, "DSA": 3, "ECC": 4, "RSASHA1": 5, "DSA-NSEC3-SHA1": 6, "NSEC3DSA": 6,
        "RSASHA1-NSEC3-SHA1": 7, "NSEC3RSASHA1": 7, "RSASHA256": 8, "RSASHA512": 10, "ECCGOST": 12,
        "ECC-GOST": 12, "ECDSAP256SHA256": 13, "ECDSAP384SHA384": 14, "ED25519": 15, "ED448": 16,
        "INDIRECT": 252, "PRIVATEDNS": 253, "PRIVATEOID": 254,
    ]
    /// The digest types of DS records, as BIND spells them.
    static let digestTypes: [String: UInt8] = [
        "SHA-1": 1, "SHA1": 1, "SHA-256": 2, "SHA256": 2, "GOST": 3, "SHA-384": 4, "SHA384": 4,
    ]
    /// The length of a DS digest in bytes, keyed by digest type (RFC 4034 section 5.1.4, RFC 4509,
    /// RFC 6605).
    static let digestOctets: [UInt8: Int] = [1: 20, 2: 32, 3: 32, 4: 48]
    /// The certificate types of CERT records, keyed by mnemonic (RFC 4398 section 2.1).
    static let certificates: [String: UInt16] = [
        "PKIX": 1, "SPKI": 2, "PGP": 3, "IPKIX": 4, "ISPKI": 5, "IPGP": 6, "ACPKIX": 7,
        "IACPKIX": 8, "URI": 253, "OID": 254,
    ]
    /// The notification schemes of DSYNC records, keyed by mnemonic (RFC 9859 section 6.2).
    static let schemes: [String: UInt8] = ["NOTIFY": 1]
}

/// Encodes and decodes the type bitmap of NSEC and similar records (RFC 4034 section 4.1.2).
package enum TypeBitmap {
    /// How many record types one window of the bitmap covers.
    private static let windowTypes: UInt16 = 256

    /// Encodes `types`, which must be ascending and unique; empty if there are none.
    package static func octets(of types: [RecordType]) -> [UInt8] {
        var octets: [UInt8] = []
        octets.reserveCapacity(10)
        var index = 0
        while index < types.count {
            let window = types[index].rawValue >> 8
            let start = octets.count
            octets.append(UInt8(window))
            octets.append(0)
            while index < types.count, types[index].rawValue >> 8 == window {
                let number = Int(types[index].rawValue & 0xFF)
                let place = start + 2 + number / 8
                while octets.count <= place { octets.append(0) }
                octets[place] |= 0x80 >> UInt8(number % 8)
                index += 1
            }
            octets[start + 1] = UInt8(octets.count - start - 2)
        }
        return octets
    }

    /// Decodes a type bitmap; `nil` if it is malformed.
    static func types(of wire: ArraySlice<UInt8>) -> [RecordType]? {
        var types: [RecordType] = []
        var rest = wire
        var last = -1
        while let window = rest.popFirst() {
            guard Int(window) > last, let count = rest.popFirst(), (1...32).contains(count),
                rest.count >= count
            else { return nil }
            for (place, octet) in rest.prefix(Int(count)).enumerated() {
                for bit in 0..<8 where octet & 0x80 >> UInt8(bit) != 0 {
                    let number = UInt16(window) * windowTypes + UInt16(8 * place + bit)
                    types.append(RecordType(rawValue: number))
                }
            }
            rest = rest.dropFirst(Int(count))
            last = Int(window)
        }
        return types
    }
}
