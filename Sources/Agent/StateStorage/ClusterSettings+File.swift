package import ClusterState
import Inventory
import Planning
import ProviderCatalog
import ProviderDescriptors
import Zones

extension ClusterSettings {
    /// The settings as a TOML file, without defaults and without what follows from the mappings.
    /// Providers stand in comments, since their sections need keys and tokens that the settings do
    /// not have.
    package var fileText: String {
        var brakeTable = SettingsTable("brake")
        brakeTable.set("count", brake.count, default: ClusterSettings().brake.count)
        brakeTable.set("percent", brake.percent, default: ClusterSettings().brake.percent)
        var servers = SettingsTable("dns.name_servers")
        for server in zones.nameServers {
            servers.set(
                SettingsTable.quoted("\(server.name)"), list: server.addresses, evenIfEmpty: true)
        }
        // The zone of the first mapping is the first zone.
        let mappings =
            naming.mappings.filter { $0.domain == firstZone }
            + naming.mappings.filter { $0.domain != firstZone }
        let tables =
            [topTable, brakeTable, dnsTable, servers] + mappings.map(\.table)
            + networks.map(\.table)
        let blocks = tables.map(\.lines) + providerTables.map { $0.lines.map { "# " + $0 } }
        return blocks.filter { !$0.isEmpty }.map { $0.joined(separator: "\n") + "\n" }
            .joined(separator: "\n")
    }

    private var topTable: SettingsTable {
        var table = SettingsTable("")
        table.set("stopped", text: naming.withdrawsStopped ? "withdraw" : nil)
        table.set("name_source", text: naming.usesHostNames ? "agent" : nil)
        table.set("ipv6_inherit_ipv4_fqdn", naming.inheritsIPv4Names)
        table.set("skip_cidrs", list: naming.selection.skipped)
        table.set(translations: naming.selection)
        table.set(naming.filter)
        return table
    }

    private var dnsTable: SettingsTable {
        var table = SettingsTable("dns")
        if listsZones {
            table.set(
                "zones",
                list: naming.zones.filter { $0 == firstZone }
                    + naming.zones.filter { $0 != firstZone })
        }
        let mapped = Set(naming.mappings.filter(\.hasReverse).flatMap(\.networks))
        if Set(reverseNetworks) != mapped {
            table.set("reverse_zones", list: reverseNetworks, evenIfEmpty: true)
        }
        table.set("reserved_names", list: naming.reservedNames.sorted())
        table.set("rfc2317", isClassless, default: false)
        table.set(
            "classless_zones", pairs: classlessZones.map { ("\($0.network)", $0.apex.undotted) })
        table.set("catalog", text: zones.catalog)
        table.set("contact", text: zones.contact?.written)
        for (time, usual) in zip(zones.times.byKey, ZoneSettings.Times().byKey) {
            table.set(time.key, time.seconds, default: usual.seconds)
        }
        return table
    }

    /// Whether the zones are not just the mappings' topmost domains, or the list limits a provider.
    private var listsZones: Bool {
        let domains = naming.mappings.map(\.domain)
        let topmost = domains.filter { domain in
            !domains.contains { $0 != domain && domain.isAtOrBelow($0) }
        }
        return Set(topmost) != Set(naming.zones)
            || providers.values.contains {
                $0.getsAddedZones == false && $0.view?.zones.isEmpty != false
            }
    }

    private var providerTables: [SettingsTable] {
        let dns = providers.sorted { $0.key < $1.key }.map { name, provider in
            var table = SettingsTable("dns.\(name)")
            table.set(ProviderCatalog.kind(of: name)?.addressKey ?? "url", text: provider.address)
            table.set("auto_approve", provider.isAutomaticallyApproved)
            guard let view = provider.view else { return table }
            table.set("zones", list: view.zones)
            table.set("mappings", list: view.mappings.sorted())
            table.set("private_addresses", view.hasPrivateAddresses)
            table.set(translations: view.selection)
            table.set(view.filter)
            return table
        }
        return dns
            + ipamServers.sorted { $0.key < $1.key }.map { name, server in
                var table = SettingsTable("ipam.\(name)")
                table.set("url", text: server.address)
                table.set("auto_approve", server.isAutomaticallyApproved)
                return table
            }
    }
}

extension ZoneSettings.Mailbox {
    /// As `dns.contact` has it: a label, or an address with its @; `nil` for the default.
    fileprivate var written: String? {
        switch self {
        case .inEachZone(let label): return label.text == "hostmaster" ? nil : label.text
        case .name(let name):
            guard let local = name.labels.first, let domain = name.parent, domain != .root else {
                return text
            }
            return "\(String(decoding: local, as: UTF8.self))@\(domain.undotted)"
        }
    }
}

extension NamingPolicy.Mapping {
    fileprivate var table: SettingsTable {
        var table = SettingsTable("mapping", named: domain.undotted)
        table.set(
            "networks",
            items: networks.map { network in
                let cidr = SettingsTable.quoted("\(network)")
                guard let record = serviceRecords[network] else { return cidr }
                return "{ cidr = \(cidr), service_record = \(SettingsTable.quoted("\(record)")) }"
            })
        table.set("routing_domain", text: routingDomain == .global ? nil : routingDomain)
        table.set("reverse", hasReverse, default: routingDomain == .global)
        table.set("trust", text: trustsAll ? "all" : nil)
        table.set("trusted_pools", list: trustedPools.sorted())
        table.set("trusted_tags", list: trustedTags.sorted())
        table.set("services", list: services.map(\.text).sorted())
        table.set("public", isPublic, default: false)
        table.set(filter)
        return table
    }
}

extension Network {
    fileprivate var table: SettingsTable {
        var table = SettingsTable("network", named: name ?? "\(prefix)")
        table.set("routing_domain", text: routingDomain == .global ? nil : routingDomain)
        for field in fields {
            let key = field.rawValue
            switch field {
            case .name: break
            case .bridge: table.set(key, list: bridges)
            case .gateway: table.set(key, list: gateways)
            case .ranges: table.set(key, list: ranges)
            case .dhcp: table.set(key, list: dhcpRanges)
            case .reserved: table.set(key, list: reservedRanges)
            case .nameServers: table.set(key, list: nameServers)
            case .vlan: table.set(key, vlan?.number)
            case .probe: table.set(key, probes)
            case .prefix, .description, .group, .sdnZone, .searchDomain:
                table.set(key, text: text(of: field))
            }
        }
        return table
    }
}

extension SettingsTable {
    fileprivate mutating func set(_ filter: GuestFilter) {
        for (key, names) in filter.byKey { set(key, list: names) }
    }

    fileprivate mutating func set(translations selection: SelectionRules) {
        set("ip_map", pairs: selection.translations.map { ("\($0.seen)", "\($0.published)") })
    }
}
