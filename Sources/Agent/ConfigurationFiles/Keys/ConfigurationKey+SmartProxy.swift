import SettingsSchema

extension ConfigurationKey {
    static let smartProxy = SettingList(
        defaults: Configuration.SmartProxy(),
        [
            Setting(
                "smart_proxy.enabled", .boolean, default: "false", "Serve Foreman on this host."),
            Setting(
                "smart_proxy.listen", .texts, default: "(management address, port 8443)",
                "Addresses for HTTPS."),
            Setting(
                "smart_proxy.http_listen", .texts, default: "(none)",
                "Addresses for plain HTTP (port 8000), on trusted networks only."),
            Setting(
                "smart_proxy.certificate_file", .text, default: "(none)",
                "The proxy's certificate chain (PEM)."),
            Setting("smart_proxy.key_file", .text, default: "(none)", "Its private key (PEM)."),
            Setting(
                "smart_proxy.ca_file", .text, default: "(none)",
                "The CA of Foreman's client certificate (PEM)."),
            Setting(
                "smart_proxy.trusted_hosts", .texts, default: "(required for HTTPS)",
                "Allowed names in client certificates; []: nobody."),
            Setting(
                "smart_proxy.modules", .texts,
                default: "[\"dns\", \"dhcp\", \"externalipam\", \"logs\"]",
                "What Foreman may use."),
            Setting(
                "smart_proxy.version", .text, default: "\"3.13.0\"",
                "The version to report: Foreman's own, or one minor above."),
            Setting(
                "smart_proxy.ipam_dialect", .choice(["plugin", "core"]), default: "\"plugin\"",
                "The format of External IPAM answers; Foreman 3.3 and later also read \"core\"."),
            Setting(
                "smart_proxy.probe", \.probes, .boolean,
                "Check that an address is unused before giving it out."),
            Setting(
                "smart_proxy.dhcp.hosts_directory", .text, default: "(none)",
                "The local dnsmasq's dhcp-hostsdir, for reservations."),
            Setting(
                "smart_proxy.dhcp.options_directory", .text, default: "(none)",
                "Its dhcp-optsdir, for boot options."),
            Setting(
                "smart_proxy.dhcp.lease_files", .texts, default: "[]",
                "Its lease files; leased addresses are offered to nobody else."),
            Setting(
                "smart_proxy.networks.<network>.range", .texts, default: "(the whole network)",
                "The first and last address to offer."),
            Setting(
                "smart_proxy.networks.<network>.routers", .texts, default: "[]",
                "Its routers; their addresses are reserved."),
            Setting(
                "smart_proxy.networks.<network>.name_servers", .texts, default: "[]",
                "Its resolvers."),
            Setting(
                "smart_proxy.networks.<network>.domain", .text, default: "(none)", "Its domain."),
            Setting(
                "smart_proxy.networks.<network>.group", .text, default: "(none)",
                "Its group in Foreman's External IPAM."),
            Setting(
                "smart_proxy.networks.<network>.description", .text, default: "(none)", "Free text."
            ),
        ])
}
