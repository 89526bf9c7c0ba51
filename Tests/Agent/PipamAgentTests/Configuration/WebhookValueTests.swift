import ClusterMembership
import ClusterState
import Inventory
import ProviderDescriptors
import Testing
import Webhook

@testable import AgentTestSupport
@testable import ConfigurationFiles

/// Which values the keys of external-dns providers accept.
@Suite struct WebhookValueTests {
    private let sample = ConfigurationSample()

    @Test func everyKeyArrives() throws {
        let text = """
            [dns.webhook.Outside]
            url = "http://127.0.0.1:8899/"
            zones = ["example.com", "113.0.203.in-addr.arpa"]
            mappings = ["example.com"]
            only_tags = ["public"]
            ip_map = { "10.0.0.0/24" = "203.0.113.0/24" }
            private_addresses = true
            auto_approve = true
            timeout = 20
            delay = 0
            """
        let loaded = try sample.load(text)
        var view = ZoneSelection(
            zones: [
                try #require(DomainName("113.0.203.in-addr.arpa")),
                try #require(DomainName("example.com")),
            ].sorted(), hasPrivateAddresses: true)
        view.mappings = [try #require(DomainName("example.com"))]
        view.guestFilter = GuestFilter(onlyTags: ["public"])
        view.addressTranslations = [
            SelectionRules.Translation(
                seen: try #require(CIDR("10.0.0.0/24")),
                published: try #require(CIDR("203.0.113.0/24")))
        ].compactMap(\.self)
        var expected = WebhookSettings(
            name: "webhook.outside", baseURL: "http://127.0.0.1:8899", zones: view.zones)
        expected.selection = view
        expected.listsZones = true
        expected.isAutomaticallyApproved = true
        expected.timeout = .seconds(20)
        expected.delay = .zero
        #expect(loaded.configuration.webhooks == [expected])
        #expect(loaded.warnings.isEmpty)
        let provider = ClusterSettings(loaded.configuration).providers["webhook.outside"]
        #expect(provider?.address == "http://127.0.0.1:8899")
        #expect(provider?.view?.hasPrivateAddresses == true)
    }

    @Test func aNameAloneIsEnough() throws {
        let loaded = try sample.load("[dns.webhook.cloudflare]")
        #expect(loaded.configuration.webhooks.map(\.name) == ["webhook.cloudflare"])
        #expect(loaded.configuration.webhooks[0].zones == loaded.configuration.zones.apexes)
        #expect(loaded.warnings.map(\.key) == ["dns.webhook.cloudflare.private_addresses"])
    }

    private static let mistakes: [(line: String, problem: String)] = [
        ("[dns.webhook.\"a b\"]", "wanted a name of letters"),
        ("[dns.webhook.a]\nurl = \"127.0.0.1:8888\"", "wanted a base URL"),
        ("[dns.webhook.a]\nzones = [\"a..b\"]", "wanted a domain name"),
        ("[dns.webhook.a]\nzones = []", "empty list; list a zone"),
        ("[dns.webhook.a]\nmappings = [\"example.org\"]", "not the domain of a mapping"),
        ("[dns.webhook.a]\nip_map = { \"10.0.0.1\" = \"x\" }", "wanted two addresses or networks"),
        ("[dns.webhook.a]\ntimeout = 0", "wanted a whole number of seconds"),
        ("[dns.webhook.a]\ntoken = \"x\"", "unknown key"),
    ]

    @Test(arguments: mistakes) func mistakesAreReported(line: String, problem: String) {
        let problems = sample.problems(line)
        #expect(problems.count == 1 && problems[0].contains(problem), "\(problems)")
    }

    @Test func anotherHostIsWarnedOf() throws {
        let loaded = try sample.load(
            "[dns.webhook.a]\nprivate_addresses = true\nurl = \"http://192.0.2.1:8888\"")
        #expect(loaded.warnings.count == 1)
    }

    /// PowerDNS and RFC 2136 servers have no view, and so get all records, until a key defines one.
    @Test(arguments: [
        "[dns.powerdns]\nurl = \"http://127.0.0.1:8081\"\napi_key = \"key\"\n",
        "[dns.rfc2136]\nserver = \"127.0.0.1\"\n",
    ])
    func otherServersHaveViewsToo(section: String) throws {
        let name = section.contains("powerdns") ? "powerdns" : "rfc2136"
        let plain = ClusterSettings(try sample.load(section).configuration)
        #expect(plain.providers[name]?.view == nil)
        #expect(plain.providers[name] != nil)
        let loaded = try sample.load(section + "skip_tags = [\"inside\"]")
        let view = try #require(ClusterSettings(loaded.configuration).providers[name]?.view)
        #expect(view.zones.isEmpty && view.hasPrivateAddresses && view.hasNameServers)
        #expect(view.filter == GuestFilter(skippedTags: ["inside"]))
        let outside = try sample.load(
            section + """
                zones = ["example.com", "113.0.203.in-addr.arpa"]
                ip_map = { "10.0.0.1" = "203.0.113.1" }
                private_addresses = false
                """)
        let narrow = try #require(ClusterSettings(outside.configuration).providers[name]?.view)
        #expect(narrow.zones.count == 2 && !narrow.hasPrivateAddresses)
        #expect(narrow.selection.translations.count == 1)
        #expect(sample.problems(section + "zones = []").count == 1)
    }
}
