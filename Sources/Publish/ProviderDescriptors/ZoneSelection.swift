package import Inventory
package import SettingsSchema

/// What one provider gets of our zones: which names, and with which addresses.
package struct ZoneSelection: Equatable, Sendable {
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

    package init(zones: [DomainName], hasPrivateAddresses: Bool) {
        self.zones = zones
        self.hasPrivateAddresses = hasPrivateAddresses
    }
}

extension ConfigurationKey {
    /// Keys that choose the part of our zones that a provider gets.
    ///
    /// - Parameter section: the path of the section that the keys are in.
    /// - Parameter zones: the default of that key.
    /// - Parameter hasPrivateAddresses: the default of that key.
    package static func zoneSelection(
        in section: String, zones: String, hasPrivateAddresses: Bool
    ) -> [ConfigurationKey] {
        [
            ConfigurationKey("\(section).zones", .texts, default: zones, "The zones to write."),
            ConfigurationKey(
                "\(section).mappings", .texts, default: "[]",
                "Write only these mappings' domains; []: all."),
            ConfigurationKey(
                "\(section).only_tags", .texts, default: "[]", "As only_tags, for this provider."),
            ConfigurationKey(
                "\(section).only_pools", .texts, default: "[]",
                "As only_pools, for this provider."),
            ConfigurationKey(
                "\(section).skip_tags", .texts, default: "[]", "As skip_tags, for this provider."),
            ConfigurationKey(
                "\(section).skip_pools", .texts, default: "[]",
                "As skip_pools, for this provider."),
            ConfigurationKey(
                "\(section).ip_map", .translations, default: "{}",
                "As ip_map, and applied after it."),
            ConfigurationKey(
                "\(section).private_addresses", .boolean, default: "\(hasPrivateAddresses)",
                "Also write private addresses (RFC 1918, ULA)."),
        ]
    }
}
