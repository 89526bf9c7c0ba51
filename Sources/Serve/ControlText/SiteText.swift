package import Control
import TerminalText

extension SiteListAnswer: TabularAnswer {
    package static var headings: [String] { ["SITE", "STATE", "GUESTS", "LOGINS", "HOSTS"] }

    package var text: String {
        guard !sites.isEmpty else {
            return
                """
                This Proxmox installation is the only one. To add another: pipamctl site invite \
                NAME\n
                """
        }
        var table = TextTable(Self.headings, minor: ["LOGINS"], whole: ["SITE"])
        for site in sites {
            let silence = site.silentSince.map { "silent since \(Wording.past($0, now: time))" }
            table.append(
                site.name, silence ?? (site.isHome ? "home" : "up"), "\(site.guests)",
                site.logins == .nothing ? "only root" : site.logins.rawValue,
                Wording.list(site.hosts))
        }
        return table.text
    }
}

extension SiteInviteAnswer {
    /// The text for the operator. The token is alone on the first line, which is all that `pipamctl
    /// site join -` reads.
    package var text: String {
        let lines = [
            token, "",
            "With this token, one Proxmox installation can join \(home) as the site \(site), until "
                + "\(Wording.time(expiresAt)).",
            "Root there can then change everything, and read all keys.",
            """
            Its hosts must reach \(addresses.joined(separator: ", ")) over TCP, and be reached on \
            that port.
            """,
            "As root on one of them, run this and paste the token:", "  pipamctl site join -",
        ]
        return lines.map { $0.printable + "\n" }.joined()
    }
}

extension SiteJoinAnswer {
    /// What the owner agrees to, a line each.
    package var previewLines: [String] {
        let place =
            formerDomains.isEmpty ? "" : ", in place of \(Wording.all(formerDomains.map(\.name)))"
        var lines = [
            "\(site) has \(Wording.count(guests, "guest")). "
                + (domains.isEmpty
                    ? "None is in a network that has a domain yet."
                    : "\(Wording.getNames(guests)) in \(Wording.all(domains))\(place).")
        ]
        lines += formerDomains.map { domain in
            domain.endsAt.map { "Their names in \(domain.name) work until \(Wording.day($0))." }
                ?? "Their names in \(domain.name) go on working, since that zone has other records."
        }
        lines += renames.map { "\($0.from) is taken, so \($0.subject) becomes \($0.to)." }
        if renameCount > renames.count {
            lines.append("So do \(renameCount - renames.count) more.")
        }
        if !lostNames.isEmpty { lines.append("These names end: \(Wording.first(lostNames)).") }
        if !hiddenGuests.isEmpty {
            lines.append(
                """
                These guests had no name, and are hidden so that they get none: \
                \(Wording.first(hiddenGuests)). pipamctl guest unhide publishes one.
                """)
        }
        if !brings.isEmpty { lines.append("\(site) brings along \(Wording.all(brings)).") }
        lines += leftBehind
        let plain = networks.filter { !$0.isSeparate && $0.doubt == nil }.map(\.prefix)
        if !plain.isEmpty { lines.append("Both sites are in \(Wording.all(plain)).") }
        return lines + networks.compactMap(line) + warnings + [
            "Root at either site can then change everything, and read all keys.",
            """
            The Proxmox users of \(home) have their rights over \(site) too. Those of \(site) have \
            none, except root.
            """,
            """
            While \(home) cannot be reached, \(site) answers DNS, but its new guests get no names.
            """,
            "The agents of \(site) restart, which interrupts their DNS for some seconds.",
        ]
    }

    /// What keeps the site from joining, each with its remedy.
    package var collisionLines: [String] {
        let rest = collisionCount - collisions.count
        return [
            "", "\(site) cannot join before you end \(Wording.count(collisionCount, "collision")):",
        ]
            + collisions.flatMap { ["  \($0.summary)", "    \($0.remedy)"] }
            + (rest > 0 ? ["  and \(rest) more"] : [])
    }

    private func line(_ network: CommonPrefix) -> String? {
        guard !network.isSeparate else {
            return
                """
                \(network.prefix) is another network at \(site), and gets the routing domain \
                \(site).
                """
        }
        return network.doubt.map {
            """
            Both sites are in \(network.prefix). But \($0): if these are two networks, add \
            --separate \(network.prefix)
            """
        }
    }
}

