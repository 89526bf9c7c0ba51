extension ForwardingPlan {
    /// The settings in YAML; PowerDNS joins the lists of several files.
    var powerDNS: Recipe {
        let forwarders = endpoints.map { "'\($0)'" }.joined(separator: ", ")
        var lines = [
            "# Write this to /etc/powerdns/recursor.d/pipam.yml, then:",
            "#   systemctl restart pdns-recursor", "recursor:", "  forward_zones:",
        ]
        for zone in zones {
            lines += ["    - zone: '\(zone.name)'", "      forwarders: [\(forwarders)]"]
        }
        let removal = "delete that file, and restart pdns-recursor."
        guard !insecureZones.isEmpty else { return Recipe(lines: lines, removal: removal) }
        lines += [
            "# Do not validate these zones: they have no DS record.", "dnssec:",
            "  negative_trustanchors:",
        ]
        for zone in insecureZones {
            lines += ["    - name: '\(zone.name)'", "      reason: pipam"]
        }
        return Recipe(lines: lines, removal: removal)
    }

    /// The settings as `name=value` lines; those for DNSSEC have to be in Lua.
    var powerDNS4: Recipe {
        let forwarders = endpoints.map(\.description).joined(separator: ";")
        let pairs = zones.map { "\($0.name)=\(forwarders)" }
        let lines = [
            "# 1. Write this to /etc/powerdns/recursor.d/pipam.conf. Where forward-zones is set in",
            "#    another file too, it has to begin with forward-zones+= here.",
            "forward-zones=" + pairs.joined(separator: ","), "",
        ]
        let remark = """
            # 2. Add this to /etc/powerdns/recursor.lua. It turns DNSSEC validation off for these
            #    zones, which have no DS record.
            """
        return Recipe(
            lines: lines
                + Self.remarked(remark, insecureZones.map { "addNTA('\($0.name)', 'pipam')" })
                + ["", "# Then: systemctl restart pdns-recursor"],
            removal: "delete that file and any addNTA lines for pipam, and restart pdns-recursor.")
    }
}
