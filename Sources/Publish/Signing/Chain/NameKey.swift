import Inventory

/// A name of a zone with the start of its sort key as two numbers. Comparing these is enough for
/// most names, and takes a tenth of the time that their labels take.
struct NameKey: Sendable {
    // The labels from the last to the first, without those of the zone's own name, each closed by a
    // zero, in network order; what is missing counts as zero.
    private let high: UInt64
    private let low: UInt64
    /// Declared last, so that `==` compares the numbers first.
    let name: DomainName

    /// A name at or below `apex`.
    init(_ name: DomainName, in apex: DomainName) {
        self.name = name
        var prefix = Prefix()
        var starts = InlineArray<128, UInt8>(repeating: 0)
        var count = 0
        var offset = 0
        let end = name.wire.count - apex.wire.count
        while offset < end {
            starts[count] = UInt8(offset)
            count += 1
            offset += 1 + Int(name.wire[offset])
        }
        while count > 0, !prefix.isFull {
            count -= 1
            let start = Int(starts[count])
            let length = Int(name.wire[start])
            for octet in name.wire[start + 1..<start + 1 + min(length, Prefix.octets)] {
                // The end of a label is 0, and has to come before every octet of a longer label.
                if octet <= 1 { prefix.append(1) }
                prefix.append(octet <= 1 ? octet + 1 : octet)
            }
            prefix.append(0)
        }
        high = UInt64(prefix.number >> 64)
        low = UInt64(truncatingIfNeeded: prefix.number)
    }

    /// Packs the first 16 bytes of a name's sort key into one integer.
    private struct Prefix {
        static let octets = 16

        private(set) var number: UInt128 = 0
        private var count = 0

        var isFull: Bool { count >= Self.octets }

        mutating func append(_ octet: UInt8) {
            guard !isFull else { return }
            count += 1
            number |= UInt128(octet) << (8 * (Self.octets - count))
        }
    }
}

extension NameKey: Comparable {
    static func < (left: Self, right: Self) -> Bool {
        if left.high != right.high { return left.high < right.high }
        if left.low != right.low { return left.low < right.low }
        return left.name < right.name
    }
}
