import Control
import Inventory
import Records
import ClusterState
import Testing
import Zones

@testable import Imports

/// Zone files as name servers and hosters write them.
@Suite struct ZoneFileContentTests {
    private func read(_ text: String, zone: String? = nil) throws -> ZoneFileContent {
        try ZoneFileContent(
            Array(text.utf8), apex: zone.flatMap { DomainName($0) }, ttlSeconds: 300)
    }

    private func records(_ content: ZoneFileContent) -> [String] {
        content.sets.values.sorted { $0.key < $1.key }.flatMap { set in
            set.presentations.map { "\(set.key.owner) \(set.ttlSeconds) \(set.key.type) \($0)" }
        }
    }

    private func remarks(_ content: ZoneFileContent) -> [String] {
        content.remarks.map { "\($0.severity) \($0.line ?? 0)" }
    }

    // MARK: Which zone

    /// BIND takes the zone's name from its configuration; the example in its manual has none.
    @Test func aFileWithoutItsZonesNameIsNeverTheRootZone() throws {
        let file = """
            $TTL 604800
            @ IN SOA ns1.example.org. admin.example.org. ( 3 604800 86400 2419200 604800 )
            @ IN NS ns1.example.org.
            ns1 IN A 192.0.2.53
            www IN A 192.0.2.80
            """
        do {
            _ = try read(file)
            Issue.record("a zone was made of it")
        } catch let error as ControlError {
            #expect(error.problem.hasPrefix("the file does not name its zone"))
            #expect(error.remedy.hasPrefix("add --zone example.org,"))
        }
        let content = try read(file, zone: "example.org")
        #expect(content.apex == DomainName("example.org") && content.remarks.isEmpty)
        #expect(records(content).last == "www.example.org. 604800 A 192.0.2.80")
        let root = file.replacing("$TTL 604800", with: "$ORIGIN .")
        #expect(throws: ControlError.self) { try read(root) }
    }

    @Test func theFileOfAnotherZoneEmptiesNone() throws {
        let file = "a.other.test. A 192.0.2.1\nb.other.test. A 192.0.2.2\n"
        #expect(try read(file, zone: "example.org").isBroken)
        let soa = "other.test. SOA ns h 1 2 3 4 5\nother.test. NS ns\n"
        #expect(try read(soa, zone: "example.org").isBroken)
        for nothing in ["", "\n", "; a failed export\n$TTL 300\n"] {
            #expect(try read(nothing, zone: "example.org").isBroken)
        }
    }

    // MARK: Times

    /// RFC 2308 section 3: MINIMUM may be a day while the SOA record's own TTL is five minutes. The
    /// shorter one holds for negative answers.
    @Test(arguments: [
        ("a.test. 300", UInt32(300)), ("$TTL 600\na.test.", 600), ("a.test.", 86_400),
        ("a.test. 90000", 90_000),
    ])
    func theSOARecordKeepsItsOwnTime(head: String, ttl: UInt32) throws {
        let file = "\(head) SOA ns.a.test. h.a.test. 1 7200 3600 1209600 86400"
        let zone = try #require(try read(file).zone)
        #expect(zone.times?.ttl == ttl && zone.times?.negative == 86_400)
    }

    // MARK: What hosters write

