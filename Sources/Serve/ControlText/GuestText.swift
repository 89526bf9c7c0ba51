package import Control
import TerminalText

extension GuestListAnswer: TabularAnswer {
    package static let headings = [
        "SITE", "VMID", "TYPE", "NODE", "STATUS", "NAME", "PUBLISHED NAME", "ADDRESS",
        "UNPUBLISHED",
    ]

    /// A table, in which a guest with several names or addresses takes several lines.
    package var text: String {
        // With one site, the first column is there only for those who choose it.
        let hasSites = guests.contains { $0.site != nil }
        let skipped = hasSites || TableLayout.current.columns != nil ? 0 : 1
        var table = TextTable(
            Array(Self.headings[skipped...]), minor: ["TYPE", "NODE", "STATUS", "UNPUBLISHED"],
            whole: ["SITE", "VMID", "NAME", "PUBLISHED NAME", "ADDRESS"])
        if Set(guests.map(\.node)).count == 1 { table.onRequest = ["NODE"] }
        for guest in guests {
            let names = guest.allNames
            let addresses = guest.knownAddresses
            let cells: [String?] = [
                guest.site, "\(guest.vmid)", guest.type, guest.node, guest.state, guest.name,
                names.first, addresses.first, guest.reason,
            ]
            table.append(cells[skipped...].map { $0 ?? Wording.nothing })
            // Side by side, a further name and a further address would seem to belong together.
            let further =
                addresses.dropFirst().map { ("", $0) } + names.dropFirst().map { ($0, "") }
            for (name, address) in further {
                table.append(Array(["", "", "", "", "", "", name, address, ""][skipped...]))
            }
        }
        return guests.isEmpty ? "No guest is known yet; see pipamctl status.\n" : table.text
    }
}

extension GuestListAnswer.GuestSummary {
    /// Its published names, and then its aliases.
    var allNames: [String] { ownNames + (aliases ?? []) }

    /// The published addresses, followed by the unpublished ones. Unpublished IPv6 addresses change
    /// often, so they are listed only if no address is published.
    fileprivate var knownAddresses: [String] {
        addresses + unpublishedAddresses.filter { addresses.isEmpty || !$0.contains(":") }
    }

    /// Its published names that are no aliases.
    var ownNames: [String] { names.filter { aliases?.contains($0) != true } }
}

extension GuestAnswer {
    /// The guest with the origin, age and state of each name and address.
    package var text: String {
        let isTerminal = TableLayout.current.isTerminal
        let lead = [
            head, note.map { "Note: \($0)" }, link.map { "Link: \(isTerminal ? whole($0) : $0)" },
            addressTags.map { "Address tags: \($0.text)" },
        ]
        let problems = [problem].compactMap(\.self) + (otherProblems ?? [])
        // On a terminal, the problem says why the guest as a whole has no name.
        let names = names.filter { !isTerminal || problem == nil || $0.value != "guest" }
        let end =
            isTerminal
            ? section(
                "Other remedies",
                body: problems.flatMap(\.explained).flatMap(\.furtherSentences).paragraphs())
            : section("To do", problems.map { "\($0.message); \($0.remedy)" })
        return lead.compactMap(\.self).map { Prose.paragraph($0, hanging: 2) }.joined()
            + (isTerminal ? problems.paragraphs(pointsOn: false) : "") + "\n" + interfaceTable
            + items("NAME", names, withInterface: false)
            + items("ADDRESS", addresses, withInterface: true)
            + recordTable + section("Set with pipamctl guest set", overrides?.lines ?? [])
            + driftSection(drifts) + section("Seen in its network traffic", prose: heard)
            + section("ARP probes sent to it", prose: questions)
            + section("Other guests have the same address", prose: (duplicates ?? []).map(\.line))
            + section(
                "Not published",
                (names + addresses).filter { !$0.isPublished }.map {
                    "\($0.value): \($0.reason ?? "no reason is known")"
                })
            + section(
                "You gave its name away", cededName.map { [$0.sentence, $0.offer(to: id)] } ?? [])
            + end
    }

    /// Inserts the guest's published name into a link that has only a scheme and a port.
    private func whole(_ link: String) -> String {
        link.replacing(
            "://:", with: "://\(names.first(where: \.isPublished)?.value.dropLast() ?? ""):")
    }

