import Control
import Inventory
import Records
import Testing

@testable import Imports

/// Lists of records that are no zone files.
@Suite struct RecordListTests {
    func read(_ text: String) throws -> ZoneFileContent {
        try ZoneFileContent(Array(text.utf8), apex: DomainName("a.test"), ttlSeconds: 300)
    }

    /// The records without the zone's name.
    func records(_ content: ZoneFileContent) -> [String] {
        content.sets.values.sorted { $0.key < $1.key }.flatMap { set in
            set.presentations.map { data in
                let name = "\(set.key.owner)".replacing("a.test.", with: "@").replacing(
                    ".@", with: "")
                return "\(name) \(set.ttlSeconds) \(set.key.type) \(data)"
            }
        }
    }

    // MARK: Names of hosts

    /// Loopback and multicast names make no records, and neither do blocked names.
    @Test func aHostsFile() throws {
        let content = try read(
            """
            127.0.0.1 localhost
            127.0.1.1 pve1.a.test pve1
            ::1 ip6-localhost
            fe80::1%lo0 localhost
            ff02::1 ip6-allnodes
            0.0.0.0 ads.a.test

            192.168.1.10\tnas.a.test nas  # the one below
            192.168.1.11 printer
            2001:db8::10 nas.a.test
            192.168.1.12 tv.elsewhere.test
            """)
        #expect(
            records(content) == [
                "nas 300 A 192.168.1.10", "nas 300 AAAA 2001:db8::10", "printer 300 A 192.168.1.11",
            ])
        #expect(content.remarks.map(\.line) == [1, 11] && content.isList)
        #expect(content.remarks.first?.message.hasPrefix("each address up to line 6 ") == true)
    }

    @Test func aHostsFileForAReverseZone() throws {
        let text = """
            192.0.2.1 nas nas.a.test files.a.test
            192.0.2.2 tv
            2001:db8::1 nas.a.test
            192.0.2.3 fax.a.test.
            """
        let content = try ZoneFileContent(
            Array(text.utf8), apex: DomainName("2.0.192.in-addr.arpa"), ttlSeconds: 300)
        #expect(
            content.sets.values.flatMap(\.presentations).sorted() == ["fax.a.test.", "nas.a.test."])
        #expect(content.remarks.map(\.line) == [3] && !content.isBroken)
    }

    @Test(arguments: [
        (
            """
            domain-needed
            server=8.8.8.8
            address=/apps.a.test/192.0.2.1
            address=/ads.test/0.0.0.0
            """, ["apps 300 A 192.0.2.1", "*.apps 300 A 192.0.2.1"]
        ),
        (
            """
            host-record=nas.a.test,nas,192.0.2.1,[2001:db8::1],60
            cname=www.a.test,files.a.test,nas.a.test
            """,
            [
                "files 300 CNAME nas.a.test.", "nas 60 A 192.0.2.1", "nas 60 AAAA 2001:db8::1",
                "www 300 CNAME nas.a.test.",
            ]
        ),
        (
            """
            address=/x.a.test/192.0.2.1
            txt-record=t.a.test,"a b",c
            mx-host=a.test,x.a.test,20
            srv-host=_s._tcp.a.test,x.a.test,389
            """,
            [
                "@ 300 MX 20 x.a.test.", "_s._tcp 300 SRV 0 0 389 x.a.test.",
                "t 300 TXT \"a b\" \"c\"", "x 300 A 192.0.2.1", "*.x 300 A 192.0.2.1",
            ]
        ),
        (
            """
            server:
              local-zone: "a.test." static
              local-data: "nas.a.test. 60 IN A 192.0.2.1"  # the NAS
              local-data: 't.a.test TXT "a b"'
            """, ["nas 60 A 192.0.2.1", "t 300 TXT \"a b\""]
        ),
        (
            """
            # by RouterOS 7.16
            /ip ipsec peer
            add address=192.0.2.9 name=peer
            /ip dns static
            add address=192.0.2.1 comment="a long one" \\
                name=nas.a.test ttl=1d
            add address=192.0.2.2 disabled=yes name=old.a.test
            add cname=nas.a.test name=www.a.test type=CNAME
            /system clock
            """, ["nas 86400 A 192.0.2.1", "www 300 CNAME nas.a.test."]
        ),
        (
            """
            [dns]
              hosts = [
                "192.0.2.1 nas.a.test"
              ] ### CHANGED, default = []
              cnameRecords = [ "www.a.test,nas.a.test,60" ]
            [dhcp]
              hosts = [ "192.0.2.9,tv" ]
            """, ["nas 300 A 192.0.2.1", "www 60 CNAME nas.a.test."]
        ),
    ])
    func settingsOfResolvers(text: String, wanted: [String]) throws {
        let content = try read(text)
        #expect(records(content) == wanted && !content.isBroken, "\(content.remarks)")
    }

    @Test(arguments: [
        (
            """
            [dns]
              hosts = [ "192.0.2.1 nas.a.test" ]
              cnameRecords = []
              [dns.cache]
                size = 10000
            [dhcp]
              hosts = [
                "00:00:5e:00:53:01,192.0.2.9,tv"
              ]
            [misc]
              dnsmasq_lines = [ "address=/apps.a.test/192.0.2.7", "no-negcache" ]
            """, ["tv in dhcp.hosts", "apps.a.test in misc.dnsmasq_lines"]
        ),
        (
            """
            filtering:
              rewrites:
                - domain: nas.a.test
                  answer: 192.0.2.1
            user_rules:
              - '||ads.example.net^'
              - 0.0.0.0 tracker.example.net
              - '! ||old.a.test^$dnsrewrite=192.0.2.6'
              - '||apps.a.test^$dnsrewrite=192.0.2.7'
              - 192.0.2.9 tv.a.test
            """, ["||apps.a.test^", "192.0.2.9 tv.a.test"]
        ),
    ])
    func whatNamesAHostAndIsLeftOutIsReported(text: String, reported: [String]) throws {
        let content = try read(text)
        #expect(records(content) == ["nas 300 A 192.0.2.1"] && !content.isBroken)
        let warnings = content.remarks.map(\.message).filter { $0.contains("left out") }
        #expect(warnings.count == reported.count, "\(warnings)")
        for (warning, words) in zip(warnings, reported) { #expect(warning.contains(words)) }
    }

    // MARK: Tables

    @Test(arguments: [
        ("Hostname;IP\nnas;192.0.2.1\n", ["nas 300 A 192.0.2.1"]),
        ("sep=;\r\nName;Typ;Wert\r\nwww;A;192.0.2.1\r\n", ["www 300 A 192.0.2.1"]),
        ("Our hosts,,\n\nname,type,data\nwww,A,192.0.2.1\n", ["www 300 A 192.0.2.1"]),
        (
            "\"Type\",\"Host\",\"Value\",\"TTL\"\n\"A Record\",\"@\",\"192.0.2.1\",\"Automatic\"\n"
                + "\"TXT Record\",\"@\",\"say \"\"a, b\"\"\",\"30 min\"\n",
            ["@ 300 A 192.0.2.1", "@ 1800 TXT \"say \\\"a, b\\\"\""]
        ),
        (
            """
            Name\tType\tData\tTimestamp
            _msdcs\t\t\t
            (same as parent folder)\tStart of Authority (SOA)\t[1], dc1.a.test., h.a.test.\tstatic
            (same as parent folder)\tMail Exchanger (MX)\t[10]  dc1.a.test.\tstatic
            _s._tcp\tService Location (SRV)\t[0][100][389]  dc1.a.test.\tstatic
            dc1\tHost (A)\t192.0.2.1\t1/2/2026 3:00:00 PM
            """,
            [
                "@ 300 MX 10 dc1.a.test.", "_s._tcp 300 SRV 0 100 389 dc1.a.test.",
                "dc1 300 A 192.0.2.1",
            ]
        ),
        (
            """
            header-hostrecord,fqdn*,addresses,comment
            hostrecord,nas.a.test,"192.0.2.1,192.0.2.2",
            header-mxrecord,fqdn*,mx*,priority*
            mxrecord,a.test,nas.a.test,10
            """, ["@ 300 MX 10 nas.a.test.", "nas 300 A 192.0.2.1", "nas 300 A 192.0.2.2"]
        ),
    ])
    func tables(text: String, wanted: [String]) throws {
        let content = try read(text)
        #expect(records(content) == wanted && !content.isBroken, "\(content.remarks)")
    }

    // MARK: Documents

    @Test(arguments: [
        // Route 53, with an octal number for "*".
        (
            """
            {"ResourceRecordSets": [
              {"Name": "\\\\052.a.test.", "Type": "A", "TTL": 60,
               "ResourceRecords": [{"Value": "192.0.2.1"}]},
              {"Name": "a.test.", "Type": "TXT", "TTL": 60,
               "ResourceRecords": [{"Value": "\\"a\\" \\"b\\""}]}]}
            """, ["@ 60 TXT \"a\" \"b\"", "* 60 A 192.0.2.1"]
        ),
        // Cloudflare.
        (
            """
            {"result":[{"name":"_s._tcp.a.test","type":"SRV","content":"5 80 a.test","priority":1,\
            "data":{"port":80,"target":"a.test"},"ttl":60},
            {"name":"a.test","type":"A","content":"192.0.2.1","ttl":60}]}
            """, ["@ 60 A 192.0.2.1", "_s._tcp 60 SRV 1 5 80 a.test."]
        ),
        // PowerDNS, where a record may be switched off.
        (
            """
            {"name": "a.test.", "type": "Zone", "rrsets": [
            {"name": "b.a.test.", "type": "A", "ttl": 60,
            "records": [{"content": "192.0.2.1", "disabled": false},
                        {"content": "192.0.2.2", "disabled": true}]}]}
            """, ["b 60 A 192.0.2.1"]
        ),
        // DigitalOcean, Hetzner, GoDaddy and Gandi: names within the zone.
        (
            """
            [{"type":"CAA","name":"@","data":"ca.test","priority":null,
            "flags":0,"tag":"issue","ttl":60},
            {"rrset_name":"x.y","rrset_type":"MX","rrset_ttl":60,"rrset_values":["10 @"]}]
            """, ["@ 60 CAA 0 issue \"ca.test\"", "x.y 60 MX 10 a.test."]
        ),
        (
            """
            ---
            ? ''
            : - type: MX
                ttl: 60
                values:
                  - exchange: mx.a.test.
                    preference: 10
              - type: TXT
                value: v=DKIM1\\; p=x
            mx:
              type: A
              value: 192.0.2.1
            """, ["@ 60 MX 10 mx.a.test.", "@ 300 TXT \"v=DKIM1; p=x\"", "mx 300 A 192.0.2.1"]
        ),
        // Technitium, UniFi and Kea.
        (
            """
            [{"name":"b","type":"MX","ttl":60,"rData":{"preference":5,"exchange":"a.test"}},
            {"key":"c.a.test","record_type":"A","value":"192.0.2.3","ttl":0,"enabled":true},
            {"subnet4":[{"option-data":[{"name":"routers","data":"192.0.2.254"}],
              "reservations":[{"hostname":"d","ip-address":"192.0.2.4"}]}]}]
            """, ["b 60 MX 5 a.test.", "c 300 A 192.0.2.3", "d 300 A 192.0.2.4"]
        ),
        (
            """
            filtering:
              rewrites:
                - domain: nas.a.test
                  answer: 192.0.2.1
                - domain: '*.nas.a.test'
                  answer: nas.a.test
            """, ["nas 300 A 192.0.2.1", "*.nas 300 CNAME nas.a.test."]
        ),
    ])
    func documents(text: String, wanted: [String]) throws {
        let content = try read(text)
        #expect(records(content) == wanted && !content.isBroken, "\(content.remarks)")
    }

    /// A list of records may have more values than a configuration.
    @Test func aLongDocumentIsRead() throws {
        let tags = String(repeating: "1,", count: 50)
        let list = (0..<1_400).map { number in
            """
            {"name":"h\(number).a.test","type":"A","content":"192.0.2.1","tags":[\(tags)1]}
            """
        }
        let content = try read("[\n\(list.joined(separator: ",\n"))\n]")
        #expect(content.sets.count == 1_400 && !content.isBroken)
    }

    // MARK: Messages

    @Test func aDocumentWithTooManyValuesIsRefused() throws {
        let wide = "a: &a [\(String(repeating: "1,", count: 130_000))1]\n"
        let text = wide + (1...16).map { "b\($0): *a\n" }.joined()
        let error = #expect(throws: ControlError.self) { try read(text) }
        #expect(error?.problem.hasSuffix("more than 2000000 values") == true)
    }

    @Test func aMistakeInADocumentIsNamedWithItsLine() throws {
        do {
            _ = try read("[\n{\"name\": \"b\", \"type\": \"A\" \"value\": \"192.0.2.1\"}\n]")
            Issue.record("it was read")
        } catch let error as ControlError {
            #expect(error.problem.hasPrefix("the file is JSON with a mistake in line 2: "))
        }
    }

    @Test func anErrorNamesItsLineAndNothingIsAccepted() throws {
        let content = try read("Host,Type,Value\nwww,URL Redirect,x\nnas,A,192.0.2\n")
        #expect(content.remarks.map(\.severity) == [.error, .error] && content.isBroken)
        #expect(content.remarks.map(\.line) == [2, 3])
        #expect(content.remarks.first?.message.contains("outside your DNS provider") == true)
    }

    @Test func aTTLThatIsTooLongForARecordIsAnError() throws {
        let content = try read(
            "Host,Type,Value,TTL\nnas,A,192.0.2.1,2147483647\ntv,A,192.0.2.2,2147483648\n")
        #expect(content.remarks.map(\.line) == [3] && content.isBroken)
    }

    /// No line of a file is dropped without a message.
    @Test func aLineOfAHostsFileThatIsNoneIsReportedWithItsNumber() throws {
        let content = try read("192.0.2.1 nas\n192.0.2 tv\n192.0.2.3\n")
        #expect(content.remarks.map(\.line) == [2, 3] && content.isBroken)
    }

    @Test func aZoneFileWithMistakesStaysOne() throws {
        let content = try read(
            "@ SOA ns h 1 2 3 4 5\nx TXT \"cname=a,b address=/c/\"\nnas 192.0.2.1\n")
        #expect(content.remarks.map(\.line) == [3] && !content.isList)
    }

    @Test func oneMessageIsEnoughForAFileWithoutRecords() throws {
        do {
            _ = try read("root:x:0:0\nbin:x:1:1\nmail:x:8:8\nnews:x:9:9\n")
            Issue.record("it was read")
        } catch let error as ControlError {
            #expect(error.problem.hasPrefix("no line of the file is a record; line 1: "))
        }
    }

    @Test func theZoneIsAskedForWithTheOneThatItMayBe() throws {
        let text = Array("192.0.2.1 nas.home.test nas\n192.0.2.2 tv.home.test\n".utf8)
        do {
            _ = try ZoneFileContent(text, apex: nil, ttlSeconds: 300)
            Issue.record("a zone was guessed")
        } catch {
            #expect(error.remedy.hasPrefix("add --zone home.test,"))
        }
    }
}
