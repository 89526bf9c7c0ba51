/// Addresses from the first to the last one, both included.
package struct AddressRange: Hashable, Sendable {
    package let first: IPAddress
    package let last: IPAddress

    /// Makes an inclusive range; `nil` if `last` is below `first` or of another family.
    package init?(first: IPAddress, last: IPAddress) {
        guard first.family == last.family, first <= last else { return nil }
        self.first = first
        self.last = last
    }

    package init(_ address: IPAddress) {
        first = address
        last = address
    }

    /// Whether the address is in the range; `false` for one of the other family.
    package func contains(_ address: IPAddress) -> Bool {
        first.family == address.family && first <= address && address <= last
    }
}

extension AddressRange {
    /// As few ranges as hold these addresses and no others, in order.
    package static func joining(_ addresses: some Collection<IPAddress>) -> [AddressRange] {
        var ranges: [AddressRange] = []
        for address in Set(addresses).sorted() {
            if let last = ranges.last, last.last.family == address.family,
                last.last.number + 1 == address.number,
                let longer = AddressRange(first: last.first, last: address)
            {
                ranges[ranges.count - 1] = longer
            } else {
                ranges.append(AddressRange(address))
            }
        }
        return ranges
    }
}

extension AddressRange: CustomStringConvertible {
    /// Reads "10.0.0.10-10.0.0.99", a network, or one address; `nil` for anything else.
    package init?(text: String) {
        let sides = text.filter { $0 != " " }.split(
            omittingEmptySubsequences: false, whereSeparator: { $0 == "-" || $0 == "–" })
        if sides.count == 1, let network = CIDR(sides[0]) {
            let space = AddressSpace(ScopedAddress(network.network))
            self.init(first: network.network, last: space.address(network.numbers.upperBound))
            return
        }
        guard sides.count <= 2, let first = sides.first.flatMap({ IPAddress($0) }),
            let last = sides.last.flatMap({ IPAddress($0) })
        else { return nil }
        self.init(first: first, last: last)
    }

    package var description: String { first == last ? "\(first)" : "\(first)-\(last)" }

    /// The range with its addresses as integers.
    package var numbers: ClosedRange<UInt128> { first.number...last.number }
}
