import Inventory
import ZoneFiles

/// The static leases and names in OpenWrt's /etc/config/dhcp, also as `uci show dhcp` prints it.
struct OpenWrtSettings {
    private struct Section {
        let line: Int
        let type: String
        var options: [String: [String]] = [:]

        var note: String {
            CellText.note(
                of: ["tag", "comment", "description"].map { self[$0].joined(separator: " ") })
        }

        /// The items of a list, or the words of an option.
        subscript(name: String) -> [String] {
            (options[name] ?? []).flatMap {
                $0.split(whereSeparator: \.isWhitespace).map(String.init)
            }
        }
    }

    private(set) var records: [ListedRecord] = []
    /// The leases without a name, which only `address import` reads.
    private(set) var namelessLeases: [ListedRecord] = []
    /// The hosts that are left out.
    private(set) var warnings: [ZoneText.Remark] = []
    /// The other lines that name nothing, which only `address import` lists.
    private(set) var omissions: [ZoneText.Remark] = []
    private(set) var pools: [DHCPPool] = []

    private static let hostTypes = ["host", "domain", "hostrecord"]

    /// Parses the lines of OpenWrt's settings; `nil` for the file of another program.
    init?(_ lines: [String]) {
        let sections = Self.sections(in: lines)
        guard sections.contains(where: { (Self.hostTypes + ["dnsmasq"]).contains($0.type) }) else {
            return nil
        }
        for section in sections where Self.hostTypes.contains(section.type) { addHost(section) }
        pools = sections.filter { $0.type == "dhcp" }.compactMap(Self.pool)
        let servers = sections.filter { $0.type == "dnsmasq" }
        for server in servers {
            let lines = server["address"].map { NamingLine("address=\($0)", number: server.line) }
            records += lines.flatMap(\.records)
            omissions += lines.compactMap(\.omission)
        }
        // A host's short name also answers in the router's domain.
        let names = Set(records.map(\.name))
        let domain = ".\(servers.first?["domain"].first ?? "lan")"
        for section in sections where section.type == "cname" {
            guard let target = section["target"].first else {
                leaveOut(section["cname"], of: section, since: "it has no target")
                continue
            }
            let short = target.hasSuffix(domain) ? String(target.dropLast(domain.count)) : target
            records += section["cname"].map {
                ListedRecord(
                    line: section.line, name: $0, type: "CNAME",
                    data: names.contains(short) ? short : target, spareNote: section.note)
            }
        }
    }

    /// The pool of an interface; `nil` if it has none. The defaults are OpenWrt's.
    private static func pool(_ section: Section) -> DHCPPool? {
        let flag = { (name: String) in section[name].first.flatMap { Bool(listed: $0) } }
        guard flag("ignore") != true, flag("dynamicdhcp") != false,
            section["dhcpv4"] != ["disabled"], let interface = section["interface"].first,
            let count = UInt32(section["limit"].first ?? "150"), count > 0
        else { return nil }
        let text = section["start"].first ?? "100"
        guard let start = UInt32(text) ?? IPv4Address(text)?.bits, count <= .max - start else {
            return nil
        }
        let last = start + count - 1
        guard UInt32(text) == nil, !text.hasPrefix("0.") else {
            return DHCPPool(
                line: section.line, extent: .offsets(start...last, interface: interface))
        }
        return DHCPPool(ends: [text, "\(IPv4Address(bits: last))"], line: section.line)
    }

    private mutating func addHost(_ section: Section) {
        let names = section["name"]
        let addresses = section["ip"]
        let macs = section["mac"]
        let isDisabled = section["enable"].first.flatMap { Bool(listed: $0) } == false
        let isUsable =
            !addresses.isEmpty
            && addresses.allSatisfy { IPAddress($0).map(NamingLine.isLocal) == false }
        guard isUsable, !isDisabled else {
            let reason = isDisabled ? "it is disabled" : "it has no usable IP address"
            return leaveOut(names + addresses + macs, of: section, since: reason)
        }
        for address in addresses {
            var record = ListedRecord(
                line: section.line, name: "", data: address, mac: macs.first ?? "",
                note: CellText.oneLine(macs.dropFirst().joined(separator: "; ")),
                spareNote: section.note)
            if names.isEmpty { namelessLeases.append(record) }
            for name in names {
                record.name = name
                records.append(record)
                record.mac = ""
            }
        }
    }

    private mutating func leaveOut(_ words: [String], of section: Section, since reason: String) {
        let text =
            "\(ListReport.quoted(words.joined(separator: " "))) is left out, since \(reason)"
            + ListReport.ending(with: [section.note])
        warnings.append(ZoneText.Remark(line: section.line, reason: text))
    }

    private static func sections(in lines: [String]) -> [Section] {
        var sections: [Section] = []
        for (number, line) in zip(1..., lines) {
            let words = statement(line.withoutBlanksAround)
            guard words.count > 1 else { continue }
            if words[0] == "config" {
                sections.append(Section(line: number, type: words[1]))
            } else if ["option", "list"].contains(words[0]), !sections.isEmpty {
                sections[sections.count - 1].options[words[1], default: []] += words.dropFirst(2)
            }
        }
        return sections
    }

    /// The words of a line. `dhcp.@host[0].name='nas'` is the same as `option name 'nas'`.
    private static func statement(_ line: String) -> [String] {
        guard line.hasPrefix("dhcp."), let mark = line.firstIndex(of: "=") else {
            return words(line[...])
        }
        let path = line[..<mark].split(separator: ".")
        return (path.count > 2 ? ["option", String(path[2])] : ["config"])
            + words(line[mark...].dropFirst())
    }

    /// Splits a line at blanks outside quotes, up to a comment.
    private static func words(_ line: Substring) -> [String] {
        var words = [""]
        var quote: Character?
        for letter in line {
            if letter == quote {
                quote = nil
            } else if quote == nil, "'\"".contains(letter) {
                quote = letter
            } else if quote == nil, letter == "#" {
                break
            } else if quote == nil, letter.isWhitespace {
                words.append("")
            } else {
                words[words.count - 1].append(letter)
            }
        }
        return words.filter { !$0.isEmpty }
    }
}
