import Control
import Inventory
import Records
import Testing

@testable import Imports

/// Files in the form that a certain program or hoster gives them.
extension RecordListTests {
    // MARK: Settings of resolvers

    /// Every pihole.toml has a temperature with a fraction.
    @Test func onlyTheNamesInPiHolesSettingsMatter() throws {
        let text = """
            [dns]
              hosts = [
                "192.0.2.1 nas.a.test"
              ] ### CHANGED, default = []
              cnameRecords = []
              [dns.cache]
                size = 10000
            [webserver]
                [webserver.api.temp]
                  limit = 60.000000
            """
        try expect(["nas 300 A 192.0.2.1"], in: text)
    }

    /// The last host has an address that dnsmasq completes with the prefix of an interface.
    @Test func reservationsOfDnsmasqAreHosts() throws {
        let text = """
            dhcp-host=00:00:5e:00:53:01,192.0.2.1,nas
            dhcp-host=00:00:5e:00:53:02,set:media,tv,192.0.2.2,[2001:db8::2],24h
            dhcp-host=id:01:02,192.0.2.3,infinite,3d-printer
            dhcp-host=00:00:5e:00:53:03,ignore
            dhcp-host=00:00:5e:00:53:04,192.0.2.4
            dhcp-host=00:00:5e:00:53:05,pc,192.0.2.5,[::5]
            """
        try expect(
            [
                "nas 300 A 192.0.2.1", "tv 300 A 192.0.2.2", "tv 300 AAAA 2001:db8::2",
                "3d-printer 300 A 192.0.2.3", "pc 300 A 192.0.2.5",
            ], in: text, remarksAt: [6])
    }

    @Test func authoritiesForCertificatesInDnsmasq() throws {
        try expect(
            ["@ 300 CAA 0 issue \"ca.test\""], in: "no-resolv\ncaa-record=a.test,0,issue,ca.test\n")
    }

    /// OPNsense writes such lines for itself.
    @Test func localAddressesOfUnboundAreLeftOut() throws {
        let text = """
            local-data: "localhost A 127.0.0.1"
            local-data: "localhost.a.test AAAA ::1"
            local-data: "fw.a.test AAAA fe80::1"
            local-data: "fw.a.test  IN A 192.0.2.1"
            """
        try expect(["fw 300 A 192.0.2.1"], in: text, remarksAt: [1])
        let message = try read(text).remarks.first?.message
        #expect(message?.hasPrefix("3 names left out whose address other computers") == true)
    }

    @Test func anAnswerOfAdGuardHomeMayBeNoRecord() throws {
        let text = """
            filtering:
              rewrites:
                - domain: nas.a.test
                  answer: 192.0.2.1
                - domain: pass.a.test
                  answer: A
            """
        try expect(["nas 300 A 192.0.2.1"], in: text, remarksAt: [5])
    }

    /// YAML, of which JSON is a part, knows only the comments with #.
    @Test func settingsOfKeaHaveComments() throws {
        let text = """
            // The house
            {"Dhcp4": {"subnet4": [{"reservations": [
              /* upstairs */
              # new
              {"hw-address": "00:00:5e:00:53:01", "ip-address": "192.0.2.1", "hostname": "tv"}
            ]}]}}
            """
        try expect(["tv 300 A 192.0.2.1"], in: text)
    }

    @Test func aReservationWithoutANameIsNoRecord() throws {
        let text = """
            {"reservations": [{"ip-address": "192.0.2.1", "hostname": "tv"},
              {"hw-address": "00:00:5e:00:53:01", "ip-address": "192.0.2.2"}]}
            """
        try expect(["tv 300 A 192.0.2.1"], in: text)
    }

    // MARK: Hosters

