/// The name, aliases and addresses that the operator has set for a guest. They need no trust, and
/// override the guest's notes and every source.
package struct GuestOverrides: Hashable, Sendable {
    /// An address that the guest is published with.
    package struct Address: Hashable, Sendable {
        /// The key of its interface, such as `net0`.
        package let interface: String
        package let address: InterfaceAddress

        package init(_ address: InterfaceAddress, on interface: String) {
            self.interface = interface
            self.address = address
        }
    }

    /// The name to publish the guest under, with or without domain.
    package var name: String?
    /// Further names, beside those in the notes; each may begin with "*.".
    package var aliases: [String] = []
    /// Addresses that replace the guest's others of the same family, on their interface and in
    /// their domain.
    package var addresses: [Address] = []
    /// The URL or port that the guest's "Open" link leads to; see `WebLink`.
    package var link: String?

    /// The maximum number of aliases, and of addresses, that can be set for one guest.
    package static let limit = 64

    package init() {}

    package var isEmpty: Bool { self == Self() }

    /// The overrides for display: "name series", "alias *.apps", "address 10.0.5.7".
    package var phrases: [String] {
        let links = link.map { ["link \($0)"] } ?? []
        return (name.map { ["name \($0)"] } ?? []) + aliases.map { "alias \($0)" }
            + addresses.map { "address \($0.address.address)" } + links
    }
}

extension Guest {
    /// A copy of the guest with the operator's overrides applied.
    package func applying(_ overrides: GuestOverrides) -> Guest {
        var guest = self
        guest.overrides = overrides
        if overrides.name != nil || !overrides.addresses.isEmpty {
            guest.settings.isIgnored = false
        }
        for set in overrides.addresses {
            guard let place = place(ofInterface: set.interface) else { continue }
            var found = GuestAddress(set.address, origin: .assigned)
            found.isAlsoConfigured = true
            guest.interfaces[place].addresses = (guest.interfaces[place].addresses + [found])
                .sorted()
            guest.interfaces[place].unconfirmedChange = nil
        }
        return guest
    }

    /// The index of the NIC with this key, or of the first netN if that NIC was removed.
    package func place(ofInterface key: String) -> Int? {
        interfaces.firstIndex { $0.key == key } ?? interfaces.firstIndex { !$0.isOtherNIC }
    }
}
