package import Inventory

/// An address, range or subnet that somebody other than pipam holds at an IPAM server.
package struct Holding: Hashable, Sendable {
    /// The longest holder that is kept, in bytes.
    private static let holderLimitOctets = 120

    package let addresses: ClosedRange<IPAddress>
    /// What the server says about the holder, which anybody may have written; may be empty.
    package let holder: String

    /// Joins the server's texts about the holder, of which any may be missing or empty.
    package init(_ addresses: ClosedRange<IPAddress>, by texts: [String?] = []) {
        self.addresses = addresses
        holder = texts.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: ", ")
            .cut(toOctets: Self.holderLimitOctets)
    }

    /// Whether it is one address.
    package var isSingle: Bool { addresses.lowerBound == addresses.upperBound }
}
