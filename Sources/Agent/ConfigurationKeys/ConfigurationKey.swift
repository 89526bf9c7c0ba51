/// One key that a configuration may have. `ConfigurationKey.all` is the only list of them:
/// `make reference` writes it to the manual page and to `docs/CONFIGURATION.md`.
package struct ConfigurationKey: Equatable, Sendable {
    /// The values that a key may have.
    package enum Kind: Equatable, Sendable {
        case text
        /// A text that may be empty, which means none.
        case optionalText
        /// As `text`, but no message ever quotes it.
        case secret
        case boolean
        case integer(ClosedRange<Int>)
        case seconds(ClosedRange<Int>)
        case milliseconds(ClosedRange<Int>)
        case choice([String])
        /// A list of texts; a single text counts as a list of one.
        case texts
        /// A list of networks, each a text or `{ cidr = "..." }`.
        case networks
        /// A table of pairs of addresses or networks, or a list of `{ from, to }`.
        case translations
    }

    /// Whether the key has an effect.
    package enum Support: String, Equatable, Sendable {
        case works
        /// A key of the earlier Go program; its value becomes part of another key.
        case translated
        /// A key of the earlier Go program that is checked and has no effect; a warning says so.
        case waiting
    }

    /// The names from the root to the key; `<domain>` and the like stand for any text.
    package let path: [String]
    /// The kind of value that it has.
    package let kind: Kind
    /// The default, as TOML, or in words in parentheses.
    package let defaultText: String
    /// What it is for, in one line.
    package let meaning: String
    /// Whether it has an effect.
    package let support: Support

    /// The path as documents write it: `mapping.<domain>.networks`.
    package var name: String { path.joined(separator: ".") }

    /// The values that the key may have, for messages such as "wanted ...".
    package var wanted: String {
        switch kind {
        case .text, .secret: "a string"
        case .optionalText: "a string, empty for none"
        case .boolean: "true or false"
        case .integer(let range): "a whole number, \(Self.text(of: range))"
        case .seconds(let range): "a whole number of seconds, \(Self.text(of: range))"
        case .milliseconds(let range): "a whole number of milliseconds, \(Self.text(of: range))"
        case .choice(let names): names.map { "\"\($0)\"" }.joined(separator: " or ")
        case .texts: "a list of strings"
        case .networks: "a list of networks, each \"10.0.0.0/8\" or { cidr = \"10.0.0.0/8\" }"
        case .translations: "a table \"10.0.0.0/24\" = \"192.0.2.0/24\" or a list of { from, to }"
        }
    }

    /// The keys that may be below a path, in the order of the list.
    package static func names(below path: [String]) -> [String] {
        var names: [String] = []
        for key in all where key.path.count > path.count && key.path.starts(with: path) {
            let name = key.path[path.count]
            if !names.contains(name) { names.append(name) }
        }
        return names
    }

    /// Whether a path, given in lower case, is that of this key.
    package func isAt(_ path: [String]) -> Bool {
        path.count == self.path.count
            && zip(self.path, path).allSatisfy { $0 == $1 || $0.hasPrefix("<") }
    }

    private static func text(of range: ClosedRange<Int>) -> String {
        "\(range.lowerBound)...\(range.upperBound)"
    }

    init(
        _ name: String, _ kind: Kind, default defaultText: String, _ meaning: String,
        _ support: Support = .works
    ) {
        path = name.split(separator: ".").map(String.init)
        self.kind = kind
        self.defaultText = defaultText
        self.meaning = meaning
        self.support = support
    }
}

extension ConfigurationKey {
    /// Times to live: RFC 2181 section 8 allows more than a week, too much for changing names.
    private static let ttl = Kind.seconds(1...604_800)
    /// The timers of a SOA, up to about ten weeks.
    private static let timer = Kind.seconds(1...6_048_000)

    /// All keys, in the order of the documentation.
    package static let all = groups.flatMap(\.self)

    /// The keys of each table in the documentation.
    package static let groups: [[ConfigurationKey]] = [
        general, proxmox, listening, mapping, network, dns,
        powerDNS + view(of: "dns.powerdns", zones: "(all)", hasPrivateAddresses: true),
        dynamicUpdate + view(of: "dns.rfc2136", zones: "(all)", hasPrivateAddresses: true),
        webhook, ipam.filter { $0.path[1] == "netbox" }, ipam.filter { $0.path[1] != "netbox" },
        [nameserver, dnstap, tls, transfers].flatMap(\.self), control, web, smartProxy, cluster,
        later,
    ]

