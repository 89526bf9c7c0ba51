import ClusterState
import Inventory
import Records
import Testing
import Zones

// Many small changes of networks, zones and hosts, between everyday ones.

extension RandomLog {
    private static let everyday: [EntryKind] = [
        .sightings(.guests), .sightings(.guests), .sightings(.hosts), .sightings(.gone),
        .edits(.entries), .edits(.guest), .edits(.undo), .claims(.claim), .keys(.update),
        .zones(.editRecords), .zones(.importZone), .zones(.removeZone), .zones(.reverseZone),
        .zones(.publish), .members(.advance), .publishing(.releaseZones),
    ]

    /// A log at the latest level whose second half mostly changes which zones there are.
    static func changingLayouts(seed: UInt64) throws -> RandomLog {
        let latest = DerivationRules.latest.level
        let log = try RandomLog(seed: seed, levels: latest...latest)
        for _ in 1...150 {
            log.cluster.time += UInt64(log.number(0...40))
            switch log.number(0...9) {
            case 0...2: try log.submit(.changeNetwork(log.smallNetworkChange()))
            case 3: try log.submit(log.smallSettingsChange())
            case 4: try log.submit(log.innerZoneOrRecord())
            case 5: try log.submit(.reportGuests([log.guestThatNamesDomains()]))
            default: try log.add(log.pick(everyday) ?? .sightings(.guests))
            }
            if let pending = log.state.pendingSettings, !log.oneIn(4) {
                try log.submit(.settleSettings(version: pending.version, isApproved: !log.oneIn(4)))
            }
        }
        return log
    }

    private func domain() throws -> DomainName {
        try StateUnderTest.name(
            any("example.com", "db.example.com", "x.db.example.com", "home.test", "static.test"))
    }

    private func prefix() throws -> CIDR {
        try #require(
            CIDR(
                any(
                    "10.0.5.0/24", "10.0.5.0/29", "10.0.5.8/29", "10.0.5.16/28", "10.0.0.0/16",
                    "192.168.1.0/24", "2001:db8:0:5::/64")))
    }

    private func smallNetworkChange() throws -> NetworkChange {
        let name = any("a", "b", "c", "d")
        let former = state.configuredSettings.addedNetworks.first { $0.name == name }
        guard former == nil || !oneIn(3) else { return NetworkChange(from: former, to: nil) }
        var network = try Network(oneIn(2) ? former?.network.prefix ?? prefix() : prefix())
        network.name = name
        let names: AddedNetwork.Names = try any(
            .unspecified, .leftOut, .inDomain(domain()), .inDomain(domain()))
        return NetworkChange(from: former, to: AddedNetwork(network, names: names))
    }

    private func smallSettingsChange() throws -> Command.Body {
        var settings = state.fileSettings
        switch number(0...4) {
        case 0: settings.reverseNetworks = try half(of: [prefix(), prefix(), prefix()])
        case 1: settings.zones.catalog = oneIn(2) ? DomainName("catalog.invalid") : nil
        case 2:
            let network = try #require(CIDR("10.0.5.8/29"))
            let apex = try StateUnderTest.name("8-15.5.0.10.in-addr.arpa")
            settings.classlessZones = half(of: [ReverseZone(classless: apex, of: network)])
                .compactMap(\.self)
        case 3:
            var network = try Network(prefix())
            network.domain = oneIn(3) ? nil : try domain().description
            settings.networks = [network]
        default:
            let used = settings.naming.mappings.map(\.domain)
            settings.naming.zones = try Set(used + half(of: [domain(), domain()])).sorted()
        }
        return .configure(settings, ConfigureConditions(isApproved: oneIn(2)))
    }

    private func innerZoneOrRecord() throws -> Command.Body {
        let apex = try domain()
        let owner = try StateUnderTest.name("\(any(label(), "*")).\(apex)")
        guard oneIn(2) else {
            return .importZone(
                ZoneImport(
                    apex, sets: half(of: [try record(at: owner)]), zone: StaticZone(),
                    takesNames: oneIn(2)))
        }
        let elsewhere = try StateUnderTest.name("ns.example.org").wire
        let pointer = try StateUnderTest.name("\(number(1...20)).5.0.10.in-addr.arpa")
        let set = try any(
            record(at: owner),
            RecordSet(owner: apex, type: any(.ns, .dname), ttlSeconds: 60, data: [elsewhere]),
            RecordSet(owner: pointer, type: .ptr, ttlSeconds: 60, data: [elsewhere]))
        return .editRecords(RecordEdit([.init(set.key, oneIn(4) ? nil : set)], takesNames: true))
    }

    private func guestThatNamesDomains() throws -> GuestReport {
        var report = try plainReport()
        switch number(0...3) {
        case 0: report.guest.name = try "\(label()).\(domain())"
        case 1: report.guest.settings.aliases = try ["\(label()).\(domain())"]
        case 2: report.guest.name = nil
        default: report.guest.settings.mapping = try [.init(network: prefix(), domain: domain())]
        }
        return report
    }
}
