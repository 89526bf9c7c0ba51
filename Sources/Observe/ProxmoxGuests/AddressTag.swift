package import Inventory

/// The tag that shows an IPv4 address in Proxmox: `ip-10.0.5.11`. This form is pipam's mark.
package struct AddressTag: Hashable, Sendable, CustomStringConvertible {
    /// The most address tags of one guest.
    package static let limit = 4
    private static let prefix = "ip-"

    package let address: IPv4Address

    package init(_ address: IPv4Address) { self.address = address }

    /// Parses an address tag; `nil` for any other tag, even another spelling of the address.
    package init?(tag: String) {
        guard let address = IPv4Address(tag.dropFirst(Self.prefix.count)),
            tag == Self(address).description
        else { return nil }
        self.address = address
    }

    /// The address tags in the `tags` value of a guest's configuration.
    package static func all(in list: String) -> Set<AddressTag> {
        Set(TagList.words(list).compactMap(Self.init(tag:)))
    }

    package var description: String { "\(Self.prefix)\(address)" }
}

extension Set<AddressTag> {
    /// The tags in Proxmox's order.
    package var texts: [String] { map(\.description).sorted() }
}
