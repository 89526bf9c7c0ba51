extension ForwardingPlan {
    var dnsmasq: Recipe {
        let leftOut = zones.map(\.name).filter { $0.contains("/") }.joined(separator: ", ")
        return Recipe(
            lines: [
                "# Write this to /etc/dnsmasq.d/pipam.conf, then:",
                "#   dnsmasq --test && systemctl restart dnsmasq",
            ] + dnsmasqLines,
            removal: "delete that file, and restart dnsmasq.",
            shortNames: shortNames(adding: "this line", "dhcp-option=\(searchOption)"),
            notes: dnsmasqCosts + (leftOut.isEmpty ? [] : ["dnsmasq cannot name \(leftOut)."]))
    }

    /// The `uci` commands from which OpenWrt generates the forwarding lines of its dnsmasq.
    var openWrt: Recipe {
        let servers = zonesWithoutSlash.flatMap { zone in
            endpoints.map { "server='/\(zone.name)/\($0.text(separator: "#"))'" }
        }
        let exempt = zonesWithoutSlash.filter { !$0.isReverse }.map { "rebind_domain='\($0.name)'" }
        var lines = ["# Run this in a shell on the router. It replaces what it added before."]
        lines += openWrtCleanup
        for option in servers + exempt {
            lines += ["-q del_list", "add_list"].map { "uci \($0) dhcp.@dnsmasq[0].\(option)" }
        }
        let options = globalOptions.map { $0.name.replacing("-", with: "") }
        lines += options.map { "uci set dhcp.@dnsmasq[0].\($0)=1" }
        let added = (["these zones' lines"] + options).joined(separator: " and ")
        return Recipe(
            lines: lines + ["uci commit dhcp", "/etc/init.d/dnsmasq restart"],
            removal: "delete \(added) from /etc/config/dhcp, and restart dnsmasq.",
            shortNames: shortNames(
                adding: "this before the commit",
                "uci add_list dhcp.lan.dhcp_option='\(searchOption)'"),
            notes: zip(options, globalOptions).map { "\($0) \($1.cost)" } + [
                "The router does not forward its own domain (Network > DHCP and DNS > Resolve "
                    + "these locally). If that is \(mainDomain), move the guests:\n"
                    + "  pipamctl setup --domain \(OtherDomain.below(mainDomain))"
            ])
    }

    /// Shell lines that delete earlier `server` entries for pipam's zones. An entry that names
    /// several domains was written by the user, and stays.
    private var openWrtCleanup: [String] {
        ["for old in $(uci -q get dhcp.@dnsmasq[0].server); do", "  case ${old%/*#*} in"]
            + zonesWithoutSlash.map {
                #"    /\#($0.name)) uci del_list dhcp.@dnsmasq[0].server="$old" ;;"#
            } + ["  esac", "done"]
    }

    /// DHCP option 119, as dnsmasq writes it.
    var searchOption: String { "option:domain-search," + wholeSearchList(separator: ",") }

    /// Advice on the DNS search list for a resolver that may also be the DHCP server. `line` is the
    /// setting to add, and `place` says where.
    func shortNames(adding place: String, _ line: String) -> String {
        shortNames(
            """
            If this is your DHCP server, add \(place), or extend the search list that it has:
              \(line)
            Otherwise set it on each computer, on Linux in /etc/resolv.conf:
              search \(wholeSearchList(separator: " "))
            """)
    }

    /// dnsmasq's settings, with comments.
    var dnsmasqLines: [String] {
        let servers = zonesWithoutSlash.flatMap { zone in
            endpoints.map { "server=/\(zone.name)/\($0.text(separator: "#"))" }
        }
        let exempt = Self.remarked(
            "# Allow private addresses in these zones (rebinding protection).",
            zonesWithoutSlash.filter { !$0.isReverse }.map { "rebind-domain-ok=/\($0.name)/" })
        return servers + exempt
            + Self.remarked("# This affects other names too: see below.", globalOptions.map(\.name))
    }

    /// A note for each line of `dnsmasqLines` that affects other names than ours.
    var dnsmasqCosts: [String] { globalOptions.map { "\($0.name) \($0.cost)" } }

    /// The needed options that dnsmasq cannot limit to a zone, each with a note on its side
    /// effects.
    private var globalOptions: [(name: String, cost: String)] {
        let allServers = """
            sends every query of your network to all upstream servers at once, even with \
            strict-order. A spare upstream then sees every name, and can answer before one that \
            filters. Without that line, guests' names can fail for a minute when a host dies.
            """
        let noNegativeCache = """
            makes dnsmasq forget every "no such name" at once, so it asks its upstream more \
            often. Without that line, your CNAME out of pipam's zones makes dnsmasq deny the \
            CNAME's target for five minutes.
            """
        return (endpoints.count > 1 ? [("all-servers", allServers)] : [])
            + (hasOutsideAlias ? [("no-negcache", noNegativeCache)] : [])
    }
}
