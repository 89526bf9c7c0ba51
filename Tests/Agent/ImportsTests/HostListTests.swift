import Control
import Inventory
import Records
import Testing

@testable import Imports

/// The reader of hosts files and tables.
@Suite struct HostListTests {
    private static let plan = """
        # Home

        The router is at 10.0.0.1.

        | VLAN | Name | Subnet | Gateway |
        |---|---|---|---|
        | 5 | lan | 10.0.0.0/24 | 10.0.0.1 |

        Hostname / Device | LAN IP | Notes
        :-- | :-: | --
        [**nas**](nas.md) | `10.0.0.2` | a \\| b
        _tv_[^1] | <http://10.0.0.3:80/> |
        ~~old~~ | ~~10.0.0.4~~ | sold
        pool | 10.0.0.100 - 199 |
        ap | 10.0.0.5<br>fd00::5 |
        <!-- fax | 10.0.0.6 | -->

        ```
        10.0.0.7 pi.a.test
        ```
        """

    private func read(_ text: String, columns: String? = nil) throws(ControlError) -> HostList {
        try HostList(addressesIn: Array(text.utf8), columns: columns)
    }

    private func hosts(_ list: HostList) -> [String] {
        list.hosts.map { host in
            (host.addresses.map(\.description) + host.names).joined(separator: ",")
                + (host.note.isEmpty ? "" : " # \(host.note)")
        }
    }