    private static let general = [
        ConfigurationKey(
            "collect_interval", .seconds(1...86_400), default: "30",
            "How often everything is read from Proxmox."),
        ConfigurationKey(
            "quick_interval", .seconds(1...3_600), default: "2",
            "How often the list of guests is read; it shows starts, stops and new guests."),
        ConfigurationKey(
            "agent_interval", .seconds(10...86_400), default: "300",
            "How often a guest's agent is asked while nothing changes."),
        ConfigurationKey(
            "data_dir", .text, default: "\"/var/lib/pipam\"",
            "Where the agent keeps its state; an absolute path."),
        ConfigurationKey(
            "observer_socket", .text, default: "(the package's, on a Proxmox host)",
            "The socket of pipam-observer, which reports this host's guests. With it, [proxmox] is "
                + "optional."),
        ConfigurationKey(
            "neighbour_hints", .boolean, default: "false",
            "Take the IPv4 addresses of virtual machines without a guest agent from their host's "
                + "neighbour table."),
        ConfigurationKey(
            "skip_cidrs", .texts, default: "[]",
            "Networks whose addresses are never published."),
        ConfigurationKey(
            "only_tags", .texts, default: "[]",
            "Only guests with one of these Proxmox tags are published."),
        ConfigurationKey(
            "only_pools", .texts, default: "[]",
            "Only guests in one of these resource pools are published."),
        ConfigurationKey(
            "skip_tags", .texts, default: "[]",
            "Guests with one of these Proxmox tags are not published."),
        ConfigurationKey(
            "skip_pools", .texts, default: "[]",
            "Guests in one of these resource pools are not published."),
        ConfigurationKey(
            "ip_map", .translations, default: "{}",
            "Addresses or networks published in place of those seen, of the same size."),
        ConfigurationKey(
            "stopped", .choice(["keep", "withdraw"]), default: "\"keep\"",
            "What happens to the records of a stopped guest."),
        ConfigurationKey(
            "name_source", .choice(["proxmox", "agent"]), default: "\"proxmox\"",
            "What a VM is named by: its name in Proxmox, or the host name that its guest agent "
                + "reports."),
        ConfigurationKey(
            "ipv6_inherit_ipv4_fqdn", .boolean, default: "(true for global addresses)",
            "An IPv6 address outside the mappings gets the name of its interface's IPv4 address."),
        ConfigurationKey(
            "full_reconcile_interval", .seconds(0...2_592_000), default: "0",
            "How often all records at providers are compared, and differences corrected; "
                + "0: never."),
        ConfigurationKey(
            "drift_check_interval", .seconds(60...2_592_000), default: "3600",
            "How often all records at providers are compared, and differences reported."),
        ConfigurationKey(
            "brake.count", .integer(5...1_000_000), default: "100",
            "Hold back removals and changes of more guests than this in a zone within an hour."),
        ConfigurationKey(
            "brake.percent", .integer(1...100), default: "10",
            "Hold them back when more than this share of a zone's guests would change."),
        ConfigurationKey(
            "hand_over_vote", .boolean, default: "(true with two members)",
            "A host whose shutdown would end the majority first gives up its vote, until it is "
                + "back. The others then wait for the host that was shut down last."),
        ConfigurationKey(
            "history_days", .integer(1...3_650), default: "365",
            "For how many days this host keeps the history of changes."),
        ConfigurationKey(
            "log.level",
            .choice(["trace", "debug", "info", "notice", "warning", "error", "critical"]),
            default: "\"info\"", "How much is logged."),
    ]

