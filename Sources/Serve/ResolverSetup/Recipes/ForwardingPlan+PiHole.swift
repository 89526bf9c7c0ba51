extension ForwardingPlan {
    /// Instructions for entering the forwarding lines in Pi-hole's web interface.
    var piHoleByHand: Recipe {
        let place = """
            # In Pi-hole's web page, switch Settings from Basic to Expert, and open All settings >
            # Miscellaneous. Add these lines to misc.dnsmasq_lines, in place of any earlier ones for
            # these zones, then Save & Apply:
            """
        let ownDomain = """
            If Pi-hole's own domain (dns.domain.name) is one of these zones, also turn \
            dns.domain.local off.
            """
        let script =
            "For a script that does all this, run this with the same options:\n"
            + "  pipamctl resolver pi-hole | cat"
        return piHoleRecipe(
            [place] + piHoleSettings
                + Self.remarked(
                    "\n# Under All settings > DNS, add this to dns.revServers:",
                    piHoleReservedZones.map(\.entry)),
            notes: [ownDomain, script])
    }

    /// A script that sets up forwarding when pasted into a root shell on the Pi-hole.
    var piHoleScript: Recipe {
        let settings = piHoleSettings
        // Our former lines: those for these zones, and those that lead to these agents.
        let replaced =
            [
                "^(server|rebind-domain-ok)=/\(Self.pattern(zonesWithoutSlash.map(\.name)))/[^/]*$",
                "^server=.*/\(Self.pattern(endpoints.map { $0.text(separator: "#") }))$",
            ] + settings.filter { !$0.contains("=") }.map { "^\($0)$" }
        let list = """
            ftl_add misc.dnsmasq_lines '\(replaced.joined(separator: "|"))' '[
            \(settings.map { "  \"\($0)\"" }.joined(separator: ",\n"))
            ]'
            """
        return piHoleRecipe([Self.piHoleFunctions] + piHoleExceptions + [list], notes: [])
    }

    /// The lines for `misc.dnsmasq_lines`; Pi-hole's resolver is dnsmasq. Its own setting
    /// `dns.revServers` is not enough: it accepts only networks, with one server for each.
    private var piHoleSettings: [String] { dnsmasqLines.filter { !$0.hasPrefix("#") } }

    private func piHoleRecipe(_ lines: [String], notes: [String]) -> Recipe {
        let docker = """
            If Docker sets FTLCONF_misc_dnsmasq_lines, add the lines for misc.dnsmasq_lines there \
            instead, separated by semicolons.
            """
        let lists =
            "misc.dnsmasq_lines" + (piHoleReservedZones.isEmpty ? "" : " and dns.revServers")
        return Recipe(
            lines: lines,
            removal: "delete the lines from \(lists). If you turned dns.domain.local off for "
                + "pipam, turn it on again.",
            shortNames: shortNames(
                adding: "this to misc.dnsmasq_lines", "dhcp-option=\(searchOption)"),
            notes: dnsmasqCosts + notes + [docker])
    }

    /// Shell functions that change Pi-hole's settings. Each write restarts FTL, which then saves
    /// the settings that it has read. A second write in that time is lost, so `ftl_set` waits,
    /// reads back and repeats. `ftl_add` adds a JSON list to a setting, in place of the items that
    /// match a pattern.
    private static let piHoleFunctions = #"""
        # Paste this into a root shell on the Pi-hole. It keeps your other lines.
        ftl_set() {
          wanted=$(printf %s "$2" | tr -d ' "\n')
          for try in 1 2 3 4 5; do
            pihole-FTL --config "$1" "$2" && sleep 5 || break
            kept=$(pihole-FTL --config "$1" | tr -d ' "\n')
            [ "$kept" = "$wanted" ] && return
          done
          echo "Pi-hole did not keep $1; set it in its web page, under All settings" >&2; false
        }
        ftl_add() {
          old=$(pihole-FTL --config "$1") || return
          old=$(printf %s "$old" | sed 's/^\[ *//; s/ *]$//; s/, /\n/g' |
            grep -vE -e '^$' -e "$2" | sed 's/.*/"&",/')
          ftl_set "$1" "[$old${3#?}"
        }
        """#

    /// Script lines for the domains that Pi-hole would otherwise answer locally: its own, which
    /// needs `dns.domain.local` off, and those of `piHoleReservedZones`.
    private var piHoleExceptions: [String] {
        let names = forwardZones.map(\.name)
        guard !names.isEmpty else { return [] }
        let own = """
            case $(pihole-FTL --config dns.domain.name) in
              \(names.joined(separator: "|"))) ftl_set dns.domain.local false ;;
            esac
            """
        return [own]
            + piHoleReservedZones.map { zone, entry in
                "ftl_add dns.revServers '/(32|128),.*,\(zone)$' '[\"\(entry)\"]'"
            }
    }

    /// The `dns.revServers` entries for `home.arpa` and `internal`, which Pi-hole since 6.2
    /// forwards only with such an entry. An entry needs a network too; using an agent's own address
    /// redirects no other reverse lookups.
    private var piHoleReservedZones: [(zone: String, entry: String)] {
        guard let agent = endpoints.first else { return [] }
        let network = "\(agent.address)/\(agent.isIPv6 ? 128 : 32)"
        return forwardZones.map(\.name).filter(["home.arpa", "internal"].contains).map { zone in
            (zone, "true,\(network),\(agent.text(separator: "#")),\(zone)")
        }
    }

    /// An extended regular expression for any of these names or addresses.
    private static func pattern(_ texts: [String]) -> String {
        "(\(texts.joined(separator: "|").replacing(".", with: #"\."#)))"
    }
}
