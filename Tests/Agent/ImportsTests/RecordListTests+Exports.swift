import Control
import Inventory
import Records
import Testing

@testable import Imports

/// What other programs write in ways of their own: nothing is lost or changed without a message.
extension RecordListTests {
    func expect(
        _ wanted: Set<String>, in text: String, remarksAt lines: [Int?] = []
    ) throws {
        let content = try read(text)
        #expect(Set(records(content)) == wanted && !content.isBroken, "\(content.remarks)")
        #expect(content.remarks.map(\.line) == lines, "\(content.remarks)")
    }

    // MARK: Documents

    @Test func octoDNSWritesSomeDataInParts() throws {
        let digest = String(repeating: "ab", count: 32)
        let service = "{svcpriority: 1, targetname: ., svcparams: "
        let text = """
            ssh: {type: SSHFP, value: {algorithm: 4, fingerprint: \(digest), fingerprint_type: 2}}
            tls:
              type: TLSA
              values:
                - certificate_association_data: \(digest)
                  certificate_usage: 3
                  matching_type: 1
                  selector: 0
            ds: {type: DS, value: {algorithm: 13, digest: \(digest), digest_type: 2, key_tag: 7}}
            sip:
              type: NAPTR
              value: {flags: S, order: 100, preference: 10, regexp: '', replacement: s.a.test.,
                service: SIP+D2U}
            loc:
              type: LOC
              value: {altitude: 20, lat_degrees: 58, lat_direction: S, lat_minutes: 57,
                lat_seconds: 53.7, long_degrees: 171, long_direction: E, long_minutes: 14,
                long_seconds: 20.0, precision_horz: 10, precision_vert: 2, size: 10}
            web:
              type: HTTPS
              value: \(service){port: 8443, alpn: [h2, h3], no-default-alpn: null}}
            alias: {type: SVCB, value: {svcpriority: 0, targetname: web.a.test.}}
            yes: {type: TXT, value: True}
            number: {type: TXT, values: [1.50, 007]}
            """
        try expect(
            [
                "ssh 300 SSHFP 4 2 \(digest)", "tls 300 TLSA 3 0 1 \(digest)",
                "ds 300 DS 7 13 2 \(digest)",
                "sip 300 NAPTR 100 10 \"S\" \"SIP+D2U\" \"\" s.a.test.",
                "loc 300 LOC 58 57 53.700 S 171 14 20.000 E 20.00m 10.00m 10.00m 2.00m",
                "web 300 HTTPS 1 . alpn=h2,h3 no-default-alpn port=8443",
                "alias 300 SVCB 0 web.a.test.", "yes 300 TXT \"True\"", "number 300 TXT \"1.50\"",
                "number 300 TXT \"007\"",
            ], in: text)
    }

    @Test func dataThatCannotBeReadAreReportedWithNameAndLine() throws {
        let content = try read(
            """
            ssh: {type: SSHFP, value: {algorithm: 4, print: ab}}
            txt: {type: TXT, value: }
            www: {type: A, value: 192.0.2.1}
            """)
        #expect(content.remarks.map(\.line) == [1, 2] && content.isBroken)
        let starts = ["ssh.a.test. SSHFP: the fields algorithm, print ", "txt.a.test. TXT: the "]
        for (remark, start) in zip(content.remarks, starts) {
            #expect(remark.message.hasPrefix(start), "\(remark)")
        }
    }

    /// `gcloud dns record-sets list --format=yaml` writes a document for each record set.
    @Test func googleWritesSeveralDocuments() throws {
        let text = """
            ---
            kind: dns#resourceRecordSet
            name: a.test.
            rrdatas:
            - 10 www.a.test.
            ttl: 60
            type: MX
            ---
            kind: dns#resourceRecordSet
            name: www.a.test.
            rrdatas:
            - 192.0.2.1
            ttl: 60
            type: A
            """
        try expect(["@ 60 MX 10 www.a.test.", "www 60 A 192.0.2.1"], in: text)
    }

    @Test func anAliasOfRoute53IsCalledSo() throws {
        let content = try read(
            """
            {"ResourceRecordSets": [
              {"Name": "www.a.test.", "Type": "A",
               "AliasTarget": {"HostedZoneId": "Z2", "DNSName": "d1.cloudfront.test."}}]}
            """)
        let message = content.remarks.first?.message ?? ""
        #expect(message.hasPrefix("www.a.test. A: an alias to d1.cloudfront.test., "), "\(message)")
        #expect(content.isBroken)
    }

