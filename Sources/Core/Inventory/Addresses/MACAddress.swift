/// A 48-bit hardware address.
package struct MACAddress: Hashable, Sendable {
    /// The address as a number of 48 bits, first octet highest.
    package let bits: UInt64

    /// `nil` if more than 48 bits are set.
    package init?(bits: UInt64) {
        guard bits >> 48 == 0 else { return nil }
        self.bits = bits
    }

    /// Reads the forms in use, in either case: `bc:24:11:aa:bb:01`, `BC-24-11-AA-BB-01`,
    /// `bc24.11aa.bb01` and `bc2411aabb01`. `nil` for anything else.
    package init?(_ text: some StringProtocol) {
        let octets = Array(text.utf8)
        let form: (groupLength: Int, separator: UInt8?)
        switch octets.count {
        case 12: form = (12, nil)
        case 14: form = (4, UInt8(ascii: "."))
        case 17: form = (2, octets[2] == UInt8(ascii: "-") ? octets[2] : UInt8(ascii: ":"))
        default: return nil
        }
        var bits: UInt64 = 0
        for (index, octet) in octets.enumerated() {
            if index % (form.groupLength + 1) == form.groupLength {
                guard octet == form.separator else { return nil }
            } else {
                guard let digit = octet.hexDigitValue else { return nil }
                bits = bits << 4 | UInt64(digit)
            }
        }
        self.bits = bits
    }

    /// The group bit is set: never the address of one interface.
    package var isMulticast: Bool { bits >> 40 & 1 == 1 }

    /// The address is that of a VRRP virtual router: it begins with 00-00-5E-00-01 for IPv4 or
    /// 00-00-5E-00-02 for IPv6 (RFC 9568 section 7.3).
    package var isVirtualRouter: Bool {
        let prefix = bits >> 8
        return prefix == 0x00_00_5E_00_01 || prefix == 0x00_00_5E_00_02
    }

    /// The interface identifier that stateless autoconfiguration makes of this address
    /// (RFC 4291 appendix A).
    package var modifiedEUI64: UInt64 {
        let high = (bits >> 24) ^ 0x02_00_00
        return high << 40 | 0xFF_FE << 24 | bits & 0xFF_FF_FF
    }
}

extension MACAddress: CustomStringConvertible {
    /// Lower case with colons.
    package var description: String {
        [40, 32, 24, 16, 8, 0].map { shift in
            let octet = String(bits >> UInt64(shift) & 0xFF, radix: 16)
            return octet.count == 1 ? "0" + octet : octet
        }.joined(separator: ":")
    }
}

extension MACAddress: Comparable {
    package static func < (left: Self, right: Self) -> Bool { left.bits < right.bits }
}
