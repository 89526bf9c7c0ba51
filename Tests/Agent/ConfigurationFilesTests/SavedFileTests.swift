import ConfigurationFiles
import Documents
import GuardedFiles
import Inventory
import NetBox
import PowerDNS
import TSIG
import Testing

@testable import AgentTestSupport

/// Configurations and secrets as people's editors and other programs save them.
@Suite struct SavedFileTests {
    private static let texts: [(DocumentFormat, String)] = [
        (.toml, "# größe\nskip_cidrs = [\"10.0.0.0/8\"]\n\n[log]\nlevel = \"debug\"\n"),
        (.yaml, "# größe\nskip_cidrs:\n  - 10.0.0.0/8\n\nlog:\n  level: debug\n"),
        (.json, "{\n\"skip_cidrs\": [\n\"10.0.0.0/8\"],\n\n\"log\": {\n\"level\": \"debug\"}}\n"),
    ]

    private static func utf16(_ text: String, isLittleEndian: Bool) -> [UInt8] {
        text.utf16.flatMap { unit in
            let octets = [UInt8(truncatingIfNeeded: unit), UInt8(unit >> 8)]
            return isLittleEndian ? octets : octets.reversed()
        }
    }

    @Test(arguments: texts) func anEditorsWayToSaveChangesNothing(
        format: DocumentFormat, text: String
    ) throws {
        let expected = try format.read(Array(text.utf8))
        let windows = text.replacing("\n", with: "\r\n")
        let saved: [String: [UInt8]] = [
            "a byte order mark": [0xEF, 0xBB, 0xBF] + text.utf8,
            "PowerShell's UTF-16": Self.utf16("\u{FEFF}" + windows, isLittleEndian: true),
            "UTF-16 the other way round": Self.utf16("\u{FEFF}" + text, isLittleEndian: false),
            "the line ends of Windows": Array(windows.utf8),
            "those of old Macs": Array(text.replacing("\n", with: "\r").utf8),
            "no end of the last line": Array(text.utf8.dropLast()),
        ]
        for (how, octets) in saved {
            #expect(try format.read(TextFile.utf8(octets)) == expected, "\(how)")
        }
    }

