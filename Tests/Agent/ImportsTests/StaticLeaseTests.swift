import Control
import Inventory
import Testing

@testable import Imports

/// `address import` reads the static leases of DHCP servers and firewalls, and nothing else.
@Suite struct StaticLeaseTests {
    private static let kea = """
        /* The house,
           "upstairs" too */
        {"Dhcp4": {"lease-database": {"type": "mysql", "name": "kea", "password": "SECRET//#"},
          <?include "hooks.json"?>
          "subnet4": [{"relay": {"ip-address": "10.0.0.1"}, // the router
            "option-data": [{"name": "routers", "data": "10.0.0.1"}],
            "reservations": [
              {"hw-address": "0:0:5e:0:53:1", "ip-address": "10.0.0.2", "hostname": "nas"},# new
              {"hw-address": "00:00:5e:00:53:02", "ip-address": "10.0.0.3", "comment": "a // b"},
              {"duid": "01:02:03", "ip-addresses": ["fd00::4", "fd00::5"], "hostname": "tv"},
              {"hw-address": "00:00:5e:00:53:03", "hostname": "phone"},
        ]}]}}
        """
    private static let dhcpd = """
        key ddns { secret "SECRET{"; }
        include "/etc/dhcp/more.conf";
        subnet 10.0.0.0 netmask 255.255.255.0 { option routers 10.0.0.1;
          host nas{hardware ethernet 0:0:5e:0:53:1;fixed-address 10.0.0.2, 10.0.1.2;}
          # host old { fixed-address 10.0.0.9; }
          group { host "h2"
            { if exists user-class { filename "a"; }
              option host-name "tv"; fixed-address6 fd00::4; } }
          host far { fixed-address far.example; }
        }
        """
    private static let opnSense = """
        <?xml version="1.0"?>
        <opnsense><system><password>SECRET 10.0.0.99</password></system>
        <dhcpd><lan><ddnsdomainkey>SECRET</ddnsdomainkey>
          <staticmap><mac>00:00:5e:00:53:01</mac><ipaddr>10.0.0.9</ipaddr></staticmap></lan></dhcpd>
        <dnsmasq><enable>1</enable><hosts><host>tv</host><ip>10.0.0.4,::4</ip>
          <hwaddr>00:00:5e:00:53:02</hwaddr><cnames>telly.lan</cnames></hosts>
          <domainoverrides><domain>corp</domain><ip>10.0.0.53</ip></domainoverrides></dnsmasq>
        <OPNsense><Kea><dhcp4><general><enabled>1</enabled></general><reservations><reservation>
          <ip_address>10.0.0.2</ip_address><hw_address>00:00:5e:00:53:01</hw_address>
          <hostname>nas</hostname></reservation></reservations></dhcp4></Kea>
        <unboundplus><hosts><host uuid="a"><hostname>*</hostname><domain>apps.lan</domain>
          <server>10.0.0.5</server></host>
          <host><enabled>0</enabled><hostname>old</hostname><server>10.0.0.6</server></host></hosts>
          <aliases><alias><host>a</host><hostname>git</hostname></alias></aliases></unboundplus>
        </OPNsense></opnsense>
        """
    private static let pfSense = """
        <pfsense><dhcpd><lan><enable/><staticmap><mac>00:00:5e:00:53:01</mac>
          <ipaddr>10.0.0.2</ipaddr><descr><![CDATA[B&uuml;ro &amp; R&D]]></descr>
          <ddnsdomainkey>SECRET</ddnsdomainkey></staticmap></lan></dhcpd>
        <unbound><hosts><host>nas</host><domain>lan</domain><ip>10.0.0.3</ip><aliases>
          <item><host>files</host><domain>lan</domain></item></aliases></hosts></unbound></pfsense>
        """

    private func read(_ text: String, columns: String? = nil) throws -> HostList {
        try HostList(addressesIn: Array(text.utf8), columns: columns)
    }

    private func lines(_ list: HostList) -> [String] {
        list.hosts.map { host in
            let words: [String] =
                host.addresses.map(\.description) + host.names + [host.mac, host.spareNote]
            return words.filter { !$0.isEmpty }.joined(separator: " ")
        }
    }