    private static let proxmox = [
        ConfigurationKey(
            "proxmox.url", .texts, default: "(required)",
            "Base URL of the API, such as https://pve1:8006; a list is tried in order."),
        ConfigurationKey(
            "proxmox.user", .text, default: "(part of token_id)",
            "The token's user; joined with realm and token_id.", .translated),
        ConfigurationKey(
            "proxmox.realm", .text, default: "(part of token_id)",
            "The token's realm; joined with user and token_id.", .translated),
        ConfigurationKey(
            "proxmox.token_id", .text, default: "(required)",
            "The token: user@realm!name, or its name alone beside user and realm."),
        ConfigurationKey(
            "proxmox.token_uuid", .secret, default: "(required)",
            "The token's secret; PIPAM_PROXMOX_TOKEN_UUID and token_uuid_file take precedence."),
        ConfigurationKey(
            "proxmox.token_uuid_file", .text, default: "(credential proxmox-token)",
            "A file that holds the token's secret."),
        ConfigurationKey(
            "proxmox.ca_file", .text, default: "(the cluster's, else the system's)",
            "PEM file of the certificate authorities to trust."),
        ConfigurationKey(
            "proxmox.fingerprint", .text, default: "(none)",
            "SHA-256 of the only server certificate to accept, as Proxmox shows it."),
        ConfigurationKey(
            "proxmox.insecure", .boolean, default: "false",
            "Do not check the server's certificate; gives a warning."),
        ConfigurationKey(
            "proxmox.timeout", .seconds(1...600), default: "10", "For one request."),
        ConfigurationKey(
            "proxmox.concurrency", .integer(1...64), default: "8",
            "How many requests run at once, not counting those to guest agents."),
        ConfigurationKey(
            "proxmox.routing_domains.<name>", .text, default: "\"global\"",
            "The routing domain of a bridge, vnet or SDN zone of that name, or of one VLAN, such "
                + "as \"vmbr0.20\". For an IPAM server it is the name of a VRF. Set the same on "
                + "every host."),
    ]

    private static let mapping = [
        ConfigurationKey(
            "mapping.<domain>.networks", .networks,
            default: "(required unless guests are trusted)",
            "Addresses inside get names under the domain; the longest prefix counts. An entry's "
                + "service_record is one name with the addresses of all its guests."),
        ConfigurationKey(
            "mapping.<domain>.trust", .choice(["none", "all"]), default: "\"none\"",
            "Whose guests may ask for names of their own: all, or only those listed below."),
        ConfigurationKey(
            "mapping.<domain>.trusted_pools", .texts, default: "[]",
            "Resource pools whose guests may ask for names of their own."),
        ConfigurationKey(
            "mapping.<domain>.trusted_tags", .texts, default: "[]",
            "Proxmox tags whose guests may ask for names of their own."),
        ConfigurationKey(
            "mapping.<domain>.routing_domain", .text, default: "\"global\"",
            "The space the networks lie in, where a prefix is used twice."),
        ConfigurationKey(
            "mapping.<domain>.reverse", .boolean, default: "(true in the domain \"global\")",
            "PTR records are made for the addresses inside."),
        ConfigurationKey(
            "mapping.<domain>.public", .boolean, default: "false",
            "Seen from the Internet: RFC 1918 and unique local addresses are refused."),
        ConfigurationKey(
            "mapping.<domain>.services", .texts, default: "[]",
            "Service names that any guest in the domain may answer for."),
        ConfigurationKey(
            "mapping.<domain>.only_tags", .texts, default: "[]",
            "Only guests with one of these Proxmox tags get names in the domain."),
        ConfigurationKey(
            "mapping.<domain>.only_pools", .texts, default: "[]",
            "Only guests in one of these resource pools get names in the domain."),
        ConfigurationKey(
            "mapping.<domain>.skip_tags", .texts, default: "[]",
            "Guests with one of these Proxmox tags get no name in the domain."),
        ConfigurationKey(
            "mapping.<domain>.skip_pools", .texts, default: "[]",
            "Guests in one of these resource pools get no name in the domain."),
    ]

