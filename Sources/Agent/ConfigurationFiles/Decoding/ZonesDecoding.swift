import Documents
import Inventory
import Records
import SettingsSchema
import Zones

extension ConfigurationDecoder {
    /// Decodes `[dns]`. Mappings must be decoded first, since their domains are the default zones.
    mutating func decodeZones(_ section: ConfigurationSection) -> Configuration.Zones {
        var zones = Configuration.Zones()
        let listed = listedZones(section)
        zones.areListed = !listed.isEmpty
        zones.apexes = apexes(listed: listed)
        zones.firstApex = firstWritten(of: zones.apexes, section)
        warnOfTopLevel(zones.apexes, section)
        zones.reverseNetworks = reverseNetworks(section)
        zones.classlessZones = classlessZones(section.section("classless_zones"))
        ConfigurationKey.dns.read(section, into: &zones)
        zones.catalog = catalog(section, beside: zones.apexes)
        zones.contact = contact(section) ?? zones.contact
        zones.nameServers = nameServers(section.section("name_servers"), in: zones.apexes)
        let reserved = values(
            section, "reserved_names", wanted: "a name such as www or www.example.com",
            parse: Self.zoneRelativeName)
        zones.reservedNames = Set(reserved).sorted()
        if zones.times.expire <= zones.times.refresh + zones.times.retry {
            report(
                section, "soa_expire",
                "must be longer than soa_refresh and soa_retry together, or secondaries stop "
                    + "answering between two refreshes (RFC 1912 section 2.2)")
        }
        return zones
    }

    mutating func listedZones(_ section: ConfigurationSection) -> Set<DomainName> {
        var apexes: Set<DomainName> = []
        for (text, line) in section.texts("zones") {
            if let apex = zoneName(text) {
                apexes.insert(apex)
            } else {
                report(section, "zones", line: line, Self.wantedZone(text))
            }
        }
        return apexes
    }

    /// The forward zones: those listed in `dns.zones`, else the mappings' topmost domains. Reports
    /// mappings outside the listed zones.
    private mutating func apexes(listed apexes: Set<DomainName>) -> [DomainName] {
        let domains = configuration.mappings.map(\.domain)
        guard apexes.isEmpty else {
            let mappings = document.section("mapping")
            for domain in domains where !apexes.contains(where: domain.isAtOrBelow) {
                let entry = mappings.entries.first { zoneName($0.key) == domain }
                report(
                    mappings, entry?.key ?? "",
                    "is in none of the zones of dns.zones; add \"\(domain)\" there")
            }
            return apexes.sorted()
        }
        // A domain below another one needs no zone of its own: its names are in the other's zone.
        return domains.filter { domain in
            !domains.contains { $0 != domain && domain.isAtOrBelow($0) }
        }
    }

    /// The zone that the configuration names first; `nil` if it is also the first of `apexes`.
    private func firstWritten(of apexes: [DomainName], _ section: ConfigurationSection)
        -> DomainName?
    {
        let mappings = document.section("mapping").entries.sorted { $0.line < $1.line }
        let texts = (section.elements("zones") ?? []).compactMap(\.text) + mappings.map(\.key)
        let first = texts.compactMap { zoneName($0) }.first(where: apexes.contains)
        return first == apexes.first ? nil : first
    }

    private mutating func reverseNetworks(_ section: ConfigurationSection) -> [CIDR]? {
        guard let networks = networks(section, "reverse_zones") else { return nil }
        for network in networks where ReverseZone.isTooWide(network) {
            report(
                section, "reverse_zones",
                "\(network) would replace other people's reverse zones; wanted at least "
                    + "/\(network.shortestReversePrefixLength)")
        }
        return networks
    }

    /// Decodes `dns.classless_zones`. A name may be given whole, or as its first label.
    private mutating func classlessZones(_ section: ConfigurationSection) -> [ReverseZone] {
        var zones: [ReverseZone] = []
        for entry in section.entries {
            guard let text = entry.node.text else { continue }
            guard let network = CIDR(entry.key), network.network.isIPv4, network.prefixLength > 24,
                let parent = DomainName(reverseOf: network.network).parent
            else {
                report(
                    section, entry.key, line: entry.line,
                    "wanted an IPv4 network smaller than /24 as the key, such as \"192.0.2.0/27\"")
                continue
            }
            let apex = classlessName(text.contains(".") ? text : "\(text).\(parent)")
            guard let zone = apex.flatMap({ ReverseZone(classless: $0, of: network) }) else {
                report(
                    section, entry.key, line: entry.line,
                    "found \"\(text.prefix(80))\", wanted the zone that is delegated to you, such "
                        + "as 0-31.\(parent.undotted); its first label must not be a number")
                continue
            }
            if let other = zones.first(where: { $0.apex == zone.apex || $0.network == network }) {
                report(
                    section, entry.key, line: entry.line,
                    "\(other.network) has the zone \(other.apex) already; remove one of them")
            }
            zones.append(zone)
        }
        return zones.sorted { $0.apex < $1.apex }
    }

