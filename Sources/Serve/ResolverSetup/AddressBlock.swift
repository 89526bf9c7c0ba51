/// The addresses of a network or of a reverse zone: those that begin with the same bits.
package struct AddressBlock: Hashable, Sendable {
    private let isIPv4: Bool
    private let bits: [Bool]

    /// All addresses of both families.
    package static let all = [4, 16].map {
        AddressBlock(octets: Array(repeating: 0, count: $0), prefixLength: 0)
    }

    /// - `octets`: 4 or 16.
    package init(octets: [UInt8], prefixLength: Int) {
        isIPv4 = octets.count == 4
        bits = Array(octets.flatMap { Self.bits(of: $0, count: 8) }.prefix(prefixLength))
    }

    /// Reads "5.0.10.in-addr.arpa", "64/26.2.0.192.in-addr.arpa" (RFC 2317) and "d.f.ip6.arpa".
    init?(reverseZone name: String) {
        let labels = name.split(separator: ".").reversed().dropFirst()
        isIPv4 = labels.first == "in-addr"
        var bits: [Bool] = []
        for label in labels.dropFirst() {
            let parts = label.split { $0 == "/" || $0 == "-" }
            guard let first = parts.first, let digit = UInt8(first, radix: isIPv4 ? 10 : 16)
            else { return nil }
            bits += Self.bits(of: digit, count: isIPv4 ? 8 : 4)
            if parts.count == 2, let length = UInt8(parts[1]) {
                bits = Array(bits.prefix(Int(length)))
            }
        }
        self.bits = bits
    }

    /// Whether it has all addresses of the other.
    func contains(_ other: AddressBlock) -> Bool {
        isIPv4 == other.isIPv4 && other.bits.starts(with: bits)
    }

    private static func bits(of value: UInt8, count: Int) -> [Bool] {
        (0..<count).reversed().map { value >> $0 & 1 == 1 }
    }
}
