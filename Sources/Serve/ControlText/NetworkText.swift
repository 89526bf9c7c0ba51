package import Control
import Inventory
import TerminalText

extension NetworkListAnswer: TabularAnswer {
    package static let headings = [
        "PREFIX", "NAME", "VLAN", "BRIDGES", "DOMAIN", "USED", "TO GIVE OUT",
    ]

    package var text: String {
        networks.isEmpty
            ? "No network is known yet; see pipamctl status.\n" : NetworkSummary.table(networks)
    }
}

extension NetworkSummary {
    /// The prefix, followed by "@" and the routing domain unless that is the global one.
    fileprivate var place: String {
        routingDomain == "global" ? prefix : "\(prefix)@\(routingDomain)"
    }

    static func table(_ networks: [NetworkSummary]) -> String {
        var table = TextTable(
            NetworkListAnswer.headings, minor: ["DOMAIN", "BRIDGES", "VLAN"],
            whole: ["PREFIX", "NAME"])
        for network in networks {
            table.append(
                network.place, network.name, network.vlan.map(String.init),
                Wording.list(network.bridges),
                network.noNames ?? false ? "no names" : network.guestDomain, "\(network.used)",
                amount(network.available))
        }
        let conflicts = networks.filter { $0.conflicts > 0 }.map { network in
            "\(Wording.count(network.conflicts, "conflict")): "
                + "pipamctl network show \(network.prefix)\n"
        }
        return table.text + conflicts.joined()
    }

    /// Two summary lines: the network's main properties, and its used and available addresses.
    fileprivate var head: String {
        var parts = [name.map { "\($0), \(place)" } ?? place]
        if !bridges.isEmpty { parts.append("on \(Wording.list(bridges))") }
        if let sdnZone { parts.append("SDN zone \(sdnZone)") }
        if let vlan { parts.append("VLAN \(vlan)") }
        if let gateway { parts.append("gateway \(gateway)") }
        if noNames ?? false {
            parts.append("no names")
        } else if let guestDomain {
            parts.append("domain \(guestDomain)")
        }
        if let searchDomain, searchDomain != guestDomain {
            parts.append("search domain \(searchDomain)")
        }
        let given = ranges.map { "\($0.first)-\($0.last)" }
        return parts.joined(separator: ", ").printable + "\n"
            + "\(used) in use, \(amount(available)) to give out"
            + (given.isEmpty ? "" : " from \(Wording.list(given))") + "\n"
    }

    /// A line for each value that `head` leaves out.
    fileprivate var details: String {
        let list = { (ranges: [AddressBounds]) in
            ranges.map { $0.first == $0.last ? $0.first : "\($0.first)-\($0.last)" }.joined(
                separator: ", ")
        }
        let values: KeyValuePairs<String, String?> = [
            "Description": description, "DHCP": dhcp.map(list), "Reserved": reserved.map(list),
            "Name servers": nameServers.isEmpty ? nil : nameServers.joined(separator: ", "),
            "Probes": probe == false ? "off" : nil, "Foreman group": group,
        ]
        return values.compactMap { label, value in value.map { "\(label): \($0.printable)\n" } }
            .joined()
    }
}

extension NetworkAnswer: TabularAnswer {
    package static let headings = AddressRow.headings + HintColumns.headings

    package var text: String {
        let gaps = (unheard ?? []).map { "pipam cannot hear devices \($0.printable)\n" }
        let sources = (origins ?? []).filter { $0.kind != .command }.map { origin in
            let fields = origin.fields.map { $0.split(separator: "_").joined(separator: " ") }
            let isFound = origin.kind == .seen && TableLayout.current.isTerminal
            return Prose.paragraph(
                (isFound ? "Found automatically" : "From \(origin.place)")
                    + ": \(Wording.list(fields))")
        }
        return network.head + network.details + (sources + gaps).joined()
            + section("Conflicts", prose: conflicts.map(\.sentence)) + "\n"
            + (TableLayout.current.isBrief
                ? AddressLines(rows).text : AddressRow.table(rows, now: time))
            + (next.map { "There are more rows; --from \($0) shows them.\n" } ?? "") + scanHint
    }

    private var scanHint: String {
        guard TableLayout.current.isTerminal, !network.prefix.contains(":"),
            network.routingDomain == "global"
        else { return "" }
        return "To find silent devices: pipamctl network scan \(network.name ?? network.prefix)\n"
    }
}

extension NetworkSummary {
    /// The warning for a claim that defaulted to this network although all guests are in other
    /// networks; otherwise `nil`.
    package func warningAsDefault(among all: [NetworkSummary]) -> String? {
        let isIPv6 = prefix.contains(":")
        let inhabited = all.filter { $0.usedByGuests != nil && $0.prefix.contains(":") == isIPv6 }
        // Of nested networks with the same guests, the inner one comes later.
        let usual = inhabited.reversed().max { ($0.usedByGuests ?? 0) < ($1.usedByGuests ?? 0) }
        guard usedByGuests == nil, let usual else { return nil }
        let scope =
            usual.routingDomain == "global" ? "" : " --routing-domain \(usual.routingDomain)"
        return "no guest is in \(prefix), which is the default as the only declared network; most "
            + "are in \(usual.prefix), and to claim there, begin with pipamctl address claim "
            + (usual.name ?? usual.prefix + scope)
    }
}

extension NetworkChangeAnswer {
    package var text: String { changeText + section("Warnings", edit?.warnings ?? []) }

    private var changeText: String {
        guard edit?.outcome == .shown, let held else { return text(after: summary) }
        let lost = held.first.map { "  \($0.name.printable)\n" }.joined()
        return text(after: "")
            + "It would wait for approval, since it removes \(Wording.count(held.names, "name")):\n"
            + lost
    }

