extension ConfigurationKey {
    static let general = [
        ConfigurationKey(
            "collect_interval", .seconds(1...86_400), default: "30",
            "How often Proxmox is polled in full."),
        ConfigurationKey(
            "quick_interval", .seconds(1...3_600), default: "2",
            "How often the list of guests is polled."),
        ConfigurationKey(
            "agent_interval", .seconds(10...86_400), default: "300",
            "How often an unchanged VM's guest agent is polled."),
        ConfigurationKey(
            "data_dir", .text, default: "\"/var/lib/pipam\"", "The agent's state directory."),
        ConfigurationKey(
            "observer_socket", .text, default: "(the package's, on a Proxmox host)",
            "The socket of pipam-observer. With it, [proxmox] is optional."),
        ConfigurationKey(
            "neighbour_hints", .boolean, default: "false",
            "Use the host's ARP table for VMs without a guest agent."),
        ConfigurationKey(
            "skip_cidrs", .texts, default: "[]", "Never publish addresses in these networks."),
        ConfigurationKey(
            "only_tags", .texts, default: "[]", "Publish only guests with one of these tags."),
        ConfigurationKey(
            "only_pools", .texts, default: "[]", "Publish only guests in these pools."),
        ConfigurationKey("skip_tags", .texts, default: "[]", "Skip guests with one of these tags."),
        ConfigurationKey("skip_pools", .texts, default: "[]", "Skip guests in these pools."),
        ConfigurationKey(
            "ip_map", .translations, default: "{}", "Publish other addresses instead (1:1 NAT)."),
        ConfigurationKey(
            "stopped", .choice(["keep", "withdraw"]), default: "\"keep\"",
            "What happens to a stopped guest's records."),
        ConfigurationKey(
            "name_source", .choice(["proxmox", "agent"]), default: "\"proxmox\"",
            "Name VMs as Proxmox does, or by their guest agent's host name."),
        ConfigurationKey(
            "ipv6_inherit_ipv4_fqdn", .boolean, default: "(true for global addresses)",
            "Unmapped IPv6 addresses get the name of their NIC's IPv4 address."),
        ConfigurationKey(
            "full_reconcile_interval", .seconds(0...2_592_000), default: "0",
            "How often records at providers are checked and corrected; 0: never."),
        ConfigurationKey(
            "drift_check_interval", .seconds(60...2_592_000), default: "3600",
            "How often they are checked and only reported, if full_reconcile_interval is 0."),
        ConfigurationKey(
            "brake.count", .integer(5...1_000_000), default: "100",
            "Hold back changes to more guests than this, per zone and hour."),
        ConfigurationKey(
            "brake.percent", .integer(1...100), default: "10",
            "The same limit, in percent of the zone's guests."),
        ConfigurationKey(
            "hand_over_vote", .boolean, default: "(true with two members)",
            "A host whose shutdown would break the quorum gives up its vote until it returns. The "
                + "others then wait for the host that was shut down last."),
        ConfigurationKey(
            "history_days", .integer(1...3_650), default: "365",
            "Days of history that this host keeps."),
        ConfigurationKey(
            "notify.enabled", .boolean, default: "false",
            "Send problems as mail to root, which Proxmox passes to its notification targets."),
        ConfigurationKey(
            "log.level",
            .choice(["trace", "debug", "info", "notice", "warning", "error", "critical"]),
            default: "\"info\"",
            "How much is logged."),
    ]

    static let proxmox = [
        ConfigurationKey(
            "proxmox.url", .texts, default: "(required)",
            "The API, such as https://pve1:8006; several are tried in order."),
        ConfigurationKey(
            "proxmox.user", .text, default: "(part of token_id)", "The token's user.", .translated),
        ConfigurationKey(
            "proxmox.realm", .text, default: "(part of token_id)",
            "The token's realm.", .translated),
        ConfigurationKey(
            "proxmox.token_id", .text, default: "(required)",
            "user@realm!name, or only the name if user and realm are set."),
        ConfigurationKey(
            "proxmox.token_uuid", .secret, default: "(required)", "The token's secret."),
        ConfigurationKey(
            "proxmox.token_uuid_file", .text, default: "(credential proxmox-token)",
            "A file with that secret."),
        ConfigurationKey(
            "proxmox.ca_file", .text, default: "(the cluster's, else the system's)",
            "Trusted CA certificates (PEM)."),
        ConfigurationKey(
            "proxmox.fingerprint", .text, default: "(none)",
            "Accept only the certificate with this SHA-256."),
        ConfigurationKey(
            "proxmox.insecure", .boolean, default: "false",
            "Skip certificate verification, and allow http:// to other hosts."),
        ConfigurationKey(
            "proxmox.timeout", .seconds(1...600), default: "10", "Timeout per request."),
        ConfigurationKey(
            "proxmox.concurrency", .integer(1...64), default: "8",
            "Maximum parallel requests, besides those to guest agents."),
        ConfigurationKey(
            "proxmox.routing_domains.<name>", .text, default: "\"global\"",
            "The routing domain (VRF) of a bridge, vnet, SDN zone or VLAN (\"vmbr0.20\"). Set the "
                + "same on every host."),
    ]

    static let mapping = [
        ConfigurationKey(
            "mapping.<domain>.networks", .networks, default: "(required unless guests are trusted)",
            "Addresses in these networks get names in the domain."),
        ConfigurationKey(
            "mapping.<domain>.trust", .choice(["none", "all"]), default: "\"none\"",
            "With \"all\", every guest may choose its names."),
        ConfigurationKey(
            "mapping.<domain>.trusted_pools", .texts, default: "[]",
            "Guests in these pools may choose names."),
        ConfigurationKey(
            "mapping.<domain>.trusted_tags", .texts, default: "[]",
            "Guests with these tags may choose names."),
        ConfigurationKey(
            "mapping.<domain>.routing_domain", .text, default: "\"global\"",
            "The routing domain of these networks."),
        ConfigurationKey(
            "mapping.<domain>.reverse", .boolean,
            default: "(true in the routing domain \"global\")",
            "Create PTR records."),
        ConfigurationKey(
            "mapping.<domain>.public", .boolean, default: "false",
            "Refuse private addresses (RFC 1918, ULA)."),
        ConfigurationKey(
            "mapping.<domain>.services", .texts, default: "[]",
            "Service names that any guest may use."),
        ConfigurationKey(
            "mapping.<domain>.only_tags", .texts, default: "[]", "As only_tags, for this domain."),
        ConfigurationKey(
            "mapping.<domain>.only_pools", .texts, default: "[]",
            "As only_pools, for this domain."),
        ConfigurationKey(
            "mapping.<domain>.skip_tags", .texts, default: "[]", "As skip_tags, for this domain."),
        ConfigurationKey(
            "mapping.<domain>.skip_pools", .texts, default: "[]",
            "As skip_pools, for this domain."),
    ]
}
