import Documents
import InternationalNames
import Inventory
import SettingsSchema

extension ConfigurationDecoder {
    /// Reads sections such as `[mapping."example.com"]`, sorted by domain.
    mutating func decodeMappings(_ section: ConfigurationSection) -> [Configuration.Mapping] {
        var mappings: [Configuration.Mapping] = []
        for entry in section.entries where entry.node.isTable {
            let path = section.path + [entry.key]
            let part = ConfigurationSection(entry.node, path: path)
            guard let domain = zoneName(entry.key) else {
                report(part, "", line: entry.line, Self.wantedZone(entry.key))
                continue
            }
            guard !mappings.contains(where: { $0.domain == domain }) else {
                report(
                    part, "", line: entry.line,
                    "the domain is listed twice; merge the two sections")
                continue
            }
            mappings.append(mapping(domain, part, line: entry.line))
        }
        // Enrolment reads this host's file alone; the domains may be in the one that hosts share.
        let publishes = configuration.cluster.role == .full && !surroundings.isForEnrolment
        if publishes, mappings.isEmpty, section.entries.isEmpty {
            warn(
                section, "",
                "no domain has networks, so no guest is published; "
                    + "add [mapping.\"example.com\"] with networks")
        }
        checkNetworksAreSingle(mappings, section)
        return mappings.sorted { $0.domain < $1.domain }
    }

    private mutating func mapping(
        _ domain: DomainName, _ section: ConfigurationSection, line: Int
    ) -> Configuration.Mapping {
        let given = networks(section, "networks")
        var mapping = Configuration.Mapping(domain: domain, networks: given ?? [])
        mapping.trust = section.choice("trust") ?? mapping.trust
        mapping.trustedPools = pools(section, "trusted_pools")
        mapping.trustedTags = tags(section, "trusted_tags")
        let trustsGuests =
            mapping.trust == .all || !mapping.trustedPools.isEmpty || !mapping.trustedTags.isEmpty
        // A table inside is a domain without quotes, which was already reported.
        let hasTable = section.entries.contains { $0.node.isTable }
        if section.elements("networks")?.isEmpty ?? !hasTable, !trustsGuests {
            reportMissing(
                section, "networks", line: line,
                "list at least one network, or set trust, trusted_pools or trusted_tags")
        }
        mapping.serviceRecords = serviceRecords(section, in: domain)
        if let text = section.text("routing_domain") {
            if let routingDomain = RoutingDomain(spelled: text) {
                mapping.routingDomain = routingDomain
            } else {
                report(section, "routing_domain", Self.wantedRoutingDomain(text))
            }
        }
        mapping.hasReverse = section.boolean("reverse") ?? (mapping.routingDomain == .global)
        mapping.isPublic = section.boolean("public") ?? false
        mapping.services = services(section)
        mapping.guestFilter = guestFilter(section)
        checkPrivacy(of: mapping, section)
        return mapping
    }

    /// The `service_record` of each entry in `networks` that has one.
    private mutating func serviceRecords(
        _ section: ConfigurationSection, in domain: DomainName
    ) -> [CIDR: DomainName] {
        var records: [CIDR: DomainName] = [:]
        for element in section.elements("networks") ?? [] {
            guard let texts = element.texts(ofKeys: ["cidr", "service_record"]), !texts[1].isEmpty,
                let network = CIDR(DocumentNode.network(texts[0]))
            else { continue }
            guard let name = Self.name(texts[1], below: domain) else {
                report(
                    section, "networks", line: element.line,
                    "found \"\(texts[1])\" as service_record, wanted a name below \(domain), "
                        + "such as \"workers\"")
                continue
            }
            if let other = records.updateValue(name, forKey: network), other != name {
                report(
                    section, "networks", line: element.line,
                    "\(network) has the service_record \(other) already; remove one of the two")
            }
        }
        return records
    }

    /// A host name that is given with or without its domain; `nil` if it is none, or lies outside.
    private static func name(_ text: String, below domain: DomainName) -> DomainName? {
        let text = HostNameText.ascii(text).asciiLowercased
        guard HostLabel.isHostName(text), let whole = DomainName(text) else { return nil }
        if whole.isAtOrBelow(domain) { return whole == domain ? nil : whole }
        return text.hasSuffix(".") ? nil : DomainName("\(text).\(domain)")
    }

    private mutating func services(_ section: ConfigurationSection) -> [String] {
        let services = values(section, "services", wanted: "one label of letters, digits and '-'") {
            HostLabel($0) == nil ? nil : $0.asciiLowercased
        }
        return Set(services).sorted()
    }

    /// Reports private networks in a public domain, where each of their addresses would be refused.
    private mutating func checkPrivacy(
        of mapping: Configuration.Mapping, _ section: ConfigurationSection
    ) {
        guard mapping.isPublic else { return }
        for network in mapping.networks.filter(PrivateNetworks.contain) {
            report(
                section, "networks",
                "\(network) is private and \(mapping.domain) is public; remove the network, or set "
                    + "public = false")
        }
    }

    /// Reports networks that are mapped to two DNS domains within one routing domain, since the
    /// order of the sections must not decide which one wins.
    private mutating func checkNetworksAreSingle(
        _ mappings: [Configuration.Mapping], _ section: ConfigurationSection
    ) {
        var owners: [RoutingDomain: [CIDR: DomainName]] = [:]
        for mapping in mappings {
            for network in mapping.networks {
                let domain = mapping.routingDomain
                if let other = owners[domain]?.updateValue(mapping.domain, forKey: network) {
                    let part = section.entries.first { zoneName($0.key) == mapping.domain }
                    report(
                        section, part?.key ?? "",
                        "\(network) is mapped to \(other) already; keep it in one mapping, or give "
                            + "each mapping its own routing_domain")
                }
                owners[domain, default: [:]][network] = mapping.domain
            }
        }
    }
}

/// Networks whose addresses are not unique on the Internet.
enum PrivateNetworks {
    /// The private ranges of RFC 1918 section 3 and RFC 4193 section 3.1.
    package static let all = ["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"]
        .compactMap { CIDR($0) }

    static func contain(_ network: CIDR) -> Bool { all.contains { $0.contains(network) } }
}

/// Names of hosts, which allow fewer characters than domain names.
package enum HostNameText {
    /// Converts "müller.example" to "xn--mller-kva.example"; an invalid name is unchanged.
    package static func ascii(_ text: String) -> String {
        (try? InternationalName.ascii(text)) ?? text
    }
}