    // MARK: Tables

    /// The last line is what the client appends.
    @Test func aRowMayBeginWithAnEmptyCell() throws {
        try expect(
            ["@ 300 MX 10 mail.a.test.", "www 300 A 192.0.2.1"],
            in: "Name;Type;Value\n;MX;10 mail\nwww;A;192.0.2.1\n\n; Zone file for a.test\n")
        try expect(
            ["www 300 A 192.0.2.1"], in: "; ours\nName,Type,Value\n; the web\nwww,A,192.0.2.1\n")
    }

    @Test(arguments: [
        ("3 600", 3_600), ("1 000 000", 1_000_000), ("1h 30m", 5_400), ("30 Min", 1_800),
        ("1 Stunde", 3_600), ("01:00:00", 3_600), ("Automatic", 300), ("", 300),
    ])
    func ttlsInTables(text: String, seconds: Int) throws {
        try expect(
            ["www \(seconds) A 192.0.2.1"], in: "Name;Type;Value;TTL\nwww;A;192.0.2.1;\(text)\n")
    }

    @Test(arguments: ["3,600", "3.600", "3600,0", "36 00", "1 month", "99999999999", "1h 30"])
    func aTTLIsNeverGuessed(text: String) throws {
        let content = try read("Name;Type;Value;TTL\nwww;A;192.0.2.1;\(text)\n")
        #expect(content.remarks.map(\.line) == [2] && content.isBroken)
        #expect(content.remarks.first?.message.contains("\"\(text)\" is ambiguous") == true)
    }

    @Test func aCellMayHaveSeveralLines() throws {
        let text = """
            Name,Type,Value,Comment
            k,TXT,"p=abc
            def",
            www,A,"192.0.2.1
            192.0.2.2","one
            two"
            t,TXT,[a] 192.0.2.1,a 3" disk
            nas,A,192.0.2.3,
            """
        try expect(
            [
                "k 300 TXT \"p=abcdef\"", "www 300 A 192.0.2.1", "www 300 A 192.0.2.2",
                "t 300 TXT \"[a] 192.0.2.1\"", "nas 300 A 192.0.2.3",
            ], in: text, remarksAt: [2])
        let content = try read("Name,Type,Value\nwww,A,192.0.2.1\nk,TXT,\"p=abc\nnas,A,192.0.2.3\n")
        #expect(content.remarks.map(\.line) == [3] && content.isBroken)
    }

    // MARK: Settings