    @Test(arguments: [
        // Linode.
        (
            """
            {"data":[{"type":"CAA","name":"","target":"ca.test","priority":0,"weight":0,"port":0,
            "ttl_sec":60,"tag":"issue"}, {"type":"A","name":"b","target":"192.0.2.1","priority":0,
            "weight":0,"port":0,"ttl_sec":0,"tag":null}]}
            """, ["@ 60 CAA 0 issue \"ca.test\"", "b 300 A 192.0.2.1"]
        ),
        // Netlify.
        (
            """
            [{"hostname":"a.test","type":"CAA","ttl":60,"flag":128,"tag":"issue","value":"ca.test"}]
            """, ["@ 60 CAA 128 issue \"ca.test\""]
        ),
        // DigitalOcean.
        (
            """
            [{"type":"CAA","name":"@","data":"ca.test; policy=ev","flags":0,"tag":"issue","ttl":60}]
            """, ["@ 60 CAA 0 issue \"ca.test; policy=ev\""]
        ),
        // Vercel.
        (
            """
            {"records":[{"name":"","type":"MX","value":"b.a.test.","mxPriority":10,"ttl":60}]}
            """, ["@ 60 MX 10 b.a.test."]
        ),
        // netcup and TransIP.
        (
            """
            [{"hostname":"b","type":"A","priority":"0","destination":"192.0.2.1"},
            {"name":"@","expire":60,"type":"MX","content":"10 @"}]
            """, ["@ 60 MX 10 a.test.", "b 300 A 192.0.2.1"]
        ),
        // IONOS, where the zone has a type and records as a record does.
        (
            """
            {"name":"a.test","type":"NATIVE","records":[{"name":"b.a.test","rootName":"a.test",
            "type":"MX","content":"mx.test","ttl":60,"prio":10,"disabled":false}]}
            """, ["b 60 MX 10 mx.test."]
        ),
        // NS1: the list of a zone, and whole records.
        (
            """
            {"zone":"a.test","records":[{"domain":"b.a.test","short_answers":["192.0.2.1",
            "192.0.2.2"],"type":"A","ttl":60}]}
            """, ["b 60 A 192.0.2.1", "b 60 A 192.0.2.2"]
        ),
        (
            """
            [{"answers":[{"answer":["10","b.a.test"],"id":"1"},{"answer":["20","c.a.test"]}],
            "domain":"a.test","type":"MX","ttl":60}]
            """, ["@ 60 MX 10 b.a.test.", "@ 60 MX 20 c.a.test."]
        ),
        // UniFi Network 10.
        (
            """
            {"data":[{"type":"A_RECORD","enabled":true,"domain":"b.a.test",
            "ipv4Address":"192.0.2.1","ttlSeconds":60},
            {"type":"CNAME_RECORD","enabled":true,"domain":"c.a.test","targetDomain":"b.a.test"}]}
            """, ["b 60 A 192.0.2.1", "c 300 CNAME b.a.test."]
        ),
    ])
    func answersOfHosters(text: String, wanted: [String]) throws {
        try expect(Set(wanted), in: text)
    }

    /// `az network dns record-set list` has a key for each type, all but one of them null.
    @Test func recordsOfAzure() throws {
        let type = "Microsoft.Network/dnszones"
        let text = """
            [{"name":"b","fqdn":"b.a.test.","ttl":60,"type":"\(type)/A","mxRecords":null,
              "aRecords":[{"ipv4Address":"192.0.2.1"},{"ipv4Address":"192.0.2.2"}]},
             {"name":"@","ttl":60,"type":"\(type)/MX","aRecords":null,
              "mxRecords":[{"exchange":"b.a.test","preference":10}]},
             {"name":"@","ttl":60,"type":"\(type)/SOA","soaRecord":{"host":"ns.test."}},
             {"name":"@","ttl":60,"type":"\(type)/TXT","txtRecords":[{"value":["a b","c"]}]},
             {"name":"c","ttl":60,"type":"\(type)/CNAME","cnameRecord":{"cname":"b.a.test"}},
             {"name":"_s._tcp","ttl":60,"type":"\(type)/SRV",
              "srvRecords":[{"port":80,"priority":1,"target":"b.a.test","weight":5}]}]
            """
        try expect(
            [
                "b 60 A 192.0.2.1", "b 60 A 192.0.2.2", "@ 60 MX 10 b.a.test.",
                "@ 60 TXT \"a b\" \"c\"", "c 60 CNAME b.a.test.", "_s._tcp 60 SRV 1 5 80 b.a.test.",
            ], in: text)
    }