    private var summary: String {
        let subject = ("Network \(name)" + (name == prefix ? "" : " (\(prefix))")).printable
        if let held { return "\(subject) is not changed yet.\n\n" + held.text }
        let first = outcome == .unchanged ? "is unchanged" : "was \(outcome.rawValue)"
        guard let network else { return "\(subject) \(first).\n" }
        let names =
            if network.noNames ?? false {
                "Its guests are left out on purpose."
            } else if namedGuests == 0, let domain = network.guestDomain {
                "Guests there will get names in \(domain)."
            } else if namedGuests > 0 {
                "\(Wording.count(namedGuests, "guest")) there "
                    + (namedGuests == 1 ? "has a name." : "have a name.")
            } else {
                "Its guests get no names; pipamctl network set \(name) --domain DOMAIN names them."
            }
        return "\(subject) \(first).\n" + network.head + names.printable + "\n"
    }
}

extension AddressRow {
    fileprivate static let headings = ["ADDRESS", "KIND", "HOLDER", "SINCE", "KNOWN FROM"]
    /// The wording for an address without a known user. It avoids "free", since pipam may not see
    /// devices such as printers.
    private static let unused = "not known to be in use"

    /// The address or range, followed by "@" and the routing domain unless that is the global one.
    var place: String {
        (last == nil || last == address ? address : "\(address)-\(last ?? "")")
            + (routingDomain == "global" ? "" : "@\(routingDomain)")
    }

    /// What to say of a range in which pipam knows no single user.
    var gapText: String {
        let size =
            count == 1 ? "1 address" : "\(amount(count))\(count > 1 << 32 ? " of" : "") addresses"
        guard let holder, holder.kind == .ipam else { return "\(size), \(Self.unused)" }
        return "\(size), held as \(holder.evidence)"
            + (holder.name.isEmpty ? "" : ": \(holder.name)")
    }

    /// The address and its users, without a full stop.
    var sentence: String {
        let rest = others.map(\.words).joined(separator: ", ")
        guard let holder else {
            return others.isEmpty ? "\(place) is \(Self.unused)" : "\(place) is disputed by \(rest)"
        }
        let since = holder.since.map { " since \(Wording.time($0))" } ?? ""
        return "\(place) is held by \(holder.words)\(since)"
            + (others.isEmpty ? "" : "; also \(rest)")
    }

    /// A table with one line for each user of an address, and one for each unused range. DHCP and
    /// reserved ranges are not repeated beside an address's holder.
    static func table(_ rows: [AddressRow], now: UInt64) -> String {
        var table = TextTable(
            headings + HintColumns.added, minor: ["KNOWN FROM", "SINCE"],
            whole: ["ADDRESS", "HOLDER"])
        for row in rows {
            let uses = [row.holder].compactMap(\.self) + row.others.filter { !$0.isRange }
            if row.last != nil || uses.isEmpty {
                let none = Wording.nothing
                let kind = row.holder.map { Wording.words($0.kind) } ?? none
                table.append(
                    [row.place, kind, row.gapText, none, none]
                        + HintColumns.cells(of: nil))
                continue
            }
            for (line, use) in uses.enumerated() {
                let isRepeated = uses[(line + 1)...].contains {
                    $0.kind == .device && $0.mac == use.mac
                }
                let cells: [String] = [
                    line == 0 ? row.place : row.isConflict ? "  conflict" : "  also",
                    Wording.words(use.kind),
                    use.label + HintColumns.remark(on: isRepeated ? nil : use),
                    use.since == nil ? Wording.nothing : Wording.past(use.since, now: now),
                    use.evidence,
                ]
                table.append(cells + HintColumns.cells(of: use))
            }
        }
        return table.text
    }
}

extension AddressHolder {
    /// Whether this stands for a DHCP or reserved range, rather than for a user of the address.
    var isRange: Bool { kind == .dhcp || kind == .reserved }

    /// Such as "101 web (stopped)".
    var label: String {
        // The name of a further address at a guest's NIC is "behind NAME".
        if kind == .device, let vmid, TableLayout.current.isTerminal {
            return "\(name) (guest \(VMID(vmid, key: site)))"
        }
        if kind == .ipam, TableLayout.current.isBrief {
            return name.isEmpty ? evidence : "\(name) (\(provider ?? evidence))"
        }
        let state = status.flatMap { $0 == "running" ? nil : " (\($0))" } ?? ""
        let parts = [
            vmid.map { "\(VMID($0, key: site))" }, name.isEmpty ? nil : name + state,
            aliases.map { "(also \($0.joined(separator: ", ")))" }, note.map { "\"\($0)\"" },
            link.map { "link \($0)" },
        ]
        return name.isEmpty && (note ?? link) == nil
            ? Wording.nothing : parts.compactMap(\.self).joined(separator: " ")
    }

    /// The holder as part of a sentence, such as "guest 101 web" or "an entry".
    fileprivate var words: String {
        let kind =
            isRange ? "the \(kind == .dhcp ? "DHCP" : "reserved") range" : Wording.words(kind)
        let article = kind == "entry" ? "an" : "a"
        let origin = key == nil ? "" : " (\(evidence))"
        return name.isEmpty && note == nil ? "\(article) \(kind)" : "\(kind) \(label)\(origin)"
    }
}

/// Formats a count of addresses. Above 2^32 it is "billions": IPv6 counts are too long to read.
private func amount(_ count: UInt64) -> String { count > 1 << 32 ? "billions" : "\(count)" }
