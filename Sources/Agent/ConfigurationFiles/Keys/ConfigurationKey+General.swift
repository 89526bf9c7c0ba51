import SettingsSchema

extension ConfigurationKey {
    static let general = SettingList(
        defaults: Configuration(),
        [
            Setting(
                "collect_interval", \.collectInterval, .seconds(1...86_400),
                "How often Proxmox is polled in full."),
            Setting(
                "quick_interval", \.quickInterval, .seconds(1...3_600),
                "How often the list of guests is polled."),
            Setting(
                "agent_interval", \.agentInterval, .seconds(10...86_400),
                "How often an unchanged VM's guest agent is polled."),
            Setting(
                "data_dir", .text, default: "\"/var/lib/pipam\"", "The agent's state directory."),
            Setting(
                "observer_socket", .text, default: "(the package's, on a Proxmox host)",
                "The socket of pipam-observer. With it, [proxmox] is optional."),
            Setting(
                "neighbour_hints", \.usesNeighbours, .boolean,
                "Use the host's ARP table for VMs without a guest agent."),
            Setting(
                "skip_cidrs", .texts, default: "[]", "Never publish addresses in these networks."),
            Setting(
                "only_tags", .texts, default: "[]", "Publish only guests with one of these tags."),
            Setting("only_pools", .texts, default: "[]", "Publish only guests in these pools."),
            Setting("skip_tags", .texts, default: "[]", "Skip guests with one of these tags."),
            Setting("skip_pools", .texts, default: "[]", "Skip guests in these pools."),
            Setting(
                "ip_map", .translations, default: "{}", "Publish other addresses instead (1:1 NAT)."
            ),
            Setting(
                "stopped", \.stoppedGuests, .choice, "What happens to a stopped guest's records."),
            Setting(
                "name_source", .choice(["proxmox", "agent"]), default: "\"proxmox\"",
                "Name VMs as Proxmox does, or by their guest agent's host name."),
            Setting(
                "ipv6_inherit_ipv4_fqdn", \.inheritsIPv4Names, .boolean,
                default: "(true for global addresses)",
                "Unmapped IPv6 addresses get the name of their NIC's IPv4 address."),
            Setting(
                "full_reconcile_interval", .seconds(0...2_592_000), default: "0",
                "How often records at providers are checked and corrected; 0: never."),
            Setting(
                "drift_check_interval", \.driftCheckInterval, .seconds(60...2_592_000),
                "How often they are checked, without removals, if full_reconcile_interval is 0."),
            Setting(
                "brake.count", \.brake.count, .integer(5...1_000_000),
                "Hold back changes to more guests than this, per zone and hour."),
            Setting(
                "brake.percent", \.brake.percent, .integer(1...100),
                "The same limit, in percent of the zone's guests."),
            Setting(
                "hand_over_vote", \.handsOverVote, .boolean, default: "(true with two members)",
                "A host whose shutdown would break the quorum gives up its vote until it "
                    + "returns. The "
                    + "others then wait for the host that was shut down last."),
            Setting(
                "history_days", \.historyDays, .integer(1...3_650),
                "Days of history that this host keeps."),
            Setting(
                "notify.enabled", \.sendsMail, .boolean,
                "Send problems as mail to root, which Proxmox passes to its notification targets."),
            Setting(
                "address_tags.enabled", \.writesAddressTags, .boolean,
                default: "(tags are left alone)",
                "Show addresses as tags in Proxmox, such as ip-10.0.5.11; false removes them."),
            Setting(
                "address_tags.only_tags", .texts, default: "[]", "As only_tags, for address tags."),
            Setting(
                "address_tags.only_pools", .texts, default: "[]", "As only_pools, for address tags."
            ),
            Setting(
                "address_tags.skip_tags", .texts, default: "[]", "As skip_tags, for address tags."),
            Setting(
                "address_tags.skip_pools", .texts, default: "[]", "As skip_pools, for address tags."
            ),
            Setting("log.level", \.logLevel, .choice, "How much is logged."),
        ])

    static let proxmox = SettingList(
        defaults: Configuration.Proxmox(),
        [
            Setting(
                "proxmox.url", .texts, default: "(required)",
                "The API, such as https://pve1:8006; several are tried in order."),
            Setting(
                "proxmox.user", .text, default: "(part of token_id)", "The token's user.",
                .translated),
            Setting(
                "proxmox.realm", .text, default: "(part of token_id)",
                "The token's realm.", .translated),
            Setting(
                "proxmox.token_id", .text, default: "(required)",
                "user@realm!name, or only the name if user and realm are set."),
            Setting("proxmox.token_uuid", .secret, default: "(required)", "The token's secret."),
            Setting(
                "proxmox.token_uuid_file", .text, default: "(credential proxmox-token)",
                "A file with that secret."),
            Setting(
                "proxmox.ca_file", .text, default: "(the cluster's, else the system's)",
                "Trusted CA certificates (PEM)."),
            Setting(
                "proxmox.fingerprint", .texts, default: "(none)",
                "Accept only certificates with these SHA-256 sums; give one for each URL. With "
                    + "ca_file, both must hold."
            ),
            Setting(
                "proxmox.insecure", \.isInsecure, .boolean,
                "Skip certificate verification, and allow http:// to other hosts."),
            Setting("proxmox.timeout", \.timeout, .seconds(1...600), "Timeout per request."),
            Setting(
                "proxmox.concurrency", \.concurrency, .integer(1...64),
                "Maximum parallel requests, besides those to guest agents."),
            Setting(
                "proxmox.routing_domains.<name>", .text, default: "\"global\"",
                "The routing domain (VRF) of a bridge, vnet, SDN zone or VLAN (\"vmbr0.20\"). "
                    + "Set the same on every host."),
        ])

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
