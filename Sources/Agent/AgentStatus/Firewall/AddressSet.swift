import Inventory

/// A set of IP addresses of one family, as integer ranges. It never contains the highest IPv6
/// address, which no client has.
typealias AddressSet = RangeSet<UInt128>

extension AddressSet {
    init(numbers: some Sequence<ClosedRange<UInt128>>) {
        self.init(numbers.map { $0.lowerBound..<Swift.min($0.upperBound, .max - 1) + 1 })
    }

    init(addresses: some Sequence<IPAddress>) {
        self.init(numbers: addresses.map { $0.number...$0.number })
    }

    static func all(family: AddressFamily) -> Self {
        Self(numbers: [0 ... .max >> (128 - family.bitWidth)])
    }

    /// The fewest networks that make up the set.
    func networks(family: AddressFamily) -> [CIDR] {
        var networks: [CIDR?] = []
        for range in ranges {
            let last = range.upperBound == .max ? UInt128.max : range.upperBound - 1
            var first = range.lowerBound
            while true {
                var mask = UInt128.max >> (128 - first.trailingZeroBitCount)
                while first | mask > last { mask >>= 1 }
                let address = AddressSpace(.global, family: family).address(first)
                networks.append(CIDR(address, prefixLength: family.bitWidth - mask.nonzeroBitCount))
                guard first | mask < last else { break }
                first = (first | mask) + 1
            }
        }
        return networks.compactMap(\.self)
    }
}
