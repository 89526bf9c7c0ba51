extension ForwardingPlan {
    /// Split DNS, as the admin console and Headscale's file have it.
    var tailscale: Recipe {
        atUsualPort("Tailscale") { addresses in
            let zones = zonesWithoutSlash.map(\.name)
            let list = { (items: [String]) in items.map { "\"\($0)\"" }.joined(separator: ", ") }
            var lines = [
                "# Tailscale: in the admin console, DNS > Add nameserver > Custom. Enter each",
                "# address, turn on \"Restrict to domain\", and enter its domain:",
            ]
            lines += zones.flatMap { zone in addresses.map { "\($0)  \(zone)" } }
            lines += [
                "", "# Headscale: merge this into config.yaml, and restart it.", "dns:",
                "  nameservers:", "    split:",
            ]
            lines += zones.map { "      \($0): [\(list(addresses))]" }
            return Recipe(
                lines: lines, removal: "delete these name servers there.",
                shortNames: shortNames(
                    """
                    Enter these under DNS > Search domains, or in Headscale's dns.search_domains. \
                    Devices search them before the domain of the network that they are in:
                      \(wholeSearchList(separator: " "))
                    """),
                notes: Self.tailscaleNotes, isCheckable: false)
        }
    }

    private static let tailscaleNotes = [
        """
        Away from home, devices need a subnet route to pipam and to the guests. On a machine at \
        home that forwards IP, run this with the networks from pipamctl network list. Keep any \
        routes that it has. Then approve them in the admin console:
          tailscale set --advertise-routes=NETWORK,NETWORK
        Only Linux clients that travel, such as laptops, also need:
          tailscale set --accept-routes
        Do not run that on a machine that stays at home: it would stop answering on your LAN.
        """,
        """
        Proxmox's firewall has to admit that machine, or 100.64.0.0/10 if Tailscale runs on the \
        host itself. An exit node overrides these settings by default.
        """,
    ]

    /// The `DNS` line for WireGuard clients. It names the user's resolver and not pipam, since that
    /// server gets all queries.
    var wireGuard: Recipe {
        Recipe(
            lines: [
                "# Add this to [Interface] on each device, with the address of your resolver.",
                "# If a line DNS names that resolver already, keep it as it is.",
                "DNS = RESOLVER-ADDRESS",
            ], removal: "delete that line, or put back the one that you had.",
            shortNames: shortNames(
                "Add a search list to that line:\n"
                    + "  DNS = RESOLVER-ADDRESS, \(wholeSearchList(separator: ", "))"),
            notes: [
                "While the tunnel is up, that resolver gets all queries. The local names of a "
                    + "network that you visit then fail, and all names do if your home is offline. "
                    + "Without the line, you reach guests only by their addresses.",
                "Do not enter pipam's address: WireGuard sends all queries there, and pipam "
                    + "answers only for its own zones. Your resolver has to forward them to pipam, "
                    + "and to listen at port 53. To set that up:\n  pipamctl resolver",
                "AllowedIPs in [Peer] has to include the resolver and the guests' networks.",
            ])
    }
}
