import ClusterState
import Control
import Inventory
import StateStorage
import Testing

@testable import AgentTestSupport
@testable import Operations

/// An import records the pools of a DHCP server, and lists those that it cannot.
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
        "/ip pool\nadd name=p ranges=10.0.0.100-10.0.0.199\n"
            + "/ip dns static\nadd name=a address=10.0.0.2",
        """
        dns:
          upstream_dns: []
          rewrites: [{domain: a.example.com, answer: 10.0.0.2}]
        dhcp: {enabled: true, dhcpv4: {range_start: 10.0.0.100, range_end: 10.0.0.199}}
        """,
    ]

    private static let known = "10.0.0.50-10.0.0.59"
    private static let pool = "10.0.0.100-10.0.0.199"

    /// An agent with the network `home`, which has the pool `known`.
    private func home(level: UInt32? = nil) async throws -> (Subjects, AloneKeeper) {
        let (control, alone) = try await Subjects.sample(level: level)
        var request = NetworkRequest(network: "home")
        request.prefix = "10.0.0.0/24"
        request.dhcp = [Self.known]
        _ = try await control.networkEdits.add(request)
        return (control, alone)
    }

    private func pools(_ alone: AloneKeeper) async -> [String] {
        await alone.stateStore.read {
            $0.networks.all().flatMap(\.network.dhcpRanges).map(\.description)
        }
    }

    @Test(
        arguments: files + [
            "dhcp-range=10.0.0.100,10.0.0.199",
            files[7] + "\n/ip pool\nadd name=q next-pool=p\n/ip dhcp-server\nadd address-pool=q",
            "subnet 10.0.0.0 netmask 255.255.255.0 {\n  range 10.0.0.100 10.0.0.199;\n}\n",
        ])
    func oneUndoTakesBackThePoolAndTheEntries(file: String) async throws {
        let (control, alone) = try await home()
        let answer = try await control.importList(file)
        #expect(await pools(alone) == [Self.known, Self.pool])
        #expect(answer.changes.contains { $0.to.joined().contains(Self.pool) })
        #expect(!answer.warnings.contains { $0.contains(Self.pool) })
        #expect(try await control.importList(file).edit?.outcome == .unchanged)
        _ = try await control.undo.undo(UndoRequest(index: try #require(answer.edit?.undo)))
        #expect(await pools(alone) == [Self.known])
        #expect(await alone.stateStore.read(\.manualEntries.isEmpty))
    }

    @Test func thePoolsOfSeveralNetworksAreOneChange() async throws {
        let (control, alone) = try await home()
        var request = NetworkRequest(network: "guests")
        request.prefix = "10.0.1.0/24"
        _ = try await control.networkEdits.add(request)
        let answer = try await control.importList(
            "dhcp-range=10.0.0.100,10.0.0.199\ndhcp-range=10.0.1.10,10.0.1.19\n")
        #expect(await pools(alone) == [Self.known, Self.pool, "10.0.1.10-10.0.1.19"])
        let undo = UndoRequest(index: try #require(answer.edit?.undo))
        request.description = "later"
        let later = try await control.networkEdits.set(request)
        await #expect(throws: ControlError.self) { try await control.undo.undo(undo) }
        _ = try await control.undo.undo(UndoRequest(index: try #require(later.edit?.undo)))
        _ = try await control.undo.undo(undo)
        #expect(await pools(alone) == [Self.known])
    }

    @Test(arguments: [
        files[2].replacing("<enable/>", with: ""),
        files[6].replacing("true", with: "false"),
        files[7] + "\n/ip dhcp-server\nadd address-pool=p disabled=yes name=s",
        "# jan/02/2024 10:00:00 by RouterOS 6.49.10\n/ip dhcp-server\nadd address-pool=p name=s\n"
            + files[7],
        files[7] + "\n/ip dhcp-server\nadd address-pool=other interface=bridge name=s",
        files[8].replacing("true", with: "false"),
    ])
    func theListHasThePoolOfAServerThatIsOff(file: String) async throws {
        let (control, alone) = try await home()
        let warnings = try await control.importList(file).warnings
        #expect(warnings.contains { $0.contains(Self.pool) && $0.hasSuffix("server uses it") })
        #expect(await pools(alone) == [Self.known])
    }

    /// OpenWrt does not name the network, and 0.8.0 cannot read the command.
    @Test(arguments: [
        (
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
            """, Level.v090
        ), (files[0], Level.v080),
    ])
    func theCommandKeepsThePoolsThatAreKnown(file: String, level: UInt32) async throws {
        let (control, alone) = try await home(level: level)
        let advice = {
            try await control.importList(file).warnings.filter { $0.contains("DHCP pool") }
        }
        let command = "pipamctl network set home --dhcp \(Self.known),\(Self.pool)"
        #expect(try await advice().map { $0.suffix(command.count) } == [command[...]])
        #expect(await pools(alone) == [Self.known])
        var request = NetworkRequest(network: "home")
        request.dhcp = [Self.pool]
        _ = try await control.networkEdits.set(request)
        #expect(try await advice() == [])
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
