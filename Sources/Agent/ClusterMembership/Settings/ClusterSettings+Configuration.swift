package import ClusterState
package import ConfigurationFiles
import Inventory
import Planning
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
        if let powerDNS = configuration.powerDNS {
            providers[ProviderName.powerDNS] = ProviderSettings(
                isAutomaticallyApproved: powerDNS.isAutomaticallyApproved, address: powerDNS.url,
                view: powerDNS.view.map { ProviderView($0, hasNameServers: true) },
                getsAddedZones: isOpen && powerDNS.view?.zones.isEmpty ?? true)
        }
        if let server = configuration.dynamicUpdate {
            providers[ProviderName.dynamicUpdate] = ProviderSettings(
                isAutomaticallyApproved: server.isAutomaticallyApproved,
                address: Endpoint.text(host: server.host, port: server.port),
                view: server.view.map { ProviderView($0, hasNameServers: true) },
                getsAddedZones: isOpen && server.view?.zones.isEmpty ?? true)
        }
        for webhook in configuration.webhooks {
            providers[webhook.providerName] = ProviderSettings(
                isAutomaticallyApproved: webhook.isAutomaticallyApproved, address: webhook.url,
                view: ProviderView(webhook.view), getsAddedZones: isOpen && !webhook.listsZones)
        }

        if let server = configuration.netBox {
            ipamServers[ProviderName.netBox] = ProviderSettings(
                isAutomaticallyApproved: server.isAutomaticallyApproved, address: server.url)
        }
        if let server = configuration.phpIPAM {
            ipamServers[ProviderName.phpIPAM] = ProviderSettings(
                isAutomaticallyApproved: server.isAutomaticallyApproved, address: server.url)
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
