extension ForwardingPlan {
    /// Since version 258, systemd-resolved can have servers for certain domains. Before, only links
    /// and the whole system have servers, and those of the system also get queries for all other
    /// names.
    var systemdResolved: Recipe {
        let servers = endpoints.map(\.description).joined(separator: " ")
        // With a tilde, a domain is not searched for short names.
        let routed = zones.map(\.name).filter { !searchDomains.contains($0) }.map { "~\($0)" }
        let domains = (searchDomains + routed).joined(separator: " ")
        let files = """
            # systemd 258 and later: write this to /etc/systemd/dns-delegate.d/pipam.dns-delegate,
            # then: systemctl restart systemd-resolved
            [Delegate]
            DNS=\(servers)
            Domains=\(domains)

            # Before 258: write this to /etc/systemd/resolved.conf.d/pipam.conf, then the same.
            [Resolve]
            DNS=\(servers)
            Domains=\(domains)
            """
        let links = """
            Before 258 this works only if your other DNS servers belong to a link, as with DHCP. \
            If resolved.conf lists them, let those servers forward the zones instead.
            """
        let anchors = """
            With DNSSEC=yes, list the unsigned zones in \
            /etc/dnssec-trust-anchors.d/pipam.negative, one on each line. That file replaces the \
            built-in list of private reverse zones, internal, lan and home.arpa.
            """
        return Recipe(
            lines: [files], shortNames: "the line Domains makes it search \(searchList).",
            notes: [links] + (insecureZones.isEmpty ? [] : [anchors]), isCheckable: false)
    }
}
