import ClusterMessages
import Inventory
import SwiftProtobuf

extension SiteID {
    /// Reads a field that is empty for the lone site. `place` names it for the error.
    init(field: String, _ place: String) throws(ClusterStateError) {
        self = field.isEmpty ? .lone : try FieldReading.require(SiteID(field), place)
    }
}

extension SiteAddition {
    init(_ message: MessageAddSite) throws(ClusterStateError) {
        self.init(
            try FieldReading.require(SiteID(message.site), "add_site.site"),
            beside: try FieldReading.require(SiteID(message.home), "add_site.home"))
        homeAuthorities = message.homeAuthorities
        content = try SiteContent(message.content)
        networks = try message.networks.map(NetworkChange.init)
        networkNames = try .init(message.networkNames)
        separatePorts = message.separatePorts
        formerNamesEndSeconds = message.formerNamesEndSeconds
        stage = message.stage
        parts = message.parts
    }

    var message: MessageAddSite {
        .with {
            $0.site = site.name
            $0.home = home.name
            $0.homeAuthorities = homeAuthorities
            $0.content = content.message
            $0.networks = networks.map(\.message)
            $0.networkNames = networkNames.messages
            $0.separatePorts = separatePorts
            $0.formerNamesEndSeconds = formerNamesEndSeconds
            $0.stage = stage
            $0.parts = parts
        }
    }
}

extension [String: ClaimPool] {
    fileprivate init(_ messages: [MessageNetworkName]) throws(ClusterStateError) {
        self.init()
        for message in messages {
            self[message.name] = ClaimPool(
                try FieldReading.require(CIDR(message.prefix), "network_name.prefix"),
                in: try FieldReading.routingDomain(
                    message.routingDomain, "network_name.routing_domain"))
        }
    }

    fileprivate var messages: [MessageNetworkName] {
        sorted { $0.key < $1.key }.map { name, pool in
            .with {
                $0.name = name
                $0.prefix = pool.subnet.description
                $0.routingDomain = pool.routingDomain.fieldText
            }
        }
    }
}

extension SiteContent {
    /// Reads what `octets` has written at another site.
    package init(octets: [UInt8]) throws(ClusterStateError) {
        let message: MessageSiteContent = try Wire.decode(octets, "the site's data")
        try self.init(message)
    }

    /// The content as it is sent to home.
    package var octets: [UInt8] { Wire.encode(message) }

    fileprivate init(_ message: MessageSiteContent) throws(ClusterStateError) {
        self.init()
        authorities = message.authorities
        rules = try SiteRules(message.rules)
    }

    fileprivate var message: MessageSiteContent {
        .with {
            $0.authorities = authorities
            $0.rules = rules.message(for: .lone)
        }
    }
}

extension SiteRules {
    init(_ message: MessageSiteRules) throws(ClusterStateError) {
        self.init()
        filter = GuestFilter(message.guests)
        mappings = try message.mappings.map(NamingPolicy.Mapping.init)
        skipped = try FieldReading.networks(message.skipped, "site_rules.skipped")
        withdrawsStopped = message.withdrawsStopped
        usesHostNames = message.usesHostNames
    }

    func message(for site: SiteID) -> MessageSiteRules {
        .with {
            $0.site = site.name
            $0.guests = filter.message
            $0.mappings = mappings.map(\.message)
            $0.skipped = skipped.map(\.description)
            $0.withdrawsStopped = withdrawsStopped
            $0.usesHostNames = usesHostNames
        }
    }
}

extension SiteChange {
    init(_ message: MessageChangeSite) throws(ClusterStateError) {
        let site = try SiteID(field: message.site, "change_site.site")
        switch message.change {
        case .remove: self = .remove(site)
        case .makeHome: self = .makeHome(site)
        case .rules(let rules): self = .rules(site, try SiteRules(rules))
        case .logins(let number): self = .logins(site, try Site.Logins(field: number))
        case .attendance(let attendance): self = .attendance(site, SiteAttendance(attendance))
        case .closedUntilSeconds(let seconds): self = .close(untilSeconds: seconds)
        case nil: throw .unknownCommand
        }
    }

