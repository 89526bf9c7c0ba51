import Inventory
import Records
import Testing

/// Data of single records as zone files have them, read and written back.
@Suite struct RecordTextTests {
    private let origin = DomainName("example.com") ?? .root

    private func words(_ text: String) -> [RecordWord] {
        text.split(separator: " ").map { word in
            let isQuoted = word.hasPrefix("'")
            let text = isQuoted ? String(word.dropFirst().dropLast()) : String(word)
            return RecordWord(text.replacing("~", with: " "), isQuoted: isQuoted)
        }
    }

    private func read(_ type: String, _ text: String) throws -> [UInt8] {
        let type = try #require(RecordType(mnemonic: type))
        return try #require(try type.data(of: words(text), in: origin))
    }

    private func written(_ type: String, _ data: [UInt8]) throws -> String {
        let type = try #require(RecordType(mnemonic: type))
        return RecordSet(owner: origin, type: type, ttlSeconds: 1, data: [data]).presentations[0]
    }

    /// What stands between ' in the text stands between " in a file, with "~" for a space.
    static let samples: [(type: String, text: String, written: String?)] = [
        ("A", "192.0.2.1", nil), ("AAAA", "2001:db8::1", nil), ("NS", "ns1", "ns1.example.com."),
        ("SOA", "ns h 1 1h 15m 2w 300", "ns.example.com. h.example.com. 1 3600 900 1209600 300"),
        ("MX", "10 @", "10 example.com."), ("SRV", "0 5 5060 sip.example.net.", nil),
        ("TXT", "a 'b~c' d\\;e", "\"a\" \"b c\" \"d;e\""),
        ("HINFO", "'x86' 'Linux'", "\"x86\" \"Linux\""),
        ("CAA", "0 issue letsencrypt.org", "0 issue \"letsencrypt.org\""),
        ("NAPTR", "1 2 'S' 'SIP+D2U' '' _sip._udp.a.", "1 2 \"S\" \"SIP+D2U\" \"\" _sip._udp.a."),
        ("URI", "10 1 'https://a.test/'", "10 1 \"https://a.test/\""),
        ("SSHFP", "4 2 0A1B", "4 2 0a1b"), ("TLSA", "3 1 1 0a 1b", "3 1 1 0a1b"),
        (
            "DS", "1 ECDSAP256SHA256 1 \(String(repeating: "0f", count: 20))",
            "1 13 1 \(String(repeating: "0f", count: 20))"
        ),
        (
            "DS", "1 13 SHA-256 \(String(repeating: "0f", count: 32))",
            "1 13 2 \(String(repeating: "0f", count: 32))"
        ),
        ("CERT", "PKIX 1 RSASHA256 AQNR", "1 1 8 AQNR"), ("KEY", "256 3 8 AQN R", "256 3 8 AQNR"),
        ("OPENPGPKEY", "AQ==", nil), ("DHCID", "AAE=", nil), ("MINFO", "a. b.", nil),
        ("NID", "10 0014:4fff:ff20:ee64", nil),
        (
            "L64", "10 2001:db8:1140:1000",
            "10 2001:0db8:1140:1000"
        ),
        ("L32", "10 192.0.2.1", nil), ("LP", "10 l.test.", nil), ("RT", "2 relay.test.", nil),
        ("X25", "311061700956", "\"311061700956\""), ("MB", "m.test.", nil),
        ("ISDN", "150862028003217 004", "\"150862028003217\" \"004\""), ("ISDN", "1", "\"1\""),
        ("EUI48", "00-00-5e-00-53-2a", nil), ("EUI64", "00-00-5e-ef-10-00-00-2a", nil),
        ("NSAP", "0x47.0005.80", "0x47000580"), ("CSYNC", "66 3 A NS AAAA", nil),
        ("CSYNC", "66 3", nil), ("DSYNC", "cds notify 5359 a.test.", "CDS 1 5359 a.test."),
        ("APL", "1:192.0.2.0/24 !2:2001:db8::/32 1:0.0.0.0/0", nil), ("APL", "", "\\# 0"),
        (
            "LOC", "52 22 23 N 4 53 32.5 E -2m",
            "52 22 23.000 N 4 53 32.500 E -2.00m 1.00m 10000.00m 10.00m"
        ),
        ("LOC", "1 S 2 W 0m 0.05m", "1 0 0.000 S 2 0 0.000 W 0.00m 0.05m 10000.00m 10.00m"),
        ("IPSECKEY", "10 1 2 192.0.2.38 AQNR", nil), ("IPSECKEY", "10 0 2 . AQNR", nil),
        ("AMTRELAY", "10 1 3 relay.test.", nil), ("AMTRELAY", "10 0 0 .", nil),
        ("HTTPS", "0 pool.test.", nil), ("HTTPS", "1 .", nil),
        ("HTTPS", "1 . port=8443 alpn=h2,h3", "1 . alpn=h2,h3 port=8443"),
        (
            "SVCB", "1 a. key667=hello mandatory=port,alpn alpn=h2 port=53 ipv4hint=192.0.2.1",
            "1 a. mandatory=alpn,port alpn=h2 port=53 ipv4hint=192.0.2.1 key667=\"hello\""
        ),
        ("SVCB", "1 a. alpn=f\\\\\\\\oo\\\\,bar,h2", "1 a. alpn=\"f\\\\\\\\oo\\\\,bar,h2\""),
        ("TYPE65280", "\\# 3 01 02 03", "\\# 3 010203"), ("TYPE65280", "\\# 0", nil),
        ("A", "\\# 4 c0000201", "192.0.2.1"),
    ]