    @Test(arguments: texts) func whatIsNotGuessedIsRefusedWithItsLine(
        format: DocumentFormat, text: String
    ) {
        let saved: [(octets: [UInt8], line: Int, cause: String)] = [
            (Self.utf16(text, isLittleEndian: true), 1, "UTF-16"),
            (Self.utf16(text, isLittleEndian: false), 1, "UTF-16"),
            (Self.utf16("\u{FEFF}" + text, isLittleEndian: true).dropLast(), 1, "UTF-16"),
            ("\n# B".utf8 + [0xFC] + "ro\n\(text)".utf8, 2, "not UTF-8"),
            (Array("\n```\(format)\n\(text)```\n".utf8), 2, "Markdown fence"),
            (Array("\(text)```\n".utf8), text.count { $0 == "\n" } + 1, "Markdown fence"),
        ]
        for (octets, line, cause) in saved {
            let error = #expect(throws: DocumentError.self) {
                try format.read(TextFile.utf8(octets))
            }
            #expect(error?.line == line && error?.reason.contains(cause) == true, "\(cause)")
        }
    }

    @Test func aFileThatIsCutIsDecodedOrStaysAsItIs() {
        let text = "\u{FEFF}Łódź Сервер 5 € \u{1F5A8}"
        let files = [
            Array(text.utf8), Self.utf16(text, isLittleEndian: true),
            Self.utf16(text, isLittleEndian: false), [0, 0, 0, 0xFE, 0xFF],
        ]
        for file in files {
            for cut in (0...file.count).map({ Array(file.prefix($0)) }) {
                let read = TextFile.utf8(cut)
                #expect(read == cut || text.utf8.dropFirst(3).starts(with: read))
            }
        }
    }

    @Test func aConfigurationInUTF16IsLoaded() throws {
        let lab = try EnrolmentLab()
        let text = "\u{FEFF}[network.a]\nprefix = \"10.0.5.0/24\"\ndescription = \"Łódź, 5 €\"\n"
        let own = "\u{FEFF}cluster.settings_file = \"\(lab.path)/shared.toml\"\n"
        for (name, text) in [("config.toml", own), ("shared.toml", text)] {
            try lab.write("", to: name)
            try TemporaryFile.write(
                Self.utf16(text, isLittleEndian: true), to: "\(lab.path)/\(name)")
        }
        let loaded = try ConfigurationFile.load(path: "\(lab.path)/config.toml", environment: [:])
        #expect(SavedSettings(loaded).text.contains("Łódź, 5 €"))
    }

    @Test func commentsInJSONAreRead() throws {
        let text = "// for pipam\n# größe\n{\n  // why\n  \"url\": \"http://a.test\"\n}\n"
        let node = try DocumentFormat.json.read(Array(text.utf8))
        #expect(node["url"]?.text == "http://a.test" && node["url"]?.line == 5)
    }

    @Test func aTabInYAMLIsNamed() {
        let error = #expect(throws: DocumentError.self) {
            try DocumentFormat.yaml.read(Array("log:\n\tlevel: debug\n".utf8))
        }
        #expect(error?.line == 2 && error?.reason.contains("tab") == true)
    }

    @Test func whatWasCopiedFromAPageIsRead() throws {
        let node = try DocumentFormat.toml.read(Array("\nlog.level\u{A0}= \"debug\"\n".utf8))
        #expect(node["log"]?["level"]?.text == "debug" && node["log"]?.line == 2)
        #expect(throws: DocumentError.self) {
            try DocumentFormat.toml.read(Array("a = 1\n```\n".utf8))
        }
    }

    // MARK: Values

    private let sample = ConfigurationSample()
    private static let described =
        "network.a.prefix = \"10.0.5.0/24\"\nnetwork.a.description = \"Rack #2 \u{201C}a\u{201D}\""

    /// A key as BIND's configuration has it, without quotes.
    private static func key(_ digits: String) -> String {
        "key a { secret \(String(repeating: digits, count: 8)); };"
    }

    private static let fingerprint = String(repeating: "AB:", count: 31) + "AB"

    @Test(arguments: [
        ("collect_interval = \"60\"", "collect_interval = 60"),
        ("nameserver.cookies = \"no\"", "nameserver.cookies = false"),
        ("dns.rfc2317 = \"Yes\"", "dns.rfc2317 = true"),
        ("log.level = \" debug \"", "log.level = \"debug\""),
        (
            "skip_cidrs = \"10.1.0.0/16, 10.2.0.0/16\"",
            "skip_cidrs = [\"10.1.0.0/16\", \"10.2.0.0/16\"]"
        ),
        ("collect_interval = \"1m30s\"", "collect_interval = 90"),
        ("collect_interval = \"60s\"", "collect_interval = 60"),
        ("collect_interval = \"1 min 30 sec\"", "collect_interval = 90"),
        ("skip_tags = \"template;no-dns\"", "skip_tags = [\"template\", \"no-dns\"]"),
        ("skip_tags = [\"template no-dns\"]", "skip_tags = [\"template\", \"no-dns\"]"),
        ("skip_pools = \"infra lab/\"", "skip_pools = [\"infra\", \"lab\"]"),
        ("only_pools = \"/pool/infra/web\"", "only_pools = [\"infra/web\"]"),
        (
            "mapping.\"example.com\".trusted_tags = \"a;b\"",
            "mapping.\"example.com\".trusted_tags = [\"a\", \"b\"]"
        ),
        (
            "mapping.\"example.com\".trusted_pools = \"a b\"",
            "mapping.\"example.com\".trusted_pools = [\"a\", \"b\"]"
        ),
        ("skip_cidrs = \"10.1.0.0/255.255.0.0\"", "skip_cidrs = [\"10.1.0.0/16\"]"),
        (
            "ip_map = { \"10.0.0.0/255.255.255.0\" = \"192.0.2.0/24\" }",
            "ip_map = { \"10.0.0.0/24\" = \"192.0.2.0/24\" }"
        ),
        (
            "proxmox.fingerprint = \"sha256 Fingerprint=\(fingerprint)\"",
            "proxmox.fingerprint = \"\(fingerprint)\""
        ),
        ("cluster.heartbeat_interval = \"250ms\"", "cluster.heartbeat_interval = 250"),
        (
            "stopped = keep\t# why\n\(described)",
            described
        ),
        (
            "nameserver.keys.a.secret = \"/* \(key("AAAA")) */ \(key("BBBB"))\"",
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        (
            "nameserver.keys.a.secret = \"# see zones/*\\n\(key("BBBB")) /* new */\"",
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        (
            "nameserver.keys.a.secret = \"options { }; # see /* x\\n\(key("BBBB")) /* new */\"",
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        (
            "nameserver.keys.a.secret = \"/* \(key("AAAA"))\\n# old */\\n\(key("BBBB"))\"",
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        (
            "nameserver.keys.a.secret = \"options { }; // \(key("AAAA"))\\n\(key("BBBB"))\"",
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        (
            #"nameserver.keys.a.secret = "include \"/*.conf\"; \#(key("BBBB")) /* new */""#,
            "nameserver.keys.a.secret = \"\(key("BBBB"))\""
        ),
        ("nameserver.cookies = No", "nameserver.cookies = false"),
        ("nameserver.cookies = False;", "nameserver.cookies = false"),
        ("log.level = \u{201C}debug\u{201D}", "log.level = \"debug\""),
        (
            "skip_cidrs = [10.1.0.0/16, \"10.2.0.0/16\"]",
            "skip_cidrs = [\"10.1.0.0/16\", \"10.2.0.0/16\"]"
        ),
        (
            "mapping.\"a.b\".networks = [\"11.0.0.0/255.0.0.0\"]",
            "mapping.\"a.b\".networks = [\"11.0.0.0/8\"]"
        ),
        (
            "mapping.\"büro.b\".networks = \"11.0.0.0/8\"",
            "mapping.\"xn--bro-hoa.b\".networks = \"11.0.0.0/8\""
        ),
        (
            "mapping.\"a.b\".networks = \"11.0.0.0/8\"",
            "mapping.\"a.b\".networks = [\"11.0.0.0/8\"]"
        ),
    ]) func aValueThatCanMeanOneThingOnlyIsAccepted(written: String, meant: String) throws {
        #expect(try sample.load(written).configuration == sample.load(meant).configuration)
    }

    @Test(arguments: [
        (
            "network.a = { prefix = \"10.0.5.0/24\", reserved = [\"10.0.5.7/24\"] }",
            "write 10.0.5.7"
        ),
        (
            "nameserver.keys.a.secret = \"a. IN KEY 512 3 157 q0/kTz+1mWvXbn4PLe8yRg==\"",
            "algorithm"
        ),
    ])
    func whatIsReadOtherwiseThanMeantIsReported(line: String, words: String) throws {
        #expect(try sample.load(line).warnings.contains { $0.message.contains(words) })
    }

    @Test func aPasswordMayHaveSpacesAndAnyLetters() throws {
        let text = """
            [ipam.phpipam]
            url = "https://ipam.example.com"
            app = "pipam"
            user = "pipam"
            password = "zwei Wörter"
            """
        #expect(try sample.load(text).configuration.phpIPAM != nil)
    }

    /// An empty list of wanted tags publishes all guests, so an empty text must not become one.
    @Test(arguments: ["skip_tags = [\"no-*\"]", "skip_pools = [\"infra/*\"]", "only_tags = [\"\"]"])
    func aTagOrPoolThatCannotBeIsReported(line: String) throws {
        let loaded = try sample.load(line)
        #expect(loaded.warnings.map(\.key) == [line.split(separator: " ").first.map(String.init)])
        #expect(!loaded.configuration.guestFilter.isEmpty)
    }

    @Test func aValueInAnOldEncodingIsRefused() {
        let letter: [UInt8] = [0xFC]
        #expect(throws: DocumentError.self) {
            try DocumentFormat.toml.read(Array("a = \"".utf8) + letter + Array("\"\n".utf8))
        }
    }

    // MARK: Secrets

    private static let uuid = "12345678-1234-1234-1234-123456789abc"

    /// The settings for Proxmox with a token file of this content.
    private func token(_ text: [UInt8], id: String?) throws -> Configuration.Proxmox {
        let lab = try EnrolmentLab()
        try lab.write("", to: "token")
        try TemporaryFile.write(text, to: "\(lab.path)/token")
        let line = id.map { "proxmox.token_id = \"\($0)\"\n" } ?? ""
        try lab.write(
            "proxmox.url = \"https://pve1:8006\"\nproxmox.token_uuid_file = \"token\"\n\(line)",
            to: "config.toml")
        return try ConfigurationFile.load(path: "\(lab.path)/config.toml", environment: [:])
            .configuration.proxmox
    }

    @Test(arguments: [
        "\(uuid)\n", "\(uuid)\r\n\r\n", "\u{FEFF}\(uuid)", "\"\(uuid)\"\n", " \(uuid) \n\n",
        "pipam@pve!agent=\(uuid)\n", "PVEAPIToken=pipam@pve!agent=\(uuid)",
        "Authorization: PVEAPIToken=pipam@pve!agent=\(uuid)", "# for pipam\n\(uuid)\n",
        "Token ID: pipam@pve!agent\r\nSecret: \(uuid)\r\n", "\u{201C}\(uuid)\u{201D}",
        "export PM_API_TOKEN_ID='pipam@pve!agent'\nexport PM_API_TOKEN_SECRET='\(uuid)'\n",
        "PROXMOX_VE_API_TOKEN=\"pipam@pve!agent=\(uuid)\" # Terraform\n",
        "{\"full-tokenid\":\"pipam@pve!agent\",\"info\":{\"privsep\":\"1\"},\"value\":\"\(uuid)\"}",
        """
        ┌──────────────┬──────────────────────────────────────┐
        │ key          │ value                                │
        ╞══════════════╪══════════════════════════════════════╡
        │ full-tokenid │ pipam@pve!agent                      │
        │ value        │ \(uuid) │
        └──────────────┴──────────────────────────────────────┘
        """,
    ]) func aTokenIsFoundInWhatProxmoxShows(text: String) throws {
        let proxmox = try token(Array(text.utf8), id: "pipam@pve!agent")
        #expect(proxmox.tokenSecret?.exposed == Self.uuid)
        let wide = try token(
            Self.utf16("\u{FEFF}\(text)", isLittleEndian: true), id: "pipam@pve!agent")
        #expect(wide.tokenSecret?.exposed == Self.uuid)
    }

    @Test func aTokenInUTF16WithoutAMarkIsRefused() {
        let error = #expect(throws: ConfigurationError.self) {
            try token(Self.utf16(Self.uuid, isLittleEndian: true), id: "pipam@pve!agent")
        }
        #expect(error?.description.contains("token, line 1: the file contains a NUL") == true)
    }

    @Test func aTokensNameBesideItsSecretIsEnough() throws {
        let text = Array("pipam@pve!agent=\(Self.uuid)".utf8)
        #expect(try token(text, id: nil).tokenID == "pipam@pve!agent")
        #expect(throws: ConfigurationError.self) { try token(text, id: "other@pve!agent") }
        // Secrets of other servers need not be UUIDs.
        let short = try token(Array("pipam@pve!agent=a=b".utf8), id: nil)
        #expect(short.tokenSecret?.exposed == "a=b")
    }

    private static let key = "c2VjcmV0IHNlY3JldCBzZWNyZXQgc2VjcmV0IQ=="

    @Test(arguments: [
        "\(key)\n", "\"\(key)\"",
        "key \"xfr.example\" {\n\talgorithm hmac-sha512;\n\tsecret \"\(key)\";\n};\n",
        "key \"other\" { algorithm hmac-sha256; secret \"AAAA\"; };\n"
            + "key xfr.example. { algorithm hmac-sha512; secret \"\(key)\"; };",
        "# hmac-sha512:xfr.example:\(key)\nkey:\n  - id: xfr.example\n    algorithm: hmac-sha512\n"
            + "    secret: \(key)\n",
        "hmac-sha512:xfr.example:\(key)", "\(key);", "\(key.dropLast(2))",
        "key:\n    name: \"xfr.example\"\n    algorithm: hmac-sha512\n    secret: \"\(key)\"\n",
        "xfr.example. hmac-sha512. \(key)\n",
        "Create new TSIG key xfr.example hmac-sha512 \(key)\n",
        "Private-key-format: v1.3\nAlgorithm: 163 (HMAC_SHA256)\nKey: \(key)\nBits: AAA=\n",
        "xfr.example. IN KEY 512 3 163 \(key)\n", "key hmac-sha512:xfr.example \(key)\n",
        "dns_rfc2136_server = 192.0.2.1\ndns_rfc2136_name = xfr.example.\n"
            + "dns_rfc2136_secret = \(key)\ndns_rfc2136_algorithm = HMAC-SHA512\n",
        "{\"algorithm\":\"hmac-sha512\",\"id\":\"xfr.example.\",\"key\":\"\(key)\","
            + "\"name\":\"xfr.example\",\"type\":\"TSIGKey\"}",
    ]) func aKeyIsFoundInWhatItsMakersPrint(text: String) throws {
        let environment = ["PIPAM_TSIG_XFR_EXAMPLE": text]
        let loaded = try sample.load("[nameserver.keys.\"xfr.example\"]", environment: environment)
        let found = try #require(loaded.configuration.nameserver.transfer.keys.first)
        #expect(found.secret.exposed == Self.key)
        #expect(found.algorithm == (text.lowercased().contains("hmac-") ? .sha512 : .sha256))
    }

    @Test(arguments: [
        ("key \"other\" { algorithm hmac-sha256; secret \"\(key)\"; };", "", "another name"),
        ("key \"xfr\" { algorithm hmac-md5; secret \"\(key)\"; };", "", "does not support"),
        (
            "key \"xfr\" { algorithm hmac-sha256; secret \"\(key)\"; };",
            "algorithm = \"hmac-sha512\"", "remove this line"
        ),
    ]) func aKeyThatTheOtherServerWouldRefuseIsReported(
        text: String, line: String, message: String
    ) {
        let error = #expect(throws: ConfigurationError.self) {
            try sample.load(
                "[nameserver.keys.xfr]\n\(line)", environment: ["PIPAM_TSIG_XFR": text])
        }
        let found = error?.description ?? ""
        #expect(found.contains(message) && !found.contains(Self.key), "\(found)")
    }

    @Test(arguments: ["changeme", "Token changeme", "Authorization: Bearer changeme"])
    func aTokenOfNetBoxMayHaveItsHeaderWithIt(text: String) throws {
        let loaded = try sample.load(
            "ipam.netbox.url = \"https://netbox.example.com\"",
            environment: ["PIPAM_NETBOX_TOKEN": text])
        #expect(loaded.configuration.netBox?.token.exposed == "changeme")
    }

    @Test func aKeyOfPowerDNSMayHaveItsNameWithIt() throws {
        for text in ["changeme", "api-key=changeme\n", "X-API-Key: changeme", "'changeme'"] {
            let loaded = try sample.load(
                "dns.powerdns.url = \"http://127.0.0.1:8081\"",
                environment: ["PIPAM_POWERDNS_API_KEY": text])
            #expect(loaded.configuration.powerDNS?.apiKey.exposed == "changeme", "\(text)")
        }
    }
}