    var message: MessageChangeSite {
        var message = MessageChangeSite()
        message.site = site?.name ?? ""
        message.change =
            switch self {
            case .remove: .remove(true)
            case .makeHome: .makeHome(true)
            case .rules(_, let rules): .rules(rules.message(for: .lone))
            case .logins(_, let logins): .logins(logins.rawValue)
            case .attendance(_, let attendance): .attendance(attendance.message)
            case .close(let seconds): .closedUntilSeconds(seconds)
            }
        return message
    }
}

extension Site.Logins {
    fileprivate init(field: UInt32) throws(ClusterStateError) {
        self = try FieldReading.require(Self(rawValue: field), "site.logins")
    }
}

extension SiteAttendance {
    fileprivate init(_ message: MessageSiteAttendance) {
        self.init()
        reporter = message.hasReporter ? NodeID(message.reporter) : nil
        silentHosts = message.silentHosts
        silentSinceSeconds = message.hasSilentSinceSeconds ? message.silentSinceSeconds : nil
        isAway = message.isAway
    }

    fileprivate var message: MessageSiteAttendance {
        .with {
            if let reporter { $0.reporter = reporter.message }
            $0.silentHosts = silentHosts
            if let silentSinceSeconds { $0.silentSinceSeconds = silentSinceSeconds }
            $0.isAway = isAway
        }
    }
}

extension Site {
    fileprivate init(_ message: MessageSiteDetails) throws(ClusterStateError) {
        self.init(
            authorities: message.authorities, logins: try Logins(field: message.logins),
            attendance: SiteAttendance(message.attendance), separatePorts: message.separatePorts,
            routingDomain: try FieldReading.routingDomain(
                message.routingDomain, "site.routing_domain"),
            formerClusters: message.formerClusters.map(ClusterID.init),
            networkNames: try .init(message.networkNames))
    }

    fileprivate var message: MessageSiteDetails {
        .with {
            $0.authorities = authorities
            $0.logins = logins.rawValue
            $0.attendance = attendance.message
            $0.separatePorts = separatePorts
            $0.routingDomain = routingDomain.fieldText
            $0.formerClusters = formerClusters.map(\.message)
            $0.networkNames = networkNames.messages
        }
    }
}

extension SiteTable {
    /// Reads home and what concerns all sites. The other sites have records of their own.
    init(_ header: MessageSnapshotHeader) throws(ClusterStateError) {
        self.init()
        home = try SiteID(field: header.homeSite, "snapshot.home_site")
        homeDetails = try Site(header.homeDetails)
        if header.hasFirstSite {
            formerHome = try FieldReading.require(SiteID(header.firstSite), "snapshot.first_site")
        }
        formerAuthorities = header.formerAuthorities
        for removed in header.removedClusters {
            let site = try FieldReading.require(SiteID(removed.site), "snapshot.removed_clusters")
            removedClusters.append(RemovedCluster(id: ClusterID(removed.cluster), site: site))
        }
        closedUntilSeconds = header.closedUntilSeconds
    }

    func write(to header: inout MessageSnapshotHeader) {
        header.homeSite = home.name
        if homeDetails != Site() { header.homeDetails = homeDetails.message }
        if let formerHome { header.firstSite = formerHome.name }
        header.formerAuthorities = formerAuthorities
        header.removedClusters = removedClusters.map { removed in
            .with {
                $0.cluster = removed.id.message
                $0.site = removed.site.name
            }
        }
        header.closedUntilSeconds = closedUntilSeconds
    }
}

extension ReplicatedState {
    /// The sites other than home, for a snapshot.
    var siteRecords: [SnapshotRecord] {
        sites.others.sorted().map { site in
            var message = MessageSite()
            message.name = site.name
            message.sdn = sdn.publishing(at: site).message
            if let whole = sdn.fullChange(at: site) { message.sdnNetworks = whole.message }
            message.details = sites[site].message
            return .site(message)
        }
    }

    mutating func restore(_ message: MessageSite) throws(ClusterStateError) {
        let site = try FieldReading.require(SiteID(message.name), "site.name")
        guard sites.home != .lone, !sites.contains(site) else {
            throw .invalidValue(field: "site.name")
        }
        sites.others.insert(site)
        sites[site] = try Site(message.details)
        sdn.apply(try SDNChange(message.sdnNetworks), at: site)
        sdn.setPublishing(try SDNPublishing(message.sdn), at: site)
    }
}