    @Test func aPlanInMarkdown() throws {
        let list = try read(Self.plan)
        #expect(
            hosts(list) == [
                "10.0.0.2,nas # a | b", "10.0.0.3,tv", "10.0.0.5,fd00::5,ap", "10.0.0.7,pi.a.test",
            ])
        #expect(list.report.listed.map(\.line) == [3, 7, 13, 14, 16])
        let zone = try ZoneFileContent(
            Array(Self.plan.utf8), apex: DomainName("a.test"), ttlSeconds: 1)
        #expect(zone.sets.count == 5 && !zone.isBroken && zone.report.tables == list.report.tables)
    }

    @Test func onlyAPointerWithoutItsHostIsLeftOut() throws {
        let list = try read(
            """
            local-data-ptr: "10.0.0.2 nas.a.test"
            local-data: "nas.a.test IN A 10.0.0.2"
            local-data-ptr: "10.0.0.3 nas.a.test"
            """)
        #expect(Set(list.report.listed.map(\.line)) == [3])
    }

    @Test func piHolesStaticLeasesAreHosts() throws {
        let list = try read(
            """
            [dns]
              hosts = []
              cnameRecords = []
            [dhcp]
              hosts = [ "00:00:5e:00:53:01,10.0.0.9,tv" ]
            """)
        #expect(hosts(list) == ["10.0.0.9,tv"] && list.report.listed.isEmpty)
    }

    @Test func aPlanThatIsCutOffHasNoMoreHosts() {
        for length in 0..<Self.plan.count {
            #expect(((try? read(String(Self.plan.prefix(length))))?.hosts.count ?? 0) <= 4)
        }
    }

    @Test(arguments: [
        (
            "10.0.0.2\tnas  photos # a, b; c\n 10.0.0.3 tv",
            ["10.0.0.2,nas,photos # a, b; c", "10.0.0.3,tv"]
        ),
        ("# IP\tName\n10.0.0.2\tnas photos", ["10.0.0.2,nas,photos"]),
        ("10.0.0.2\tLiving room TV\tblack", ["10.0.0.2,Living room TV # black"]),
        ("10.0.0.2\tprinter\tsecond floor", ["10.0.0.2,printer # second floor"]),
        (
            "10.0.0.2 - Big TV - black\n10.0.0.3 pi - my own",
            ["10.0.0.2,Big TV # black", "10.0.0.3,pi # my own"]
        ),
        (
            "IP        Name  Note\n10.0.0.2  a     my box\n10.0.0.3        lent",
            ["10.0.0.2,a # my box", "10.0.0.3 # lent"]
        ),
        ("Host,IP / Range,Mask\na,10.0.0.4,/30\nb,10.0.0.9 / .10,/24", ["10.0.0.9,10.0.0.10,b"]),
        ("Name,IP,How\na,10.0.0.2\nb,,Static IP\nc,10.0.0.3", ["10.0.0.2,a", "10.0.0.3,c"]),
        ("IP,Name,More\n10.0.0.2,a,\"x\n|a|b|\n|--|--|\n\"", ["10.0.0.2,a"]),
        ("- **Big TV 2**: 10.0.0.2\n- Ask for 10.0.0.3", ["10.0.0.2,Big TV 2"]),
        ("IP,Name\n10.0.0.2,a / b\n10.0.0.3,TV / Radio", ["10.0.0.2,a,b", "10.0.0.3,TV / Radio"]),
        (
            "IP,Name\n10.0.0.2,nas (old)\n10.0.0.3,cam (door)\n10.0.0.4,Cam (yard)",
            ["10.0.0.2,nas (old),nas", "10.0.0.3,cam (door)", "10.0.0.4,Cam (yard)"]
        ),
        ("IP,Name,Status\n10.0.0.2,,✅ Assigned\n10.0.0.3,unassigned,not used", ["10.0.0.2"]),
        ("|Was|Wert|\n|--|--|\n|Broadcast|10.0.0.255|", []),
        (
            "Service,Host,IP\na,x,10.0.0.2\nb,x,10.0.0.3\nc,y,10.0.0.4",
            ["10.0.0.2,a # x", "10.0.0.3,b # x", "10.0.0.4,c # y"]
        ),
        ("nas,10.0.0.2,cellar", ["10.0.0.2,nas # cellar"]),
        ("nas 10.0.0.2\nThe router is at 10.0.0.1", ["10.0.0.2,nas"]),
        ("IP,Name,,IP,Name\n10.0.0.2,a,,10.0.1.2,b", ["10.0.0.2,a", "10.0.1.2,b"]),
        ("IP,Name\n10.0.0.2,a\n\nName;IP\nb;10.0.1.2", ["10.0.0.2,a", "10.0.1.2,b"]),
        ("host-record=a.lan,10.0.0.2\ncname=b.lan,a.lan", ["10.0.0.2,a.lan", "10.0.0.2,b.lan"]),
    ])
    func formsOfLists(text: String, wanted: [String]) throws {
        #expect(hosts(try read(text)) == wanted)
    }

    @Test(arguments: [
        ("IP,Service\n10.0.0.2,Plex\n10.0.0.3,Home Assistant", "address name", 2),
        ("Laite,Osoite\nnas,10.0.0.2\ntv,10.0.0.3", "name address", 2),
        ("IP,Service\n10.0.0.2,docker\n10.0.0.3,docker", "address unused", 0),
        ("IP,Salasana\n10.0.0.2,x7Kp2mQ\n10.0.0.3,hunter3", "address unused", 0),
        ("IP,Password\n10.0.0.2,hunter2\n10.0.0.3,hunter3", "address unused", 0),
        ("IP,Name,Via\n10.0.0.2,nas,10.0.0.1\n10.0.0.3,,10.0.0.1", "address name unused", 1),
        ("IP,Root\n10.0.0.2,hunter2\n10.0.0.3,hunter3", "address unused", 0),
        ("IP,Device access\n10.0.0.2,hunter2!\n10.0.0.3,$hunter3", "address unused", 0),
        ("10.0.0.2,nas,gate,hunter2!\n10.0.0.3,,gate,x7Kp2mQ", "address name unused unused", 1),
        ("Name,LAN IP,IPv6\na,10.0.0.2,fd00::2\nb,10.0.0.3,", "name address address", 2),
        ("IP,Host,Service\n10.0.0.2,pve,a\n10.0.0.3,pve,b", "address note name", 2),
    ])
    func unknownTitles(text: String, roles: String, count: Int) throws {
        let list = try read(text)
        let found = list.report.tables.flatMap(\.columns).map(\.role.rawValue)
        #expect(found.joined(separator: " ") == roles)
        #expect(list.hosts.count == count && list.report.warnings.count == 2 - count)
        #expect(!list.report.warnings.joined().contains("hunter"))
    }

    @Test func anUnknownColumnWithOneRepeatedValueGivesNoNames() throws {
        let list = try read("IP,Service\n" + (1...20).map { "10.0.0.\($0),h\($0 % 19)\n" }.joined())
        #expect(list.hosts.isEmpty && !list.report.warnings.isEmpty)
    }

    @Test(arguments: [
        ("192168178120", "192.168.178.120"), ("19216817820", "192.168.178.20"),
        ("192168001010", "192.168.1.10"), ("10,120,130,140", "10.120.130.140"),
        ("10120130140", nil), ("1921681120", nil), ("1,92168E+11", nil),
    ])
    func aNumberIsReadIfOnlyOneAddressFits(cell: String, address: String?) throws {
        let list = try read("Name;LAN IP\nnas;\(cell)")
        #expect(hosts(list).first == address.map { "\($0),nas" })
        #expect(list.report.warnings.joined().contains("number"))
    }

    @Test func aSampleStandsForDistinctAddresses() throws {
        for distinct in [200, 20_000] {
            let rows = (0..<20_000).map { "10.0.\($0 % distinct / 200).\($0 % 200),h\($0)\n" }
            let sample = try #require(
                try ListSample(Array(("IP,Name\n" + rows.joined()).utf8), columns: nil))
            let estimate = Set(sample.list.hosts.flatMap(\.addresses)).count * sample.oneIn
            #expect(abs(estimate - distinct) < 2_000)
        }
    }

    @Test func aFixedBlankOfAWorkbookIsStoredAsAnExportReadsBack() {
        #expect(CellText.oneLine("Big\u{A0}TV") == "Big TV")
    }

    @Test(arguments: ["a, b=name,Name=note", "3=name", "1.3=NAME"])
    func aRoleIsChosen(choice: String) throws {
        #expect(
            hosts(try read("IP;Name;A, B\n10.0.0.2;x;y", columns: choice)) == ["10.0.0.2,y # x"])
    }

    @Test(arguments: [("Nam=note", "no column"), ("Name=nom", "no role"), ("Name", "no role")])
    func aWrongChoiceIsRefused(choice: String, words: String) {
        let error = #expect(throws: ControlError.self) {
            try read("IP;Name\n10.0.0.2;x", columns: choice)
        }
        #expect(error?.problem.contains(words) == true)
    }

    @Test(arguments: [
        "Service,LAN\nb,10.0.0.2\nc,10.0.0.3", "10.0.0.2 ns b\n10.0.0.3 c # {{ x }}",
        "IP        Name\n10.0.0.2  b.",
    ])
    func aZoneGetsTheSameNames(text: String) throws {
        let zone = try ZoneFileContent(Array(text.utf8), apex: DomainName("a.test"), ttlSeconds: 1)
        let names = try read(text).hosts.flatMap(\.names).map { "\($0).a.test." }
        #expect(Set(zone.sets.keys.map(\.owner.description)) == Set(names) && !zone.isBroken)
    }

    @Test func thePublicDomainOfHostsIsNotProposedAsAZone() {
        let error = #expect(throws: ControlError.self) {
            try ZoneFileContent(
                Array("10.0.0.2 films.example.org\n".utf8), apex: nil, ttlSeconds: 1)
        }
        #expect(error?.remedy == "add --zone NAME")
    }
}
