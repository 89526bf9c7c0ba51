import Inventory
import TestSupport
import Testing

@testable import GuestObservation

/// The block in a guest's notes.
@Suite struct GuestNotesTests {
    private func block(_ content: String) -> GuestNotes.ParseResult {
        GuestNotes.read("# web1\n\n```pipam\n\(content)\n```\n")
    }

    @Test func everyKeyIsRead() throws {
        let reading = block(
            """
            ignore = true
            name = "WEB1"
            aliases = ["www.example.com", "mail", "mail"]
            service = "api"
            primary_mac = "BC-24-11-AA-BB-01"
            tags = ["Prod", "blue"]
            [mapping]
            "192.168.0.0/16" = "lab.example.com."
            "10.0.0.7/8" = "example.com"
            """)
        var expected = GuestSettings()
        expected.isIgnored = true
        expected.name = "web1"
        expected.aliases = ["mail", "www.example.com"]
        expected.service = "api"
        expected.primaryMAC = MACAddress("bc:24:11:aa:bb:01")
        expected.tags = ["blue", "prod"]
        let domain = try #require(DomainName("example.com"))
        let lab = try #require(DomainName("lab.example.com"))
        expected.mapping = [
            .init(network: try #require(CIDR("10.0.0.0/8")), domain: domain),
            .init(network: try #require(CIDR("192.168.0.0/16")), domain: lab),
        ]
        #expect(reading == GuestNotes.ParseResult(settings: expected))
    }

    @Test func spacesOfAWebPageAreSpaces() {
        let reading = block("\u{A0} name\u{A0}=\u{A0}\"web2\"\n[mapping]\n\u{A0}\n")
        #expect(reading.settings.name == "web2" && reading.problem == nil)
    }

    @Test(arguments: [
        "```pipam\nignore = true\n```", "~~~pipam\nignore = true\n~~~",
        "```` pipam \nignore = true\n````", "   ```pipam\n   ignore = true\n  ```  ",
        "text\r\n```pipam\r\nignore = true\r\n```\r\nmore", "```pipam\rignore = true\r```",
        "```pipam\nignore = true",
        "````pipam\nignore = true\n```\n````".replacing("```\n", with: "#\n"),
        "~~~ PIPAM\nignore = true\n~~~~~\n", "```text\nx\n```\n```pipam\nignore = true\n```",
        "~~~text\n```\n~~~\n```pipam\nignore = true\n```", "``\n```pipam\nignore = true",
        "```a`b\n```pipam\nignore = true", "```pipam title=x\nignore = true\n```",
        "~~~ Pipam\t`x` y\nignore = true\n~~~", "\u{FEFF}```pipam\nignore = true\n```",
    ])
    func theBlockIsFound(notes: String) {
        #expect(GuestNotes.read(notes).settings.isIgnored, "\(GuestNotes.read(notes))")
    }

    @Test(arguments: [
        "", "ignore = true", "pipam ignores this guest", "pipam: ignore = no", "pipam",
        "```pipam2\nignore = true\n```", "pipam: do not ignore", "pipam\n\nignore = true",
        "```pipam `x`\nignore = true\n```", "````text\n```pipam\nignore = true\n```\n````",
        "~~~text\n```pipam\nignore = true\n```\n~~~",
        "```pipam\n```\nignore = true", "```text\n```pipam\nignore = true\n",
        "```text\n[pipam]\nignore = true\n```", "web server (pipam: ignore = no)",
        "checked with pipam: no problems", "pipam: not hidden", "pipam: do not change DNS",
    ])
    func noBlockIsFound(notes: String) {
        #expect(GuestNotes.read(notes) == GuestNotes.ParseResult())
    }

    /// To their author these notes look right, and the guest must not be published because of them.
    @Test(arguments: [
        "    ```pipam\n    ignore = true\n    ```", "\t```pipam\n\tignore = true\n",
        "1. Setup\n    ```pipam\n    ignore = true\n    ```", "- ```pipam\n  ignore: yes\n  ```",
        "> ```pipam\n> ignore = true\n> ```", "Web\\n```pipam\\nignore = true\\n```",
        "Web server ```pipam\nignore = true\n```",
    ])
    func aBlockInAnotherPlaceIsReportedAndMayAskToBeLeftOut(notes: String) {
        let reading = GuestNotes.read(notes)
        #expect(reading.settings.isIgnored && reading.problem != nil, "\(reading)")
        let other = GuestNotes.read(notes.replacing("ignore", with: "name"))
        #expect(other.settings == GuestSettings() && other.problem != nil, "\(other)")
    }

    @Test(arguments: [
        "pipam: ignore", "A server\n\n**pipam ignore**", "<!-- pipam: ignore -->",
        "<p>pipam ignore</p>", "`pipam ignore = true`", "```pipam ignore\n```",
        "```{.pipam}\nignore = true\n```", "``pipam\nignore = true\n``",
        "```toml pipam\nignore = true\n```", "```\npipam\nignore = true\n```",
        "\u{2018}\u{2018}\u{2018}pipam\r\nignore = true\r\n\u{2019}\u{2019}\u{2019}",
        "[pipam]\nignore = true", "pipam:\n  ignore: yes", "<pre>pipam\nignore = true</pre>",
        "pipam: no", "pipam: off", "pipam: disabled", "pipam: ignore this guest",
        "Web server (pipam: ignore)", "owner: bob; Pipam: Ignore", "1. pipam: ignore",
        "- [x] pipam: ignore", "Web server<br/>pipam: ignore<br />", "pipam:&nbsp;ignore",
        "pipam: do not publish", "pipam: don't publish", "pipam: not in DNS", "pipam: 0",
        "pipam: please ignore", "```toml\n[pipam]\nignore = true\n```",
        "```yaml\npipam:\n  ignore: true\n```",
    ])
    func aGuestIsLeftOutThatSaysSoInAWord(notes: String) {
        let reading = GuestNotes.read(notes)
        #expect(reading.settings.isIgnored && reading.problem == nil, "\(reading)")
    }

    @Test func theLineCountsBesideABlock() {
        let block = "```pipam\nname = \"web1\"\n```"
        for notes in ["pipam: ignore\n\n\(block)", "\(block)\r\n<!-- pipam: ignore -->"] {
            let reading = GuestNotes.read(notes)
            #expect(reading.settings.isIgnored && reading.problem == nil, "\(notes)")
        }
        for notes in [
            "For pipam:\n\(block)", block.replacing("name", with: "# pipam: ignore\nname"),
        ] {
            #expect(!GuestNotes.read(notes).settings.isIgnored, "\(notes)")
        }
    }

    /// An unknown key disables the block, but not a line that can only mean `ignore`.
    @Test(arguments: [
        "enabled = false", "publish = no", "hidden = true", "- ignore: true", "skip",
        "pipam: ignore", "pipam.ignore = true", "pipam: no", "dns = false",
    ])
    func whatCanOnlyMeanIgnoreIsAccepted(content: String) {
        let reading = block(content)
        #expect(reading.settings.isIgnored && reading.problem != nil, "\(reading)")
        #expect(!block("enabled = true").settings.isIgnored)
    }

    @Test(arguments: [
        ("nmae = \"x\"", "line 4: unknown key nmae; did you mean name?"),
        ("colour = 1", "line 4: unknown key colour; known are ignore, name, mapping, aliases"),
        ("name = \"a\"\nNAME = \"b\"", "line 5: name: given twice; remove one"),
        ("name = \"a b\"", "line 4: name: found the text \"a b\", wanted a name such as web1"),
        ("name = \"\"", "line 4: name: found the text \"\", wanted a name"),
        ("name = \".\"", "line 4: name: found the text \".\", wanted a name"),
        ("aliases = 7", "line 4: aliases: found the number 7, wanted a list of strings"),
        ("aliases = [\n\"a\",\n1]", "line 6: aliases: found the number 1, wanted a name"),
        ("service = [\"a\", \"b\"]", "line 4: service: found a list, wanted a name"),
        ("primary_mac = \"x\"", "line 4: primary_mac: found the text \"x\", wanted a MAC"),
        ("tags = [\"a b\"]", "line 4: tags: found the text \"a b\", wanted a tag without spaces"),
        ("mapping = []", "line 4: mapping: found a list, wanted a table"),
        (
            "[mapping]\n\"10.0.0.1\" = \"a\"",
            "line 5: mapping: found \"10.0.0.1\", wanted a network"
        ),
        (
            "[mapping]\n\"10.0.0.0/8\" = \"a_b\"",
            "line 5: 10.0.0.0/8: found the text \"a_b\", wanted"
        ),
        (
            "[mapping]\n\"10.0.0.0/8\" = \"a\"\n\"10.1.0.0/8\" = \"b\"",
            "line 6: mapping: 10.0.0.0/8 is listed twice"
        ),
        ("name = ", "line 4: a value is missing"),
        ("name = \"a\"\nname = \"a\"", "line 5: name: given twice; remove one"),
        ("```\n~~~pipam two", "line 5: a second pipam block; merge the two"),
        ("```\n~~~pipam", "line 5: a second pipam block; merge the two"),
    ])
    func aMistakeDisablesTheBlock(content: String, start: String) {
        let reading = block(content)
        #expect(reading.settings == GuestSettings())
        #expect(reading.problem?.hasPrefix(start) == true, "\(reading.problem ?? "")")
    }

    @Test(arguments: [
        ("aliases = \"files\"", "aliases = [\"files\"]"),
        ("aliases = files, media", "aliases = [\"files\", \"media\"]"),
        ("alias = \"files\"", "aliases = [\"files\"]"), ("name = web1 # new", "name = \"web1\""),
        ("aliases = files media", "aliases = [\"files\", \"media\"]"),
        ("tags = \"a; b\"", "tags = [\"a\", \"b\"]"),
        (
            "[mapping]\n10.0.0.0/8 = example.com",
            "[mapping]\n\"10.0.0.0/8\" = \"example.com\""
        ),
        ("name = \u{201C}web1\u{201D}", "name = \"web1\""), ("Name = \"web1\"", "name = \"web1\""),
        ("service = [\"web\"]", "service = \"web\""), ("tag = \"a,b\"", "tags = [\"a\", \"b\"]"),
        ("primary-mac = bc:24:11:aa:bb:01", "primary_mac = \"bc:24:11:aa:bb:01\""),
        ("name: web1\naliases:\n  - www", "name = \"web1\"\naliases = [\"www\"]"),
        ("ignore = yes", "ignore = true"), ("ignore: true", "ignore = true"),
        ("ignore = \"on\"", "ignore = true"), ("ignore = 1", "ignore = true"),
        ("ignore = no", "ignore = false"), ("ignore = 0", ""),
    ])
    func whatIsMeantIsDone(written: String, meant: String) {
        #expect(block(meant).problem == nil)
        #expect(block(written) == block(meant), "\(block(written))")
    }

    /// A missing name is noticed, but a name that was published by mistake cannot be taken back.
    @Test(arguments: [
        "ignore = true\ncolour = 1", "nmae = \"x\"\n  \"ignore\" = true", "ignore = ",
        "ignore = true\nname = \"a b\"", "ignore = ja", "ignore", "name = \"x\nignore = yes",
        "ignroe = true", "IGNORE: yes\n\tname: x", "{ignore = true", "ignore = true\n```\n~~~pipam",
        "name = \"x\"\n```\n~~~pipam\nignore = true",
        "ignore = true\n#\(String(repeating: "x", count: GuestNotes.maximumOctets))",
    ])
    func aGuestThatAsksToBeLeftOutIsWhateverElseIsWrong(content: String) {
        let reading = block(content)
        #expect(reading.settings.isIgnored && reading.problem != nil, "\(reading)")
        var settings = reading.settings
        settings.isIgnored = false
        #expect(settings == GuestSettings())
    }

    @Test(arguments: [
        "ignore = false\ncolour = 1", "# ignore = true\ncolour = 1", "ignore: no\n\tx",
        "tags = [\"ignore\"\n", "colour = \"ignore\"",
    ])
    func aGuestThatDoesNotAskIsNotLeftOut(content: String) {
        let reading = block(content)
        #expect(!reading.settings.isIgnored && reading.problem != nil, "\(reading)")
    }

    @Test func amountsAreBounded() {
        func list(_ count: Int) -> String {
            "[" + (0..<count).map { "\"n\($0)\"" }.joined(separator: ", ") + "]"
        }
        #expect(block("aliases = \(list(32))").problem == nil)
        #expect(
            block("aliases = \(list(33))").problem
                == "line 4: aliases: 33 entries; at most 32 are allowed")
        #expect(block("tags = \(list(64))").problem == nil)
        #expect(
            block("tags = \(list(65))").problem
                == "line 4: tags: 65 entries; at most 64 are allowed")
        let networks = (0..<33).map { "\"10.\($0).0.0/16\" = \"example.com\"" }
        #expect(
            block("[mapping]\n" + networks.joined(separator: "\n")).problem
                == "line 4: mapping: 33 entries; at most 32 are allowed")
        let long = String(repeating: "x", count: GuestNotes.maximumOctets + 1)
        #expect(GuestNotes.read(long).problem == "the notes are longer than 65536 bytes")
    }

    @Test func whateverStandsInTheNotesIsSurvived() {
        let depth = 20_000
        let hostile = [
            "a" + String(repeating: ".a", count: depth) + " = 1",
            "a = " + String(repeating: "[", count: depth),
            "a = " + String(repeating: "{a=", count: depth),
            "a = 1" + String(repeating: "0", count: depth),
            "a = 0x" + String(repeating: "f", count: depth),
            "a = 1e" + String(repeating: "9", count: depth), "a = \u{0}", "a = \"\\u0000\"",
            "a = \"\\UFFFFFFFF\"", "a = nan", "a = -inf", "a = 9999-99-99", "a = 24:61:61",
            String(repeating: "[[a]]\n", count: 9_000), "\u{FEFF}a = 1", "a = '\u{202E}'",
            String(repeating: "[a.b.c.d.e.f]\n", count: 2), "[]", "[[]]", "[a]]", "= = =",
        ]
        for content in hostile {
            #expect(block(content).problem != nil, "\(content.prefix(40))")
        }
    }

    @Test func randomNotesAreSurvived() {
        var random = SeededRandom(seed: 2_026)
        let words = [
            "```pipam\n", "```", "~~~", "\n", "\r", "ignore", "name", " = ", "true", "\"", "'", "[",
            "]", "{", "}", "mapping", ".", "10.0.0.0/8", "\\u", "0000", "#", ",", "\u{e4}", "\u{0}",
            "-", "_", "1", "e9", "aliases", "\"\"\"", "'''", "1979-05-27", "inf",
        ]
        for _ in 0..<5_000 {
            let count = Int.random(in: 0..<40, using: &random)
            let notes =
                "```pipam\n"
                + (0..<count).map { _ in
                    words[Int.random(in: 0..<words.count, using: &random)]
                }.joined()
            let reading = GuestNotes.read(notes)
            var nothing = GuestSettings()
            nothing.isIgnored = reading.settings.isIgnored
            #expect(reading.problem == nil || reading.settings == nothing)
        }
    }

    @Test func theReaderRemembersWithinItsBound() {
        let reader = GuestNotesReader()
        let padding = String(repeating: "x", count: 60_000)
        // More notes than are remembered, and then the first ones again, which were forgotten.
        for number in Array(0..<150) + [0, 149] {
            let notes = "```pipam\nname = \"n\(number)\"\n```\n\(padding)"
            #expect(reader.read(notes).settings.name == "n\(number)")
        }
        #expect(reader.read("no block") == GuestNotes.ParseResult())
    }
}
