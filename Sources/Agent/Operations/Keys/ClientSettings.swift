import ClusterState
import Control
import Inventory
import Records

/// The configuration that an RFC 2136 client needs to use a TSIG key, in the client's own format.
struct ClientSettings {
    private let key: UpdateKey
    /// The TSIG secret, in base64.
    private let secret: String
    /// The forward zones that the key may update, without trailing dots.
    private let forward: [String]
    private let reverse: [String]
    /// The domain and the zone for a client that takes only one.
    private let domain: String
    private let zone: String
    /// Comment lines with the suffix of each subnet that has another domain.
    private let keaSubnets: String
    /// One address of each host; at least one.
    private let servers: [(host: String, port: UInt16)]

    init(
        _ key: UpdateKey, secret: String, apexes: Set<DomainName>, domains: KeyDomains,
        servers: [MemberAddress]
    ) {
        self.key = key
        self.secret = secret
        forward = apexes.sorted().filter { !$0.isReverse }.map(Self.text)
        reverse = apexes.sorted().filter(\.isReverse).map(Self.text)
        let apex = domains.main?.selfAndAncestors.first(where: apexes.contains)
        let zone = (apex ?? apexes.min()).map(Self.text) ?? "ZONE"
        self.zone = zone
        domain = domains.main.map(Self.text) ?? zone
        keaSubnets = domains.others.map {
            "\n# In the subnet \($0.prefix), set that suffix to \($0.domain)"
        }.joined()
        let known = servers.map { (host: $0.host, port: $0.port) }
        self.servers = known.isEmpty ? [(host: "ADDRESS-OF-A-HOST", port: 53)] : known
    }

    var text: String {
        let lines =
            switch UpdateClient(rawValue: key.client) ?? .nsupdate {
            case .kea: kea
            case .traefik: traefik
            case .certbot: certbot
            case .externalDNS: externalDNS
            case .dnsweaver: dnsweaver
            case .pipam: pipam
            case .nsupdate: nsupdate
            case .proxmox: proxmox
            }
        return lines + "\n"
    }

    private static func text(_ name: DomainName) -> String { String(name.description.dropLast()) }

    private var domains: [String] { key.subtrees.map(Self.text) }

