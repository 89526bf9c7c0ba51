extension ForwardingPlan {
    var unbound: Recipe {
        unboundRecipe(
            "# Write this to /etc/unbound/unbound.conf.d/pipam.conf, then:",
            "#   unbound-checkconf && systemctl restart unbound")
    }

    /// OPNsense reads Unbound's own files in addition to the settings of its web pages.
    var opnSense: Recipe {
        var recipe = unboundRecipe(
            "# Write this to /usr/local/etc/unbound.opnsense.d/pipam.conf, then:",
            "#   configctl unbound check && configctl unbound restart")
        recipe.notes = [
            "OPNsense forwards its own domain to its Dnsmasq (Unbound DNS > Query Forwarding), "
                + "and that goes first. If its domain is \(mainDomain), move the guests:\n"
                + "  pipamctl setup --domain \(OtherDomain.below(mainDomain))"
        ]
        return recipe
    }

    /// The DNS Resolver of pfSense is Unbound.
    var pfSense: Recipe {
        unboundRecipe(
            "# Services > DNS Resolver > Display Custom Options: add this, Save and Apply Changes.")
    }

    /// Of two `local-zone` lines for one name the last counts, so ours may end an owner's wildcard.
    private func unboundRecipe(_ place: String...) -> Recipe {
        let warning = Self.remarked(
            "# If Unbound has a wildcard for the domain, this disables it. To keep it, run:",
            forwardZones.filter { !$0.hasWildcard }.map {
                "#   pipamctl record add '*.\($0.name)' A PROXY-ADDRESS"
            })
        return Recipe(lines: warning + place + unboundClauses)
    }

    private var unboundClauses: [String] {
        var lines = ["server:"]
        lines += Self.remarked(
            "    # Allow private addresses in these zones (rebinding protection).",
            forwardZones.map { "    private-domain: \"\($0.name)\"" })
        lines += Self.remarked(
            "    # Do not validate these zones: they have no DS record (DNSSEC).",
            insecureZones.map { "    domain-insecure: \"\($0.name)\"" })
        lines += Self.remarked(
            "    # Without this, a wildcard or built-in zone of a parent domain answers.",
            zones.flatMap(localZones))
        for zone in zones {
            lines += ["stub-zone:", "    name: \"\(zone.name)\""]
            lines += endpoints.map { "    stub-addr: \($0.text(separator: "@"))" }
            guard !zone.isSecure else { continue }
            lines += [
                "    # Do not cache: Unbound may remember that the parent does not exist.",
                "    stub-no-cache: yes",
            ]
        }
        return lines
    }

    /// "Use nodefault for exactly that zone, transparent for a part of it" (unbound.conf(5)).
    private func localZones(_ zone: Zone) -> [String] {
        let isBuiltIn = BuiltInZones.around(zone.name) == zone.name
        let own =
            zone.isReverse && BuiltInZones.around(zone.name) == nil
            ? [] : ["    local-zone: \"\(zone.name)\" \(isBuiltIn ? "nodefault" : "transparent")"]
        return own + BuiltInZones.below(zone.name).map { "    local-zone: \"\($0)\" nodefault" }
    }
}