    /// Reads the name of a classless reverse zone, which may have a slash.
    func classlessName(_ text: String) -> DomainName? {
        guard zoneName(String(text.map { $0 == "/" ? "-" : $0 })) != nil else { return nil }
        return DomainName(text).flatMap { ClasslessName($0)?.apex }
    }

    /// The catalog zone, which must not be within another zone or contain one.
    private mutating func catalog(
        _ section: ConfigurationSection, beside apexes: [DomainName]
    ) -> DomainName? {
        guard let text = section.text("catalog") else { return nil }
        guard let name = zoneName(text) else {
            report(section, "catalog", Self.wantedZone(text))
            return nil
        }
        let others = apexes + [.inAddrArpa, .ip6Arpa]
        if let other = others.first(where: { $0.isAtOrBelow(name) || name.isAtOrBelow($0) }) {
            report(
                section, "catalog",
                "\(name) overlaps the zone \(other); choose a name outside all zones, such as "
                    + "catalog.invalid")
            return nil
        }
        return name
    }

    /// Reads the SOA's contact mailbox as a domain name, whose first label is the mailbox's local
    /// part (RFC 1035 section 8).
    private mutating func contact(_ section: ConfigurationSection) -> Configuration.ZoneName? {
        guard let text = section.text("contact") else { return nil }
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        if parts.count == 2, let domain = zoneName(String(parts[1])),
            parts[0].utf8.allSatisfy({ (0x21...0x7E).contains($0) }),
            let mailbox = DomainName(label: Array(parts[0].utf8), in: domain)
        {
            return .absolute(mailbox)
        }
        if parts.count == 1, let name = Self.zoneRelativeName(text) { return name }
        report(
            section, "contact",
            "found \"\(text)\", wanted a name such as hostmaster or a mailbox user@example.com")
        return nil
    }

    private mutating func nameServers(
        _ section: ConfigurationSection, in apexes: [DomainName]
    ) -> [Configuration.NameServer] {
        var servers: [Configuration.NameServer] = []
        for entry in section.entries {
            guard let name = Self.zoneRelativeName(entry.key) else {
                report(
                    section, entry.key, line: entry.line,
                    "wanted the name of a host such as ns1 or ns1.example.com")
                continue
            }
            let addresses = values(section, entry.key, wanted: "an IPv4 or IPv6 address") {
                IPAddress($0)
            }
            let isOurs = Self.needsAddress(name, in: apexes)
            if addresses.isEmpty, isOurs {
                report(
                    section, entry.key, line: entry.line,
                    "is in one of pipam's zones, so it needs an address")
            } else if !addresses.isEmpty, !isOurs {
                warn(
                    section, entry.key, line: entry.line,
                    "is in none of pipam's zones, so its addresses are not published here; leave "
                        + "the list empty")
            }
            if apexes.count > 1, case .inEachZone(let label) = name {
                warn(
                    section, entry.key, line: entry.line,
                    "gets a name only in \(apexes[0]), the first zone in alphabetical order; write "
                        + "the whole name, such as "
                        + "\"\(label).\(apexes[0].undotted)\"")
            }
            servers.append(.init(name: name, addresses: Set(addresses).sorted()))
        }
        return servers.sorted { $0.name < $1.name }
    }

    private static func needsAddress(
        _ name: Configuration.ZoneName, in apexes: [DomainName]
    ) -> Bool {
        switch name {
        case .inEachZone: true
        case .absolute(let name): apexes.contains(where: name.isAtOrBelow)
        }
    }

    /// Parses a host name: a single label is relative to each zone, and a longer name is absolute.
    private static func zoneRelativeName(_ text: String) -> Configuration.ZoneName? {
        let text = HostNameText.ascii(text)
        if HostLabel(text) != nil { return .inEachZone(text.asciiLowercased) }
        guard HostLabel.isHostName(text) else { return nil }
        return DomainName(text).map(Configuration.ZoneName.absolute)
    }

    /// A name that one of our zones can have: labels as in host names, and not the root.
    func zoneName(_ text: String) -> DomainName? {
        let text = HostNameText.ascii(text)
        return HostLabel.isHostName(text) ? DomainName(text) : nil
    }

    /// The message for a text that is no name of a zone.
    static func wantedZone(_ text: String) -> String {
        "found \"\(text.prefix(80))\", wanted a domain name such as example.com"
    }
}