    @Test func anAnswerForSomeClientsIsReported() throws {
        let text = """
            {"ResourceRecordSets": [
              {"Name": "b.a.test.", "Type": "A", "SetIdentifier": "x", "Weight": 90, "TTL": 60,
               "ResourceRecords": [{"Value": "192.0.2.1"}]}]}
            """
        try expect(["b 60 A 192.0.2.1"], in: text, remarksAt: [2])
        let content = try read(
            """
            [{"name": "b.a.test.", "type": "A", "ttl": 60, "rrdatas": [],
              "routingPolicy": {"geo": {"items": [{"rrdatas": ["192.0.2.1"]}]}}}]
            """)
        #expect(content.isBroken)
        #expect(content.remarks.first?.message.contains("a routing policy, which") == true)
    }

    // MARK: Lists of hosts in tables

    @Test(arguments: [
        // OPNsense. The domain of Windows is none of DNS.
        (
            """
            hostname;domain;local;ip_address
            b;a.test;0;192.0.2.1
            c;lab.a.test;0;192.0.2.2
            d;;0;192.0.2.3
            e.a.test;a.test;0;192.0.2.4
            f;OFFICE;0;192.0.2.5
            """,
            [
                "b 300 A 192.0.2.1", "c.lab 300 A 192.0.2.2", "d 300 A 192.0.2.3",
                "e 300 A 192.0.2.4", "f 300 A 192.0.2.5",
            ]
        ),
        // NetBox.
        (
            """
            IP Address,VRF,Status,Role,DNS name,Description
            192.0.2.1/24,Global,Active,,b.a.test,
            2001:db8::1/64,Global,Active,,b.a.test,
            """, ["b 300 A 192.0.2.1", "b 300 AAAA 2001:db8::1"]
        ),
        // Infoblox. A PTR record has its own name, or the address, beside the host's.
        (
            """
            header-hostrecord,fqdn*,_x,addresses,aliases,configure_for_dns,disabled,ipv6_addresses
            hostrecord,b.a.test,,192.0.2.1,c.a.test,True,False,2001:db8::1
            hostrecord,d.a.test,,192.0.2.2,,True,True,
            hostrecord,e.a.test,,192.0.2.2,,False,False,
            header-txtrecord,fqdn*,_new_fqdn,text*,_new_text,disabled
            txtrecord,a.test,,"v=spf1 -all",,False
            """,
            [
                "b 300 A 192.0.2.1", "b 300 AAAA 2001:db8::1", "c 300 A 192.0.2.1",
                "c 300 AAAA 2001:db8::1", "@ 300 TXT \"v=spf1 -all\"",
            ]
        ),
        (
            "Host;Alias;IP\nb;c, d;192.0.2.1\ne;the old one;192.0.2.2\nf;f;192.0.2.3\n",
            [
                "b 300 A 192.0.2.1", "c 300 A 192.0.2.1", "d 300 A 192.0.2.1",
                "e 300 A 192.0.2.2", "f 300 A 192.0.2.3",
            ]
        ),
        (
            "Rechnername;Typ;IP-Adresse\nb;Drucker;192.0.2.1\nc;Server;192.0.2.2\nd;Server;\n",
            ["b 300 A 192.0.2.1", "c 300 A 192.0.2.2"]
        ),
        (
            "Host,IPv4,IPv6\nb,192.0.2.1,2001:db8::1\nc,,2001:db8::2\n",
            ["b 300 A 192.0.2.1", "b 300 AAAA 2001:db8::1", "c 300 AAAA 2001:db8::2"]
        ),
    ])
    func listsOfHosts(text: String, wanted: [String]) throws {
        let listed = text.contains("disabled") ? [3, 4] : text.contains("d;Server;") ? [4] : []
        try expect(Set(wanted), in: text, remarksAt: listed)
    }

    @Test func aWholeNetworkIsNoHost() throws {
        let content = try read("Name;IP\nb;192.0.2.1/24\noffice;192.0.2.0/24\n")
        #expect(content.remarks.map(\.line) == [3] && content.isBroken, "\(content.remarks)")
    }

    /// A list of all zones of a hoster does not put them into one.
    @Test func theDomainOfARecordCounts() throws {
        try expect(
            ["@ 300 TXT \"x\"", "b 300 A 192.0.2.1"],
            in: """
                Domain,Host,Type,Value
                a.test,@,TXT,x
                a.test,b,A,192.0.2.1
                other.test,b,A,192.0.2.2
                """, remarksAt: [4])
    }

