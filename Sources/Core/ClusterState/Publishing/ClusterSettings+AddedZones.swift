import Inventory

// What DNS providers get of the zones that exist only for networks which commands added.

extension ClusterSettings {
    /// The settings as they were before 0.5.0, which do not say who gets added zones, nor which
    /// zone is the first.
    package var withoutZoneChoices: ClusterSettings {
        var settings = self
        settings.firstZone = nil
        for name in providers.keys { settings.providers[name]?.getsAddedZones = nil }
        return settings
    }

    /// Adds zones to the views that have the file's zones by default, which are those of webhooks.
    /// The default view of a name server has no limit.
    mutating func extendViews(by added: [DomainName]) {
        for (name, provider) in providers where provider.getsAddedZones == true {
            guard let view = provider.view, !view.hasNameServers else { continue }
            providers[name]?.view?.zones = (view.zones + added).sorted()
        }
    }
}