    @Test func windowsDNS() throws {
        let content = try read(
            """
            ;
            ;  Database file lab.test.dns for lab.test zone.
            ;      Zone version:  12
            ;

            @                       IN  SOA dc1.lab.test. hostmaster. (
                                    	12           ; serial number
                                    	900          ; refresh
                                    	600          ; retry
                                    	86400        ; expire
                                    	3600       ) ; default TTL

            ;
            ;  Zone NS records
            ;

            @                       NS	dc1.lab.test.
            @                       NS	ns2.hoster.test.
            ns2.hoster.test.        A	198.51.100.2

            ;
            ;  Zone records
            ;

            dc1                     [AGE:3731010]	1200	A	192.0.2.10
                                    AAAA	2001:db8::10
            note                    TXT	( "a; b" )
            """, zone: "lab.test")
        #expect(remarks(content) == ["warning 19"])
        #expect(
            records(content) == [
                "lab.test. 3600 NS dc1.lab.test.", "lab.test. 3600 NS ns2.hoster.test.",
                "dc1.lab.test. 1200 A 192.0.2.10", "dc1.lab.test. 3600 AAAA 2001:db8::10",
                "note.lab.test. 3600 TXT \"a; b\"",
            ])
    }

    /// The apex has no final dot, a TTL of 1 s means "automatic", and tags are comments.
    @Test(arguments: ["lab.test", "$ORIGIN .\n@"])
    func cloudflare(owner: String) throws {
        let file = """
            ;;
            ;; Domain:     lab.test.
            ;; Exported:   2026-01-02 03:04:05
            ;;
            ;; SOA Record
            \(owner)	3600	IN	SOA	ada.ns.hoster.test. dns.hoster.test. 2 10000 2400 604800 3600

            ;; A Records
            www.lab.test.	1	IN	A	192.0.2.1 ; cf_tags=cf-proxied:true
            lab.test.	300	IN	NS	REPLACE&ME$WITH^YOUR@NAMESERVER.
            """
        #expect(throws: ControlError.self) { try read(file) }
        let content = try read(file, zone: "lab.test.")
        #expect(content.remarks.count == 3 && !content.isBroken && content.zone != nil)
        #expect(records(content).last == "www.lab.test. 1 A 192.0.2.1")
    }

    /// Azure, Hetzner, GoDaddy, Google and Route 53 differ in little but their comments.
    @Test func azureAndItsLike() throws {
        let content = try read(
            """
            ; Exported zone file from Azure DNS
            ;      Zone name: lab.test
            $TTL 3600
            $ORIGIN lab.test.

            @ 3600 IN SOA ns1-01.hoster.test. hostmaster.hoster.test. (
                          1 ; serial
                          3600 ; refresh
                          300 ; retry
                          2419200 ; expire
                          300 ; minimum
                          )

              172800 IN NS ns1-01.hoster.test.
              172800 IN NS ns2-01.hoster.test.

            * 60 IN TXT "a\\\\b\\255\\;" "\\"c\\"" ; "d"
            @ 60 IN CAA 0 issue "ca.test"
            """)
        #expect(content.remarks.isEmpty && content.zone?.times?.negative == 300)
        #expect(
            records(content) == [
                "lab.test. 172800 NS ns1-01.hoster.test.",
                "lab.test. 172800 NS ns2-01.hoster.test.",
                "lab.test. 60 CAA 0 issue \"ca.test\"",
                "*.lab.test. 60 TXT \"a\\\\b\\255;\" \"\\\"c\\\"\"",
            ])
    }

    /// Gandi's text view has no $ORIGIN, and some of its files have one without a dot. OVH leaves
    /// out repeated names, and quotes around texts.
    @Test func gandiAndOVH() throws {
        let file = """
            $ORIGIN lab.test
            @ 86400 IN SOA ns1.hoster.test. hostmaster.hoster.test. 7 10800 3600 604800 10800
                  IN MX     1 mx1
                  600 IN SPF v=spf1
            _imap._tcp 10800 IN SRV 0 0 0   .
            """
        #expect(throws: ControlError.self) { try read(file) }
        let content = try read(file, zone: "lab.test")
        #expect(remarks(content) == ["warning 1", "warning 4"])
        #expect(
            records(content) == [
                "lab.test. 86400 MX 1 mx1.lab.test.", "lab.test. 600 SPF \"v=spf1\"",
                "_imap._tcp.lab.test. 10800 SRV 0 0 0 .",
            ])
    }

    /// cPanel mixes absolute and relative names; DNSimple has record types of its own.
    @Test func cPanelAndDNSimple() throws {
        let content = try read(
            """
            ; cPanel first:110.0.18 (update_time):1729555200
            ; Zone file for lab.test
            $TTL 14400
            lab.test.	86400	IN	SOA	ns1.hoster.test.	h.hoster.test.(
            						2026102103	;Serial Number
            						3600 7200 1209600 86400 )
            mail	14400	IN	CNAME	lab.test.
            lab.test.	14400	IN	MX	0	lab.test
            k._domainkey IN TXT ( "v=DKIM1; k=rsa; "
            	"p=AQNR" )
            lab.test. 3600 IN ALIAS pool.hoster.test.
            """)
        #expect(remarks(content) == ["warning 11", "warning 8"])
        #expect(content.remarks.first?.message.contains("ALIAS") == true)
        #expect(records(content).contains("lab.test. 14400 MX 0 lab.test.lab.test."))
    }

    @Test func twoZonesInAFileAreReportedWhereTheSecondBegins() throws {
        let zone = "$ORIGIN a.test.\n@ SOA ns h 1 2 3 4 5\nwww A 192.0.2.1\n"
        let content = try read(zone + zone.replacing("a.test", with: "b.test"))
        let error = try #require(content.remarks.first { $0.severity == .error })
        #expect(error.line == 5 && error.message.contains("b.test.; give each zone a file"))
    }

    /// In 2018, GoDaddy left out the dots behind whole names, but not in the SOA record.
    @Test func targetsWithoutDotsAreWholeWhereTheFileShowsIt() throws {
        let file = """
            a.test. 600 IN SOA ns1.hoster.test. dns.hoster.test. ( 1 2 3 4 600 )
            www CNAME web.lab
            web.lab A 192.0.2.1
            _domainconnect CNAME _domainconnect.gd.hoster.test
            @ MX 10 mail.hoster.test
            @ MX 20 mx
            @ NS ns1.hoster.test
            """
        let content = try read(file)
        #expect(remarks(content) == ["warning 7"])
        let whole = [
            "a.test. 600 NS ns1.hoster.test.", "a.test. 600 MX 10 mail.hoster.test.",
            "a.test. 600 MX 20 mx.a.test.", "www.a.test. 600 CNAME web.lab.a.test.",
            "_domainconnect.a.test. 600 CNAME _domainconnect.gd.hoster.test.",
        ]
        #expect(Set(records(content)).isSuperset(of: whole))
        let other = try read(file.replacing("@ NS ns1.hoster.test", with: "@ NS ns1"))
        #expect(records(other).contains("a.test. 600 MX 10 mail.hoster.test.a.test."))
    }

    /// `dnscmd /ZonePrint` and `knotc zone-read` add marks of their own to the records.
    @Test func whatServersPrint() throws {
        let content = try read(
            """
            [lab.test.] lab.test. 3600 SOA ns1.lab.test. h.lab.test. 1 2 3 4 5
            [lab.test.] ns1.lab.test. 3600 A 192.0.2.1
            www [Aging:3565432] 600 A 192.0.2.2
            """)
        #expect(content.remarks.isEmpty && content.zone != nil)
        #expect(
            records(content) == [
                "ns1.lab.test. 3600 A 192.0.2.1", "www.lab.test. 600 A 192.0.2.2",
            ])
    }

    /// Other formats for records, which people take for zone files.
    @Test(arguments: [
        ("{\n  \"ResourceRecordSets\": [\n", "JSON"), ("[\n {\"name\": \"a\"}\n]", "JSON"),
        ("---\nwww:\n  - 1\n", "YAML"),
        ("\"Name\";\"Type\";\"Data\"\n", "CSV"),
        ("\nHostName  RecordType Type\n--------  ---------- ----\n@  A  1\n", "PowerShell"),
        (
            "\"HostName\",\"RecordData\"\n\"@\",\"DnsServerResourceRecordA\"\n",
            "PowerShell"
        ),
        ("<!DOCTYPE html>\n<html>", "web page"), ("{\\rtf1\\ansi\n", "word processor"),
        ("PK\u{3}\u{4}\u{14}", "compressed"),
        ("# a\n+www.a.test:192.0.2.1:300\n", "tinydns"), (".a.test::ns.a.test\n", "tinydns"),
        ("zone \"a.test\" {\n  type master;\n};\n", "configuration"),
        ("local-zone: \"a.test.\" static\n", "configuration"),
        ("[zone]\nname=a\n", "configuration"),
        ("// my zones\nzone \"a.test\" { type primary; };\n", "configuration"),
        ("-- a.test\na(_a, \"192.0.2.1\")\n", "script"),
        ("  Name=, Records=1, Children=0\n    A: 192.0.2.1 (flags=f0, ttl=900)\n", "samba-tool"),
        ("@ IN SOA {{ ns }}. h 1 2 3 4 5\nwww A {{ ip }}\n", "template"),
        ("a.test\t@\t300\tIN\tA\t192.0.2.1\n", "CSV"),
        ("a.test has address 192.0.2.1\n", "host or nslookup"),
        ("[dc1.a.test]\n a.test.  A  192.0.2.1\n www  A  192.0.2.2\n", "host or nslookup"),
        ("- type: MESSAGE\n  message:\n    type: AUTH_RESPONSE\n", "YAML"),
        ("server 127.0.0.1\nupdate add a.test 300 A 192.0.2.1\n", "nsupdate"),
        ("var R = NewRegistrar(\"none\");\nD(\"a.test\", R);\n", "script"),
        ("-- dump\nINSERT INTO records VALUES (1,'a.test','A');\n", "script"),
        ("a.test. SOA a.test. h@a.test. 1 2 3 4 5 ~\n", "MaraDNS"),
        ("dn: DC=www,DC=a.test,CN=MicrosoftDNS\nobjectClass: dnsNode\n", "LDIF"),
    ])
    func anotherKindOfFileIsCalledByItsName(text: String, kind: String) throws {
        for zone in ["a.test", nil] {
            do {
                _ = try read(text, zone: zone)
                Issue.record("\(text) was read")
            } catch let error as ControlError {
                #expect(error.problem.contains(kind) && !error.remedy.isEmpty, "\(error)")
            }
        }
    }

    /// The first line looks like that of a hosts file.
    @Test func aZoneFileIsNeverTakenForAnotherKind() throws {
        let content = try read("192.0.2.1 PTR a.test.\n= A 192.0.2.1\n", zone: "a.test")
        #expect(!content.isBroken && content.sets.count == 2)
        let broken = """
            @ SOA ns h (	1 ; serial
            		2 ; refresh of the name server ns
            		3 4 5 ) ; minimum
            www A 192.0.2.999
            """
        #expect(try read(broken, zone: "a.test").isBroken)
    }

    @Test func whatWindowsPrintsAroundRecordsIsNoRecord() throws {
        let content = try read(
            "Returned records:\n@ [Aging:3731010] 600 A\t192.0.2.1\n\t\t 3600 NS\tdc1.a.test.\n\n"
                + "Command completed successfully.\n", zone: "a.test")
        #expect(content.remarks.isEmpty && content.sets.count == 2)
    }

    /// OVH has types of its own for texts, and serves its SPF records as TXT.
    @Test func whatOVHCallsTextsIsText() throws {
        let content = try read(
            """
            $TTL 300
            @ 600 IN SPF "v=spf1 -all"
            _dmarc IN DMARC "v=DMARC1;p=none;"
            a._domainkey IN DKIM ( "v=DKIM1;" "p=MIGf" )
            b SPF "v=spf1 mx -all"
            b TXT "v=spf1 mx -all"

            """, zone: "a.test")
        #expect(
            records(content).filter { $0.contains(" TXT ") } == [
                "_dmarc.a.test. 300 TXT \"v=DMARC1;p=none;\"",
                "a._domainkey.a.test. 300 TXT \"v=DKIM1;\" \"p=MIGf\"",
                "b.a.test. 300 TXT \"v=spf1 mx -all\"",
            ])
        #expect(remarks(content) == ["warning 2"])
    }

    /// The output of `host -a -l a.test 192.0.2.53`.
    @Test func whatHostPrintsAroundRecordsIsNoRecord() throws {
        let content = try read(
            """
            Trying "a.test"
            Using domain server:
            Name: 192.0.2.53
            Address: 192.0.2.53#53
            Aliases:

            ;; ANSWER SECTION:
            a.test.\t\t300\tIN\tA\t192.0.2.1

            Received 120 bytes from 192.0.2.53#53 in 3 ms
            """, zone: "a.test")
        #expect(content.remarks.isEmpty && content.sets.count == 1)
        // A host may have such a name.
        #expect(try read("received A 192.0.2.999\n", zone: "a.test").isBroken)
    }

    // MARK: Messages

    @Test(arguments: [
        ("www A 192.0.2.1\nwww A 192.0.2.1", "a.test", "www.a.test. A: the record appears twice"),
        ("www.a.test A 192.0.2.1", "a.test", "dot"), ("@ MX 1 mail.a.test", "a.test", "dot"),
        ("1 PTR www.a.test", "2.0.192.in-addr.arpa", "dot"), ("a 1 A 192.0.2.1", "a.test", "1 s"),
        ("müller A 192.0.2.1", "a.test", "xn--"),
        ("@ SOA ns h@a.test. 1 2 3 4 5", "a.test", "mail address"),
        ("a RRSIG A 13 3 300 20300101000000 20200101000000 1 a.test. AAAA", "a.test", "DNSSEC"),
    ])
    func itIsReportedAndAccepted(_ text: String, zone: String, part: String) throws {
        let content = try read(text, zone: zone)
        #expect(content.remarks.map(\.severity) == [.warning])
        #expect(content.remarks.first?.message.contains(part) == true, "\(content.remarks)")
    }

    @Test func lettersInAnotherEncodingAreReported() throws {
        let text = Array("a TXT \"".utf8) + [0xE9] + Array("\"\n".utf8)
        let content = try ZoneFileContent(text, apex: DomainName("a.test"), ttlSeconds: 300)
        #expect(content.remarks.map(\.severity) == [.warning])
        #expect(content.sets.values.first?.data == [[1, 0xE9]])
    }

    @Test func howManyWarningsAreNotListedIsReported() throws {
        let content = try read(
            "b A 192.0.2.1\n" + String(repeating: "a ALIAS b\n", count: 102), zone: "a.test")
        #expect(content.remarks.count == 101 && !content.isBroken)
        #expect(content.remarks.last?.message.hasPrefix("2 further warnings not listed") == true)
    }

    @Test func onlySomeOfManyAreReported() throws {
        let lines = (0..<50).map { "a\($0).other.test. A 192.0.2.\($0)\n" }.joined()
        let content = try read("a A 192.0.2.1\n" + lines, zone: "a.test")
        #expect(content.remarks.count == 11 && content.sets.count == 1)
        #expect(content.remarks.last?.message.hasPrefix("40 more records") == true)
    }
}
