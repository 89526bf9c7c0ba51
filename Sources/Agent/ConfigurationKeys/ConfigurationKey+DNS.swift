extension ConfigurationKey {
    /// TTLs: RFC 2181 section 8 allows more than a week, too much for changing names.
    private static let ttl = Kind.seconds(1...604_800)
    /// The timers of a SOA, up to about ten weeks.
    private static let timer = Kind.seconds(1...6_048_000)

    static let dns = [
        ConfigurationKey(
            "dns.zones", .texts, default: "(the domains of mappings and added networks)",
            "The zones to manage."),
        ConfigurationKey(
            "dns.reverse_zones", .texts, default: "(the mappings' networks)",
            "Networks that get reverse zones; []: none."),
        ConfigurationKey(
            "dns.rfc2317", .boolean, default: "false",
            "Give IPv4 networks smaller than /24 their own reverse zones."),
        ConfigurationKey(
            "dns.catalog", .text, default: "(none)", "The name of a catalog zone (RFC 9432)."),
        ConfigurationKey("dns.ttl_guest", ttl, default: "60", "TTL of guests' records."),
        ConfigurationKey("dns.ttl_static", ttl, default: "300", "TTL of your own records."),
        ConfigurationKey(
            "dns.ttl_ns", ttl, default: "3600", "TTL of NS records and their addresses."),
        ConfigurationKey(
            "dns.soa_refresh", timer, default: "300", "How often secondaries check for changes."),
        ConfigurationKey("dns.soa_retry", timer, default: "60", "How soon they retry."),
        ConfigurationKey(
            "dns.soa_expire", timer, default: "1209600",
            "How long they answer without reaching pipam."),
        ConfigurationKey(
            "dns.soa_minimum", ttl, default: "10", "TTL of negative answers and of the SOA."),
        ConfigurationKey(
            "dns.contact", .text, default: "\"hostmaster\"",
            "The SOA's mailbox: a name in each zone, or user@example.com."),
        ConfigurationKey(
            "dns.name_servers.<name>", .texts, default: "(the Proxmox hosts with pipam)",
            "A name server for the NS records, with its addresses."),
        ConfigurationKey(
            "dns.reserved_names", .texts, default: "[]",
            "Names that no guest gets; one without a dot applies in every zone."),
    ]

    static let powerDNS = [
        ConfigurationKey(
            "dns.provider", .choice(["powerdns", "rfc2136"]), default: "(none)",
            "Optional; the provider's section is enough."),
        ConfigurationKey(
            "dns.powerdns.url", .text, default: "(none)",
            "The API, such as http://127.0.0.1:8081."),
        ConfigurationKey("dns.powerdns.api_key", .secret, default: "(none)", "The API key."),
        ConfigurationKey(
            "dns.powerdns.api_key_file", .text, default: "(credential powerdns-api-key)",
            "A file with that key."),
        ConfigurationKey(
            "dns.powerdns.server_id", .text, default: "\"localhost\"",
            "The server's ID in the API."),
        ConfigurationKey(
            "dns.powerdns.ca_file", .text, default: "(the system's)",
            "Trusted CA certificates (PEM)."),
        ConfigurationKey(
            "dns.powerdns.fingerprint", .text, default: "(none)",
            "Accept only the certificate with this SHA-256."),
        ConfigurationKey(
            "dns.powerdns.insecure", .boolean, default: "false",
            "Skip certificate verification; do not warn about http://."),
        ConfigurationKey(
            "dns.powerdns.auto_approve", .boolean, default: "false",
            "Write without waiting for the first pipamctl plan apply."),
        ConfigurationKey(
            "dns.powerdns.create_zones", .boolean, default: "false",
            "Create missing zones, except inside or above existing ones."),
        ConfigurationKey(
            "dns.powerdns.timeout", .seconds(1...60), default: "4", "Timeout per write."),
        ConfigurationKey(
            "dns.powerdns.delay", .seconds(0...300), default: "5", "How long changes are batched."),
    ]

    static let dynamicUpdate = [
        ConfigurationKey(
            "dns.rfc2136.server", .text, default: "(none)",
            "The primary's address or name, with an optional port."),
        ConfigurationKey(
            "dns.rfc2136.key", .text, default: "(none)", "The TSIG key, from nameserver.keys."),
        ConfigurationKey(
            "dns.rfc2136.auto_approve", .boolean, default: "false",
            "Write without waiting for the first pipamctl plan apply."),
        ConfigurationKey(
            "dns.rfc2136.timeout", .seconds(1...60), default: "4", "Timeout per batch."),
        ConfigurationKey(
            "dns.rfc2136.delay", .seconds(0...300), default: "5", "How long changes are batched."),
    ]
}
