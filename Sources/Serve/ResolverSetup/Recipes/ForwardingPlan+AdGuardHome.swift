extension ForwardingPlan {
    /// The forwarding configuration for AdGuard Home. AdGuard Home has a separate list of servers
    /// for private addresses, at least one of which must serve all zones.
    var adGuardHome: Recipe {
        let servers = endpoints.map(\.description).joined(separator: " ")
        let line = { (zone: Zone) in "[/\(zone.name)/]\(servers)" }
        let usable = zonesWithoutSlash
        let reverse = usable.filter { BuiltInZones.isLocallyServed($0.name) }
        let others = usable.filter { !BuiltInZones.isLocallyServed($0.name) }
        let lines =
            Self.remarked(
                """
                # Settings > DNS settings > Upstream DNS servers: add these lines in place of any
                # earlier ones for these zones, and Apply.
                """,
                others.map(line))
            + Self.remarked(
                """

                # Private reverse DNS servers, on the same page: add these lines, tick
                # "Use private reverse DNS resolvers", and Apply. One line there has to
                # be without [/ /]: leave yours, or add your router's address. That
                # server gets the reverse lookups of all other private addresses.
                """, reverse.map(line))
        let exceptions = forwardZones.flatMap { ["*.\($0.name)", $0.name] }.map {
            "\n  - {domain: '\($0)', answer: '\($0)', enabled: true}"
        }
        let notes = [
            "A DNS rewrite with a wildcard for a parent domain hides these names. If you have one, "
                + "stop AdGuard Home, add these exceptions to filtering.rewrites in "
                + "AdGuardHome.yaml (its web page may reject them), and start it:"
                + exceptions.joined(),
            "If AdGuard Home is your DHCP server, it forwards nothing in or below its own domain "
                + "(dhcp.local_domain_name, usually lan). If \(mainDomain) is there, move the "
                + "guests:\n  pipamctl setup --domain \(OtherDomain.apart(from: mainDomain))",
        ]
        return Recipe(
            lines: lines, removal: "delete these lines there, and Apply.",
            notes: forwardZones.isEmpty ? [] : notes)
    }
}