    /// The first server with its port.
    private var endpoint: String {
        let (host, port) = servers[0]
        return host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    private var kea: String {
        """
        # Kea: write this to /etc/kea/kea-dhcp-ddns.conf. In kea-dhcp4.conf, add to "Dhcp4":
        #   "dhcp-ddns": {"enable-updates": true}, "ddns-qualifying-suffix": "\(domain).",
        #   "ddns-override-client-update": true, "ddns-update-on-renew": true\(keaSubnets)
        # OPNsense asks for one server, the zones, and the key's name, algorithm and secret.
        # There, turn on "Override client update" and "Update on renew".
        {"DhcpDdns": {
          "ip-address": "127.0.0.1", "port": 53001, "dns-server-timeout": 2000,
          "tsig-keys": [
            {"name": "\(key.name)", "algorithm": "HMAC-SHA256", "secret": "\(secret)"}
          ],
          "forward-ddns": {"ddns-domains": [\(keaDomains(forward))
          ]},
          "reverse-ddns": {"ddns-domains": [\(keaDomains(reverse))
          ]}
        }}
        """
    }

    private func keaDomains(_ zones: [String]) -> String {
        let list = servers.map { "      {\"ip-address\": \"\($0.host)\", \"port\": \($0.port)}" }
            .joined(separator: ",\n")
        return zones.map { zone in
            "\n    {\"name\": \"\(zone).\", \"key-name\": \"\(key.name)\", \"dns-servers\": [\n"
                + "\(list)\n    ]}"
        }.joined(separator: ",")
    }

    private var traefik: String {
        """
        # Traefik and lego: put this into the environment, and set dnsChallenge.provider to rfc2136.
        RFC2136_NAMESERVER=\(endpoint)
        RFC2136_TSIG_KEY=\(key.name)
        RFC2136_TSIG_ALGORITHM=hmac-sha256.
        RFC2136_TSIG_SECRET=\(secret)
        """
    }

    private var certbot: String {
        """
        # certbot: write this to /etc/letsencrypt/pipam.ini with mode 600, then:
        #   certbot certonly --dns-rfc2136 --dns-rfc2136-credentials /etc/letsencrypt/pipam.ini
        dns_rfc2136_server = \(servers[0].host)
        dns_rfc2136_port = \(servers[0].port)
        dns_rfc2136_name = \(key.name)
        dns_rfc2136_secret = \(secret)
        dns_rfc2136_algorithm = HMAC-SHA256
        """
    }

    private var externalDNS: String {
        let zones = forward.map { "--rfc2136-zone=\($0)" } + domains.map { "--domain-filter=\($0)" }
        return """
            # external-dns: its arguments. EXTERNAL_DNS_RFC2136_TSIG_SECRET can take the secret.
            --source=service
            --source=ingress
            --policy=sync
            --provider=rfc2136
            --rfc2136-host=\(servers[0].host)
            --rfc2136-port=\(servers[0].port)
            \(zones.joined(separator: "\n"))
            --rfc2136-tsig-keyname=\(key.name)
            --rfc2136-tsig-secret=\(secret)
            --rfc2136-tsig-secret-alg=hmac-sha256
            --rfc2136-tsig-axfr
            --rfc2136-min-ttl=60s
            --txt-owner-id=\(key.name)
            """
    }

    private var dnsweaver: String {
        """
        # dnsweaver: put this into the environment. Add DNSWEAVER_PIPAM_RECORD_TYPE=A, and the
        # address of your proxy as DNSWEAVER_PIPAM_TARGET.
        DNSWEAVER_INSTANCES=pipam
        DNSWEAVER_PIPAM_TYPE=rfc2136
        DNSWEAVER_PIPAM_SERVER=\(endpoint)
        DNSWEAVER_PIPAM_USE_TCP=true
        DNSWEAVER_PIPAM_ZONE=\(zone).
        DNSWEAVER_PIPAM_DOMAINS=*.\(domain)
        DNSWEAVER_PIPAM_TSIG_KEY_NAME=\(key.name).
        DNSWEAVER_PIPAM_TSIG_ALGORITHM=hmac-sha256
        DNSWEAVER_PIPAM_TSIG_SECRET=\(secret)
        """
    }

    private var pipam: String {
        """
        # The other pipam: on each of its hosts, paste the secret into this command:
        #   install -m 640 -g pipam-agent /dev/stdin /etc/pipam/tsig-\(key.name)
        # The secret: \(secret)
        # Add the following to its settings, then run pipamctl plan show and pipamctl plan apply.
        [nameserver.keys.\(key.name)]
        algorithm = "hmac-sha256"
        secret_file = "/etc/pipam/tsig-\(key.name)"

        [dns.rfc2136]
        server = "\(endpoint)"
        key = "\(key.name)"
        """
    }

    private var nsupdate: String {
        """
        # nsupdate: write this to a file with mode 600, and run nsupdate -k FILE. Begin with:
        #   server \(servers[0].host) \(servers[0].port)
        \(keyFile)
        """
    }

    /// Proxmox runs acme.sh's `dns_nsupdate` as nobody, who can read neither /etc/pve nor
    /// /etc/pipam. Without `NSUPDATE_ZONE`, the one plugin serves hosts in any zone.
    private var proxmox: String {
        let file = "/etc/pipam-\(key.name).key"
        return """
            # Proxmox's ACME plugin: on every host, install bind9-dnsutils, and paste this into:
            #   install -m 400 -o nobody /dev/stdin \(file)
            # In Datacenter > ACME, add a challenge plugin with the DNS API nsupdate and the data:
            #   NSUPDATE_SERVER=\(servers[0].host)
            #   NSUPDATE_SERVER_PORT=\(servers[0].port)
            #   NSUPDATE_KEY=\(file)
            \(keyFile)
            """
    }

    private var keyFile: String {
        """
        key "\(key.name)" {
            algorithm hmac-sha256;
            secret "\(secret)";
        };
        """
    }
}
