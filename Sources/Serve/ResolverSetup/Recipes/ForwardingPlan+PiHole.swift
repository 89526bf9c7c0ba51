extension ForwardingPlan {
    /// Pi-hole's resolver is dnsmasq. Its own setting `dns.revServers` accepts only networks, with
    /// one server for each.
    var piHole: Recipe {
        let settings = dnsmasqLines.filter { !$0.hasPrefix("#") }
        // Our former lines: those for these zones, and those that lead to these agents.
        let replaced =
            [
                "^(server|rebind-domain-ok)=/\(Self.pattern(zonesWithoutSlash.map(\.name)))/",
                "^server=.*/\(Self.pattern(endpoints.map { $0.text(separator: "#") }))$",
            ] + settings.filter { !$0.contains("=") }.map { "^\($0)$" }
        let list = """
            ftl_add misc.dnsmasq_lines '\(replaced.joined(separator: "|"))' '[
            \(settings.map { "  \"\($0)\"" }.joined(separator: ",\n"))
            ]'
            """
        return Recipe(
            lines: [Self.piHoleFunctions] + piHoleExceptions + [list],
            shortNames: shortNames(
                adding: "this to misc.dnsmasq_lines", "dhcp-option=\(searchOption)"),
            notes: [
                "If Docker sets FTLCONF_misc_dnsmasq_lines, add the quoted lines there instead, "
                    + "separated by semicolons."
            ])
    }

    /// Each write restarts FTL, which then saves the settings that it has read. A second write in
    /// that time is lost, so `ftl_set` waits, reads back and repeats. `ftl_add` adds a JSON list to
    /// a setting, in place of the items that match a pattern.
    private static let piHoleFunctions = #"""
        # Paste this into a root shell on the Pi-hole. It keeps your other lines.
        ftl_set() {
          wanted=$(printf %s "$2" | tr -d ' "\n')
          for try in 1 2 3 4 5; do
            pihole-FTL --config "$1" "$2" && sleep 5 || break
            kept=$(pihole-FTL --config "$1" | tr -d ' "\n')
            [ "$kept" = "$wanted" ] && return
          done
          echo "Pi-hole did not keep $1" >&2; false
        }
        ftl_add() {
          old=$(pihole-FTL --config "$1") || return
          old=$(printf %s "$old" | sed 's/^\[ *//; s/ *]$//; s/, /\n/g' |
            grep -vE -e '^$' -e "$2" | sed 's/.*/"&",/')
          ftl_set "$1" "[$old${3#?}"
        }
        """#

    /// Pi-hole forwards its own domain only with `dns.domain.local` off. Since 6.2 it forwards
    /// `home.arpa` and `internal` only if an entry of `dns.revServers` has that domain. The entry
    /// needs a network too, and an agent's own address takes no other reverse name away.
    private var piHoleExceptions: [String] {
        let names = forwardZones.map(\.name)
        guard let agent = endpoints.first, !names.isEmpty else { return [] }
        let own = """
            case $(pihole-FTL --config dns.domain.name) in
              \(names.joined(separator: "|"))) ftl_set dns.domain.local false ;;
            esac
            """
        return [own]
            + names.filter(["home.arpa", "internal"].contains).map { zone in
                let network = "\(agent.address)/\(agent.isIPv6 ? 128 : 32)"
                let entry = "true,\(network),\(agent.text(separator: "#")),\(zone)"
                return "ftl_add dns.revServers '/(32|128),.*,\(zone)$' '[\"\(entry)\"]'"
            }
    }

    /// An extended regular expression for any of these names or addresses.
    private static func pattern(_ texts: [String]) -> String {
        "(\(texts.joined(separator: "|").replacing(".", with: #"\."#)))"
    }
}
