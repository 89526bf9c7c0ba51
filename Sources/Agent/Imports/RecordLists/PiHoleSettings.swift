import Documents
import Inventory
import ZoneFiles

/// The local DNS records in Pi-hole's pihole.toml.
struct PiHoleSettings {
    /// The entries of `dns.hosts` and `dns.cnameRecords`.
    let lines: [NamingLine]
    /// The records of static leases and of dnsmasq's own lines, which only `address import` reads.
    let furtherRecords: [ListedRecord]
    /// For `zone import`, a warning for each host in the settings that only `address import` reads.
    let warnings: [ZoneText.Remark]
    /// For `address import`, a warning for each host that lacks a name or a usable address.
    let omissions: [ZoneText.Remark]
    /// The pools of its DHCP server.
    let pools: [DHCPPool]

    /// Parses the lines of pihole.toml; `nil` for any other file.
    init?(_ file: [String]) {
        guard file.contains(where: { $0.contains("cnameRecords") }),
            let dns = Self.section("dns", of: file),
            case .list(let aliases)? = dns["cnameRecords"]?.value,
            case .list(let hosts)? = dns["hosts"]?.value
        else { return nil }
        lines =
            hosts.map { NamingLine($0.text ?? "", number: $0.line) }
            + aliases.map { NamingLine("cname=\($0.text ?? "")", number: $0.line) }
        let dhcp = Self.section("dhcp", of: file)
        let further = Self.section("misc", of: file)?["dnsmasq_lines"]
        pools = Self.pools(dhcp: dhcp, lines: further)
        let others = [
            ("dns.hostRecord", "host-record=", dns["hostRecord"]),
            ("dhcp.hosts", "dhcp-host=", dhcp?["hosts"]),
            ("misc.dnsmasq_lines", "", further),
        ]
        furtherRecords = others.flatMap { _, option, node in
            Self.items(of: node).flatMap {
                NamingLine(option + ($0.text ?? ""), number: $0.line).records
            }
        }
        omissions = ([("dns.hosts", "", dns["hosts"])] + others).flatMap { key, option, node in
            Self.items(of: node).compactMap { item in
                let line = NamingLine(option + (item.text ?? ""), number: item.line)
                guard let text = item.text, line.records.isEmpty, !line.isAboutServer,
                    !key.hasPrefix("misc") || AddressCell.firstAddress(in: text) != nil
                        || line.omission != nil
                else { return nil }
                return ZoneText.Remark(
                    line: item.line,
                    reason:
                        "\(ListReport.quoted(text)) in \(key) is left out, "
                        + "since it lacks a name or a usable address"
                )
            }
        }
        warnings = others.flatMap { key, option, node in
            Self.items(of: node).compactMap { item in
                let line = option + (item.text ?? "")
                let name = NamingLine(line, number: item.line).records.first?.name
                guard let name = name ?? (line.hasPrefix("dhcp-host=") ? item.text : nil) else {
                    return nil
                }
                return ZoneText.Remark(
                    line: item.line,
                    reason: "\(name) in \(key) is left out; try pipamctl address import")
            }
        }
    }

    private static func pools(dhcp: DocumentNode?, lines: DocumentNode?) -> [DHCPPool] {
        let further = items(of: lines).compactMap {
            NamingLine($0.text ?? "", number: $0.line).pool
        }
        guard let start = dhcp?["start"],
            let own = DHCPPool(
                ends: [start, dhcp?["end"]].map { $0?.text ?? "" }, line: start.line)
        else { return further }
        return [own.served(dhcp?["active"]?.value != .boolean(false))] + further
    }

    /// Parses one section alone: others have fractions, which pipam's TOML reader refuses.
    private static func section(_ name: String, of file: [String]) -> DocumentNode? {
        var isWanted = false
        let text = file.map { line in
            let start = line.withoutBlanksAround
            if start.hasPrefix("["), start.dropFirst().first?.isLetter == true {
                isWanted = start.hasPrefix("[\(name)]")
            }
            return isWanted ? line : ""
        }.joined(separator: "\n")
        return (try? DocumentFormat.toml.read(Array(text.utf8)))?[name]
    }

    private static func items(of node: DocumentNode?) -> [DocumentNode] {
        if case .list(let items)? = node?.value { return items }
        return [node].compactMap(\.self).filter { $0.text?.isEmpty == false }
    }
}
