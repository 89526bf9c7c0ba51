/// How the data of a record type are written in zone files and sent in messages, part by part.
struct RecordForm: Sendable {
    let type: RecordType
    /// The type's name in the IANA registry.
    let mnemonic: String
    /// The parts in their order; `nil` for types that only have the generic form of RFC 3597 here.
    let parts: [Part]?
    /// Data as in a zone file, to be shown with an error.
    let example: String

    private init(_ number: UInt16, _ mnemonic: String, _ parts: [Part]?, _ example: String = "") {
        type = RecordType(rawValue: number)
        self.mnemonic = mnemonic
        self.parts = parts
        self.example = example
    }

    /// A part of record data.
    enum Part: Hashable, Sendable {
        /// A number of 8, 16 or 32 bits.
        case octet, short, long
        /// Seconds in 32 bits, in files also as "1h30m".
        case period
        /// A domain name, never compressed.
        case name
        /// A character string: a count, and at most 255 octets.
        case string, optionalString
        /// One or more strings, to the end.
        case strings
        /// A count, and as many letters and digits.
        case tag
        /// Text to the end, without a count.
        case text
        case ipv4, ipv6
        /// 64 bits as four groups of hexadecimal digits.
        case groups
        /// Octets between hyphens.
        case hyphenated(octets: Int)
        /// Octets to the end, as hexadecimal digits. `dottedDigits` begin with "0x" and may have
        /// dots between them; the length of a `digest` follows from its type.
        case digits, dottedDigits, digest
        /// Octets to the end in base64.
        case base64
        /// The algorithm of a key, the type of its digest, the type of a certificate.
        case algorithm, digestType, certificate
        /// A bitmap of record types (RFC 4034 section 4.1.2), and a single one.
        case types, type
        /// The scheme of a notification (RFC 9859 section 2).
        case scheme
        /// A place on the earth (RFC 1876).
        case location
        /// Networks (RFC 3123).
        case prefixes
        /// A gateway with its key (RFC 4025 section 2), a relay (RFC 8777 section 4).
        case gateway, relay
        /// Parameters of a service (RFC 9460 section 2).
        case parameters
    }
}

extension RecordForm {
    /// The format of each record type, except meta types and those that no server knows any more.
    static let byType = Dictionary(uniqueKeysWithValues: all.map { ($0.type, $0) })

    private static let all = hosts + texts + keys + others

    /// Addresses, and types that point to names and addresses.
    private static let hosts = [
        RecordForm(1, "A", [.ipv4], "192.0.2.1"),
        RecordForm(28, "AAAA", [.ipv6], "2001:db8::1"),
        RecordForm(2, "NS", [.name], "ns1.example.com."),
        RecordForm(5, "CNAME", [.name], "www.example.com."),
        RecordForm(12, "PTR", [.name], "www.example.com."),
        RecordForm(39, "DNAME", [.name], "example.net."),
        RecordForm(
            6, "SOA", [.name, .name, .long, .period, .period, .period, .period],
            "ns1.example.com. hostmaster.example.com. 1 3600 900 1209600 300"),
        RecordForm(15, "MX", [.short, .name], "10 mail.example.com."),
        RecordForm(33, "SRV", [.short, .short, .short, .name], "0 5 5060 sip.example.com."),
        RecordForm(
            35, "NAPTR", [.short, .short, .string, .string, .string, .name],
            "100 10 \"S\" \"SIP+D2U\" \"\" _sip._udp.example.com."),
        RecordForm(64, "SVCB", [.short, .name, .parameters], "1 www.example.com. alpn=h2"),
        RecordForm(65, "HTTPS", [.short, .name, .parameters], "1 . alpn=h2"),
        RecordForm(36, "KX", [.short, .name], "10 kx.example.com."),
        RecordForm(18, "AFSDB", [.short, .name], "1 afs.example.com."),
        RecordForm(21, "RT", [.short, .name], "10 relay.example.com."),
        RecordForm(107, "LP", [.short, .name], "10 l64.example.com."),
        RecordForm(26, "PX", [.short, .name, .name], "10 a.example.com. b.example.com."),
        RecordForm(104, "NID", [.short, .groups], "10 0014:4fff:ff20:ee64"),
        RecordForm(105, "L32", [.short, .ipv4], "10 192.0.2.1"),
        RecordForm(106, "L64", [.short, .groups], "10 2001:0db8:1140:1000"),
        RecordForm(42, "APL", [.prefixes], "1:192.0.2.0/24 !2:2001:db8::/32"),
        RecordForm(260, "AMTRELAY", [.octet, .relay], "10 0 1 192.0.2.1"),
        RecordForm(108, "EUI48", [.hyphenated(octets: 6)], "00-00-5e-00-53-2a"),
        RecordForm(109, "EUI64", [.hyphenated(octets: 8)], "00-00-5e-ef-10-00-00-2a"),
        RecordForm(22, "NSAP", [.dottedDigits], "0x47.0005.80.005a00"),
        RecordForm(23, "NSAP-PTR", [.name], "host.example.com."),
    ]

