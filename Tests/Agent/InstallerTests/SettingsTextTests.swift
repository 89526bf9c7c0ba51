import Control
import Testing

@testable import Installer

/// Values are changed, and everything else in a file stays as somebody wrote it.
@Suite struct SettingsTextTests {
    private static let written = """
        # Ours, do not touch.
        skip_cidrs = [
            "10.9.0.0/16", # the laboratory
        ]

        [Mapping."VM.example.com"] # the first
        trust = "all"
        networks = ["10.0.0.0/24", { cidr = "10.0.1.0/24" }]   # two of them

        # For the printer.
        [dns]
        contact = 'it"s'
        """

    private func text(_ written: String = written) throws -> SettingsText {
        try SettingsText(Array(written.utf8), path: "cluster.toml")
    }

    @Test(arguments: [written + "\n", "", "# Only this.\n", "[dns]\nzones = [\"a\"]\n\n"])
    func aTableThatIsAddedAndRemovedLeavesNoTrace(before: String) throws {
        var text = try text(before)
        try text.set("url", in: ["dns", "powerdns"], to: SettingsText.quoted("http://[::1]"))
        try text.set("zones", in: ["dns", "powerdns"], to: SettingsText.list(["a", "b"]))
        try text.remove(["dns", "powerdns"])
        #expect(String(decoding: text.octets, as: UTF8.self) == before)
    }

    @Test(arguments: [
        (
            "[DNS.PowerDNS]\r\n  url = 'a' # old\r\n# Ask Kim.\r\n[ipam]\r\n",
            "# Ask Kim.\r\n[ipam]\r\n"
        ),
        ("[dns]\npowerdns.url = 'a'\npowerdns_x = 1\n", "[dns]\npowerdns_x = 1\n"),
        ("[dns]\npowerdns = { url = 'a' }\nttl = 1", "[dns]\nttl = 1"),
        (
            "a = 1\n\n[dns.powerdns]\nzones = [\n 'a',\n]\n\n[dns.powerdns.ip_map]\nx = 1\n\n[b]\n",
            "a = 1\n\n[b]\n"
        ),
    ])
    func aTableIsRemovedInEveryFormAndCommentsStay(before: String, after: String) throws {
        var text = try text(before)
        try text.remove(["dns", "powerdns"])
        #expect(String(decoding: text.octets, as: UTF8.self) == after)
    }

    @Test func noSecretIsShown() throws {
        let text = try text(
            """
            proxmox.token_uuid = "hidden"
            dns.powerdns = { url = "a", api_key = "hidden" }
            [ipam.netbox]
            # token = "hidden"
            Token = 'hidden' # ours
            token_file = "/etc/shown"
            """)
        #expect(!text.withoutSecrets.contains("hidden"))
        #expect(text.withoutSecrets.hasSuffix("(secret) # ours\ntoken_file = \"/etc/shown\""))
    }

    @Test func valuesAreFoundWhereverTheyStand() throws {
        let text = try text()
        #expect(text.texts(["skip_cidrs"]) == ["10.9.0.0/16"])
        #expect(text.keys(below: ["mapping"]) == ["vm.example.com"])
        #expect(
            text.texts(["mapping", "vm.example.com", "networks"]) == ["10.0.0.0/24", "10.0.1.0/24"])
        #expect(text.texts(["dns", "contact"]) == ["it\"s"])
        #expect(text.texts(["dns", "zones"]) == nil && !text.has(["proxmox"]))
        #expect(try self.text("mapping.\"a.b\".networks = \"10.0.0.0/8\"").has(["mapping", "a.b"]))
        #expect(try self.text("# nothing\n\n").isSilent)
    }

    @Test func onlyTheValueChanges() throws {
        var text = try text()
        try text.set("networks", in: ["mapping", "vm.example.com"], to: "[\"10.0.0.0/8\"]")
        #expect(
            String(decoding: text.octets, as: UTF8.self)
                == Self.written.replacing(
                    "[\"10.0.0.0/24\", { cidr = \"10.0.1.0/24\" }]", with: "[\"10.0.0.0/8\"]"))
    }

    @Test func whatIsNewGoesIntoItsTable() throws {
        var text = try text()
        try text.set("public", in: ["mapping", "vm.example.com"], to: "true")
        try text.set("ttl_guest", in: ["dns"], to: "30")
        try text.set("listen", in: ["nameserver"], to: "[\"10.0.0.1:53\"]")
        let result = String(decoding: text.octets, as: UTF8.self)
        #expect(result.contains("# two of them\npublic = true\n\n# For the printer."))
        #expect(
            result.hasSuffix("it\"s'\nttl_guest = 30\n\n[nameserver]\nlisten = [\"10.0.0.1:53\"]\n")
        )
    }

    @Test func aTableGetsAnotherNameAndKeepsWhatIsInIt() throws {
        var text = try text()
        try text.rename(["mapping", "vm.example.com"], to: ["mapping", "lab.internal"])
        let result = String(decoding: text.octets, as: UTF8.self)
        #expect(result.contains("[mapping.\"lab.internal\"] # the first\ntrust = \"all\""))
    }

    @Test(arguments: ["nameserver.workers = 2", "nameserver = { workers = 2 }"])
    func whatCannotBeChangedIsLeftToAPerson(written: String) throws {
        var text = try text(written)
        #expect(throws: ControlError.self) {
            try text.set("listen", in: ["nameserver"], to: "[]")
        }
        #expect(text.octets == Array(written.utf8))
    }

    @Test(arguments: ["yes", "two words;", "[a.example, b.example]", "\u{201C}a\u{201D}"])
    func aValueWithoutQuotesIsReplaced(value: String) throws {
        var text = try text("[dns]\r\ncontact = \(value) # ours\r\n")
        try text.set("contact", in: ["dns"], to: "1")
        #expect(text.octets == Array("[dns]\r\ncontact = 1 # ours\r\n".utf8))
    }

    @Test func aMissingValueGoesBeforeTheComment() throws {
        var text = try text("ttl = # ours")
        try text.set("ttl", in: [], to: "1")
        #expect(text.octets == Array("ttl = 1# ours".utf8))
    }

    @Test func aTextThatIsCutOffIsReadOrRefused() {
        let octets = Array(Self.written.utf8)
        for count in octets.indices {
            // The text may be refused, but reading it must end, and within the text.
            _ = try? SettingsText(Array(octets[..<count]), path: "cut")
        }
    }

    @Test func changesAreShownWithWhatIsAroundThem() {
        let old = (1...9).map { "line \($0)\n" }.joined()
        let new = old.replacing("line 5", with: "line five")
        #expect(
            LineDifference.text(from: old, to: new) == """
                    line 3
                    line 4
                  - line 5
                  + line five
                    line 6
                    line 7

                """)
        #expect(LineDifference.text(from: "", to: "a\n") == "  + a\n")
    }
}