    @Test(arguments: samples.indices)
    func dataAreReadAndWrittenBack(_ index: Int) throws {
        let sample = Self.samples[index]
        let data = try read(sample.type, sample.text)
        #expect(try written(sample.type, data) == (sample.written ?? sample.text))
        for length in 0..<data.count {
            // A truncated record is written in the generic form (RFC 3597), which reads as the same
            // octets.
            let cut = Array(data[..<length])
            let shown = try written(sample.type, cut)
            if shown.hasPrefix("\\#") { #expect(try read(sample.type, shown) == cut, "\(shown)") }
        }
    }

    /// Data that were given in the generic form (RFC 3597), and that the reader of the type's own
    /// form would refuse or change: parameters of an alias, a reserved key, missing keys, a prefix
    /// of 33 bits, zeros at an end, a short digest, a missing key, a capital letter.
    @Test(arguments: [
        ("HTTPS", "00000000010003026832"), ("HTTPS", "000100ffff0000"),
        ("HTTPS", "000100000000020003"), ("SVCB", "00010000020000"), ("APL", "000121010a"),
        ("APL", "000108020a00"), ("DS", "00010d020a1b"), ("IPSECKEY", "0a0102c0000226"),
        ("CSYNC", "00000042000300024000"), ("SVCB", "0001014100"),
    ])
    func whatWouldNotBeReadBackIsWrittenInTheGenericForm(type: String, digits: String) throws {
        let text = "\\# \(digits.count / 2) \(digits)"
        #expect(try written(type, try read(type, text)) == text)
    }

    /// ldns accepts each of these numbers and changes it.
    @Test(arguments: [
        ("DS", "1 269 2 \(String(repeating: "0", count: 64))"), ("TLSA", "259 1 1 0a"),
        ("HTTPS", "1 . port=65979"), ("MX", "65546 a."), ("SRV", "0 0 65536 a."), ("MX", "+1 a."),
        ("CERT", "65537 1 8 AQNR"), ("KEY", "256 3 264 AQNR"), ("SSHFP", "260 1 0a"),
        ("IPSECKEY", "10 257 2 192.0.2.38 AQNR"), ("CAA", "256 issue a"),
        ("NAPTR", "65536 1 a b c ."),
        ("SOA", "a. b. 4294967296 1 1 1 1"), ("APL", "1:192.0.2.0/280"), ("LOC", "91 N 1 E 1m"),
        ("HTTPS", "65536 ."), ("AMTRELAY", "10 2 1 192.0.2.1"), ("NID", "65536 1:2:3:4"),
        ("TYPE65280", "\\# 65537 00"), ("A", "192.0.2.257"), ("L64", "1 1:2:3:12345"),
    ])
    func numbersThatDoNotFitAreRefused(type: String, text: String) {
        #expect(throws: ZoneTextError.self, "\(type) \(text)") { try read(type, text) }
    }

    /// RFC 9460 sections 2.2, 7.1.1 and 8.
    @Test(arguments: [
        "1 . alpn=h2 alpn=h3", "1 . mandatory=alpn", "1 . mandatory=alpn,alpn alpn=h2",
        "1 . mandatory=mandatory", "1 . no-default-alpn", "1 . no-default-alpn=x alpn=h2",
        "1 . alpn", "1 . alpn=", "1 . alpn=,h2", "1 . port", "1 . port=x",
        "1 . ipv4hint=2001:db8::1",
        "1 . ipv6hint=192.0.2.1", "1 . ech=!", "1 . key65535=a", "1 . key01=a", "1 . foo=bar",
        "1 . key1=abc", "0 . alpn=h2",
    ])
    func parametersThatDoNotFitTogetherAreRefused(_ text: String) {
        #expect(throws: ZoneTextError.self) { try read("HTTPS", text) }
    }

    @Test(arguments: [
        ("MX", "mail.example.com.", "10 mail.example.com."),
        ("MX", "10", "a domain name is missing"),
        ("A", "Parked", "IPv4"), ("TXT", "", "a text is missing"),
        ("A", "192.0.2.1 192.0.2.2", "unexpected"),
        ("CAA", "0 issue a b", "unexpected"), ("TLSA", "3 1 1 abc", "hexadecimal"),
        ("DS", "1 13 2 0a1b", "64 digits"), ("HINFO", String(repeating: "a", count: 256), "255"),
        ("TXT", "a\\300", "\\255"), ("TXT", "a\\30", "three digits"), ("DHCID", "A", "base64"),
        ("TYPE1", "\\# 4 c000", "\\# 2 0a1b"), ("NS", "a..b", "not a domain name"),
    ])
    func whatIsWrongIsReportedInWords(type: String, text: String, part: String) {
        do {
            _ = try read(type, text)
            Issue.record("\(type) \(text) was taken")
        } catch {
            #expect("\(error)".contains(part), "\(error)")
        }
    }

    @Test func aLongTextBecomesSeveralStrings() throws {
        let data = try read("TXT", String(repeating: "k", count: 600))
        #expect(data.count == 603 && data[0] == 255 && data[256] == 255 && data[512] == 90)
    }

    @Test func everyTypeIsKnownByItsNameAndNumber() {
        for number in UInt16.min...UInt16.max {
            let type = RecordType(rawValue: number)
            #expect(RecordType(mnemonic: type.description) == type)
            #expect(RecordType(mnemonic: "TYPE\(number)") == type)
        }
        #expect(RecordType(mnemonic: "TYPE+1") == nil && RecordType(mnemonic: "mx") == nil)
    }
}