    private static let dns = [
        ConfigurationKey(
            "dns.zones", .texts, default: "(the mappings' domains)",
            "Zones to manage; the dot at the end may be missing."),
        ConfigurationKey(
            "dns.reverse_zones", .texts, default: "(the mappings' networks)",
            "Networks whose reverse zones are served, instead of the mappings'."),
        ConfigurationKey(
            "dns.rfc2317", .boolean, default: "false",
            "Give IPv4 networks longer than /24 reverse zones of their own (RFC 2317)."),
        ConfigurationKey(
            "dns.catalog", .text, default: "(none)",
            "Name of a zone that lists the others for secondaries (RFC 9432)."),
        ConfigurationKey(
            "dns.ttl_guest", ttl, default: "60", "Time to live of guests' records."),
        ConfigurationKey(
            "dns.ttl_static", ttl, default: "300", "Time to live of your own records."),
        ConfigurationKey(
            "dns.ttl_ns", ttl, default: "3600",
            "Time to live of NS records and the name servers' addresses."),
        ConfigurationKey(
            "dns.soa_refresh", timer, default: "300", "How often secondaries ask."),
        ConfigurationKey(
            "dns.soa_retry", timer, default: "60", "How soon secondaries ask again."),
        ConfigurationKey(
            "dns.soa_expire", timer, default: "1209600",
            "How long secondaries answer without having reached us."),
        ConfigurationKey(
            "dns.soa_minimum", ttl, default: "10",
            "How long the absence of a name may be remembered; also the SOA's time to live."),
        ConfigurationKey(
            "dns.contact", .text, default: "\"hostmaster\"",
            "Mailbox in the SOA: a name in each zone, or user@example.com."),
        ConfigurationKey(
            "dns.name_servers.<name>", .texts, default: "(the Proxmox hosts)",
            "Addresses of a name server; a name without a dot stands in the first zone."),
        ConfigurationKey(
            "dns.reserved_names", .texts, default: "[]",
            "Names that no guest gets; without a dot: in every zone."),
    ]

    private static let powerDNS = [
        ConfigurationKey(
            "dns.provider", .choice(["powerdns", "rfc2136"]), default: "(none)",
            "The DNS server that pipam also writes the zones to."),
        ConfigurationKey(
            "dns.powerdns.url", .text, default: "(none)",
            "Base URL of PowerDNS's API, such as http://127.0.0.1:8081."),
        ConfigurationKey(
            "dns.powerdns.api_key", .secret, default: "(none)",
            "Its key; PIPAM_POWERDNS_API_KEY and api_key_file take precedence."),
        ConfigurationKey(
            "dns.powerdns.api_key_file", .text, default: "(credential powerdns-api-key)",
            "A file that holds the key."),
        ConfigurationKey(
            "dns.powerdns.server_id", .text, default: "\"localhost\"",
            "The server's name in its own API."),
        ConfigurationKey(
            "dns.powerdns.ca_file", .text, default: "(the system's)",
            "PEM file of the certificate authorities to trust."),
        ConfigurationKey(
            "dns.powerdns.fingerprint", .text, default: "(none)",
            "SHA-256 of the only server certificate to accept."),
        ConfigurationKey(
            "dns.powerdns.insecure", .boolean, default: "false",
            "Do not check the server's certificate; with http://, accept a key in the clear."),
        ConfigurationKey(
            "dns.powerdns.auto_approve", .boolean, default: "false",
            "Write to zones that nobody has approved with pipamctl plan apply."),
        ConfigurationKey(
            "dns.powerdns.create_zones", .boolean, default: "false",
            "Create zones that the server does not have; never one below an existing zone."),
        ConfigurationKey(
            "dns.powerdns.timeout", .seconds(1...60), default: "4",
            "Time limit for a request that writes."),
        ConfigurationKey(
            "dns.powerdns.delay", .seconds(0...300), default: "5",
            "How long to collect changes before writing them."),
    ]

    private static let dynamicUpdate = [
        ConfigurationKey(
            "dns.rfc2136.server", .text, default: "(none)",
            "The primary that takes updates: \"192.0.2.53\", \"[2001:db8::53]:53\", a name."),
        ConfigurationKey(
            "dns.rfc2136.key", .text, default: "(none)",
            "The key of nameserver.keys that updates, questions and transfers are signed with."),
        ConfigurationKey(
            "dns.rfc2136.auto_approve", .boolean, default: "false",
            "Write to zones that nobody has approved with pipamctl plan apply."),
        ConfigurationKey(
            "dns.rfc2136.timeout", .seconds(1...60), default: "4",
            "Time limit for one batch of updates."),
        ConfigurationKey(
            "dns.rfc2136.delay", .seconds(0...300), default: "5",
            "How long to collect changes before writing them."),
    ]

