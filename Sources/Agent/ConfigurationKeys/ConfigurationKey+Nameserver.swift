extension ConfigurationKey {
    static let nameserver = [
        ConfigurationKey(
            "nameserver.enabled", .boolean, default: "true", "Answer DNS queries on this host."),
        ConfigurationKey(
            "nameserver.listen", .texts, default: "(management address, port 53)",
            "Addresses for UDP and TCP: \"192.0.2.1:53\", \"[2001:db8::1]:53\"."),
        ConfigurationKey(
            "nameserver.workers", .integer(1...256), default: "1", "UDP threads per address."),
        ConfigurationKey(
            "nameserver.udp_size", .integer(512...4_096), default: "1232",
            "Largest UDP answer, in bytes."),
        ConfigurationKey(
            "nameserver.tcp_connections", .integer(1...65_535), default: "256",
            "Maximum TCP connections."),
        ConfigurationKey(
            "nameserver.tcp_connections_per_client", .integer(1...65_535), default: "16",
            "Maximum TCP or TLS connections per address or IPv6 /64."),
        ConfigurationKey(
            "nameserver.tcp_idle_timeout", .seconds(1...600), default: "10",
            "Idle timeout for TCP and TLS."),
        ConfigurationKey("nameserver.cookies", .boolean, default: "true", "Support DNS cookies."),
        ConfigurationKey(
            "nameserver.response_rate", .integer(0...100_000), default: "200",
            "Maximum identical UDP answers per second and worker to one /24 or /56; 0: unlimited."),
        ConfigurationKey(
            "nameserver.response_slip", .integer(0...1_000), default: "2",
            "Above that limit, 1 in this many queries gets an empty answer; 0: none."),
        ConfigurationKey(
            "nameserver.response_rate_private", .boolean, default: "false",
            "Also limit clients with private addresses."),
        ConfigurationKey(
            "nameserver.private_reverse", .boolean, default: "true",
            "Answer for undefined private reverse zones, so that queries do not leak."),
        ConfigurationKey(
            "nameserver.identity", .optionalText, default: "(none)",
            "The answer to NSID and id.server queries."),
        ConfigurationKey(
            "nameserver.version", .optionalText, default: "(none)",
            "The answer to version.server and version.bind queries."),
        ConfigurationKey(
            "nameserver.query_log", .integer(0...1_000_000_000), default: "0",
            "Log 1 in this many queries; 0: none."),
    ]

    static let dnstap = [
        ConfigurationKey(
            "nameserver.dnstap.socket", .text, default: "(none)",
            "The dnstap reader's Unix socket; turns dnstap on."),
        ConfigurationKey(
            "nameserver.dnstap.sample", .integer(1...1_000_000_000), default: "1",
            "Report 1 in this many queries."),
        ConfigurationKey(
            "nameserver.dnstap.messages", .texts, default: "[\"query\", \"response\"]",
            "What to report."),
    ]

    static let tls = [
        ConfigurationKey(
            "nameserver.tls.certificate_file", .text, default: "(none)",
            "The certificate chain (PEM); turns DNS over TLS on."),
        ConfigurationKey(
            "nameserver.tls.key_file", .text, default: "(none)", "Its private key (PEM)."),
        ConfigurationKey(
            "nameserver.tls.listen", .texts, default: "(addresses of nameserver.listen, port 853)",
            "Addresses for DNS over TLS."),
        ConfigurationKey(
            "nameserver.tls.connections", .integer(1...65_535), default: "256",
            "Maximum TLS connections, in addition to TCP."),
        ConfigurationKey(
            "nameserver.tls.handshake_timeout", .seconds(1...60), default: "5",
            "Timeout per TLS handshake."),
    ]

    static let transfers = [
        ConfigurationKey(
            "nameserver.transfer.allow", .texts, default: "[]",
            "Networks and addresses that may transfer zones without a key."),
        ConfigurationKey(
            "nameserver.transfer.keys", .texts, default: "[]",
            "TSIG keys that may transfer zones from any address."),
        ConfigurationKey(
            "nameserver.transfer.tls", .boolean, default: "false",
            "Require TLS for all transfers."),
        ConfigurationKey(
            "nameserver.transfer.limit", .integer(1...1_000), default: "16",
            "Maximum parallel transfers."),
        ConfigurationKey(
            "nameserver.transfer.timeout", .seconds(1...86_400), default: "600",
            "Timeout per transfer."),
        ConfigurationKey(
            "nameserver.transfer.notify_delay", .seconds(0...3_600), default: "2",
            "How long changes are batched before a NOTIFY."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.address", .text, default: "(required)",
            "It gets NOTIFY and may transfer zones."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.key", .text, default: "(none)",
            "Its TSIG key; without one, only its address is checked."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.tls", .boolean, default: "false",
            "Require TLS for its transfers."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.tls_keys", .texts, default: "[]",
            "Require TLS and a client certificate with one of these public keys (SHA-256)."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.zones", .texts, default: "(all)",
            "The zones for which it gets NOTIFY."),
        ConfigurationKey(
            "nameserver.keys.<name>.algorithm",
            .choice(["hmac-sha256", "hmac-sha384", "hmac-sha512"]), default: "\"hmac-sha256\"",
            "The TSIG algorithm."),
        ConfigurationKey(
            "nameserver.keys.<name>.secret", .secret, default: "(required)", "The key, in base64."),
        ConfigurationKey(
            "nameserver.keys.<name>.secret_file", .text, default: "(credential tsig-<name>)",
            "A file with that key."),
    ]
}
