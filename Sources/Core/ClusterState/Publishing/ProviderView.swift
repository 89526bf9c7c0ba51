package import Inventory
import Records

/// The part of our zones that one provider gets, if it does not get all: a name may have one
/// address inside and another outside, or be published inside only.
package struct ProviderView: Hashable, Sendable {
    /// The zones that the provider gets records in, also reverse zones that are not ours; sorted.
    /// Empty for whatever zones it has.
    package var zones: [DomainName]
    /// Domains of mappings: the provider gets a name only if the innermost mapping that holds it is
    /// one of these. Empty for all names.
    package var mappings: Set<DomainName> = []
    /// The guests that the provider gets records of. It gets static records in any case.
    package var filter = GuestFilter()
    /// The translations of addresses at this provider. The other selection rules are not used.
    package var selection = SelectionRules()
    /// The provider also gets RFC 1918 and unique local addresses.
    package var hasPrivateAddresses = false
    /// The provider also gets the addresses of name servers that the settings name, like a provider
    /// without a view.
    package var hasNameServers = false

    /// Creates a view of everything in these zones except private addresses.
    package init(zones: [DomainName]) {
        self.zones = zones.sorted()
    }

    /// Whether the name lies in one of the zones, or there is no limit to certain zones.
    package func holds(_ name: DomainName) -> Bool {
        zones.isEmpty || zones.contains { name.isAtOrBelow($0) }
    }

    /// Whether `zones` names a zone of the provider. PTR records go into whichever reverse zone
    /// holds them there, so that one need not be named exactly.
    func lists(_ zone: DomainName) -> Bool {
        guard zone.isReverse else { return zones.contains(zone) }
        return zones.contains { $0.isAtOrBelow(zone) || zone.isAtOrBelow($0) }
    }

    /// An address as the provider gets it; `nil` if the provider does not get it.
    func published(for address: IPAddress) -> IPAddress? {
        let published = selection.published(for: address)
        return hasPrivateAddresses || !AddressClass.isPrivate(published) ? published : nil
    }
}
