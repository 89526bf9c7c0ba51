extension ForwardingPlan {
    var dnsmasq: Recipe {
        let leftOut = zones.map(\.name).filter { $0.contains("/") }.joined(separator: ", ")
        return Recipe(
            lines: [
                "# Write this to /etc/dnsmasq.d/pipam.conf, then:",
                "#   dnsmasq --test && systemctl restart dnsmasq",
            ] + dnsmasqLines,
            shortNames: shortNames(adding: "this line", "dhcp-option=\(searchOption)"),
            notes: leftOut.isEmpty ? [] : ["dnsmasq cannot name \(leftOut)."])
    }

    /// OpenWrt makes the lines of its dnsmasq from these options.
    var openWrt: Recipe {
        let servers = zonesWithoutSlash.flatMap { zone in
            endpoints.map { "server='/\(zone.name)/\($0.text(separator: "#"))'" }
        }
        let exempt = zonesWithoutSlash.filter { !$0.isReverse }.map { "rebind_domain='\($0.name)'" }
        var lines = ["# Run this in a shell on the router."]
        for option in servers + exempt {
            lines += ["-q del_list", "add_list"].map { "uci \($0) dhcp.@dnsmasq[0].\(option)" }
        }
        if endpoints.count > 1 { lines.append("uci set dhcp.@dnsmasq[0].allservers=1") }
        if hasOutsideAlias { lines.append("uci set dhcp.@dnsmasq[0].nonegcache=1") }
        return Recipe(
            lines: lines + ["uci commit dhcp", "/etc/init.d/dnsmasq restart"],
            shortNames: shortNames(
                adding: "this before the commit",
                "uci add_list dhcp.lan.dhcp_option='\(searchOption)'"),
            notes: [
                "The router does not forward its own domain (Network > DHCP and DNS > Resolve "
                    + "these locally). If that is \(mainDomain), move the guests:\n"
                    + "  pipamctl setup --domain \(OtherDomain.below(mainDomain))"
            ])
    }

    /// DHCP option 119, as dnsmasq writes it.
    var searchOption: String { "option:domain-search," + searchDomains.joined(separator: ",") }

    /// How to get short names from a resolver that may be the DHCP server too.
    func shortNames(adding place: String, _ line: String) -> String {
        """
        if this is your DHCP server, add \(place). Put your present search domain at the end of \
        the list:
          \(line)
        Otherwise set it on each computer, on Linux in /etc/resolv.conf:
          search \(searchList)
        """
    }

    /// dnsmasq's settings, with comments.
    var dnsmasqLines: [String] {
        var lines = zonesWithoutSlash.flatMap { zone in
            endpoints.map { "server=/\(zone.name)/\($0.text(separator: "#"))" }
        }
        lines += Self.remarked(
            "# Allow private addresses in these zones (rebinding protection).",
            zonesWithoutSlash.filter { !$0.isReverse }.map { "rebind-domain-ok=/\($0.name)/" })
        lines += Self.remarked(
            "# Without this, names are missing for a minute when a host dies.",
            endpoints.count > 1 ? ["all-servers"] : [])
        return lines
            + Self.remarked(
                "# Without this, your CNAME out of pipam's zones makes dnsmasq deny its target.",
                hasOutsideAlias ? ["no-negcache"] : [])
    }
}
