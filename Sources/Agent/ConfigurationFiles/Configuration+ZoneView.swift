package import Inventory

extension Configuration {
    /// What one provider gets of our zones: which names, and with which addresses.
    package struct ZoneView: Equatable, Sendable {
        /// The provider's zones, sorted. Empty: all zones that it has.
        package var zones: [DomainName]
        /// The domains of the mappings whose names the provider gets; empty: all.
        package var mappings: [DomainName] = []
        /// Selects the guests whose names the provider gets.
        package var guestFilter = GuestFilter()
        /// Address rewrites for this provider. No two entries have the same `seen`.
        package var addressTranslations: [SelectionRules.Translation] = []
        /// Whether the provider gets private addresses too (RFC 1918 and unique local ones).
        package var hasPrivateAddresses: Bool
    }
}