    private static let control = [
        ConfigurationKey(
            "control.socket", .text, default: "\"/run/pipam/control.sock\"",
            "The socket of pipamctl; an absolute path."),
        ConfigurationKey(
            "control.group", .text, default: "(pipam, if there is such a group)",
            "The group whose members may use the socket."),
        ConfigurationKey(
            "metrics.enabled", .boolean, default: "true", "Give metrics to Prometheus."),
        ConfigurationKey(
            "metrics.listen", .text, default: "\"127.0.0.1:9553\"",
            "Where Prometheus reads them, over HTTP."),
    ]

    private static let cluster = [
        ConfigurationKey(
            "cluster.directory", .optionalText,
            default: "(/etc/pve/priv/pipam on a Proxmox host, else none)",
            "Where pipam enroll keeps what all hosts share; an absolute path."),
        ConfigurationKey(
            "cluster.settings_file", .optionalText,
            default: "(/etc/pve/pipam/cluster.toml, if there is one)",
            "A file with the mappings, zones and rules for all hosts; \"\": none."),
        ConfigurationKey(
            "cluster.listen", .texts, default: "(management address, port 8553)",
            "Where the other agents reach this one: \"192.0.2.1:8553\", \"[2001:db8::1]:8553\"."),
        ConfigurationKey(
            "cluster.advertise", .texts, default: "(the addresses of listen)",
            "Addresses told to the other agents, with ports; names may stand here too."),
        ConfigurationKey(
            "cluster.role", .choice(["full", "witness"]), default: "\"full\"",
            "A witness votes and keeps the log, and neither collects nor serves."),
        ConfigurationKey(
            "cluster.node", .text, default: "(host name)",
            "This host's name as a node of Proxmox."),
        ConfigurationKey(
            "cluster.heartbeat_interval", .milliseconds(10...5_000), default: "500",
            "How often the leader sends a heartbeat."),
        ConfigurationKey(
            "cluster.election_timeout", .milliseconds(100...60_000), default: "5000",
            "Without a heartbeat for one to two times this long, a new leader is elected."),
        ConfigurationKey(
            "cluster.voters", .integer(1...7), default: "(3, 5 from five hosts up)",
            "How many members vote: an odd number."),
    ]

    private static let nameserver = [
        ConfigurationKey(
            "nameserver.enabled", .boolean, default: "true", "Answer DNS queries on this host."),
        ConfigurationKey(
            "nameserver.listen", .texts, default: "(management address, port 53)",
            "Where to listen, UDP and TCP: \"192.0.2.1:53\", \"[2001:db8::1]:53\"."),
        ConfigurationKey(
            "nameserver.workers", .integer(1...256), default: "1",
            "Threads that answer UDP at each address."),
        ConfigurationKey(
            "nameserver.udp_size", .integer(512...4_096), default: "1232",
            "The largest answer over UDP, in octets."),
        ConfigurationKey(
            "nameserver.tcp_connections", .integer(1...65_535), default: "256",
            "Most TCP connections at once."),
        ConfigurationKey(
            "nameserver.tcp_connections_per_client", .integer(1...65_535), default: "16",
            "Most TCP connections at once from one address."),
        ConfigurationKey(
            "nameserver.tcp_idle_timeout", .seconds(1...600), default: "10",
            "How long an idle TCP connection stays open."),
        ConfigurationKey(
            "nameserver.cookies", .boolean, default: "true",
            "Answer DNS cookies, which tell real clients from forged ones."),
        ConfigurationKey(
            "nameserver.response_rate", .integer(0...100_000), default: "200",
            "Most equal UDP answers a second to one IPv4 /24 or IPv6 /56; 0: no limit."),
        ConfigurationKey(
            "nameserver.response_slip", .integer(0...1_000), default: "2",
            "Above the limit, answer 1 in this many queries without records; 0: none."),
        ConfigurationKey(
            "nameserver.response_rate_private", .boolean, default: "false",
            "Limit clients with private addresses too."),
        ConfigurationKey(
            "nameserver.private_reverse", .boolean, default: "true",
            "Answer for private reverse zones that nobody defined, so that queries do not leak."),
        ConfigurationKey(
            "nameserver.identity", .optionalText, default: "(not told)",
            "This server's identity, for NSID and id.server queries."),
        ConfigurationKey(
            "nameserver.version", .optionalText, default: "(not told)",
            "The answer to version.server and version.bind queries."),
        ConfigurationKey(
            "nameserver.query_log", .integer(0...1_000_000_000), default: "0",
            "Log 1 in this many queries; 0: none."),
    ]

