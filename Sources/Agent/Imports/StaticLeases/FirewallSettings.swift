import Control
import Inventory
import XMLReading

/// Reads the static leases, host overrides and DHCP pools in the config.xml of OPNsense or pfSense.
///
/// The file also holds passwords and keys. So only the fields that are named here leave this
/// reader, and no error quotes the file.
enum FirewallSettings {
    /// The hosts of one DHCP or DNS server.
    private typealias Server = (leases: [StaticLease], isOn: Bool)

    /// The XML elements with DHCP or DNS hosts. Each may also be the root, since pfSense can save a
    /// section as a file of its own.
    private static let sections: Set = [
        "dhcpd", "dhcpdv6", "Kea", "dnsmasq", "unbound", "unboundplus",
    ]
    private static let encryptedMark = "---- BEGIN config.xml ----"
    /// How much of a file is searched for its first tags.
    private static let headOctets = 16 << 10

    static func matches(_ octets: [UInt8]) -> Bool {
        let head = head(of: octets)
        guard head.hasPrefix("<") else { return head.hasPrefix(encryptedMark) }
        // Each piece is a tag with the text after it.
        let pieces = head.replacing(#/(?s)<!--.*?(?:-->|$)/#, with: "").drop(while: \.isWhitespace)
            .split(separator: "<", omittingEmptySubsequences: false)
        let known = pieces.dropFirst().firstIndex { piece in
            let name = String(piece.prefix { $0 != ">" && !$0.isWhitespace })
            return sections.contains(name) || ["opnsense", "pfsense"].contains(name)
        }
        guard let known else { return false }
        // Markdown may begin with a comment or with HTML, and mention such a tag in its text.
        let hasText = pieces[...known].contains { ($0.last { !$0.isWhitespace } ?? ">") != ">" }
        return !hasText || !TableEvidence.hasHeader(RecordList.lines(of: octets))
    }

    static func read(_ octets: [UInt8]) throws(ControlError) -> LeaseList {
        let sections = try trees(in: octets)
        let all = sections.flatMap(servers)
        let current = all.filter(\.isOn).flatMap(\.leases)
        // After a move to another server, the former one keeps its outdated list.
        var places: [String: Set<String>] = [:]
        for lease in current where lease.objection == nil && !lease.addresses.isEmpty {
            for key in lease.identities { places[key, default: []].formUnion(lease.addresses) }
        }
        let former = all.filter { !$0.isOn }.flatMap(\.leases).map { lease in
            var lease = lease
            if lease.counterparts.contains(where: {
                places[$0]?.isDisjoint(with: lease.addresses) == true
            }) {
                lease.objection = "its server is off, and another gives it a different address"
            }
            return lease
        }
        return LeaseList(leases: current + former, pools: sections.flatMap(pools))
    }

    private static func head(of octets: [UInt8]) -> Substring {
        RecordList.lines(of: Array(octets.prefix(headOctets))).joined(separator: "\n")
            .drop(while: \.isWhitespace)
    }

    private static func trees(in octets: [UInt8]) throws(ControlError) -> [XMLTree] {
        let remedy = "download the configuration from the firewall again, without encryption"
        guard !head(of: octets).hasPrefix(encryptedMark) else {
            throw .invalid("this config.xml is encrypted", remedy: remedy)
        }
        var lines = RecordList.lines(of: octets)
        // The text is UTF-8 by now, whatever its declaration says.
        if let first = lines.firstIndex(where: { $0.contains("<") }),
            lines[first].contains("<?xml"),
            let end = lines[first].firstRange(of: "?>")
        {
            lines[first].removeSubrange(..<end.upperBound)
        }
        do throws(XMLReader.Mistake) {
            let text = Array(lines.joined(separator: "\n").utf8)
            if let trees = try XMLTree.sections(named: sections, in: text, idAttribute: "uuid") {
                return trees
            }
        } catch {
            guard !error.isTooDeep else {
                throw .tooLarge(
                    "line \(error.line): this config.xml has elements nested more than "
                        + "\(XMLReader.depthLimit) deep", remedy: "export its static leases as CSV")
            }
            throw .invalid(
                "this config.xml is cut off or damaged in line \(error.line)", remedy: remedy)
        }
        throw .tooLarge(
            "this config.xml has more than \(XMLTree.elementLimit) settings for DHCP and DNS",
            remedy: "export its static leases as CSV")
    }

    private static func servers(in section: XMLTree) -> [Server] {
        switch section.name {
        case "dhcpd", "dhcpdv6":
            section.children.map { ($0["staticmap"].map(lease), $0.isOn) }
        case "Kea":
            section.children.map { ($0["reservations", "reservation"].map(lease), $0.isOn) }
        case "unboundplus": [(unboundHosts(in: section), section.isOn)]
        default:
            [(section["hosts"].filter { !$0.children.isEmpty }.map(hostOverride), section.isOn)]
        }
    }

    private static func pools(in section: XMLTree) -> [DHCPPool] {
        let servers = section.name == "dnsmasq" ? [section] : section.children
        return servers.flatMap { server in
            pools(of: server, in: section.name).map { $0.served(server.isOn) }
        }
    }

    private static func pools(of server: XMLTree, in section: String) -> [DHCPPool] {
        switch section {
        case "dhcpd", "dhcpdv6":
            (server["range"] + server["pool", "range"])
                .compactMap { DHCPPool(ends: $0.list("from", "to"), line: $0.line) }
        case "Kea":
            (server["subnets", "subnet4", "pools"] + server["subnets", "subnet6", "pools"])
                .flatMap { DHCPPool.all(in: $0.text, line: $0.line) }
        case "dnsmasq":
            server["dhcp_ranges"].filter { !$0.field("end_addr").isEmpty }
                .compactMap { DHCPPool(ends: $0.list("start_addr", "end_addr"), line: $0.line) }
        default: []
        }
    }

    /// A lease of ISC's server or of Kea. pfSense stores both alike.
    private static func lease(_ node: XMLTree) -> StaticLease {
        StaticLease(
            line: node.line, names: [node.field("hostname")],
            addresses: node.list("ipaddr", "ipaddrv6", "ip_address"),
            macs: node.list("mac", "hw_address"),
            note: node.note)
    }

    /// A host of Dnsmasq, or of Unbound in pfSense and in OPNsense before 22.1.
    private static func hostOverride(_ node: XMLTree) -> StaticLease {
        let all = [node] + node["aliases", "item"]
        return StaticLease(
            line: node.line,
            names: all.map { $0.name(in: "host") } + node.list("aliases", "cnames"),
            addresses: node.list("ip"),
            macs: node.list("hwaddr"), note: CellText.note(of: all.map(\.note)))
    }

    private static func unboundHosts(in section: XMLTree) -> [StaticLease] {
        let all = section["aliases", "alias"]
        let isOn = { (node: XMLTree) in node.field("enabled") != "0" }
        var aliases = Dictionary(grouping: all.filter(isOn)) { $0.field("host") }
        let hosts = section["hosts", "host"].map { node in
            let own = node.id.flatMap { aliases.removeValue(forKey: $0) } ?? []
            return StaticLease(
                line: node.line,
                names: ([node] + own).map { $0.name(in: "hostname", domain: node.field("domain")) },
                addresses: node.list("server"), note: CellText.note(of: ([node] + own).map(\.note)),
                objection: isOn(node) ? nil : "it is disabled")
        }
        return hosts
            + all.filter { !isOn($0) || aliases[$0.field("host")] != nil }.map { node in
                StaticLease(
                    line: node.line, names: [node.name(in: "hostname")], note: node.note,
                    objection: isOn(node) ? nil : "it is disabled")
            }
    }
}

extension StaticLease {
    /// The lease's MAC addresses and main name, and "nas.*" for a name such as "nas.lan".
    fileprivate var identities: [String] { keys + (hasDomain ? ["\(label).*"] : []) }

