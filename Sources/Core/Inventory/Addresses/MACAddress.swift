/// A 48-bit MAC address.
package struct MACAddress: Hashable, Sendable {
    /// The address as a number of 48 bits, first octet highest.
    package let bits: UInt64

    /// Makes an address from a number; `nil` if the number does not fit in 48 bits.
    package init?(bits: UInt64) {
        guard bits >> 48 == 0 else { return nil }
        self.bits = bits
    }

    /// Reads the forms in use, in either case: `bc:24:11:0a:bb:01`, `BC-24-11-0A-BB-01`,
    /// `bc24.110a.bb01`, `bc24110abb01`, and without leading zeros as macOS and Solaris write it,
    /// `bc:24:11:a:bb:1`. `nil` for anything else.
    package init?(_ text: some StringProtocol) {
        guard text.utf8.count <= 17 else { return nil }
        let separator = text.utf8.first { $0.hexDigitValue == nil }
        let form: (count: Int, digits: ClosedRange<Int>)
        switch separator {
        case nil: form = (1, 12...12)
        case UInt8(ascii: "."): form = (3, 4...4)
        case UInt8(ascii: ":"), UInt8(ascii: "-"): form = (6, 1...2)
        default: return nil
        }
        let groups = text.utf8.split(omittingEmptySubsequences: false) { $0 == separator }
        guard groups.count == form.count else { return nil }
        var bits: UInt64 = 0
        for group in groups {
            let digits = group.compactMap(\.hexDigitValue)
            guard digits.count == group.count, form.digits.contains(digits.count) else {
                return nil
            }
            bits = bits << (4 * form.digits.upperBound) | digits.reduce(0) { $0 << 4 | UInt64($1) }
        }
        self.bits = bits
    }

    /// The group bit is set: never the address of one interface.
    package var isMulticast: Bool { bits >> 40 & 1 == 1 }

    /// Whether the address is in no maker's range, as those of containers are. QEMU's 52:54:00
    /// counts as a maker's, although it is locally administered.
    package var isMadeUp: Bool { bits >> 41 & 1 == 1 && bits >> 24 != 0x52_54_00 }

    /// Whether the address is that of a VRRP virtual router: it begins with 00-00-5E-00-01 for IPv4
    /// or 00-00-5E-00-02 for IPv6 (RFC 9568 section 7.3).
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
