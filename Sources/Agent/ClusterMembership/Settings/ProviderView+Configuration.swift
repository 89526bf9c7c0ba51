package import ClusterState
package import ConfigurationFiles
import Inventory

extension Configuration.Webhook {
    /// The webhook's name in the state and in messages.
    package var providerName: String { "webhook.\(name)" }
}

extension ProviderView {
    /// The part of our zones that one provider of the configuration gets.
    ///
    /// - Parameter hasNameServers: see the property.
    package init(_ view: Configuration.ZoneView, hasNameServers: Bool = false) {
        self.init(zones: view.zones)
        mappings = Set(view.mappings)
        filter = view.guestFilter
        selection.translations = view.addressTranslations
        hasPrivateAddresses = view.hasPrivateAddresses
        self.hasNameServers = hasNameServers
    }
}
