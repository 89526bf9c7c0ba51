import Inventory
import ZoneFiles
import Records
import Testing

/// Zone files (RFC 1035 section 5), read entry by entry.
@Suite struct ZoneTextTests {
    private func read(_ text: String, origin: String = "example.com") -> ZoneText {
        ZoneText(reading: Array(text.utf8), origin: name(origin), ttlSeconds: 300)
    }

    private func lines(_ text: ZoneText) -> [String] {
        text.records.map { record in
            let set = RecordSet(
                owner: record.key.owner, type: record.key.type, ttlSeconds: record.ttlSeconds,
                data: [record.data])
            return "\(record.line) \(record.key.owner) \(record.ttlSeconds) \(record.key.type) "
                + set.presentations[0]
        }
    }

    @Test func directivesAndOmissionsHold() {
        let text = read(
            """
            $TTL 1h
            @ IN A 192.0.2.1 ; a comment
              60 TXT ( "a;b" ; another
                       c )
            www 1d2h IN CNAME @
            $ORIGIN sub.example.com.
            a MX 10 m
            b.test. IN 5 NS a
            A\\.b AAAA 2001:DB8::1
            """)
        #expect(text.problems.isEmpty && text.warnings.isEmpty)
        #expect(
            lines(text) == [
                "2 example.com. 3600 A 192.0.2.1",
                "3 example.com. 60 TXT \"a;b\" \"c\"",
                "5 www.example.com. 93600 CNAME example.com.",
                "7 a.sub.example.com. 3600 MX 10 m.sub.example.com.",
                "8 b.test. 5 NS a.sub.example.com.",
                "9 a\\.b.sub.example.com. 3600 AAAA 2001:db8::1",
            ])
    }

    /// Programs ask for "xn--bro-hoa" where people write "büro". Texts stay as they are, and so do
    /// instance names of services (RFC 6763 section 4.1.3).
    @Test func namesAreThoseThatProgramsAskFor() {
        let text = read(
            """
            büro A 192.0.2.1
            www.BÜRO CNAME büro
            t TXT büro "büro"
            m\u{A0}MX 10 \u{202F}büro.example.net.
            Büro._ipp._tcp SRV 0 0 631 büro
            $ORIGIN _ipp._tcp.example.com.
            Büro TXT a
            $ORIGIN büro.example.com.
            a A 192.0.2.2
            b\\195\\188 A 192.0.2.3
            """)
        #expect(text.problems.isEmpty)
        #expect(
            lines(text) == [
                "1 xn--bro-hoa.example.com. 300 A 192.0.2.1",
                "2 www.xn--bro-hoa.example.com. 300 CNAME xn--bro-hoa.example.com.",
                "3 t.example.com. 300 TXT \"b\\195\\188ro\" \"b\\195\\188ro\"",
                "4 m.example.com. 300 MX 10 xn--bro-hoa.example.net.",
                "5 b\\195\\188ro._ipp._tcp.example.com. 300 SRV 0 0 631 xn--bro-hoa.example.com.",
                "7 b\\195\\188ro._ipp._tcp.example.com. 300 TXT \"a\"",
                "9 a.xn--bro-hoa.example.com. 300 A 192.0.2.2",
                "10 b\\195\\188.xn--bro-hoa.example.com. 300 A 192.0.2.3",
            ])
        #expect(text.warnings.first?.reason == "büro is xn--bro-hoa in DNS")
        let latin = Array("b".utf8) + [0xFC] + Array("ro A 192.0.2.1".utf8)
        let old = ZoneText(reading: latin, origin: name("example.com"), ttlSeconds: 300)
        #expect(old.records.first?.key.owner == name("b\\252ro.example.com"))
    }

    @Test(arguments: [
        "$INCLUDE /etc/passwd", "$GENERATE 1-9 a", "$GENERATE 9-1 a$ A 192.0.2.$",
        "$GENERATE 0-65536 a$ A 192.0.2.1", "$GENERATE 1-2147483647 a$ A 192.0.2.1",
        "$GENERATE 1-2/0 a$ A 192.0.2.1", "$GENERATE 1-2 a${0,99} A 192.0.2.1",
        "$GENERATE 1-2 a${-3} A 192.0.2.1", "$GENERATE 300-301 a$ A 192.0.2.$",
        "$ORIGIN", "$TTL x", "$ENDFILE", "$FILE",
        "$TTL 99999999999999999999", "a CH A 192.0.2.1", "a", "a A", "a TXT", "a MX 10",
        "a WALLET x", "a TYPE262 \\# 1 00", "a TYPE0 \\# 1 00", "a ANY x", "a OPT x",
        "a TYPE41 \\# 0", "a A 192.0.2.1\u{0}", "a TXT \"a\nb\"", "a TXT a\\", "( a A 192.0.2.1",
        ") a A 192.0.2.1", "a A \\# 3 c00002", "a NS \\# 2 c00c", "a SOA ns h 1 2 3 4",
        "a TXT " + String(repeating: "a ", count: 40_000), "a 1 2 A 192.0.2.1",
        "a 1h30 A 192.0.2.1",
        "a A mail", "192.0.2.1 app", "a TXT “b”",
    ])
    func whatIsWrongIsReportedWithItsLine(_ line: String) {
        let text = read("ok A 192.0.2.9\n\(line)\n")
        #expect(text.records.map(\.line) == [1])
        #expect(text.problems.first?.line == 2 && text.problems.first?.reason.isEmpty == false)
    }

    @Test(arguments: ["\n", "\r\n", "\r"])
    func linesEndAsOnAnySystem(_ end: String) {
        let text = read(
            "\u{FEFF}a A 192.0.2.1 ; x\(end)\(end)b TXT ( \"c\"\(end) d )\(end)e A x\(end)\u{1A}")
        #expect(
            lines(text) == [
                "1 a.example.com. 300 A 192.0.2.1", "3 b.example.com. 300 TXT \"c\" \"d\"",
            ])
        #expect(text.problems.map(\.line) == [5])
    }

    /// RFC 2308 section 4, RFC 1035 section 5.1, and BIND where neither says enough.
    @Test func ttlsFollowFromWhatIsThere() {
        let soa = "SOA ns h 1 2 3 4"
        for (text, times) in [
            ("@ \(soa) 900\na A 192.0.2.1\nb 60 A 192.0.2.1\nc A 192.0.2.1", [900, 900, 60, 900]),
            ("@ 70 \(soa) 900\na A 192.0.2.1\nb 60 A 192.0.2.1\nc A 192.0.2.1", [70, 70, 60, 60]),
            ("$TTL 5\n@ \(soa) 900\na 60 A 192.0.2.1\nb A 192.0.2.1", [5, 60, 5]),
            ("a A 192.0.2.1\nb 60 A 192.0.2.1\nc A 192.0.2.1", [300, 60, 60]),
        ] {
            #expect(read(text).records.map(\.ttlSeconds) == times.map(UInt32.init), "\(text)")
        }
    }

    /// The syntax is that of BIND's manual.
    @Test func aSeriesMakesARecordForEachNumber() {
        let text = read(
            """
            $GENERATE 1-3/2 host$ 60 IN A 192.0.2.$
            $GENERATE 10-10 ${0,3}.${5,4,x}.${0,3,n}.\\$$ "MX" "10 m${-9,2,o}"
            b A 192.0.2.9
            """)
        #expect(text.problems.isEmpty)
        #expect(
            lines(text) == [
                "1 host1.example.com. 60 A 192.0.2.1", "1 host3.example.com. 60 A 192.0.2.3",
                "2 010.000f.a.0.\\$10.example.com. 60 MX 10 m01.example.com.",
                "3 b.example.com. 60 A 192.0.2.9",
            ])
    }

    /// The records are those that named-checkzone reads, if it is given plain spaces.
    @Test(arguments: [
        (
            "@ A 192.0.2.1\n$GENERATE 1-1 h$ A 192.0.2.$\n  MX 10 m",
            "3 example.com. 300 MX 10 m.example.com."
        ),
        ("www A 192.0.2.1\n\u{A0}\u{A0}IN MX 10 m", "2 www.example.com. 300 MX 10 m.example.com."),
        (#"$GENERATE 1-1 h$ TXT "\"a $ b\"""#, #"1 h1.example.com. 300 TXT "a 1 b""#),
        ("$GENERATE 1-1 ${0,4,n}x A 192.0.2.$", "1 1.0.x.example.com. 300 A 192.0.2.1"),
        ("a A 192.0.2.1\u{1A}\n; Zone file for example.com", "1 a.example.com. 300 A 192.0.2.1"),
    ])
    func theLastRecordIsReadAsBINDReadsIt(file: String, last: String) {
        let text = read(file)
        #expect(text.problems.isEmpty && text.warnings.isEmpty)
        #expect(lines(text).last == last)
    }

    /// BIND refuses these, but what they mean is clear.
    @Test(arguments: [
        ("10 A 192.0.2.1\n\u{A0}11 A 192.0.2.2", "2 11.example.com. 300 A 192.0.2.2"),
        ("a A 192.0.2.1\n\u{A0}\u{A0}10 PTR a.b.", "2 10.example.com. 300 PTR a.b."),
        ("a A 192.0.2.1\n\u{A0}\u{A0}txt TXT \"x\"", "2 txt.example.com. 300 TXT \"x\""),
        ("\u{A0}\u{A0}$TTL 60\n\u{A0}\u{A0}b IN A 192.0.2.1", "2 b.example.com. 60 A 192.0.2.1"),
        ("a A 192.0.2.1\n\u{A0}IN AAAA 2001:db8::1", "2 a.example.com. 300 AAAA 2001:db8::1"),
        ("a A 192.0.2.1\n\u{A0}MX 10 mx", "2 a.example.com. 300 MX 10 mx.example.com."),
        ("9 NS a.b.\n\u{A0}\u{A0}10 NS c.d.", "2 10.example.com. 300 NS c.d."),
        ("a TXT x\n\u{A0}in IN A 192.0.2.1", "2 in.example.com. 300 A 192.0.2.1"),
        ("$GENERATE 1-1 ${0,2,n}.0 A 192.0.2.$", "1 1.0.example.com. 300 A 192.0.2.1"),
        ("$GENERATE 1-1 ${0,4,n} A 192.0.2.$", "1 1.0.example.com. 300 A 192.0.2.1"),
        (#"$GENERATE 1-1 h$ TXT "19\"""#, #"1 h1.example.com. 300 TXT "19\"""#),
    ])
    func aSlipIsReadAsItWasMeant(file: String, last: String) {
        #expect(lines(read(file)).last == last)
    }

    @Test(arguments: ["#", "//"]) func aForeignCommentBehindATextIsReported(mark: String) {
        let warnings = read("@ TXT \"v=spf1 -all\" \(mark) mail").warnings
        #expect(warnings.map { $0.reason.hasSuffix("a comment begins with ;") } == [true])
    }

    @Test func aNegativeNumberOfASeriesIsCalledSo() {
        let text = read("$GENERATE 1-2 a${-2000,0,n} A 192.0.2.1\n")
        #expect(text.problems.first?.reason.hasPrefix("${-2000,0,n} makes -1999 of 1, ") == true)
    }

    /// Gandi, cli53, the Azure CLI and GoDaddy write such lines; the last is Hurricane Electric's.
    @Test func whatOnlyTheHosterCanServeIsLeftOutAndReported() {
        let text = read(
            """
            @ 60 IN ALIAS app.test.
            @ 60 AWS ALIAS A lb.test. Z1 true
              60 AZURE ALIAS CNAME /subscriptions/1
            @ A WebsiteBuilder Site
            @ A >>++PARKED1++<<
            go URL http://a.test/
            www A 192.0.2.1
            Raw AXFR output
            """)
        #expect(text.problems.isEmpty && lines(text) == ["7 www.example.com. 300 A 192.0.2.1"])
        #expect(text.warnings.map(\.line) == Array(1...6))
        #expect(
            text.warnings.last?.reason
                == "go.example.com. URL is left out: only your DNS provider knows this type; add "
                + "the addresses that it stands for: pipamctl record add go.example.com. A ADDRESS")
        #expect(throws: ZoneTextError.self) {
            try ZoneText.record(
                name("a.test"), type: "ALIAS", data: "b.", ttlSeconds: 1, origin: .root)
        }
    }

    /// `dig` prints ALIAS of PowerDNS so.
    @Test func anAliasByNumberIsKeptAndReported() {
        let text = read("@ TYPE65401 \\# 3 016100\nb TYPE65280 \\# 3 016100\n")
        #expect(text.records.count == 2 && text.warnings.map(\.line) == [1])
        #expect(text.warnings.first?.reason.hasPrefix("example.com. TYPE65401: only ") == true)
    }

    @Test func warningsThatAreNotListedAreCounted() {
        let text = read(String(repeating: "a ALIAS b\n", count: ZoneText.remarkLimit + 5))
        #expect(text.warnings.count == ZoneText.remarkLimit && text.unreportedWarnings == 5)
    }

    @Test func namesOfServicesAreReadAsGoDaddyWritesThem() {
        let text = read("_sip._tls.@ SRV 100 1 443 a.@\nb\\.@ A 192.0.2.1\n.@ A 192.0.2.1\n")
        #expect(
            lines(text) == [
                "1 _sip._tls.example.com. 300 SRV 100 1 443 a.example.com.",
                "2 b\\.\\@.example.com. 300 A 192.0.2.1",
            ])
        #expect(text.problems.map(\.line) == [3])
    }

    /// The same digits are decimal in all other files (RFC 1035 section 5.1).
    @Test(arguments: [";\r\n;  Database file a.dns for a zone.\r\n", "; Database\r\n;\r\n"])
    func windowsWritesOctetsInOctal(head: String) {
        let text = read(head + "print\\040server CNAME a\\040b\r\nc TXT \"\\040\"\r\n")
        let mark = head.contains("file") ? "\\032" : "\\("
        #expect(
            lines(text) == [
                "3 print\(mark)server.example.com. 300 CNAME a\(mark)b.example.com.",
                "4 c.example.com. 300 TXT \"(\"",
            ])
    }

    /// The limit holds for all series of a file together, also for those that fail.
    @Test func seriesAreBoundedTogether() {
        let text = read(String(repeating: "$GENERATE 1-65536 a$ FOO x\n", count: 9))
        let isLimit = text.problems.map { $0.reason.hasPrefix("$GENERATE makes more than") }
        #expect(isLimit == Array(repeating: false, count: 7) + [true, true])
    }

    /// After an included file, line numbers and names go on as before it.
    @Test func filesWithinAFileKeepToThemselves() {
        let text = read(
            """
            a A 192.0.2.1
            $FILE "one file.inc" sub
            b A x
            $FILE two.inc
            c A 192.0.2.3

            d A x
            $ENDFILE
            e A 192.0.2.5
            f A x
            $ENDFILE
              TXT a
            g A x
            """)
        #expect(
            lines(text) == [
                "1 a.example.com. 300 A 192.0.2.1", "2 c.sub.example.com. 300 A 192.0.2.3",
                "2 e.sub.example.com. 300 A 192.0.2.5", "3 a.example.com. 300 TXT \"a\"",
            ])
        #expect(text.problems.map(\.line) == [2, 2, 2, 4])
        let places = [
            "one file.inc, line 1: ", "two.inc, line 3: ", "one file.inc, line 4: ", "g.",
        ]
        for (problem, place) in zip(text.problems, places) {
            #expect(problem.reason.hasPrefix(place), "\(problem.reason)")
        }
    }

    @Test func whatMayBeMeantOtherwiseIsReported() {
        let text = read(
            """
            $ORIGIN example.com
            a [AGE:3731010] 60 A 192.0.2.1
            b TXT v=DKIM1; k=rsa
            @ WINS L2 C900 ( 192.0.2.1 )
            @ DNSKEY 65793 3 13 AQNR
            c TXT "v=DKIM1; k=rsa";
            d A6 0 2001:db8::1
            """)
        #expect(text.problems.isEmpty && text.warnings.map(\.line) == [1, 3, 4, 5, 7])
        #expect(
            lines(text) == [
                "2 a.example.com. 60 A 192.0.2.1", "3 b.example.com. 60 TXT \"v=DKIM1\"",
                "6 c.example.com. 60 TXT \"v=DKIM1; k=rsa\"",
            ])
    }

    @Test func aNumberBehindANoBreakSpaceIsANameWithAWarning() {
        let text = read("a A 192.0.2.1\n\u{A0}\u{A0}60 IN A 192.0.2.2")
        #expect(lines(text).last == "2 60.example.com. 300 A 192.0.2.2")
        #expect(text.warnings.contains { $0.line == 2 && $0.reason.hasPrefix("60 is read as") })
    }

    @Test(arguments: [
        ("in a 192.0.2.2", true), ("1h A 192.0.2.2", true), ("3com A 192.0.2.2", false),
        ("$GENERATE 1-9 $ A 192.0.2.$", false),
    ])
    func onlyADoubtfulNameBehindANoBreakSpaceGetsAWarning(line: String, isDoubtful: Bool) {
        let text = read("a A 192.0.2.1\n\u{A0}\(line)")
        #expect(lines(text).count > 1)
        #expect(text.warnings.contains { $0.reason.contains("is read as a name") } == isDoubtful)
    }

    @Test func octetsBetweenQuotesStayWhatTheyAre() {
        let text = read("a TXT \"\t é \\195\\\" \u{A0}“”\"")
        var octets = Array("\t é ".utf8)
        octets += [195, UInt8(ascii: "\""), UInt8(ascii: " ")]
        octets += Array("\u{A0}“”".utf8)
        #expect(text.records.first?.data == [UInt8(octets.count)] + octets)
    }

    @Test func problemsAreBounded() {
        let text = read(String(repeating: "a A x\n", count: 1_000))
        #expect(text.problems.count == ZoneText.remarkLimit && text.records.isEmpty)
        let octets = [UInt8](repeating: 0x20, count: ZoneText.octetsLimit + 1)
        let long = ZoneText(reading: octets, origin: .root, ttlSeconds: 1)
        #expect(long.problems.count == 1)
    }

    @Test func oneRecordIsOne() throws {
        let owner = name("a.example.com")
        let record = try ZoneText.record(
            owner, type: "mx", data: "10 m.example.com", ttlSeconds: 5, origin: .root)
        #expect(record.key == RecordSetKey(owner: owner, type: .mx))
        for data in [
            "", "10 a\nb A 192.0.2.1", "10 a ; b\n", "10 a (\n)\n@ A 192.0.2.1", "192.0.2.1;b",
        ] {
            #expect(throws: ZoneTextError.self) {
                try ZoneText.record(owner, type: "A", data: data, ttlSeconds: 5, origin: .root)
            }
        }
    }

    @Test func anEndAnywhereIsNoCrash() {
        let text = Array(
            """
            $ORIGIN example.com.
            @ 1h IN SOA ns h ( 1 2 3 4 5 )
            a TXT "x\\"y" z\\065
            b CAA 0 issue "x"
            c HTTPS 1 . alpn="h2" ipv4hint=192.0.2.1
            d LOC 52 22 23.000 N 4 53 32.000 E -2.00m 0.00m 10000m 10m
            e IPSECKEY 10 1 2 192.0.2.38 AQNRU3mG7TVTO2BkR47usntb102uFJtugbo6BSGvgqt4AQ==
            f APL 1:192.168.32.0/21 !1:192.168.38.0/28
            g CERT PKIX 1 1 AQNR
            $GENERATE 1-2/1 h${1,2,x} A 192.0.2.$
            $FILE a b
            $ENDFILE
            """.utf8)
        for length in 0...text.count {
            let cut = Array(text[..<length])
            _ = ZoneText(reading: cut, origin: .root, ttlSeconds: 1)
            _ = ZoneTextSubject(of: cut)
        }
    }
}