    /// The identities that another lease of the same device may have. Some servers store a name
    /// with its domain and others without, but names in two domains are two devices.
    fileprivate var counterparts: [String] { keys + [hasDomain ? label : "\(label).*"] }

    private var keys: [String] {
        (macs + names.prefix(1)).filter { !$0.isEmpty }.map { $0.lowercased() }
    }
    private var label: String { (names.first ?? "").prefix { $0 != "." }.lowercased() }
    private var hasDomain: Bool { names.first?.contains(".") ?? false }
}

extension XMLTree {
    fileprivate func field(_ name: String) -> String {
        self[name].first.map { CellText.oneLine($0.text) } ?? ""
    }

    /// The items of these fields, which commas separate.
    fileprivate func list(_ names: String...) -> [String] {
        names.flatMap { field($0).split(separator: ",") }.map { String($0).withoutBlanksAround }
    }

    /// The host name in a field, with the element's domain, or else the given one.
    fileprivate func name(in key: String, domain: String = "") -> String {
        let own = field("domain")
        return [field(key), own.isEmpty ? domain : own].filter { !$0.isEmpty }.joined(
            separator: ".")
    }

    /// Whether this section's service is enabled. Older sections show that by an empty `<enable/>`.
    fileprivate var isOn: Bool {
        (self["enable"] + self["general", "enabled"]).contains { $0.text != "0" }
    }

    fileprivate var note: String {
        CellText.note(of: [
            HTMLEntities.decoded(field("descr")), field("description"), field("comments"),
        ])
    }
}
