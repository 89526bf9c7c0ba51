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
}
