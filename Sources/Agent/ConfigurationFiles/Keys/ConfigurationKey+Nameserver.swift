import NameserverOptions
import SettingsSchema

extension ConfigurationKey {
    static let nameserver = SettingList(
        defaults: Configuration.Nameserver(),
        [
            Setting(
                "nameserver.enabled", \.isEnabled, .boolean, "Answer DNS queries on this host."),
            Setting(
                "nameserver.listen", .texts, default: "(management address, port 53)",
                "Addresses for UDP and TCP: \"192.0.2.1:53\", \"[2001:db8::1]:53\"."),
            Setting("nameserver.workers", \.workers, .integer(1...256), "UDP threads per address."),
            Setting(
                "nameserver.udp_size", \.udpSizeOctets, .integer(512...4_096),
                "Largest UDP answer, in bytes."),
            Setting(
                "nameserver.tcp_connections", \.tcp.connections, .integer(1...65_535),
                "Maximum TCP connections."),
            Setting(
                "nameserver.tcp_connections_per_client", \.tcp.connectionsPerClient,
                .integer(1...65_535),
                "Maximum TCP or TLS connections per address or IPv6 /64; secondaries are exempt."),
            Setting(
                "nameserver.tcp_idle_timeout", \.tcp.idleTimeout, .seconds(1...600),
                "Idle timeout for TCP and TLS."),
            Setting("nameserver.cookies", \.answers.usesCookies, .boolean, "Support DNS cookies."),
            Setting(
                "nameserver.response_rate", \.answers.rateLimit.answersPerSecond,
                .integer(0...100_000),
                "Maximum identical UDP answers per second and worker to one /24 or /56; "
                    + "0: unlimited."),
            Setting(
                "nameserver.response_slip", \.answers.rateLimit.slip, .integer(0...1_000),
                "Above that limit, 1 in this many queries gets an empty answer; 0: none."),
            Setting(
                "nameserver.response_rate_private", \.answers.rateLimit.limitsPrivateClients,
                .boolean, "Also limit clients with private addresses."),
            Setting(
                "nameserver.private_reverse", \.holdsPrivateZones, .boolean,
                "Answer for undefined private reverse zones, so that queries do not leak."),
            Setting(
                "nameserver.identity", .optionalText, default: "(none)",
                "The answer to NSID and id.server queries."),
            Setting(
                "nameserver.version", .optionalText, default: "(none)",
                "The answer to version.server and version.bind queries."),
            Setting(
                "nameserver.query_log", \.answers.sampleInterval, .integer(0...1_000_000_000),
                "Log 1 in this many queries; 0: none."),
        ])

    static let dnstap = SettingList(
        defaults: Configuration.Dnstap(socket: ""),
        [
            Setting(
                "nameserver.dnstap.socket", .text, default: "(none)",
                "The dnstap reader's Unix socket; turns dnstap on."),
            Setting(
                "nameserver.dnstap.sample", \.sampleInterval, .integer(1...1_000_000_000),
                "Report 1 in this many queries."),
            Setting(
                "nameserver.dnstap.messages", .texts, default: "[\"query\", \"response\"]",
                "What to report."),
        ])

    static let tls = SettingList(
        defaults: Configuration.TLS(certificateFile: "", keyFile: ""),
        [
            Setting(
                "nameserver.tls.certificate_file", .text, default: "(none)",
                "The certificate chain (PEM); turns DNS over TLS on."),
            Setting("nameserver.tls.key_file", .text, default: "(none)", "Its private key (PEM)."),
            Setting(
                "nameserver.tls.listen", .texts,
                default: "(addresses of nameserver.listen, port 853)",
                "Addresses for DNS over TLS."),
            Setting(
                "nameserver.tls.connections", \.connections, .integer(1...65_535),
                "Maximum TLS connections, in addition to TCP."),
            Setting(
                "nameserver.tls.handshake_timeout", \.handshakeTimeout, .seconds(1...60),
                "Timeout per TLS handshake."),
        ])

    static let transfers = SettingList(
        defaults: Configuration.Transfer(),
        [
            Setting(
                "nameserver.transfer.allow", .texts, default: "[]",
                "Networks and addresses that may transfer zones without a key."),
            Setting(
                "nameserver.transfer.keys", .texts, default: "[]",
                "TSIG keys that may transfer zones from any address."),
            Setting(
                "nameserver.transfer.tls", \.isOverTLSOnly, .boolean,
                "Require TLS for all transfers."),
            Setting(
                "nameserver.transfer.limit", \.limit, .integer(1...1_000),
                "Maximum parallel transfers."),
            Setting(
                "nameserver.transfer.timeout", \.timeout, .seconds(1...86_400),
                "Timeout per transfer."),
            Setting(
                "nameserver.transfer.notify_delay", \.notifyDelay, .seconds(0...3_600),
                "How long changes are batched before a NOTIFY."),
            Setting(
                "nameserver.secondaries.<name>.address", .text, default: "(required)",
                "It gets NOTIFY and may transfer zones."),
            Setting(
                "nameserver.secondaries.<name>.key", .text, default: "(none)",
                "Its TSIG key; without one, only its address is checked."),
            Setting(
                "nameserver.secondaries.<name>.tls", .boolean, default: "false",
                "Require TLS for its transfers."),
            Setting(
                "nameserver.secondaries.<name>.tls_keys", .texts, default: "[]",
                "Require TLS and a client certificate with one of these public keys (SHA-256)."),
            Setting(
                "nameserver.secondaries.<name>.zones", .texts, default: "(all)",
                "The zones for which it gets NOTIFY."),
            Setting(
                "nameserver.keys.<name>.algorithm",
                .choice(["hmac-sha256", "hmac-sha384", "hmac-sha512"]), default: "\"hmac-sha256\"",
                "The TSIG algorithm."),
            Setting(
                "nameserver.keys.<name>.secret", .secret, default: "(required)",
                "The key, in base64."),
            Setting(
                "nameserver.keys.<name>.secret_file", .text, default: "(credential tsig-<name>)",
                "A file with that key."),
        ])
}