extension SiteLeaveAnswer {
    /// What the owner agrees to, a line each.
    package var previewLines: [String] {
        let shared = """
            \(home) goes on giving out addresses of \(Wording.all(sharedNetworks)), so \(site) \
            gives out none there until it has a range.
            """
        return [
            "\(site) becomes a pipam of its own. Its names move to \(Wording.all(domains)), "
                + "and the present ones end.",
            "It keeps \(Wording.count(guests, "guest"))\(Wording.edited(editedGuests)), "
                + "\(Wording.count(claims, "claim")), and a copy of its networks"
                + (entries == 0 ? "." : " with \(Wording.count(entries, "entry", "entries"))."),
            "All other records, zones, keys and the history stay with \(home).",
        ] + (sharedNetworks.isEmpty ? [] : [shared])
            + ["The agents of \(site) restart, which interrupts their DNS for some seconds."]
    }

    /// What is left to do afterwards, a line each.
    package var adviceLines: [String] {
        let removal = [
            "If \(home) still lists this site, run there:", "  pipamctl site remove \(site)",
        ]
        let ranges =
            ["Give each side a range of its own, here and at \(home):"]
            + sharedNetworks.map { "  pipamctl network set \($0) --range FIRST-LAST" }
        return (isHomeTold ? [] : removal) + (sharedNetworks.isEmpty ? [] : ranges)
    }
}

extension SiteHomeAnswer {
    /// What the owner agrees to, a line each.
    package var previewLines: [String] {
        [
            "\(site) has the settings and secrets of \(formerHome), and becomes home.",
            "Its hosts get the votes, write to the providers, and are named in the NS records.",
            "The Proxmox users of \(site) then have the rights of their roles over all sites.",
            "While \(site) cannot be reached, the others answer DNS, but new guests get no names.",
        ]
            + services.map {
                "\($0.printable) is then for the guests of \(site), not of \(formerHome)."
            }
            + duties.map {
                "The settings of \(site) lack \($0.printable), which ends with the hosts of "
                    + "\(formerHome)."
            }
    }

    /// What the site lacks, and where to put it.
    package var missingLines: [String] {
        let lines = [
            "In \(path ?? "its settings") at \(site), put these in place of its mappings, "
                + "and keep its filters and trust:"
        ]
        return ["\(site) is not ready to be home:"] + missing.map { "  \($0)" }
            + (mappings.isEmpty ? [] : lines + mappings.map { "  \($0)" })
    }
}

extension SiteRemoveAnswer {
    /// What goes, a line each.
    package var previewLines: [String] {
        let more = nameCount > names.count ? ["  and \(nameCount - names.count) more"] : []
        return [
            "The site \(site) goes, with \(Wording.count(hosts.count, "host")), "
                + "\(Wording.count(guests, "guest"))\(Wording.edited(editedGuests)) and "
                + "\(Wording.count(claims, "claim")). That cannot be undone."
        ] + (names.isEmpty ? [] : ["These names end:"]) + names.map { "  \($0)" } + more
            + ["Its networks and their entries stay. Its addresses are given out last."]
            + ipamServers.map { "Its guests stay at \($0), without pipam's mark." }
    }

    /// The keys to replace, a line each.
    package var adviceLines: [String] {
        let commands =
            keys.map { "  pipamctl key set \($0) --new-secret" }
            + signedZones.map { "  pipamctl zone dnssec roll \($0)" }
        return commands.isEmpty
            ? [] : ["Root at \(site) could read these keys. To replace them:"] + commands
    }
}

extension Wording {
    fileprivate static func getNames(_ guests: Int) -> String {
        guests == 1 ? "It gets its name" : "They get their names"
    }

    fileprivate static func edited(_ guests: Int) -> String {
        guests == 0 ? "" : " (\(guests) with edits)"
    }

    /// "a, b and c"
    fileprivate static func all(_ texts: [String]) -> String {
        guard let last = texts.last, texts.count > 1 else { return texts.joined() }
        return texts.dropLast().joined(separator: ", ") + " and " + last
    }
}