    @Test func recordsOfRouterOS() throws {
        let text = #"""
            # 2026-12-24 12:00:00 by RouterOS 7.16
            /ip dns static
            add address=192.0.2.1 comment="not disabled=yes \
                any more" name=\
                nas.a.test type=A
            add mx-exchange=nas.a.test mx-preference=10 name=a.test type=MX
            add name=t.a.test text="v=x; \"a  b\" \C3\A4" ttl=10m type=TXT
            add name=sub.a.test ns=ns.b.test type=NS
            add name=_s._tcp.a.test srv-port=389 srv-priority=1 srv-target=nas.a.test type=SRV
            add cname=nas.a.test match-subdomain=yes name=apps.a.test type=CNAME
            add forward-to=192.0.2.9 name=b.test type=FWD
            add address=192.0.2.9 regexp=".*\\.a\\.test" type=A
            """#
        try expect(
            [
                "nas 300 A 192.0.2.1", "@ 300 MX 10 nas.a.test.",
                #"t 600 TXT "v=x; \"a  b\" \195\164""#, "sub 300 NS ns.b.test.",
                "_s._tcp 300 SRV 1 0 389 nas.a.test.", "apps 300 CNAME nas.a.test.",
                "*.apps 300 CNAME nas.a.test.",
            ], in: text, remarksAt: [10, 11, 12])
        let messages = try read(text).remarks.map(\.message)
        #expect(messages[1] == "b.test FWD is not a record and is left out")
    }

    @Test func manyWarningsOfAKindAreCounted() throws {
        let lines = (1...30).map { "add forward-to=192.0.2.9 name=b\($0).test type=FWD\n" }
        let content = try read(
            "/ip dns static\nadd address=192.0.2.1 name=nas.a.test\n" + lines.joined())
        #expect(content.remarks.count == 21)
        #expect(content.remarks.last?.message == "10 more lines like these")
    }

    @Test func textsOfDnsmasqStayAsTheyAre() throws {
        let text = #"""
            txt-record=t.a.test,"a [b] c", d#e  # a comment
            txt-record=u.a.test,"a,b \"c\" # \d"
            ptr-record=_http._tcp.a.test,"Our Page._http._tcp.a.test"
            """#
        try expect(
            [
                #"t 300 TXT "a [b] c" "d#e""#, #"u 300 TXT "a,b \"c\" # \\d""#,
                #"_http._tcp 300 PTR our\032page._http._tcp.a.test."#,
            ], in: text)
    }

    /// The first number behind MX is no time to live.
    @Test func dataOfUnboundStayAsTheyAre() throws {
        let text = """
            local-data: 't.a.test. TXT "a  b"'
            local-data: "a.test. MX 10 nas.a.test."
            local-data: "nas.a.test. IN 60 A 192.0.2.1"
            """
        try expect(
            ["t 300 TXT \"a  b\"", "@ 300 MX 10 nas.a.test.", "nas 60 A 192.0.2.1"], in: text)
    }

    /// The example of dnsmasq has hundreds of comments, with a few settings between them.
    @Test func settingsMayStandBehindManyComments() throws {
        let comments = String(repeating: "# Change this line for another server.\n", count: 600)
        try expect(
            ["nas 300 A 192.0.2.1"], in: comments + "host-record=nas.a.test,192.0.2.1\n" + comments)
    }

    /// The first lines decide what a file is, but not the remarks of its author.
    @Test(arguments: [
        "#<ip-address>\t<hostname.domain.org>\t<hostname>\n192.0.2.1\tnas.a.test\n",
        "192.0.2.1 nas.a.test  # the name server of the house\n",
        "Name,Type,Value,Comment\nnas,A,192.0.2.1,our name server here\n",
        "{\"name\": \"nas\", \"type\": \"A\", \"data\": \"192.0.2.1\", \"x\": \"a name server\"}",
    ])
    func remarksSayNothingAboutTheFormat(text: String) throws {
        try expect(["nas 300 A 192.0.2.1"], in: text)
    }

    @Test func theNameOfAHostMayBeginWithADigit() throws {
        try expect(
            ["3d-printer 300 A 192.0.2.1", "nas 300 A 192.0.2.2"],
            in: "192.0.2.1 3d-printer\n192.0.2.2 nas\n")
    }

    /// With 50,000 blanks it once took minutes.
    @Test(.timeLimit(.minutes(1))) func longRunsOfBlanksHoldUpNobody() throws {
        let blanks = String(repeating: " ", count: 50_000)
        try expect(
            ["nas 300 A 192.0.2.1"], in: "user=a\(blanks)b\nhost-record=nas.a.test,192.0.2.1\n")
    }

    /// OPNsense and pfSense write names with "*" so.
    @Test func aRedirectedZoneOfUnboundHasAllNamesBelowIt() throws {
        let text = """
            local-zone: "apps.a.test" redirect
            local-data: "apps.a.test. 60 IN A 192.0.2.1"
            local-zone: "a.test" transparent
            local-data: "nas.a.test. A 192.0.2.2"
            """
        try expect(
            ["apps 60 A 192.0.2.1", "*.apps 60 A 192.0.2.1", "nas 300 A 192.0.2.2"], in: text)
    }

    /// Unbound has a PTR record for each host: one message is enough for all of them.
    @Test func recordsOfReverseZonesAreReportedTogether() throws {
        let text = (1...30).map { number in
            """
            local-data: "h\(number).a.test. A 192.0.2.\(number)"
            local-data-ptr: "192.0.2.\(number) h\(number).a.test"

            """
        }.joined()
        let content = try read(text)
        #expect(content.sets.count == 30 && !content.isBroken)
        #expect(content.remarks.map(\.message) == ["30 PTR records of reverse zones left out"])
    }

    /// RFC 4180 has no meaning for such quotes; PowerDNS's databases list texts so.
    @Test func aQuoteWithinACellIsALetter() throws {
        try expect(
            ["pc 300 A 192.0.2.1", "k 300 TXT \"a\" \"b\""],
            in: "Name,Comment,Type,Value\npc,42\" screen,A,192.0.2.1\nk,,TXT,\"a\" \"b\"\n")
    }

    @Test(.timeLimit(.minutes(1))) func manyQuotesInACellHoldUpNobody() throws {
        let quotes = String(repeating: "\"\" ", count: 50_000)
        try expect(["nas 300 A 192.0.2.1"], in: "Name,Value,Comment\nnas,192.0.2.1,\(quotes)\n")
    }

    /// Names may be missing in a plan of addresses.
    @Test func aFreeAddressIsNotThatOfTheZone() throws {
        let content = try read("IP;Hostname\n192.0.2.1;nas\n192.0.2.2;\n192.0.2.3;\n")
        #expect(records(content) == ["nas 300 A 192.0.2.1"] && !content.isBroken)
        #expect(content.remarks.map(\.line) == [3, 4])
    }

    @Test func aWordInAColumnOfAddressesIsNoAlias() throws {
        let content = try read("Hostname;IP\nnas;192.0.2.1\ntv;DHCP\n")
        #expect(content.remarks.map(\.line) == [3] && content.isBroken)
        #expect(content.remarks.first?.message.contains("\"DHCP\" is not an IPv4 address") == true)
    }

    @Test func anAddressMayNameItsPTRRecord() throws {
        let text = "Name,Type,Data\n192.0.2.7,PTR,nas.a.test.\n8,PTR,tv.a.test.\n"
        let content = try ZoneFileContent(
            Array(text.utf8), apex: DomainName("2.0.192.in-addr.arpa"), ttlSeconds: 300)
        let owners = content.sets.keys.map { "\($0.owner)" }.sorted()
        #expect(owners == ["7.2.0.192.in-addr.arpa.", "8.2.0.192.in-addr.arpa."])
    }

    @Test func aTableOfHostsForAReverseZone() throws {
        let content = try ZoneFileContent(
            Array("Hostname;IP\nnas.a.test;192.0.2.7\n".utf8),
            apex: DomainName("2.0.192.in-addr.arpa"), ttlSeconds: 300)
        #expect(content.sets.keys.map { "\($0)" } == ["7.2.0.192.in-addr.arpa. PTR"])
        #expect(content.sets.values.flatMap(\.presentations) == ["nas.a.test."])
    }

    /// Excel saves "CSV" in the old encoding of Windows.
    @Test func lettersOfAnOldEncodingAreRefused() throws {
        let text = "Name;Typ;Wert\nb\u{FC}ro;A;192.0.2.1\nt;TXT;Gr\u{FC}n\n"
        let apex = DomainName("a.test")
        let old = text.unicodeScalars.map { UInt8($0.value) }
        let error = #expect(throws: ControlError.self) {
            try ZoneFileContent(old, apex: apex, ttlSeconds: 300)
        }
        #expect(error?.problem == "line 2: not UTF-8 text")
        let content = try ZoneFileContent(Array(text.utf8), apex: apex, ttlSeconds: 300)
        #expect(
            records(content).sorted() == [
                #"t 300 TXT "Gr\195\188n""#, "xn--bro-hoa 300 A 192.0.2.1",
            ])
        #expect(content.remarks.isEmpty, "\(content.remarks)")
    }

    /// The last line is what the client appends.
    @Test func aCopyOfPiHolesSettingsMayHaveTheNameOfTheZone() throws {
        let text = """
            [dns]
              hosts = [
                "192.0.2.1 nas.a.test"
              ]
              cnameRecords = []

            ; Zone file for a.test

            """
        try expect(["nas 300 A 192.0.2.1"], in: text)
    }

    /// JSON writes letters beyond U+FFFF in two halves, and YAML does not.
    @Test func aCommentMayHaveAnEmoji() throws {
        try expect(
            ["nas 300 A 192.0.2.1"],
            in: #"[{"name":"nas","type":"A","content":"192.0.2.1","comment":"\ud83d\ude00"}]"#)
    }

    @Test func godaddyHasServicesBesideTheirNames() throws {
        let text = """
            [{"data":"sip.b.test","name":"@","port":443,"priority":100,"protocol":"_tls",
              "service":"_sip","ttl":3600,"type":"SRV","weight":1},
             {"data":"x.b.test","name":"lab","port":5222,"priority":0,"protocol":"_tcp",
              "service":"_xmpp-client","ttl":3600,"type":"SRV","weight":0}]
            """
        try expect(
            [
                "_sip._tls 3600 SRV 100 1 443 sip.b.test.",
                "_xmpp-client._tcp.lab 3600 SRV 0 0 5222 x.b.test.",
            ], in: text)
    }

    @Test func oneSecondMeansAutomaticAtCloudflare() throws {
        try expect(
            ["nas 300 A 192.0.2.1"],
            in: #"{"result":[{"name":"nas.a.test","type":"A","content":"192.0.2.1","#
                + #""proxied":false,"ttl":1}]}"#)
    }
}
