extension ConfigurationKey {
    /// IPAM servers.
    static let ipam = [
        ConfigurationKey(
            "ipam.provider", .choice(["netbox", "phpipam"]), default: "(none)",
            "Optional; the provider's section is enough."),
        ConfigurationKey(
            "ipam.netbox.url", .text, default: "(none)", "Such as https://netbox.example.com."),
        ConfigurationKey("ipam.netbox.token", .secret, default: "(none)", "The API token."),
        ConfigurationKey(
            "ipam.netbox.token_file", .text, default: "(credential netbox-token)",
            "A file with that token."),
        ConfigurationKey(
            "ipam.netbox.cluster", .text, default: "\"Proxmox VE\"",
            "The guests' cluster in NetBox; created if missing."),
        ConfigurationKey(
            "ipam.netbox.fields", .texts, default: "(all)",
            "Fields to write: name, status, device, vcpus, memory, disk, tags, comments, "
                + "primary_ip, enabled, vlan, dns_name."),
        ConfigurationKey(
            "ipam.netbox.defaults", .texts, default: "[]",
            "Initial values for new objects, such as \"tenant=sales\"."),
        ConfigurationKey(
            "ipam.netbox.ca_file", .text, default: "(the system's)",
            "Trusted CA certificates (PEM)."),
        ConfigurationKey(
            "ipam.netbox.fingerprint", .text, default: "(none)",
            "Accept only the certificate with this SHA-256."),
        ConfigurationKey(
            "ipam.netbox.insecure", .boolean, default: "false",
            "Skip certificate verification; do not warn about http://."),
        ConfigurationKey(
            "ipam.netbox.auto_approve", .boolean, default: "false",
            "Write without waiting for the first pipamctl plan apply."),
        ConfigurationKey(
            "ipam.netbox.timeout", .seconds(5...600), default: "60",
            "Timeout per request, and a new leader's wait before it writes."),
        ConfigurationKey(
            "ipam.netbox.delay", .seconds(0...300), default: "5", "How long changes are batched."),
        ConfigurationKey(
            "ipam.netbox.claim_networks", .networks, default: "[]",
            "Networks in which NetBox allocates claimed addresses. Set the same on every host."),
        ConfigurationKey(
            "ipam.phpipam.url", .text, default: "(none)", "Such as https://ipam.example.com."),
        ConfigurationKey("ipam.phpipam.app", .text, default: "\"pipam\"", "The app ID."),
        ConfigurationKey("ipam.phpipam.token", .secret, default: "(none)", "The app code."),
        ConfigurationKey(
            "ipam.phpipam.token_file", .text, default: "(credential phpipam-token)",
            "A file with that code."),
        ConfigurationKey(
            "ipam.phpipam.user", .text, default: "(none)", "The user, for an app without a code."),
        ConfigurationKey(
            "ipam.phpipam.password", .secret, default: "(none)", "That user's password."),
        ConfigurationKey(
            "ipam.phpipam.password_file", .text, default: "(credential phpipam-password)",
            "A file with that password."),
        ConfigurationKey(
            "ipam.phpipam.sections", .texts, default: "(all)",
            "The sections whose subnets pipam uses."),
        ConfigurationKey(
            "ipam.phpipam.fields", .texts, default: "(all)",
            "Fields to write: hostname, mac, owner, tag."),
        ConfigurationKey(
            "ipam.phpipam.ca_file", .text, default: "(the system's)",
            "Trusted CA certificates (PEM)."),
        ConfigurationKey(
            "ipam.phpipam.fingerprint", .text, default: "(none)",
            "Accept only the certificate with this SHA-256."),
        ConfigurationKey(
            "ipam.phpipam.insecure", .boolean, default: "false",
            "Skip certificate verification; do not warn about http://."),
        ConfigurationKey(
            "ipam.phpipam.auto_approve", .boolean, default: "false",
            "Write without waiting for the first pipamctl plan apply."),
        ConfigurationKey(
            "ipam.phpipam.timeout", .seconds(5...600), default: "60",
            "Timeout per request, and a new leader's wait before it writes."),
        ConfigurationKey(
            "ipam.phpipam.delay", .seconds(0...300), default: "5", "How long changes are batched."),
        ConfigurationKey(
            "ipam.phpipam.claim_networks", .networks, default: "[]",
            "Networks in which phpIPAM allocates claimed addresses."),
    ]
}