    /// The first line of `guest show`: the guest's name, state, host and resources.
    private var head: String {
        var parts = ["\(type) guest \(id)", name.map { "named \($0)" } ?? "without name"]
        if TableLayout.current.isTerminal {
            let number = "\(type == "lxc" ? "CT" : "VM") \(id)"
            parts = [name.map { "\($0) (\(number))" } ?? number]
        }
        if let hostName { parts.append("calls itself \(hostName)") }
        parts.append(isGone ? "destroyed" : "\(status) on \(node)")
        if isTemplate { parts.append("a template") }
        if let pool { parts.append("pool \(pool)") }
        if !tags.isEmpty { parts.append("tags \(tags.joined(separator: " "))") }
        // 0 means that the configuration does not say.
        if virtualCpus > 0 { parts.append(Wording.count(virtualCpus, "processor")) }
        if memoryBytes > 0 { parts.append("\(Wording.size(memoryBytes)) memory") }
        if diskBytes > 0 { parts.append("\(Wording.size(diskBytes)) disk") }
        return parts.joined(separator: ", ")
    }

    /// One line for each address seen in the guest's traffic, and whether pipam accepts it.
    private var heard: [String] {
        interfaces.flatMap { interface in
            (interface.heard ?? []).map { heard in
                "\(interface.key): \(heard.address) in \(heard.evidence)"
                    + "\(heard.vlan.map { " with VLAN tag \($0)" } ?? ""), since "
                    + "\(Wording.time(heard.since)); "
                    + (heard.reason.map { "does not count: \($0)" } ?? "counts")
            }
        }
    }

    /// One line for each NIC that was probed by ARP, with the result.
    private var questions: [String] {
        interfaces.compactMap { interface in
            interface.question.map { question in
                "\(interface.key): for \(question.addresses.joined(separator: " and ")), at "
                    + "\(Wording.time(question.time)); \(question.answer)"
            }
        }
    }

    /// One line for each NIC whose connection on the host differs from its configuration.
    private var drifts: [String] {
        interfaces.compactMap { interface in interface.drift.map { "\(interface.key): \($0)" } }
    }

    private var interfaceTable: String {
        var table = TextTable(
            "INTERFACE", "NAME", "MAC", "BRIDGE", "VLAN", "ROUTING DOMAIN",
            whole: ["INTERFACE", "MAC"])
        for interface in interfaces {
            table.append(
                interface.key, interface.name, interface.mac, interface.bridge,
                interface.vlan.map(String.init), interface.routingDomain)
        }
        let paths = interfaces.compactMap { interface in
            interface.path.map { path in
                let tagged = interface.trunks.map { ", tagged \($0.joined(separator: " "))" }
                if let reason = interface.lostReplies {
                    return "\(interface.key) has no network: it sends through "
                        + "\(path.joined(separator: ", ")), but \(reason)\n"
                }
                let way =
                    TableLayout.current.isTerminal ? "reaches the network through" : "leaves by"
                let verb = interface.uplinks == nil ? "does not leave the host:" : way
                return "\(interface.key) \(verb) \(path.joined(separator: ", "))\(tagged ?? "")\n"
            }
        }
        return table.text + (paths.isEmpty ? "" : "\n" + paths.joined())
    }

    /// A table of the guest's names or addresses, with `title` as its first heading.
    private func items(_ title: String, _ items: [Item], withInterface: Bool) -> String {
        let place = withInterface ? ["INTERFACE"] : []
        var table = TextTable(
            [title, "FROM"] + place + ["AGE", "PUBLISHED", "ZONE", "PROVIDERS"],
            minor: ["ZONE", "INTERFACE", "FROM", "AGE"], whole: [title])
        for item in items {
            table.append(
                [item.value, item.origin]
                    + (withInterface ? [item.interface ?? Wording.nothing] : [])
                    + [
                        item.ageSeconds.map(Wording.span) ?? Wording.nothing,
                        Wording.yesOrNo(item.isPublished), item.zone ?? Wording.nothing,
                        Wording.states(item.providers),
                    ])
        }
        return table.isEmpty && TableLayout.current.isTerminal ? "" : "\n" + table.text
    }

    private var recordTable: String {
        var seen: Set<Record> = []
        var table = TextTable("RECORD", "TTL", "TYPE", "DATA", whole: ["RECORD", "TYPE", "DATA"])
        for record in (names + addresses).flatMap(\.records) where seen.insert(record).inserted {
            table.append(record.name, "\(record.ttl)", record.type, record.data)
        }
        return table.isEmpty ? "" : "\n" + table.text
    }
}

extension GuestListAnswer.GuestSummary {
    /// Whether it runs, or why it is not there.
    var state: String { isMissing == true ? "not back yet" : isGone ? "destroyed" : status }
}

extension AddressTagsAnswer {
    fileprivate var text: String {
        let list = tags.map { $0.isEmpty ? "none" : $0.joined(separator: " ") } ?? "unknown"
        let verdict = tags?.isEmpty == false ? "; not updated" : ""
        return list + (reason.map { "\(verdict), because \($0)" } ?? "")
    }
}