    @Test func aPointerOfInfobloxMayBeNamedByItsAddress() throws {
        let text = """
            header-ptrrecord,dname*,_new_dname,address,_new_address,disabled,fqdn
            ptrrecord,b.a.test,,192.0.2.1,,False,
            ptrrecord,c.a.test,,192.0.2.2,,False,2.2.0.192.in-addr.arpa
            """
        let content = try ZoneFileContent(
            Array(text.utf8), apex: DomainName("2.0.192.in-addr.arpa"), ttlSeconds: 300)
        let owners = content.sets.keys.map { "\($0.owner)" }.sorted()
        #expect(owners == ["1.2.0.192.in-addr.arpa.", "2.2.0.192.in-addr.arpa."])
        #expect(!content.isBroken, "\(content.remarks)")
    }

    /// Names of the zone above are not continued with that of the zone.
    @Test func aListOfTheZoneAboveHasWholeNames() throws {
        let text = """
            [{"name":"a.test","type":"A","content":"192.0.2.1"},
            {"name":"www.a.test","type":"A","content":"192.0.2.1"},
            {"name":"lab.a.test","type":"A","content":"192.0.2.2"}]
            """
        let content = try ZoneFileContent(
            Array(text.utf8), apex: DomainName("lab.a.test"), ttlSeconds: 300)
        #expect(records(content) == ["lab 300 A 192.0.2.2"] && !content.isBroken)
        #expect(content.remarks.map(\.line) == [1, 2])
    }

    @Test func aValueMayBeSwitchedOff() throws {
        try expect(
            ["b 60 A 192.0.2.1"],
            in: """
                [{"name":"b","type":"A","ttl":60,"records":[
                {"content":"192.0.2.1","is_disabled":false},
                {"content":"192.0.2.2","is_disabled":true}]}]
                """)
    }

    /// A hoster may have the first three numbers of an SRV record in one cell.
    @Test(arguments: [
        ("Host,RecordType,Address,MXPref\n@,MX,b.a.test.,10\n", "@ 300 MX 10 b.a.test."),
        ("Subdomain;Typ;Priorität;Ziel\n;MX;10;b.a.test\n", "@ 300 MX 10 b.a.test."),
        (
            "Subdomain;Typ;Priorität;Ziel\n_s._tcp;SRV;1 5 80;b.a.test\n",
            "_s._tcp 300 SRV 1 5 80 b.a.test."
        ),
    ])
    func numbersBesideTheData(text: String, wanted: String) throws {
        try expect([wanted], in: text)
    }

    @Test func whatOnlyAHosterCanServeIsLeftOutAndReported() throws {
        let content = try read(
            """
            {"records":[{"name":"a.test","type":"ALIAS","content":"b.test","ttl":"600"},
            {"name":"c.a.test","type":"A","content":"192.0.2.1","ttl":"600"}]}
            """)
        #expect(records(content) == ["c 600 A 192.0.2.1"])
        let remark = try #require(content.remarks.first)
        #expect(remark.severity == .warning && remark.line == 1)
        #expect(remark.message.hasPrefix("a.test. ALIAS is left out: "))
        #expect(remark.message.hasSuffix("pipamctl record add a.test. A ADDRESS"))
    }

    // MARK: Files that cannot be read

    @Test(arguments: [
        ("<?xml version=\"1.0\"?>\n<opnsense>\n<hosts>\n", "OPNsense", "host_entries.conf"),
        ("<?xml version=\"1.0\"?>\n<pfsense>\n<unbound>\n", "pfSense", "host_entries.conf"),
        (
            "host nas {\n  hardware ethernet 00:00:5e:00:53:01;\n  fixed-address 192.0.2.1;\n}\n",
            "DHCP server", "192.168.1.10 nas"
        ),
        ("PK\u{3}\u{4}\u{14}\u{6}[Content_Types].xml", "spreadsheet", "CSV"),
        (
            "Columns: NAME, TYPE, ADDRESS, TTL\n# NAME  TYPE  ADDRESS  TTL\n"
                + "0 nas.a.test  A  192.0.2.1  1d\n", "RouterOS", "/ip dns static export"
        ),
    ])
    func aKindThatCannotBeReadIsNamedWithARemedy(text: String, kind: String, remedy: String) {
        let error = #expect(throws: ControlError.self) { try read(text) }
        #expect(error?.problem.contains(kind) == true, "\(error?.problem ?? "")")
        #expect(error?.remedy.contains(remedy) == true)
    }
}
