package import ClusterState
package import ConfigurationFiles
import Inventory
import Planning
import ProviderDescriptors
import Zones

extension ClusterSettings {
    /// The part of the configuration that decides names and zones, for the whole cluster.
    package init(_ configuration: Configuration) {
        self.init()
        naming.zones = configuration.zones.apexes
        firstZone = configuration.zones.firstApex
        naming.mappings = configuration.mappings.map(NamingPolicy.Mapping.init)
        naming.reservedNames = Set(
            configuration.zones.reservedNames.flatMap { name in
                configuration.zones.apexes.compactMap { name.name(in: $0) }
            })
        naming.withdrawsStopped = configuration.stoppedGuests == .withdraw
        naming.inheritsIPv4Names = configuration.inheritsIPv4Names
        naming.usesHostNames = configuration.usesHostNames
        naming.filter = configuration.guestFilter
        naming.selection.skipped = configuration.skippedNetworks
        naming.selection.translations = configuration.addressTranslations
        zones = ZoneSettings(configuration.zones)
        reverseNetworks =
            configuration.zones.reverseNetworks
            ?? Set(configuration.mappings.filter(\.hasReverse).flatMap(\.networks)).sorted()
        networks = configuration.networks
        isClassless = configuration.zones.usesRFC2317
        classlessZones = configuration.zones.classlessZones
        brake.count = configuration.brake.count
        brake.percent = configuration.brake.percent
        addProviders(of: configuration)
    }

    private mutating func addProviders(of configuration: Configuration) {
        let isOpen = !configuration.zones.areListed
        for provider in configuration.providers.dns {
            let hasNameServers = type(of: provider).getsNameServers
            providers[provider.name] = ProviderSettings(
                isAutomaticallyApproved: provider.isAutomaticallyApproved,
                address: provider.address,
                view: provider.selection.map { ProviderView($0, hasNameServers: hasNameServers) },
                getsAddedZones: isOpen && !provider.listsZones)
        }
        for server in configuration.providers.ipam {
            ipamServers[server.name] = ProviderSettings(
                isAutomaticallyApproved: server.isAutomaticallyApproved, address: server.address)
        }
    }
}

extension NamingPolicy.Mapping {
    fileprivate init(_ mapping: Configuration.Mapping) {
        self.init(domain: mapping.domain, networks: mapping.networks)
        routingDomain = mapping.routingDomain
        trustsAll = mapping.trust == .all
        trustedPools = Set(mapping.trustedPools)
        trustedTags = Set(mapping.trustedTags)
        services = Set(mapping.services.compactMap { HostLabel($0) })
        serviceRecords = mapping.serviceRecords
        isPublic = mapping.isPublic
        hasReverse = mapping.hasReverse
        filter = mapping.guestFilter
    }
}

extension ZoneSettings {
    fileprivate init(_ zones: Configuration.Zones) {
        self.init()
        catalog = zones.catalog
        times = zones.times
        contact =
            switch zones.contact {
            case .inEachZone(let label): HostLabel(label).map(Mailbox.inEachZone)
            case .absolute(let name): .name(name)
            }
        nameServers = zones.nameServers.compactMap { server in
            zones.apexes.first.flatMap { server.name.name(in: $0) }
                .map { NameServer(name: $0, addresses: server.addresses) }
        }
    }
}

extension ProviderView {
    fileprivate init(_ view: ZoneSelection, hasNameServers: Bool) {
        self.init(zones: view.zones)
        mappings = Set(view.mappings)
        filter = view.guestFilter
        selection.translations = view.addressTranslations
        hasPrivateAddresses = view.hasPrivateAddresses
        self.hasNameServers = hasNameServers
    }
}