    /// Texts, mailboxes and places.
    private static let texts = [
        RecordForm(16, "TXT", [.strings], "\"v=spf1 -all\""),
        RecordForm(99, "SPF", [.strings], "\"v=spf1 -all\""),
        RecordForm(258, "AVC", [.strings], "\"app-name:x\""),
        RecordForm(261, "RESINFO", [.strings], "qnamemin"),
        RecordForm(56, "NINFO", [.strings], "\"text\""),
        RecordForm(13, "HINFO", [.string, .string], "\"x86_64\" \"Linux\""),
        RecordForm(257, "CAA", [.octet, .tag, .text], "0 issue \"letsencrypt.org\""),
        RecordForm(256, "URI", [.short, .short, .text], "10 1 \"https://www.example.com/\""),
        RecordForm(17, "RP", [.name, .name], "admin.example.com. admin-text.example.com."),
        RecordForm(14, "MINFO", [.name, .name], "owner.example.com. errors.example.com."),
        RecordForm(3, "MD", [.name], "mail.example.com."),
        RecordForm(4, "MF", [.name], "mail.example.com."),
        RecordForm(7, "MB", [.name], "mail.example.com."),
        RecordForm(8, "MG", [.name], "box.example.com."),
        RecordForm(9, "MR", [.name], "box.example.com."),
        RecordForm(19, "X25", [.string], "311061700956"),
        RecordForm(20, "ISDN", [.string, .optionalString], "150862028003217"),
        RecordForm(27, "GPOS", [.string, .string, .string], "-32.6882 116.8652 10.0"),
        RecordForm(29, "LOC", [.location], "52 22 23.000 N 4 53 32.000 E -2.00m"),
        RecordForm(58, "TALINK", [.name, .name], "a.example.com. b.example.com."),
    ]

    /// Keys and certificates, their digests, and what a zone tells its parent.
    private static let keys = [
        RecordForm(43, "DS", [.short, .algorithm, .digestType, .digest], "60485 13 2 D4B7..."),
        RecordForm(
            32_769, "DLV", [.short, .algorithm, .digestType, .digest], "60485 13 2 D4B7..."),
        RecordForm(32_768, "TA", [.short, .algorithm, .digestType, .digest], "60485 13 2 D4B7..."),
        RecordForm(44, "SSHFP", [.octet, .octet, .digits], "4 2 123456789abcdef6..."),
        RecordForm(52, "TLSA", [.octet, .octet, .octet, .digits], "3 1 1 d2abde240d7c..."),
        RecordForm(53, "SMIMEA", [.octet, .octet, .octet, .digits], "3 0 1 d2abde240d7c..."),
        RecordForm(37, "CERT", [.certificate, .short, .algorithm, .base64], "PKIX 1 8 AQNR..."),
        RecordForm(25, "KEY", [.short, .octet, .algorithm, .base64], "256 3 8 AQNR..."),
        RecordForm(57, "RKEY", [.short, .octet, .algorithm, .base64], "0 1 8 AQNR..."),
        RecordForm(45, "IPSECKEY", [.octet, .gateway], "10 1 2 192.0.2.38 AQNR..."),
        RecordForm(49, "DHCID", [.base64], "AAIBY2/AuCccgoJbsaxc..."),
        RecordForm(61, "OPENPGPKEY", [.base64], "mQENBFVHm5sBCADK..."),
        RecordForm(67, "HHIT", [.base64], "gwppM2ZmOTAw..."),
        RecordForm(68, "BRID", [.base64], "gwppM2ZmOTAw..."),
        RecordForm(62, "CSYNC", [.long, .short, .types], "66 3 A NS AAAA"),
        RecordForm(66, "DSYNC", [.type, .scheme, .short, .name], "CDS NOTIFY 53 a.example.com."),
    ]

    /// Types that signing makes, and rare ones: only their generic form is known here.
    private static let others = [
        RecordForm(46, "RRSIG", nil), RecordForm(47, "NSEC", nil), RecordForm(48, "DNSKEY", nil),
        RecordForm(50, "NSEC3", nil), RecordForm(51, "NSEC3PARAM", nil), RecordForm(59, "CDS", nil),
        RecordForm(60, "CDNSKEY", nil), RecordForm(63, "ZONEMD", nil), RecordForm(10, "NULL", nil),
        RecordForm(11, "WKS", nil), RecordForm(24, "SIG", nil), RecordForm(30, "NXT", nil),
        RecordForm(31, "EID", nil), RecordForm(32, "NIMLOC", nil), RecordForm(34, "ATMA", nil),
        RecordForm(38, "A6", nil), RecordForm(40, "SINK", nil), RecordForm(55, "HIP", nil),
        RecordForm(259, "DOA", nil),
    ]
}

extension RecordType {
    /// Whether the data are those of a CAA record with a tag and an empty value.
    package func isEmptyCAA(_ data: [UInt8]) -> Bool {
        self == .caa && data.count > 2 && data.count == 2 + Int(data[1])
    }
}
