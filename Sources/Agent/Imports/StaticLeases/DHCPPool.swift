package import Inventory

/// Addresses that a DHCP server gives out, as its settings have them.
package struct DHCPPool: Hashable, Sendable {
    /// Which addresses a pool has.
    package enum Extent: Hashable, Sendable {
        case range(AddressRange)
        /// IPv4 addresses that are counted from the start of an interface's network, which OpenWrt
        /// has in another file.
        case offsets(ClosedRange<UInt32>, interface: String)
    }

    package let line: Int
    package let extent: Extent
    /// `false` if the settings say that no enabled server uses it.
    package private(set) var isInUse = true

    init(line: Int, extent: Extent) {
        self.line = line
        self.extent = extent
    }

    /// The pool as that of a server which is on or off.
    func served(_ isOn: Bool) -> DHCPPool {
        var pool = self
        pool.isInUse = isOn
        return pool
    }
}

extension DHCPPool: CustomStringConvertible {
    /// The pool between two addresses in any order, or of one address or prefix; `nil` otherwise.
    init?(ends: [String], line: Int) {
        let texts = [ends, ends.reversed()].map { $0.joined(separator: "-") }
        guard let range = texts.compactMap(AddressRange.init(text:)).first else { return nil }
        self.init(line: line, extent: .range(range))
    }

    /// The pools of a list such as "10.0.5.10-10.0.5.99,10.0.5.128/26", which may have lines.
    static func all(in text: String, line: Int) -> [DHCPPool] {
        text.split { $0 == "," || $0.isNewline }.compactMap {
            DHCPPool(ends: [$0.filter { !$0.isWhitespace }], line: line)
        }
    }

    /// Its addresses, as a phrase to follow "the DHCP pool".
    package var description: String {
        switch extent {
        case .range(let range): "\(range)"
        case .offsets(let offsets, let interface):
            "of \(ListReport.quoted(interface)) (addresses \(offsets.lowerBound) to "
                + "\(offsets.upperBound) of its network)"
        }
    }

    /// Its addresses; `nil` if the file has only offsets, or only the ends of IPv6 addresses.
    package var range: AddressRange? {
        guard case .range(let range) = extent, !NamingLine.isLocal(range.first) else { return nil }
        return range
    }

    /// The value of `--dhcp` for a pool whose network is unknown. The option replaces a network's
    /// list, so the value has the neighbouring pools too.
    package func argument(among all: some Sequence<DHCPPool>) -> String {
        guard let first = range?.first,
            let around = InterfaceAddress(first, prefixLength: first.family.usualPrefixLength)
        else { return "FIRST-LAST" }
        return all.compactMap(\.range).filter { around.network.contains($0.first) }
            .prefix(Network.rangeLimit).map(\.description).joined(separator: ",")
    }
}