/// The zone that a file belongs to.
@Suite struct ZoneTextSubjectTests {
    private static let soa = "SOA ns1 h 1 2 3 4 5"

    @Test(arguments: [
        "$ORIGIN a.test.\n@ \(soa)", "a.test. \(soa)", "$TTL 5\n$ORIGIN test.\na 60 IN \(soa)",
        "$ORIGIN .\na.test \(soa)", "$ORIGIN a.test.\n@ NS ns1\n  \(soa)",
    ])
    func aWholeNameIsAccepted(_ text: String) {
        #expect(ZoneTextSubject(of: Array(text.utf8)) == .named(name("a.test")))
    }

    @Test(arguments: [
        "@ \(soa)", "$ORIGIN .\n@ \(soa)", ". \(soa)", "www A 192.0.2.1", "", "@ SOA x",
        "; for 192.0.2.1\n@ \(soa)", "@ SOA ns1.a.test. h.a.test. 1 2 3 4 5\nns2 A 192.0.2.1",
        "@ SOA ns1.hoster.test. h.hoster.test. 1 2 3 4 5\n@ NS ns1.hoster.test.",
    ])
    func nothingIsGuessed(_ text: String) {
        #expect(ZoneTextSubject(of: Array(text.utf8)) == .unnamed(likely: nil))
    }

    @Test(arguments: [
        "$ORIGIN a.test\n@ \(soa)", "; Zone file for a.test\n@ \(soa)", "a.test \(soa)",
        ";; Domain:     a.test.\r\n@ \(soa)", "@ \(soa)\n; Zone name: a.test",
        ";  Database file a.test.dns for a.test zone.\n@ \(soa)",
        "$ORIGIN a.test.\nwww A 192.0.2.1", "; a.test [448369]\n@ \(soa)",
        "@ \(soa)\na.test. NS ns.b.test.\nx.a.test. MX 1 x\nns.b.test. A 192.0.2.1",
        "@ SOA ns1.a.test. h.a.test. 1 2 3 4 5\nns1 A 192.0.2.1",
    ])
    func aLikelyNameIsReportedAndNotAccepted(_ text: String) {
        #expect(ZoneTextSubject(of: Array(text.utf8)) == .unnamed(likely: name("a.test")))
    }
}
