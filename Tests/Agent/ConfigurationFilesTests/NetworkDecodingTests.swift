import ConfigurationFiles
import Inventory
import Testing

@testable import AgentTestSupport

/// `[network.NAME]` and `[web]`.
@Suite struct NetworkDecodingTests {
    private let sample = ConfigurationSample()

    @Test func everyKeyOfANetworkIsRead() throws {
        let configuration = try sample.load(
            """
            network.lab = { prefix = "10.0.5.0/24", gateway = "10.0.5.1", vlan = 5, \
            name_servers = ["10.0.0.53"], domain = "lab.example.com", bridge = "vnet5", \
            ranges = ["10.0.5.50 - 10.0.5.99"], dhcp = "10.0.5.128/25", reserved = "10.0.5.60", \
            sdn_zone = "inner", routing_domain = "blue", description = "machines", group = "Lab" }
            """
        ).configuration
        let network = try #require(configuration.networks.first)
        #expect(network.name == "lab" && network.prefix == CIDR("10.0.5.0/24"))
        #expect(network.ranges.map(\.description) == ["10.0.5.50-10.0.5.99"])
        #expect(network.gateways.map(\.description) == ["10.0.5.1"])
        #expect(network.dhcpRanges.map(\.description) == ["10.0.5.128-10.0.5.255"])
        #expect(network.reservedRanges.map(\.description) == ["10.0.5.60"])
        #expect(network.nameServers == [IPAddress("10.0.0.53")] && network.vlan?.number == 5)
        #expect(network.bridges == ["vnet5"] && network.zone == "inner")
        #expect(network.domain == "lab.example.com" && "\(network.routingDomain)" == "blue")
        #expect(network.summary == "machines" && network.group == "Lab")
    }

    @Test func everyKeyOfThePageIsRead() throws {
        let web = try sample.load(
            """
            web = { enabled = true, listen = "192.0.2.1:443", names = ["Pipam.example.com."], \
            certificate_file = "/a.pem", key_file = "/a.key", socket = "/run/web" }
            """
        ).configuration.web
        #expect(web?.address == IPAddress("192.0.2.1") && web?.port == 443)
        #expect(web?.names == ["pipam.example.com"] && web?.socket == "/run/web")
        #expect(web?.certificateFile == "/a.pem" && web?.keyFile == "/a.key")
    }

    @Test func linksToProxmoxLeadOnlyToAWebServer() throws {
        func url(_ text: String) throws -> String? {
            try sample.load("web = { enabled = true, proxmox_url = '\(text)' }").configuration.web?
                .proxmoxURL
        }
        #expect(try url("https://PVE.home.example/#v1:0:18") == "https://pve.home.example")
        #expect(throws: (any Error).self) { try url("javascript:alert(1)") }
    }

    @Test func thePageMayShowProxmoxsCertificate() throws {
        let line = "web = { enabled = true, proxmox_certificate = true }"
        #expect(try sample.load(line).configuration.web?.showsProxmoxCertificate == true)
    }

    @Test func theAccessListIsUndecidedUnlessItIsSet() throws {
        #expect(try sample.load("web.enabled = true").configuration.web?.followsAccessList == nil)
        let line = "web = { enabled = true, proxmox_access_list = false }"
        #expect(try sample.load(line).configuration.web?.followsAccessList == false)
    }

    @Test(arguments: [
        (#"network.lab = { gateway = "10.0.5.1" }"#, "prefix"),
        (#"network.lab = { prefix = "10.0.5.0/24", ranges = "10.0.6.1-10.0.6.9" }"#, "ranges"),
        (#"network.lab = { prefix = "10.0.5.0/24", dhcp = "10.0.5.9-10.0.5.1" }"#, "dhcp"),
        (#"web = { enabled = true, certificate_file = "/a.pem" }"#, "key_file"),
        (#"web.listen = "everywhere""#, "listen"),
    ])
    func aMistakeNamesItsKey(line: String, key: String) {
        let error = #expect(throws: (any Error).self) { try sample.load(line) }
        #expect(error.map { "\($0)" }?.contains(key) == true)
    }
}
