extension ForwardingPlan {
    /// The configuration for systemd-resolved, in two forms. Since version 258, systemd-resolved
    /// can have servers for certain domains. Before, only links and the whole system have servers,
    /// and those of the system also get queries for all other names.
    var systemdResolved: Recipe {
        let servers = endpoints.map(\.description).joined(separator: " ")
        // With a tilde, a domain is not searched for short names.
        let domains = zones.map { "~\($0.name)" }.joined(separator: " ")
        let files = """
            # systemd 258 and later: write this to /etc/systemd/dns-delegate.d/pipam.dns-delegate,
            # then: systemctl restart systemd-resolved
            [Delegate]
            DNS=\(servers)
            Domains=\(domains)

            # Before 258: write this to /etc/systemd/resolved.conf.d/pipam.conf, then the same.
            # This form affects other names too: see below.
            [Resolve]
            DNS=\(servers)
            Domains=\(domains)
            """
        let cost = """
            With the second form, pipam's address also gets a copy of all queries for public \
            names, in any network. While the host is off or you are away from home, a name that \
            does not exist then hangs for 10 seconds or more. Names that exist are as quick as \
            before. To avoid this, leave that file out, and let your resolver forward the zones.
            """
        let links = """
            Before 258 this works only if your other DNS servers belong to a link, as with DHCP. \
            If resolved.conf lists them, let those servers forward the zones instead.
            """
        let anchors = """
            With DNSSEC=yes, list these zones, also signed ones, in \
            /etc/dnssec-trust-anchors.d/pipam.negative, one on each line. That file replaces the \
            built-in list of private reverse zones, internal, lan and home.arpa.
            """
        return Recipe(
            lines: [files],
            removal: "delete the files that you wrote, and restart systemd-resolved.",
            shortNames: resolvedShortNames,
            notes: [cost, links, anchors], isCheckable: false)
    }

    /// Advice on the DNS search list with systemd-resolved. The system's search domains go before
    /// those of links. A link's search domain also sends the domain's queries to that link's
    /// servers.
    private var resolvedShortNames: String {
        """
        Give your home connection these search domains, with its present domain, such as lan, \
        first:
          nmcli connection modify CONNECTION ipv4.dns-search \(wholeSearchList(separator: ","))
        If a wildcard covers either domain, it would then answer for guests. Use full names \
        instead, or write \(searchList) without its ~ in the line Domains, which searches it \
        first. \(Self.costOfSearchingFirst) Away from home they always do.
        """
    }
}
