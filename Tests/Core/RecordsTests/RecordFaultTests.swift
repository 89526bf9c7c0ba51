import Records
import Testing

/// Data that a secondary with BIND refuses, and odd data that it takes.
@Suite struct RecordFaultTests {
    private func fault(_ type: String, _ data: [UInt8]) throws -> String? {
        try #require(RecordType(mnemonic: type)).fault(in: data)?.reason
    }

    private func octets(_ digits: String) throws -> [UInt8] {
        try #require(DigitText.octets(hexadecimal: digits.filter { $0 != " " }))
    }

    private func naptr(_ expression: String) -> [UInt8] {
        [0, 1, 0, 1, 0, 0, UInt8(expression.utf8.count)] + Array(expression.utf8) + [0]
    }

    private func svcb(path: String) -> [UInt8] {
        [0, 1, 0, 0, 7, 0, UInt8(path.utf8.count)] + Array(path.utf8)
    }

    private static let faulty: [(String, String, String)] = [
        ("SSHFP", "0402 0a1b", "a fingerprint of type 2 must have 64 digits, not 4"),
        ("SSHFP", "0401 0a", "a fingerprint of type 1 must have 40 digits, not 2"),
        ("DS", "0001 0d 04 0a", "a digest of type 4 must have 96 digits, not 2"),
        ("X25", "03 313233", "the address must be four or more digits"),
        ("X25", "04 31323361", "the address must be four or more digits"),
        ("CAA", "00 01 2d 78", "the tag is not a word of letters and digits"),
        ("KEY", "c000 03 08 0a", "the flags 49152 say that there is no key, but there is one"),
        ("KEY", "0100 03 fd 0a", "data of algorithm 253 must begin with a name"),
        ("KEY", "0100 03 fe 01 0a", "data of algorithm 254 must begin with an object identifier"),
        ("RKEY", "0100 03 08 0a", "the flags must be 0"),
        ("IPSECKEY", "0a 00 00", "the key is missing, which BIND needs"),
        ("APL", "0001 18 03 0a0000", "a network ends in zeros, which must be left out"),
        ("APL", "0001 21 01 0a", "a network is longer than its addresses"),
        ("CSYNC", "00000001 0000 00 02 4000", "the bitmap of types is malformed"),
        ("LOC", "00 a0 16 13", "a size or an angle is missing or out of range"),
        ("HTTPS", "0001 00 0003 0001 01", "port has no valid value"),
        ("HTTPS", "0001 00 0002 0000", "no-default-alpn needs alpn"),
        ("HTTPS", "0001 00 0009 0000 0008 0000", "the parameters are not in ascending order"),
        ("AMTRELAY", "0a 01 0a000001 00", "bytes are left over after the data"),
        ("DSYNC", "003b 01 0035 c00c", "the data end too early"),
        ("WKS", "0a000001 06 4000", "the bitmap of ports is malformed"),
        ("SIG", "0000 08", "a signature in a zone must cover a type other than 0"),
    ]

    @Test(arguments: faulty) func aFaultIsNamed(type: String, data: String, reason: String) throws {
        #expect(try fault(type, try octets(data)) == reason)
    }

    private static let odd: [(String, String)] = [
        ("SSHFP", "0403 0a"), ("DS", "0001 0d 03 0a"), ("TLSA", "030101 0a"), ("LOC", "01"),
        ("APL", "0003 ff 01 0a"), ("AMTRELAY", "0a 04 0a"), ("KEY", "c000 03 08"),
        ("KEY", "0100 03 fe 04 06022a03 0a"), ("HTTPS", "0000 00 0003 0002 01bb"),
        ("HTTPS", "0001 00 0005 0000"), ("URI", "0001 0001"), ("CAA", "00 01 61"), ("NULL", ""),
        ("TYPE65280", "c00c"), ("HIP", "01 02 0001 0a 0b 016100"),
    ]

    @Test(arguments: odd) func oddDataPass(type: String, data: String) throws {
        #expect(try fault(type, try octets(data)) == nil)
    }

    @Test(arguments: [
        "", "!^.*$!sip:info@example.com!", #"!^\+49(.*)$!sip:\1@example.com!i"#, #"/a\/b//"#,
        "![]a-z[:digit:]_-]{2,255}!x!", "!(a|b)()!x!", "!a{,!x!",
    ])
    func anExpressionPasses(_ expression: String) throws {
        #expect(try fault("NAPTR", naptr(expression)) == nil)
    }

    @Test(arguments: [
        "^.*$", "!a!b", "!a!b!c!", "!a!b!g", "1a1b1", "!!b!", "!^+49!b!", "!(a!b!", "!a|!b!",
        "!a**!b!", "![z-a]!b!", "![a!b!", "![[:number:]]!b!", "!a{2,1}!b!", "!a{256}!b!",
        #"!a!\1!"#, #"!(a)!\0!"#, #"!\1(a)!b!"#, #"!a!b\!"#,
    ])
    func anExpressionIsRefused(_ expression: String) throws {
        #expect(try fault("NAPTR", naptr(expression))?.hasPrefix("the regular expression") == true)
    }

    @Test(
        arguments: [
            ("/dns-query{?dns}", nil), ("/%41{x}{?a,dns*}", nil), ("/{dns:9999}", nil),
            ("/dns-query", "dohpath lacks the variable dns"),
            ("https://a.test/{?dns}", "dohpath must begin with /"),
            ("/q{?dns", "dohpath has a malformed expression in braces"),
            ("/q{dns:0}", "dohpath has a malformed expression in braces"),
            ("/{?dns}%4", "dohpath has a % without two hexadecimal digits"),
        ] as [(String, String?)])
    func aPathIsATemplate(path: String, reason: String?) throws {
        #expect(try fault("SVCB", svcb(path: path)) == reason)
    }

    @Test func dataCutAtEveryLengthGetAVerdict() throws {
        let pattern = #"!^([[.a.]-z[=b=][:digit:]]{1,2})\1$!\1!i"#
        var samples = try (Self.odd.map(\.1) + Self.faulty.map(\.1)).map(octets)
        samples += (0...pattern.count).map { naptr(pattern.prefix($0) + "!x!") }
        samples += (0...16).map { svcb(path: String("/%41{?a:12,b,dns}".prefix($0))) }
        for type in (Self.faulty.map(\.0) + ["NAPTR", "HIP", "A6", "NXT"]).compactMap(
            RecordType.init(mnemonic:))
        {
            for data in samples {
                for length in 0...data.count {
                    #expect(type.fault(in: Array(data.prefix(length)))?.remedy != "")
                }
            }
        }
    }
}
