import TestServers

/// The configuration of an agent under test, whose lines a test can change.
struct AgentConfiguration {
    /// Seconds between two full collections.
    var collectInterval = 2
    /// Seconds between two reads of the list of guests.
    var quickInterval = 1
    /// Lines in front of the sections.
    var head = ""
    /// The data directory.
    var dataDirectory: String
    /// The Proxmox API.
    var proxmoxURL: String
    /// The token for the Proxmox API.
    var token: String
    /// The fingerprint of Proxmox's certificate; empty to check it like any other.
    var fingerprint: String
    /// Where the agent answers DNS: address and port.
    var listen: String { "127.0.0.1:\(port)" }
    /// The port for DNS.
    var port: Int
    /// Further lines about the name server.
    var nameserver = ""
    /// The port of 127.0.0.1 at which other members reach the agent.
    var memberPort: Int
    /// The port of 127.0.0.1 for the metrics.
    var metricsPort: Int
    /// The control socket; short, since the path of a socket is limited.
    var socket: String
    /// Further lines about the control socket.
    var control = ""
    /// The domain in which guests get names.
    var domain = "example.com"
    /// The networks of that domain.
    var networks = ["10.0.0.0/8"]
    /// Further lines about that mapping.
    var mapping = ""
    /// The networks with reverse zones.
    var reverse = ["10.0.0.0/8"]
    /// Further lines about zones.
    var zones = ""
    /// The URL of PowerDNS's API; `nil` without PowerDNS.
    var powerDNSURL: String?
    /// The key for PowerDNS's API.
    var powerDNSKey = ""
    /// Further lines about PowerDNS.
    var powerDNS = ""

    /// Paths below a directory, the URLs and secrets of the servers, and free ports.
    init(directory: String, cluster: TestServer, powerDNS: PowerDNSServer?) throws {
        dataDirectory = "\(directory)/state"
        socket = "\(directory)/s"
        proxmoxURL = try cluster.text("url")
        token = try cluster.text("token")
        fingerprint = try cluster.text("fingerprint")
        port = try FreePort.choose()
        memberPort = try FreePort.choose()
        metricsPort = try FreePort.choose()
        powerDNSURL = powerDNS?.url
        powerDNSKey = powerDNS?.key ?? ""
    }

    /// The content of the configuration file.
    var text: String {
        """
        data_dir = "\(dataDirectory)"
        collect_interval = \(collectInterval)
        quick_interval = \(quickInterval)
        \(head)
        [proxmox]
        url = "\(proxmoxURL)"
        token_id = "\(token)"
        \(fingerprint.isEmpty ? "" : "fingerprint = \"\(fingerprint)\"")
        timeout = 5
        [cluster]
        listen = ["127.0.0.1:\(memberPort)"]
        [nameserver]
        listen = ["\(listen)"]
        \(nameserver)
        [control]
        socket = "\(socket)"
        \(control)
        [metrics]
        listen = "127.0.0.1:\(metricsPort)"
        [mapping."\(domain)"]
        networks = \(Self.list(networks))
        \(mapping)
        [dns]
        reverse_zones = \(Self.list(reverse))
        \(zones)
        \(powerDNSURL.map(provider) ?? "")
        """
    }

    private func provider(at url: String) -> String {
        """
        [dns.powerdns]
        url = "\(url)"
        api_key = "\(powerDNSKey)"
        delay = 0
        \(powerDNS)
        """
    }

    private static func list(_ texts: [String]) -> String {
        "[" + texts.map { "\"\($0)\"" }.joined(separator: ", ") + "]"
    }
}
