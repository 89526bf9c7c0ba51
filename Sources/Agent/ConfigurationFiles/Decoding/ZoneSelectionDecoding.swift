import Inventory
import ProviderDescriptors
import Records
import SettingsSchema

extension ConfigurationDecoder {
    /// Decodes which zones, guests and addresses a provider gets. Zones and mappings must have been
    /// decoded before.
    ///
    /// - Parameter hasPrivateAddresses: the default.
    mutating func zoneSelection(
        _ section: ConfigurationSection, hasPrivateAddresses: Bool
    ) -> ZoneSelection {
        var view = ZoneSelection(
            zones: viewedZones(section) ?? [],
            hasPrivateAddresses: section.boolean("private_addresses") ?? hasPrivateAddresses)
        view.mappings = viewedMappings(section)
        view.guestFilter = guestFilter(section)
        view.addressTranslations = translations(section)
        checkPrivacy(of: view, section)
        return view
    }

    /// Warns if the provider would get no guest's name, since it excludes private addresses and all
    /// mapped networks are private.
    private mutating func checkPrivacy(
        of view: ZoneSelection, _ section: ConfigurationSection
    ) {
        guard !view.hasPrivateAddresses, view.addressTranslations.isEmpty else { return }
        let networks = configuration.mappings
            .filter { view.mappings.isEmpty || view.mappings.contains($0.domain) }
            .flatMap(\.networks)
        guard !networks.isEmpty, networks.allSatisfy(PrivateNetworks.contain) else { return }
        warn(
            section, "private_addresses",
            "all networks are private, so no guest's name is written to this provider; map them to "
                + "public addresses with ip_map, or set private_addresses = true for an internal "
                + "server")
    }

    /// The zones of the key `zones`; `nil` without it.
    private mutating func viewedZones(_ section: ConfigurationSection) -> [DomainName]? {
        guard let elements = section.elements("zones") else { return nil }
        var zones: Set<DomainName> = []
        for (text, line) in section.texts("zones") {
            guard let zone = zoneName(text) ?? classlessName(text) else {
                report(section, "zones", line: line, Self.wantedZone(text))
                continue
            }
            zones.insert(zone)
            let ours = configuration.zones.apexes
            if !zone.isReverse,
                !ours.contains(where: { $0.isAtOrBelow(zone) || zone.isAtOrBelow($0) })
            {
                warn(
                    section, "zones", line: line,
                    "no mapping has names in \(zone); unless it holds the domain of an added "
                        + "network or a former domain, remove it from the list or give it a mapping"
                )
            }
        }
        if zones.isEmpty, elements.isEmpty {
            report(
                section, "zones",
                "found an empty list; list a zone, or remove the key to write all zones")
        }
        return zones.sorted()
    }

    private mutating func viewedMappings(_ section: ConfigurationSection) -> [DomainName] {
        var domains: Set<DomainName> = []
        for (text, line) in section.texts("mappings") {
            if let domain = zoneName(text),
                configuration.mappings.contains(where: { $0.domain == domain })
            {
                domains.insert(domain)
            } else {
                let known = configuration.mappings.map(\.domain.undotted)
                report(
                    section, "mappings", line: line,
                    "\"\(text)\" is not the domain of a mapping; use one of: "
                        + known.joined(separator: ", "))
            }
        }
        return domains.sorted()
    }
}
