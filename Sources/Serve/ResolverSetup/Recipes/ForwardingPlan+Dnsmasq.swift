extension ForwardingPlan {
    var dnsmasq: String {
        """
        # Write this to /etc/dnsmasq.d/pipam.conf, then:
        #   dnsmasq --test && systemctl restart dnsmasq
        # If your router cannot forward, dnsmasq can run on a host, at an address that pipam does
        # not listen on. Add these lines, and let the router's DHCP hand that address out:
        #   listen-address=THAT-ADDRESS
        #   bind-dynamic
        #   no-resolv
        #   server=THE-ROUTER

        """ + Self.lines(dnsmasqLines(withRemarks: true))
    }

    /// Pi-hole's resolver is dnsmasq. Its own setting `dns.revServers` accepts only networks, with
    /// one server for each.
    var piHole: String {
        let lines = dnsmasqLines(withRemarks: false)
        return piHoleExceptions + """
            # Run this as root on the Pi-hole; it restarts its resolver. It replaces what
            # misc.dnsmasq_lines has: if the first command shows any lines, add them to the second.
            # With Docker, FTLCONF_misc_dnsmasq_lines takes the lines, separated by semicolons.
            # A zone must not be Pi-hole's own domain (dns.domain.name), which it forwards nowhere.
            # Nor may conditional forwarding send it to the router: names would fail at random.
            # Keep CNAMEs to these names in pipam, since Pi-hole does not follow its own there.
            pihole-FTL --config misc.dnsmasq_lines
            pihole-FTL --config misc.dnsmasq_lines '[
            \(lines.map { "  \"\($0)\"" }.joined(separator: ",\n"))
            ]'

            """
    }

    /// Pi-hole 6.2 and later forward `home.arpa` and `internal` nowhere, whatever other lines say,
    /// unless an entry of `dns.revServers` has that domain. The entry needs a network too, and an
    /// agent's own address takes no other reverse name away.
    private var piHoleExceptions: String {
        let zones = forwardZones.map(\.name).filter { ["home.arpa", "internal"].contains($0) }
        guard let agent = endpoints.first else { return "" }
        return zones.map { zone in
            let network = "\(agent.address)/\(agent.isIPv6 ? 128 : 32)"
            let entry = "true,\(network),\(agent.text(separator: "#")),\(zone)"
            return #"""
                # Pi-hole keeps \#(zone) to itself unless dns.revServers names it. As root on the
                # Pi-hole, this adds an entry, and leaves the others.
                kept=$(pihole-FTL --config dns.revServers | sed 's/^\[ *//; s/ *]$//; s/, /\n/g' |
                    grep , | grep -vxF '\#(entry)' | sed 's/.*/"&",/')
                pihole-FTL --config dns.revServers "[$kept"'"\#(entry)"]'


                """#
        }.joined()
    }

    /// OpenWrt makes the lines of its dnsmasq from these options.
    var openWrt: String {
        let usable = zones.filter { !$0.name.contains("/") }
        let servers = usable.flatMap { zone in
            endpoints.map { "server='/\(zone.name)/\($0.text(separator: "#"))'" }
        }
        let options = servers + usable.filter { !$0.isReverse }.map { "rebind_domain='\($0.name)'" }
        return Self.lines(
            [
                "# Run this in a shell on the router. A zone must not be the router's own domain",
                "# (Network > DHCP and DNS > Resolve these locally), which it forwards nowhere.",
            ]
                + options.flatMap { option in
                    ["-q del_list", "add_list"].map { "uci \($0) dhcp.@dnsmasq[0].\(option)" }
                }
                + (endpoints.count > 1 ? ["uci set dhcp.@dnsmasq[0].allservers=1"] : [])
                + ["uci commit dhcp", "/etc/init.d/dnsmasq restart"])
    }

    private func dnsmasqLines(withRemarks: Bool) -> [String] {
        // In this configuration a slash ends a name.
        let usable = zones.filter { !$0.name.contains("/") }
        let leftOut = zones.filter { $0.name.contains("/") }
        var lines: [String] = []
        if withRemarks, !leftOut.isEmpty {
            lines.append("# dnsmasq cannot name \(leftOut.map(\.name).joined(separator: ", ")).")
        }
        for zone in usable {
            lines += endpoints.map { "server=/\(zone.name)/\($0.text(separator: "#"))" }
        }
        if withRemarks {
            lines.append(
                "# Private addresses are right in these zones (rebinding protection).")
        }
        lines += usable.filter { !$0.isReverse }.map { "rebind-domain-ok=/\($0.name)/" }
        guard endpoints.count > 1 else { return lines }
        if withRemarks {
            lines += [
                "# Ask all servers at once. Otherwise names are missing for more than a minute",
                "# if the host dies that was asked last.",
            ]
        }
        return lines + ["all-servers"]
    }
}
