import SettingsSchema
import Zones

extension ConfigurationKey {
    static let dns = SettingList(
        defaults: Configuration.Zones(),
        [
            Setting(
                "dns.zones", .texts, default: "(the domains of mappings and added networks)",
                "The zones to manage."),
            Setting(
                "dns.reverse_zones", .texts, default: "(the mappings' networks)",
                "Networks that get reverse zones; []: none."),
            Setting(
                "dns.rfc2317", \.usesRFC2317, .boolean,
                "Give IPv4 networks smaller than /24 their own reverse zones."),
            Setting(
                "dns.classless_zones.<network>", .text, default: "(none)",
                "The reverse zone that is delegated to you for a network smaller than /24, such "
                    + "as 0-31.2.0.192.in-addr.arpa."),
            Setting(
                "dns.catalog", .text, default: "(none)", "The name of a catalog zone (RFC 9432)."),
            Setting("dns.ttl_guest", \.times.guest, .ttl, "TTL of guests' records."),
            Setting("dns.ttl_static", \.times.fixed, .ttl, "TTL of your own records."),
            Setting(
                "dns.ttl_ns", \.times.nameServer, .ttl, "TTL of NS records and their addresses."),
            Setting(
                "dns.soa_refresh", \.times.refresh, .timer,
                "How often secondaries check for changes."),
            Setting("dns.soa_retry", \.times.retry, .timer, "How soon they retry."),
            Setting(
                "dns.soa_expire", \.times.expire, .timer,
                "How long they answer without reaching pipam."),
            Setting(
                "dns.soa_minimum", \.times.negative, .ttl, "TTL of negative answers and of the SOA."
            ),
            Setting(
                "dns.contact", .text, default: "\"hostmaster\"",
                "The SOA's mailbox: a name in each zone, or user@example.com."),
            Setting(
                "dns.name_servers.<name>", .texts, default: "(the Proxmox hosts with pipam)",
                "A name server for the NS records, with its addresses."),
            Setting(
                "dns.reserved_names", .texts, default: "[]",
                "Names that no guest gets; one without a dot applies in every zone."),
        ])

    static let powerDNS = SettingList(
        defaults: Configuration.PowerDNS(url: ""),
        [
            Setting(
                "dns.provider", .choice(["powerdns", "rfc2136"]), default: "(none)",
                "Optional; the provider's section is enough."),
            Setting(
                "dns.powerdns.url", .text, default: "(none)",
                "The API, such as http://127.0.0.1:8081."),
            Setting("dns.powerdns.api_key", .secret, default: "(none)", "The API key."),
            Setting(
                "dns.powerdns.api_key_file", .text, default: "(credential powerdns-api-key)",
                "A file with that key."),
            Setting("dns.powerdns.server_id", \.serverID, .text, "The server's ID in the API."),
            Setting(
                "dns.powerdns.ca_file", .text, default: "(the system's)",
                "Trusted CA certificates (PEM)."),
            Setting(
                "dns.powerdns.fingerprint", .text, default: "(none)",
                "Accept only the certificate with this SHA-256. With ca_file, both must hold."
            ),
            Setting(
                "dns.powerdns.insecure", .boolean, default: "false",
                "Skip certificate verification; do not warn about http://."),
            Setting(
                "dns.powerdns.auto_approve", \.isAutomaticallyApproved, .boolean,
                "Write without waiting for the first pipamctl plan apply."),
            Setting(
                "dns.powerdns.create_zones", \.createsZones, .boolean,
                "Create missing zones, except inside or above existing ones."),
            Setting("dns.powerdns.timeout", \.timeout, .seconds(1...60), "Timeout per write."),
            Setting(
                "dns.powerdns.delay", \.delay, .seconds(0...300), "How long changes are batched."),
        ])

    static let dynamicUpdate = SettingList(
        defaults: Configuration.DynamicUpdate(host: ""),
        [
            Setting(
                "dns.rfc2136.server", .text, default: "(none)",
                "The primary's address or name, with an optional port."),
            Setting(
                "dns.rfc2136.key", .text, default: "(none)", "The TSIG key, from nameserver.keys."),
            Setting(
                "dns.rfc2136.auto_approve", \.isAutomaticallyApproved, .boolean,
                "Write without waiting for the first pipamctl plan apply."),
            Setting("dns.rfc2136.timeout", \.timeout, .seconds(1...60), "Timeout per batch."),
            Setting(
                "dns.rfc2136.delay", \.delay, .seconds(0...300), "How long changes are batched."),
        ])
}