    private static let dnstap = [
        ConfigurationKey(
            "nameserver.dnstap.socket", .text, default: "(none)",
            "The unix socket of the program that reads dnstap; without it, dnstap is off."),
        ConfigurationKey(
            "nameserver.dnstap.sample", .integer(1...1_000_000_000), default: "1",
            "Report 1 in this many queries, with its answer."),
        ConfigurationKey(
            "nameserver.dnstap.messages", .texts, default: "[\"query\", \"response\"]",
            "What to report: \"query\", \"response\"."),
    ]

    private static let tls = [
        ConfigurationKey(
            "nameserver.tls.certificate_file", .text, default: "(none)",
            "PEM file of the certificate that DNS over TLS shows, its own first; none: no TLS."),
        ConfigurationKey(
            "nameserver.tls.key_file", .text, default: "(none)",
            "PEM file of the certificate's key, which others may not read."),
        ConfigurationKey(
            "nameserver.tls.listen", .texts, default: "(addresses of nameserver.listen, port 853)",
            "Where to listen for DNS over TLS: \"192.0.2.1:853\", \"[2001:db8::1]:853\"."),
        ConfigurationKey(
            "nameserver.tls.connections", .integer(1...65_535), default: "256",
            "Most TLS connections at once, in addition to TCP."),
        ConfigurationKey(
            "nameserver.tls.handshake_timeout", .seconds(1...60), default: "5",
            "Time limit for a TLS handshake."),
    ]

    private static let transfers = [
        ConfigurationKey(
            "nameserver.transfer.allow", .texts, default: "[]",
            "Networks and addresses that may transfer zones without a key."),
        ConfigurationKey(
            "nameserver.transfer.keys", .texts, default: "[]",
            "Names of keys that may transfer zones, from any address."),
        ConfigurationKey(
            "nameserver.transfer.tls", .boolean, default: "false",
            "Allow zone transfers over TLS only."),
        ConfigurationKey(
            "nameserver.transfer.limit", .integer(1...1_000), default: "16",
            "Most zone transfers at once."),
        ConfigurationKey(
            "nameserver.transfer.timeout", .seconds(1...86_400), default: "600",
            "Time limit for a zone transfer."),
        ConfigurationKey(
            "nameserver.transfer.notify_delay", .seconds(0...3_600), default: "2",
            "How long to collect changes before notifying secondaries."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.address", .text, default: "(required)",
            "The secondary's address, such as 192.0.2.53; it gets NOTIFY and may transfer zones."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.key", .text, default: "(none)",
            "The key that both servers sign with; without it, the address is enough."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.tls", .boolean, default: "false",
            "It may transfer zones over TLS only."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.tls_keys", .texts, default: "[]",
            "SHA-256 of public keys, one of which its certificate must have; with that, TLS only."),
        ConfigurationKey(
            "nameserver.secondaries.<name>.zones", .texts, default: "(all)",
            "The zones that it has; it is told of no others."),
        ConfigurationKey(
            "nameserver.keys.<name>.algorithm",
            .choice(["hmac-sha256", "hmac-sha384", "hmac-sha512"]), default: "\"hmac-sha256\"",
            "The key's algorithm (TSIG)."),
        ConfigurationKey(
            "nameserver.keys.<name>.secret", .secret, default: "(required)",
            "The key in base64; PIPAM_TSIG_ and its name, and secret_file, take precedence."),
        ConfigurationKey(
            "nameserver.keys.<name>.secret_file", .text, default: "(credential tsig-<name>)",
            "A file that holds the key."),
    ]

    private static let later = [
        ConfigurationKey(
            "raft.node_id", .integer(0...Int(Int32.max)), default: "0",
            "The Go program's node number; 0: a single node.", .waiting),
        ConfigurationKey(
            "raft.listen_addr", .text, default: "(none)",
            "The Go program's address for its peers.", .waiting),
        ConfigurationKey(
            "raft.data_dir", .text, default: "(none)",
            "The Go program's directory for its log.", .waiting),
        ConfigurationKey(
            "raft.tick_interval", .milliseconds(1...60_000), default: "100",
            "The Go program's clock tick.", .waiting),
        ConfigurationKey(
            "raft.peers.<id>", .text, default: "(none)",
            "The Go program's peers, by number.", .waiting),
    ]
}