    @Test(
        arguments: [
            (
                kea,
                [
                    "10.0.0.2 nas 00:00:5e:00:53:01", "10.0.0.3 00:00:5e:00:53:02 a // b",
                    "fd00::4 fd00::5 tv",
                ], [4, 11]
            ),
            (dhcpd, ["10.0.0.2 10.0.1.2 nas 00:00:5e:00:53:01", "fd00::4 tv"], [2, 6, 9]),
            (
                opnSense,
                [
                    "10.0.0.4 tv telly.lan 00:00:5e:00:53:02", "10.0.0.2 nas 00:00:5e:00:53:01",
                    "10.0.0.5 *.apps.lan git.apps.lan",
                ], [4, 5, 13]
            ),
            (pfSense, ["10.0.0.2 00:00:5e:00:53:01 Büro & R&D", "10.0.0.3 nas.lan files.lan"], []),
        ] as [(String, [String], [Int])])
    func leasesAreReadOrListed(text: String, wanted: [String], listed: [Int]) throws {
        let list = try read(text)
        #expect(lines(list) == wanted)
        #expect(list.report.listed.map(\.line) == listed)
        let saved = Array(("\u{FEFF}" + text.replacing("\n", with: "\r\n")).utf8)
        #expect(lines(try HostList(addressesIn: saved)) == wanted)
    }

    @Test(arguments: [kea, dhcpd, opnSense, pfSense])
    func aFileThatIsCutGivesNoSecretAndNoHalfLease(text: String) throws {
        let whole = lines(try read(text))
        for length in 0..<text.count {
            do {
                let list =
                    try HostList(leasesIn: Array(text.utf8.prefix(length)), nil) ?? HostList()
                try #require(whole.starts(with: lines(list)))
                try #require(!list.report.warnings.joined().contains("SECRET"))
            } catch let error as ControlError {
                try #require(!"\(error)".contains("SECRET"))
            }
        }
    }

    @Test(
        arguments: [
            (opnSense, "1=note", "without --column"),
            ("---- BEGIN config.xml ----\nU2Fs", nil, "without encryption"),
            ("<!DOCTYPE a [<!ENTITY b 'c'>]>\n<pfsense>&b;</pfsense>", nil, "damaged in line 1"),
            ("<pfsense><wan><ipaddr>10.0.0.1</ipaddr></wan></pfsense>", nil, "no static lease"),
            ("Flags: X - disabled\n 0 address=10.0.0.2 server=lan", nil, "/export"),
            ("host a { fixed-address 10.0.0.2;\nhost b { }", nil, "line 1: the host block"),
            (
                "Flags: D - DYNAMIC\nColumns: ADDRESS, MAC-ADDRESS, HOST-NAME\n"
                    + "#   ADDRESS   MAC-ADDRESS        HOST-NAME  STATUS\n"
                    + "0 D 10.0.0.2  00:00:5E:00:53:01  nas        bound\n",
                nil, "/export"
            ),
        ] as [(String, String?, String)])
    func aRefusalNamesItsRemedy(text: String, columns: String?, words: String) throws {
        let error = try #require(throws: ControlError.self) { try read(text, columns: columns) }
        #expect("\(error)".contains(words))
    }

    @Test(arguments: [
        ("name", "ip"), ("name", "ip-address"), ("hostname", "ip"), ("hostname", "ip-address"),
    ])
    func aListWithSomeOfKeasKeysKeepsAllHosts(name: String, address: String) throws {
        let text = """
            [{"\(name)": "nas", "\(address)": "10.0.0.2", "hw-address": "00:00:5e:00:53:01"},
             {"\(name)": "tv", "\(address)": "10.0.0.3"}]
            """
        #expect(lines(try read(text)) == ["10.0.0.2 nas 00:00:5e:00:53:01", "10.0.0.3 tv"])
    }

    @Test func furtherColumnsOnlyFillGaps() throws {
        let table = """
            ip,name,local_dns_record,descr
            10.0.0.2,nas,files.lan,cellar
            10.0.0.3,,tv.lan,
            10.0.0.4,,,kept for later
            10.0.0.400,,typo.lan,
            """
        #expect(
            lines(try read(table)) == [
                "10.0.0.2 nas cellar", "10.0.0.3 tv.lan", "10.0.0.4 kept for later",
            ])
        let openWrt = "config host\n option name a\n option ip 10.0.0.2\n list tag iot"
        #expect(lines(try read(openWrt)) == ["10.0.0.2 a iot"])
    }

    @Test func manyRulesAreCountedInOneLine() throws {
        let rules = (1...300).map { "  - '||a\($0).lan^$dnsrewrite=10.0.0.2'\n" }.joined()
        let rewrites =
            "rewrites:\n  - {domain: a.lan, answer: 10.0.0.2}\n  - {domain: b.lan, answer: A}"
        let report = try read("user_rules:\n" + rules + rewrites).report
        #expect(report.warnings.count == 301)
        #expect(report.summary?.map { $0.hasSuffix("(300 like this in all)") } == [true, false])
        #expect(try read(rewrites).report.summary == nil)
    }
}
