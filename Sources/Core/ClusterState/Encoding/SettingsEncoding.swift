import ClusterMessages
import Inventory
import Planning
import SwiftProtobuf
import Zones

extension ClusterSettings {
    init(_ message: MessageSettings) throws(ClusterStateError) {
        self.init()
        naming.zones = try FieldReading.names(message.zones, "settings.zones")
        naming.mappings = try message.mappings.map(NamingPolicy.Mapping.init)
        naming.reservedNames = Set(
            try FieldReading.names(message.reservedNames, "settings.reserved_names"))
        naming.withdrawsStopped = message.withdrawsStopped
        naming.inheritsIPv4Names = message.hasInheritsIpv4Names ? message.inheritsIpv4Names : nil
        naming.usesHostNames = message.usesHostNames
        naming.filter = GuestFilter(message.guests)
        for rules in message.sites {
            let site = try FieldReading.require(SiteID(rules.site), "settings.sites")
            naming.sites[site] = try SiteRules(rules)
        }
        naming.selection.skipped = try FieldReading.networks(message.skipped, "settings.skipped")
        naming.selection.translations = try message.translations.map(
            SelectionRules.Translation.init)
        reverseNetworks = try FieldReading.networks(
            message.reverseNetworks, "settings.reverse_networks")
        isClassless = message.isClassless
        classlessZones = try message.classlessZones.map(ReverseZone.init)
        graceSeconds = message.graceSeconds
        zones.contact = try ZoneSettings.Mailbox(fieldText: message.contact)
        zones.times = ZoneSettings.Times(message.times)
        zones.nameServers = try message.nameServers.map(ZoneSettings.NameServer.init)
        for provider in message.providers {
            providers[provider.name] = try ProviderSettings(provider)
        }
        for server in message.ipamServers {
            ipamServers[server.name] = try ProviderSettings(server)
        }
        if message.hasBrake {
            brake.count = Int(message.brake.count)
            brake.percent = Int(message.brake.percent)
        }
        for subnet in message.subnets {
            networks.append(try Network(subnet))
        }
        restrictsClaims = message.restrictsClaims
        addedNetworks = try message.addedNetworks.map(AddedNetwork.init)
        if message.hasFirstZone {
            firstZone = try FieldReading.name(message.firstZone, "settings.first_zone")
        }
        if message.hasCatalog {
            zones.catalog = try FieldReading.name(message.catalog, "settings.catalog")
        }
    }

    var message: MessageSettings {
        var message = MessageSettings()
        message.zones = naming.zones.map(\.description)
        message.mappings = naming.mappings.map(\.message)
        message.reservedNames = naming.reservedNames.sorted().map(\.description)
        message.withdrawsStopped = naming.withdrawsStopped
        if let inherits = naming.inheritsIPv4Names { message.inheritsIpv4Names = inherits }
        message.usesHostNames = naming.usesHostNames
        message.sites = naming.sites.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
        message.skipped = naming.selection.skipped.map(\.description)
        message.translations = naming.selection.translations.map(\.message)
        message.reverseNetworks = reverseNetworks.map(\.description)
        message.isClassless = isClassless
        message.classlessZones = classlessZones.map(\.message)
        message.graceSeconds = graceSeconds
        message.contact = zones.contact?.text ?? ""
        message.times = zones.times.message
        message.nameServers = zones.nameServers.map(\.message)
        message.providers = providers.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
        message.ipamServers = ipamServers.sorted { $0.key < $1.key }.map { $1.message(for: $0) }
        message.brake.count = UInt32(clamping: brake.count)
        message.brake.percent = UInt32(clamping: brake.percent)
        message.subnets = networks.map(\.message)
        message.restrictsClaims = restrictsClaims
        if let firstZone { message.firstZone = firstZone.description }
        message.addedNetworks = addedNetworks.map(\.message)
        if let catalog = zones.catalog { message.catalog = catalog.description }
        if !naming.filter.isEmpty { message.guests = naming.filter.message }
        return message
    }
}

extension ProviderSettings {
    fileprivate init(_ message: MessageSettings.Provider) throws(ClusterStateError) {
        self.init(
            isAutomaticallyApproved: message.isAutomaticallyApproved, address: message.address,
            view: message.hasView ? try ProviderView(message.view) : nil,
            getsAddedZones: message.hasGetsAddedZones ? message.getsAddedZones : nil)
    }

    fileprivate func message(for name: String) -> MessageSettings.Provider {
        var message = MessageSettings.Provider()
        message.name = name
        message.isAutomaticallyApproved = isAutomaticallyApproved
        message.address = address
        if let view { message.view = view.message }
        if let getsAddedZones { message.getsAddedZones = getsAddedZones }
        return message
    }
}

