import ConfigurationFiles
import Documents
import Inventory
import Testing

/// `[smart_proxy]`.
@Suite struct SmartProxyDecodingTests {
    private func decode(_ text: String) throws -> Configuration {
        let whole = """
            [proxmox]
            url = "https://pve1:8006"
            token_id = "pipam@pve!agent"
            token_uuid = "secret"
            [mapping."example.com"]
            networks = ["10.0.0.0/16"]
            \(text)
            """
        return try ConfigurationFile.decode(
            Array(whole.utf8), format: .toml, path: "config.toml"
        ).configuration
    }

    private static let files = """
        certificate_file = "/etc/a.pem"
        key_file = "/etc/a.key"
        ca_file = "/etc/ca.pem"
        """

    @Test func itIsOffByDefault() throws {
        #expect(try decode("").smartProxy == nil)
        #expect(try decode("[smart_proxy]\n\(Self.files)").smartProxy == nil)
    }

    @Test func everythingIsRead() throws {
        let proxy = try #require(
            try decode(
                """
                [smart_proxy]
                enabled = true
                listen = ["10.0.0.1"]
                http_listen = ["10.0.0.1:8001"]
                version = "3.14.1"
                ipam_dialect = "core"
                probe = false
                trusted_hosts = ["Foreman.example.com"]
                modules = ["dns", "DHCP"]
                \(Self.files)
                [smart_proxy.dhcp]
                hosts_directory = "/var/lib/hosts"
                options_directory = "/var/lib/options"
                lease_files = ["/var/lib/leases"]
                [smart_proxy.networks."10.0.5.0/24"]
                range = ["10.0.5.50", "10.0.5.60"]
                routers = ["10.0.5.1"]
                name_servers = ["10.0.0.53"]
                domain = "lab.example.com"
                group = "Lab"
                description = "machines"
                """
            ).smartProxy)
        #expect(proxy.listen?.map { "\($0)" } == ["10.0.0.1:8443"])
        #expect(proxy.trustedHosts == ["foreman.example.com"])
        #expect(proxy.modules == ["dns", "dhcp"])
        #expect(proxy.httpListen.map { "\($0)" } == ["10.0.0.1:8001"])
        #expect(proxy.version == "3.14.1" && proxy.dialect == "core" && !proxy.probes)
        #expect(proxy.files?.caCertificates == "/etc/ca.pem")
        #expect(proxy.hostsDirectory == "/var/lib/hosts")
        #expect(proxy.optionsDirectory == "/var/lib/options")
        #expect(proxy.leaseFiles == ["/var/lib/leases"])
        let network = try #require(proxy.networks.first)
        #expect(network.ranges.first?.first == IPAddress("10.0.5.50"))
        #expect(network.gateways == [IPAddress("10.0.5.1")])
        #expect(network.nameServers == [IPAddress("10.0.0.53")])
        #expect(network.domain == "lab.example.com" && network.group == "Lab")
        #expect(network.summary == "machines")
    }

    @Test(arguments: [
        ("enabled = true", "certificate_file: missing"),
        ("version = \"new\"", "wanted a version such as 3.13.0"),
        ("modules = [\"tftp\"]", "found \"tftp\""),
        ("[smart_proxy.networks.lab]", "wanted a network such as"),
        (
            "[smart_proxy.networks.\"10.0.5.0/24\"]\nrange = [\"10.0.6.1\", \"10.0.6.2\"]",
            "wanted an address in 10.0.5.0/24"
        ), ("[smart_proxy.dhcp]\nlease_files = [\"leases\"]", "wanted an absolute path"),
    ])
    func whatIsWrongIsReported(text: String, wanted: String) {
        let error = #expect(throws: ConfigurationError.self) {
            try decode("[smart_proxy]\n\(text)")
        }
        #expect(error.map { "\($0)".contains(wanted) } ?? false, "\(String(describing: error))")
    }
}
