extension ForwardingPlan {
    var unbound: String {
        """
        # Write this to /etc/unbound/unbound.conf.d/pipam.conf, then:
        #   unbound-checkconf && systemctl restart unbound

        """ + unboundClauses
    }

    /// OPNsense reads Unbound's own files in addition to the settings of its web pages.
    var opnSense: String {
        """
        # Write this to /usr/local/etc/unbound.opnsense.d/pipam.conf, then:
        #   configctl unbound check && configctl unbound restart
        # Or by hand: Services > Unbound DNS > Query Forwarding, one entry for each zone and address
        # below, and Advanced > Private Domains and Insecure Domains. For a zone in a private
        # top-level domain, such as "internal", add that domain to Insecure Domains too.

        """ + unboundClauses
    }

    /// The DNS Resolver of pfSense is Unbound.
    var pfSense: String {
        """
        # Services > DNS Resolver > Display Custom Options: add this, then Save and Apply Changes.

        """ + unboundClauses
    }

    private var unboundClauses: String {
        var lines = ["server:"]
        lines += Self.remarked(
            "    # Private addresses are right in these zones (rebinding protection).",
            forwardZones.map { "    private-domain: \"\($0.name)\"" })
        lines += Self.remarked(
            "    # Do not validate these zones: they have no DS record (DNSSEC).",
            insecureZones.map { "    domain-insecure: \"\($0.name)\"" })
        lines += Self.remarked(
            "    # Without this, Unbound answers for these zones itself.",
            zones.flatMap(localZones))
        for zone in zones {
            lines += ["stub-zone:", "    name: \"\(zone.name)\""]
            lines += endpoints.map { "    stub-addr: \($0.text(separator: "@"))" }
            guard !zone.isSecure else { continue }
            lines += [
                "    # Without this, a cached denial of the parent domain hides the zone.",
                "    stub-no-cache: yes",
            ]
        }
        return Self.lines(lines)
    }

    /// "Use nodefault for exactly that zone, transparent for a part of it" (unbound.conf(5)).
    private func localZones(_ zone: Zone) -> [String] {
        let isBuiltIn = BuiltInZones.around(zone.name) == zone.name
        let own =
            BuiltInZones.around(zone.name) == nil
            ? [] : ["    local-zone: \"\(zone.name)\" \(isBuiltIn ? "nodefault" : "transparent")"]
        return own + BuiltInZones.below(zone.name).map { "    local-zone: \"\($0)\" nodefault" }
    }
}
