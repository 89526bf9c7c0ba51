import Control
import Testing

@testable import AgentTestSupport
@testable import Operations

/// An import lists the pools of a DHCP server until they are recorded.
@Suite struct ImportedPoolTests {
    private static let files = [
        "range dynamic-bootp 10.0.0.100 10.0.0.199;\nhost a { fixed-address 10.0.0.2; }",
        """
        {"Dhcp4": {"subnet4": [{"pools": [{"pool": "10.0.0.100 - 10.0.0.199"}],
          "reservations": [{"hostname": "a", "ip-address": "10.0.0.2"}]}]}}
        """,
        """
        <pfsense><dhcpd><lan><enable/><range><from>10.0.0.100</from><to>10.0.0.199</to></range>
        <staticmap><ipaddr>10.0.0.2</ipaddr><hostname>a</hostname></staticmap></lan>
        <opt1><range><from>10.0.1.100</from><to>10.0.1.199</to></range></opt1></dhcpd></pfsense>
        """,
        """
        <opnsense><dnsmasq><enable>1</enable><hosts><host>a</host><ip>10.0.0.2</ip></hosts>
        <dhcp_ranges><start_addr>10.0.0.100</start_addr><end_addr>10.0.0.199</end_addr>
        </dhcp_ranges></dnsmasq></opnsense>
        """,
        """
        <opnsense><Kea><dhcp4><general><enabled>1</enabled></general><subnets><subnet4>
        <pools>10.0.0.100-10.0.0.199</pools></subnet4></subnets><reservations><reservation>
        <ip_address>10.0.0.2</ip_address></reservation></reservations></dhcp4></Kea></opnsense>
        """,
        """
        dhcp-range=set:lan,10.0.0.100,10.0.0.199,255.255.255.0,12h
        dhcp-range=10.0.1.0,static,255.255.255.0
        dhcp-host=a,10.0.0.2
        """,
        """
        [dns]
          hosts = []
          cnameRecords = []
        [dhcp]
          active = true
          start = "10.0.0.100"
          end = "10.0.0.199"
        """,
        """
        config dhcp lan
          option interface lan
          option limit 100
        config dhcp wan
          option interface wan
          option ignore 1
        config host
          option name a
          option ip 10.0.0.2
        """,
        "/ip pool\nadd name=p ranges=10.0.0.100-10.0.0.199\n"
            + "/ip dns static\nadd name=a address=10.0.0.2",
        """
        dns:
          upstream_dns: []
          rewrites: [{domain: a.example.com, answer: 10.0.0.2}]
        dhcp: {enabled: true, dhcpv4: {range_start: 10.0.0.100, range_end: 10.0.0.199}}
        """,
    ]

    @Test(arguments: files) func theCommandKeepsThePoolsThatAreKnown(file: String) async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        var request = NetworkRequest(network: "home")
        request.prefix = "10.0.0.0/24"
        request.dhcp = ["10.0.0.50-10.0.0.59"]
        _ = try await control.networkEdits.add(request)
        let pools = {
            try await control.importList(file).warnings.filter { $0.contains("DHCP pool") }
        }
        let command = "pipamctl network set home --dhcp 10.0.0.50-10.0.0.59,10.0.0.100-10.0.0.199"
        #expect(try await pools().map { $0.suffix(command.count) } == [command[...]])
        request.dhcp = ["10.0.0.100-10.0.0.199"]
        _ = try await control.networkEdits.set(request)
        #expect(try await pools() == [])
    }

    @Test func aPoolIsNamedWithoutItsNetworkAndWithoutLeases() async throws {
        let (control, alone) = try await Subjects.sample()
        defer { withExtendedLifetime(alone) {} }
        let pool = "dhcp-range=192.0.2.10,192.0.2.20\n"
        let answer = try await control.importList(pool + "dhcp-host=a,10.0.0.2")
        let error = await #expect(throws: ControlError.self) { try await control.importList(pool) }
        for text in [answer.warnings.last, error?.remedy] {
            #expect(text?.hasSuffix("--dhcp 192.0.2.10-192.0.2.20") == true)
        }
    }
}
