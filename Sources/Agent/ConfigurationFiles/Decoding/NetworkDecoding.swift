import Documents
import Inventory
import SettingsSchema

/// Decodes `[network.NAME]`.
extension ConfigurationDecoder {
    /// The longest name, description, domain, group or bridge.
    private static let networkTextOctets = 255

    /// Decodes the declared networks, sorted by routing domain and prefix, and the `probe` setting
    /// of those that have one.
    mutating func decodeNetworks(_ section: ConfigurationSection)
        -> (all: [Network], probes: [ClaimPool: Bool])
    {
        guard section.entries.count <= Network.limit else {
            report(section, "", "has more than \(Network.limit) networks; declare fewer")
            return ([], [:])
        }
        var networks: [Network] = []
        var probes: [Bool?] = []
        for entry in section.entries where entry.node.isTable {
            let part = ConfigurationSection(entry.node, path: section.path + [entry.key])
            guard var network = network(entry.key, part, line: entry.line) else { continue }
            for doubt in network.doubts { warn(part, doubt.key, doubt.text) }
            separate(&network, from: &networks)
            let same = networks.first { other in
                (other.prefix, other.routingDomain) == (network.prefix, network.routingDomain)
                    || other.name != nil && other.name == network.name
            }
            if let same {
                let other = same.name ?? "\(same.prefix)"
                report(
                    part, "", line: entry.line,
                    "is declared as \(other) already; merge the two sections")
            } else {
                networks.append(network)
                probes.append(part.boolean("probe"))
            }
        }
        let byPool = Dictionary(zip(networks.map(\.pool), probes)) { first, _ in first }
        networks.sort { ($0.routingDomain, $0.prefix) < ($1.routingDomain, $1.prefix) }
        return (networks, byPool.compactMapValues(\.self))
    }

    /// If two networks share a prefix but their bridges are in different routing domains, sets
    /// those domains on the networks explicitly, so that every pipam version tells them apart.
    private func separate(_ network: inout Network, from others: inout [Network]) {
        var layout = SDNLayout()
        layout.routingDomains = configuration.proxmox.routingDomains
        let twin = others.firstIndex { $0.prefix == network.prefix && $0.routingDomain == .global }
        guard network.routingDomain == .global, let twin else { return }
        let domains = (layout.routingDomain(of: network), layout.routingDomain(of: others[twin]))
        guard domains.0 != domains.1 else { return }
        (network.routingDomain, others[twin].routingDomain) = domains
    }

    private mutating func network(
        _ name: String, _ section: ConfigurationSection, line: Int
    ) -> Network? {
        guard let text = section.text("prefix") ?? CIDR(name).map(\.description) else {
            reportMissing(section, "prefix", line: line, "give a network such as 10.0.5.0/24")
            return nil
        }
        guard let prefix = CIDR(DocumentNode.network(text)) else {
            report(section, "prefix", "found \"\(text)\", wanted a network such as 10.0.5.0/24")
            return nil
        }
        var network = Network(prefix)
        if CIDR(name) == nil {
            network.name = name.asciiLowercased
            if RoutingDomain(name) == nil || name.utf8.first?.isDigit ?? true {
                let wanted = "a letter and up to 63 letters, digits, '-', '_' and '.'"
                report(
                    section, "", line: line,
                    "is an invalid name for a network; wanted \(wanted)")
            }
        }
        if let text = section.text("routing_domain") {
            let domain = RoutingDomain(spelled: text)
            if domain == nil { report(section, "routing_domain", "wanted 1 to 64 characters") }
            network.routingDomain = domain ?? .global
        }
        // A gateway may be outside: link-local, or as routed hosting has it.
        network.gateways = hostAddresses(section, "gateway", in: nil)
        if network.gateways.contains(where: { $0.family != prefix.network.family }) {
            report(section, "gateway", "must be of the same IP version as \(prefix)")
        }
        network.nameServers = hostAddresses(section, "name_servers", in: nil)
        network.ranges = ranges(section, "ranges", in: prefix)
        network.dhcpRanges = ranges(section, "dhcp", in: prefix)
        network.reservedRanges = ranges(section, "reserved", in: prefix)
        network.vlan = section.integer("vlan").flatMap { VLANID($0) }
        network.bridges = words(section, "bridge")
        network.zone = words(section, "sdn_zone").first
        network.domain = shortText(section, "domain")
        network.group = shortText(section, "group")
        network.summary = shortText(section, "description") ?? ""
        return network
    }

    private mutating func shortText(_ section: ConfigurationSection, _ key: String) -> String? {
        guard let text = section.text(key) else { return nil }
        if text.utf8.count > Self.networkTextOctets {
            report(section, key, "is longer than \(Self.networkTextOctets) bytes; shorten it")
        }
        return text
    }

    /// Reads and validates a list of bridge or SDN zone names, which become parts of Proxmox paths.
    private mutating func words(_ section: ConfigurationSection, _ key: String) -> [String] {
        let words = section.elements(key)?.compactMap(\.text) ?? []
        for word in words where RoutingDomain(HostID(word, usual: .lone).name) == nil {
            report(section, key, "found \"\(word)\", wanted a name as Proxmox shows it")
        }
        return Array(words.prefix(Network.rangeLimit))
    }

    private mutating func ranges(
        _ section: ConfigurationSection, _ key: String, in prefix: CIDR
    ) -> [AddressRange] {
        let wanted = "FIRST-LAST with two whole addresses in \(prefix)"
        let ranges = values(section, key, wanted: wanted) { text -> AddressRange? in
            guard let range = AddressRange(text: text) else { return nil }
            return prefix.contains(range.first) && prefix.contains(range.last) ? range : nil
        }
        for (text, line) in section.texts(key) {
            guard let written = InterfaceAddress(text), written.address != written.network.network
            else { continue }
            warn(
                section, key, line: line,
                "\(text) stands for all of \(written.network); "
                    + "for one address, write \(written.address)"
            )
        }
        if ranges.count > Network.rangeLimit {
            report(section, key, "has more than \(Network.rangeLimit) ranges; merge some")
        }
        return ranges
    }

    mutating func hostAddresses(
        _ section: ConfigurationSection, _ key: String, in network: CIDR?
    ) -> [IPAddress] {
        values(section, key, wanted: "an address" + (network.map { " in \($0)" } ?? "")) { text in
            IPAddress(text).flatMap { network?.contains($0) ?? true ? $0 : nil }
        }
    }
}