extension SelectionRules.Translation {
    init(_ message: MessageSettings.Translation) throws(ClusterStateError) {
        let seen = try FieldReading.network(message.seen, "translation.seen")
        let published = try FieldReading.network(message.published, "translation.published")
        self = try FieldReading.require(
            Self(seen: seen, published: published), "settings.translations")
    }

    var message: MessageSettings.Translation {
        var message = MessageSettings.Translation()
        message.seen = seen.description
        message.published = published.description
        return message
    }
}

extension NamingPolicy.Mapping {
    init(_ message: MessageSettings.Mapping) throws(ClusterStateError) {
        let networks = try FieldReading.networks(message.networks, "mapping.networks")
        self.init(
            domain: try FieldReading.name(message.domain, "mapping.domain"), networks: networks)
        routingDomain = try FieldReading.routingDomain(
            message.routingDomain, "mapping.routing_domain")
        trustsAll = message.trustsAll
        trustedPools = Set(message.trustedPools)
        trustedTags = Set(message.trustedTags)
        for service in message.services {
            services.insert(try FieldReading.require(HostLabel(service), "mapping.services"))
        }
        for record in message.serviceRecords {
            let network = try FieldReading.network(record.network, "mapping.service_records")
            serviceRecords[network] = try FieldReading.name(record.name, "mapping.service_records")
        }
        isPublic = message.isPublic
        hasReverse = message.hasReverse_p
        filter = GuestFilter(message.guests)
    }

    var message: MessageSettings.Mapping {
        var message = MessageSettings.Mapping()
        message.domain = domain.description
        message.networks = networks.map(\.description)
        message.routingDomain = routingDomain.fieldText
        message.trustsAll = trustsAll
        message.trustedPools = trustedPools.sorted()
        message.trustedTags = trustedTags.sorted()
        message.services = services.map(\.text).sorted()
        message.serviceRecords = serviceRecords.sorted { $0.key < $1.key }.map { network, name in
            .with {
                $0.network = network.description
                $0.name = name.description
            }
        }
        message.isPublic = isPublic
        message.hasReverse_p = hasReverse
        if !filter.isEmpty { message.guests = filter.message }
        return message
    }
}

extension GuestFilter {
    init(_ message: MessageGuestFilter) {
        self.init(
            onlyTags: message.onlyTags, onlyPools: message.onlyPools,
            skippedTags: message.skippedTags, skippedPools: message.skippedPools)
    }

    var message: MessageGuestFilter {
        var message = MessageGuestFilter()
        message.onlyTags = onlyTags.sorted()
        message.onlyPools = onlyPools.sorted()
        message.skippedTags = skippedTags.sorted()
        message.skippedPools = skippedPools.sorted()
        return message
    }
}

extension ZoneSettings.NameServer {
    init(_ message: MessageSettings.NameServer) throws(ClusterStateError) {
        let addresses = try FieldReading.addresses(message.addresses, "name_server.addresses")
        self.init(
            name: try FieldReading.name(message.name, "name_server.name"), addresses: addresses)
    }

    var message: MessageSettings.NameServer {
        var message = MessageSettings.NameServer()
        message.name = name.description
        message.addresses = addresses.map(\.description)
        return message
    }
}

extension ZoneSettings.Times {
    init(_ message: MessageSettings.Times) {
        self.init()
        guest = message.guest
        fixed = message.fixed
        nameServer = message.nameServer
        refresh = message.refresh
        retry = message.retry
        expire = message.expire
        negative = message.negative
    }

    var message: MessageSettings.Times {
        var message = MessageSettings.Times()
        message.guest = guest
        message.fixed = fixed
        message.nameServer = nameServer
        message.refresh = refresh
        message.retry = retry
        message.expire = expire
        message.negative = negative
        return message
    }
}

extension ZoneSettings.Mailbox {
    /// A text that ends with a dot is a whole name, any other one a label; an empty text is no
    /// mailbox.
    fileprivate init?(fieldText: String) throws(ClusterStateError) {
        guard !fieldText.isEmpty else { return nil }
        self =
            fieldText.hasSuffix(".")
            ? .name(try FieldReading.name(fieldText, "settings.contact"))
            : .inEachZone(try FieldReading.require(HostLabel(fieldText), "settings.contact"))
    }
}

extension ReverseZone {
    fileprivate init(_ message: MessageSettings.ClasslessZone) throws(ClusterStateError) {
        let field = "settings.classless_zones"
        let zone = ReverseZone(
            classless: try FieldReading.name(message.apex, field),
            of: try FieldReading.network(message.network, field))
        self = try FieldReading.require(zone, field)
    }

    fileprivate var message: MessageSettings.ClasslessZone {
        var message = MessageSettings.ClasslessZone()
        message.apex = apex.description
        message.network = network.description
        return message
    }
}
