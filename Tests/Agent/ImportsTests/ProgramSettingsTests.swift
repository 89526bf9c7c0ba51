import Control
import Inventory
import Testing

@testable import Imports

/// `address import` reads the hosts in other programs' settings, and lists only the owner's data.
@Suite struct ProgramSettingsTests {
    private static let openWrt = """
        package dhcp
        config dnsmasq
        \toption domain 'home'
        \tlist server '192.0.2.53'
        config 'host' 'first'
        \toption name "nas" # cellar
        \tlist mac '00:00:5E:00:53:01'
        \toption ip 10.0.0.2
        config host
        \toption mac '00:00:5E:00:53:02 00:00:5E:00:53:03'
        \toption ip '10.0.0.3'
        config host
        \toption name 'phone'
        config cname
        \toption cname 'files'
        \toption target 'nas.home'
        """
    private static let routerOS = """
        # model = RB5009
        /ip address
        add address=10.0.0.1/24 interface=bridge
        /ip dhcp-server lease
        add address=10.0.0.2 comment="Big TV" mac-address=\\
            00:00:5E:00:53:01 server=lan
        add address=10.0.0.3 comment=cellar mac-address=00:00:5E:00:53:02
        add address=10.0.0.4 disabled=yes mac-address=00:00:5E:00:53:03
        add address=pool mac-address=00:00:5E:00:53:04
        /ip dns static
        add address=10.0.0.3 name=nas.lan
        """
    private static let piHole = """
        [dns]
          upstreams = [ "192.0.2.53" ]
          # Example: "192.168.0.1 mylocal"
          hosts = [ "10.0.0.2 nas", "10.0.0.300 tv" ]
          cnameRecords = []
        [dhcp]
          router = "10.0.0.1"
          hosts = [ "00:00:5e:00:53:01,10.0.0.9" ]
        """
    private static let adGuard = """
        dns:
          upstream_dns:
            - 192.0.2.53
        user_rules:
          - '||*.apps.lan^$dnsrewrite=10.0.0.2'
        filtering:
          rewrites:
            - domain: '*.nas.lan'
              answer: 10.0.0.2
            - domain: old.lan
              answer: 10.0.0.2
              enabled: false
        clients:
          persistent:
            - ids: [10.0.0.7]
        """

    @Test(
        arguments: [
            (
                openWrt,
                [
                    "10.0.0.2 nas 00:00:5E:00:53:01",
                    "10.0.0.3 00:00:5E:00:53:02 00:00:5E:00:53:03", "10.0.0.2 files",
                ], [12]
            ),
            (
                "dhcp.@host[0]=host\ndhcp.@host[0].name='a'\ndhcp.@host[0].ip='10.0.0.2'",
                ["10.0.0.2 a"], []
            ),
            (
                routerOS,
                [
                    "10.0.0.3 nas.lan", "10.0.0.2 Big TV 00:00:5E:00:53:01",
                    "10.0.0.3 00:00:5E:00:53:02 cellar",
                ], [8, 9]
            ),
            (piHole, ["10.0.0.2 nas"], [4, 8]),
            ("[dns]\n  hosts = []\n  cnameRecords = []", [], []),
            (adGuard, ["10.0.0.2 *.nas.lan"], [5, 10, 15]),
            (
                "#dhcp-host=x,10.0.0.8\nserver=192.0.2.53\n"
                    + "dhcp-host=a,10.0.0.2\ndhcp_host=b,10.0.0.3",
                ["10.0.0.2 a"], [4]
            ),
            ("*.a.lan 10.0.0.2\n||b.lan^$dnsrewrite=a.lan", ["10.0.0.2 *.a.lan"], [2]),
        ] as [(String, [String], [Int])])
    func hostsAreReadOrListed(text: String, wanted: [String], listed: [Int]) throws {
        let list = try HostList(addressesIn: Array(text.utf8))
        let hosts = list.hosts.map { host in
            let words: [String] =
                host.addresses.map(\.description) + host.names + [host.mac, host.note]
            return words.filter { !$0.isEmpty }.joined(separator: " ")
        }
        #expect(hosts == wanted)
        #expect(list.report.listed.map(\.line) == listed)
        for length in 0..<text.utf8.count {
            let cut = try? HostList(addressesIn: Array(text.utf8.prefix(length)))
            #expect((cut?.hosts.count ?? 0) <= wanted.count + listed.count)
        }
    }

    @Test func anUnquotedWildcardIsRefusedWithItsLine() {
        let error = #expect(throws: ControlError.self) {
            try HostList(addressesIn: Array("rewrites:\n- domain: *.lan\n  answer: 10.0.0.2".utf8))
        }
        #expect(error?.problem.contains("line 2") == true)
    }
}
