extension ForwardingPlan {
    var unbound: Recipe {
        unboundRecipe(
            "# Write this to /etc/unbound/unbound.conf.d/pipam.conf, then:",
            "#   unbound-checkconf && systemctl restart unbound",
            removal: "delete that file, and restart Unbound.")
    }

    /// An Unbound configuration file for OPNsense, which reads it in addition to the settings of
    /// its web pages. OPNsense copies it into Unbound's chroot only at a start, and its check reads
    /// the copy.
    var opnSense: Recipe {
        var recipe = unboundRecipe(
            "# Write this to /usr/local/etc/unbound.opnsense.d/pipam.conf, then:",
            "#   cp /usr/local/etc/unbound.opnsense.d/pipam.conf /var/unbound/etc/",
            "#   configctl unbound check",
            "# If it finds errors, delete both copies. If not: configctl unbound restart",
            removal: "delete both copies of that file, and restart Unbound.")
        recipe.notes += [
            "OPNsense forwards its own domain to its Dnsmasq (Unbound DNS > Query Forwarding), "
                + "and that goes first. If its domain is \(mainDomain), move the guests:\n"
                + "  pipamctl setup --domain \(OtherDomain.below(mainDomain))"
        ]
        return recipe
    }

    /// The custom options for pfSense's DNS Resolver, which is Unbound.
    var pfSense: Recipe {
        unboundRecipe(
            "# Services > DNS Resolver > Display Custom Options: add this at the end, in place of",
            "# what you pasted before. Then Save and Apply Changes.",
            removal: "delete these lines there, Save and Apply Changes.")
    }

    /// Unbound's configuration with its notes. `place` has the comment lines that say where to
    /// paste it, and `removal` says how to undo it.
    private func unboundRecipe(_ place: String..., removal: String) -> Recipe {
        let probing = """
            infra-keep-probing applies to all servers: Unbound keeps sending a query now and then \
            to any that is down. Without that line, guests' names can fail for 15 more minutes \
            after the host was off.
            """
        // Of two `local-zone` lines for one name the last counts, so ours may end a wildcard.
        let exposed = forwardZones.filter { !$0.hasWildcard }
        guard !exposed.isEmpty else {
            return Recipe(lines: place + unboundClauses, removal: removal, notes: [probing])
        }
        let wildcards = exposed.map { "*.\($0.name)" }.joined(separator: " or ")
        let warning = "# If Unbound has a wildcard for exactly \(wildcards), first see below."
        return Recipe(
            lines: [warning] + place + unboundClauses, removal: removal,
            notes: [wildcardNote(about: exposed), probing])
    }

    /// The note that Unbound's own wildcards for these zones stop working, and how to move them.
    private func wildcardNote(about exposed: [Zone]) -> String {
        let ours = zones.map(\.name)
        let parent = exposed.flatMap(\.parents).first { !ours.contains($0) }
        let harmless = parent.map {
            "A wildcard further up, such as *.\($0), keeps working: do nothing.\n"
        }
        return (harmless ?? "")
            + exposed.map { zone in
                "If this resolver has the wildcard *.\(zone.name), that stops working. Add it "
                    + "to pipam instead:\n  pipamctl record add '*.\(zone.name)' A PROXY-ADDRESS\n"
            }.joined()
    }

    private var unboundClauses: [String] {
        var lines = [
            "server:", "    # Notice that a host is back. This affects other names too: see below.",
            "    infra-keep-probing: yes",
        ]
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

    /// The `local-zone` lines that keep Unbound from answering for the zone itself. "Use nodefault
    /// for exactly that zone, transparent for a part of it" (unbound.conf(5)).
    private func localZones(_ zone: Zone) -> [String] {
        let isBuiltIn = BuiltInZones.around(zone.name) == zone.name
        let own =
            zone.isReverse && BuiltInZones.around(zone.name) == nil
            ? [] : ["    local-zone: \"\(zone.name)\" \(isBuiltIn ? "nodefault" : "transparent")"]
        return own + BuiltInZones.below(zone.name).map { "    local-zone: \"\($0)\" nodefault" }
    }
}
