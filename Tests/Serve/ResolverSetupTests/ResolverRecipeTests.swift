import TerminalText
import Control
import Inventory
import Testing

@testable import ResolverSetup

/// What `pipamctl resolver` prints. Tests/Scenarios/dns/cluster_resolvers.py tries it with real
/// resolvers.
@Suite struct ResolverRecipeTests {
    private let zones = [
        ForwardedZone(name: "0.10.in-addr.arpa.", isReverse: true),
        ForwardedZone(name: "64/26.2.0.192.in-addr.arpa.", isReverse: true),
        ForwardedZone(name: "d.f.ip6.arpa.", isReverse: true),
        ForwardedZone(name: "lab.internal.", isReverse: false),
        ForwardedZone(name: "signed.example.", isReverse: false, isSecure: true),
    ]
    private let servers = [
        ForwardingServer(node: "pve1", endpoints: ["10.0.0.1:5300"], isAnswering: false),
        ForwardingServer(
            node: "pve2", endpoints: ["10.0.0.2:53", "[fd00::2]:53"], isAnswering: true),
    ]

    private func recipe(
        _ kind: ResolverKind, guestsOnly: [CIDR] = CIDR.allAddresses,
        adding more: [ForwardedZone] = []
    ) throws -> String {
        let answer = ForwardingAnswer(index: 1, zones: zones + more, servers: servers)
        return kind.recipe(try ForwardingPlan(answer, guestsOnly: guestsOnly))
    }

    private func settings(_ text: String) -> [Substring] {
        text.split(separator: "\n").filter { !$0.hasPrefix("#") && !$0.hasPrefix("//") }
    }

    /// The others only point to further recipes.
    private static let forwarders = ResolverKind.allCases.filter {
        ![.noResolver, .wireGuard].contains($0)
    }

    @Test(arguments: forwarders.filter { $0 != .piHole })
    func aTerminalGetsTheSameLinesLastAndCommentsThatFit(kind: ResolverKind) throws {
        let shown = try TableLayout.$current.withValue(TableLayout(width: 60, isTerminal: true)) {
            try recipe(kind)
        }
        let code = { (text: String) in settings(text).filter { !$0.contains(/^ +#/) } }
        #expect(code(shown) == code(try recipe(kind)))
        let sentences = shown.split(separator: "\n").filter { $0.contains(/^ *(#|\/\/) [^ ]/) }
        #expect(sentences.filter { $0.count > 60 } == [])
        let notes = try #require(shown.firstRange(of: "Print this again"))
        #expect(code(String(shown[..<notes.lowerBound])).allSatisfy { $0.hasSuffix("<<'END'") })
    }

    @Test(arguments: forwarders)
    func aRecipeWarnsFirstOfOtherPeoplesNames(kind: ResolverKind) throws {
        var answer = ForwardingAnswer(index: 1, zones: zones, servers: servers)
        answer.foreignNames = [
            .init(
                provider: "powerdns", zone: "lab.internal.", count: 4,
                examples: ["mail.lab.internal."]),
            .init(provider: "rfc2136", zone: "0.10.in-addr.arpa.", count: nil),
        ]
        let text = kind.recipe(try ForwardingPlan(answer, guestsOnly: []))
        let warning = try #require(text.firstRange(of: "mail.lab.internal"))
        #expect(!text[..<warning.lowerBound].contains("10.0.0.2"))
        #expect(settings(text) == settings(try recipe(kind, guestsOnly: [])))
        // The reverse zone is not forwarded, so nothing in it is lost.
        #expect(!text.contains("rfc2136"))
        let all = kind.recipe(try ForwardingPlan(answer, guestsOnly: CIDR.allAddresses))
        #expect(all.contains("rfc2136"))
    }

    @Test(arguments: ResolverKind.allCases, [4, nil] as [Int?])
    func onlyARecipeThatIsKnownToHideNamesNeedsTheFlag(kind: ResolverKind, count: Int?) throws {
        var answer = ForwardingAnswer(index: 1, zones: zones, servers: servers)
        answer.foreignNames = [.init(provider: "powerdns", zone: "lab.internal.", count: count)]
        let objection = kind.objection(to: try ForwardingPlan(answer, guestsOnly: []))
        let command = "pipamctl resolver \(kind.rawValue) --hide-provider-names"
        #expect(
            objection.map { "\($0)".hasSuffix(command) }
                == (count != nil && Self.forwarders.contains(kind) ? true : nil))
    }

    @Test(arguments: ResolverKind.allCases)
    func aRecipeBeginsWithWhatToPasteAndTellsOfShortNames(kind: ResolverKind) throws {
        let text = try recipe(kind, guestsOnly: [])
        let first = try #require(settings(text).first)
        #expect(text.split(separator: "\n").prefix(7).contains(first))
        #expect(text.contains("Short names"))
    }

    @Test(arguments: ResolverKind.allCases)
    func aRecipeSetsNoSearchListAndCanBeTakenOut(kind: ResolverKind) throws {
        let text = try recipe(kind)
        #expect(text.contains("To take it out"))
        #expect(!settings(text).contains { $0.contains(/(?i)search|Domains=[^~]|^DNS =.*,/) })
        #expect(text.contains(/PRESENT-DOMAIN[", ]+lab\.internal/) == (kind != .noResolver))
    }

    @Test(arguments: [
        (ResolverKind.dnsmasq, "all-servers"), (.dnsmasq, "no-negcache"), (.piHole, "all-servers"),
        (.piHole, "no-negcache"), (.openWrt, "allservers"), (.openWrt, "nonegcache"),
        (.unbound, "infra-keep-probing"), (.opnSense, "infra-keep-probing"),
        (.pfSense, "infra-keep-probing"),
    ])
    func aLineThatReachesFurtherHasItsNote(kind: ResolverKind, option: String) throws {
        var zone = ForwardedZone(name: "out.example.", isReverse: false)
        zone.hasOutsideAlias = true
        let text = try recipe(kind, adding: [zone])
        #expect(settings(text).contains { $0.contains(option) })
        let note = try #require(
            text.split(separator: "\n\n").first { $0.hasPrefix("# \(option) ") })
        #expect(note.replacing("\n# ", with: " ").contains("Without that line"))
    }

    @Test func unboundsWarningTellsTheWildcardsApart() throws {
        let text = try recipe(.unbound)
        #expect(text.contains("such as *.internal, keeps working"))
        #expect(text.contains("wildcard *.lab.internal, that stops working"))
    }

    @Test func mikroTikLeavesASecondClustersEntries() throws {
        let removals = settings(try recipe(.mikroTik, guestsOnly: [])).filter {
            $0.contains("static remove")
        }
        #expect(
            removals.contains(#"/ip dns static remove [find comment=pipam name="lab.internal"]"#))
        #expect(removals.allSatisfy { $0.contains(/lab.internal|signed.example/) })
    }

    @Test(arguments: [ResolverKind.mikroTik, .noResolver, .tailscale, .uniFi, .windows])
    func whatNeedsPort53SaysSoIfThatIsMissing(kind: ResolverKind) throws {
        let answer = ForwardingAnswer(index: 1, zones: zones, servers: [servers[0]])
        #expect(kind.recipe(try ForwardingPlan(answer, guestsOnly: [])).contains("port 53 only"))
        #expect(!(try recipe(kind)).contains("port 53 only"))
    }

    @Test(arguments: forwarders)
    func phonesKeepTheirReverseNamesByDefault(kind: ResolverKind) throws {
        let text = try recipe(kind, guestsOnly: [])
        #expect(!settings(text).contains { $0.contains(".arpa") })
        #expect(text.contains("usually the router") && text.contains("--guests-only NETWORK"))
    }

    @Test(
        arguments: [
            ([10, 0, 0, 0], 8, ["0.10.in-addr.arpa"]), ([10, 0, 5, 0], 24, []),
            ([192, 0, 2, 64], 26, ["64/26.2.0.192.in-addr.arpa"]), ([192, 0, 2, 0], 26, []),
            ([0xFC] + Array(repeating: 0, count: 15), 7, ["d.f.ip6.arpa"]),
        ] as [([UInt8], Int, [String])])
    func aReverseZoneHasToLieInANetworkOfGuests(octets: [UInt8], length: Int, wanted: [String])
        throws
    {
        let address = try #require(IPAddress(octets: octets))
        let network = try #require(CIDR(address, prefixLength: length))
        let plan = try ForwardingPlan(
            .init(index: 1, zones: zones, servers: servers), guestsOnly: [network])
        #expect(plan.zones.filter(\.isReverse).map(\.name) == wanted)
    }

    @Test func piHoleIsToldToForwardItsOwnDomains() throws {
        #expect(!(try recipe(.piHole)).contains("revServers"))
        let text = try recipe(
            .piHole, adding: [ForwardedZone(name: "home.arpa.", isReverse: false)])
        #expect(text.contains(#"'["true,10.0.0.2/32,10.0.0.2#53,home.arpa"]'"#))
    }

    @Test(arguments: forwarders)
    func everyRecipeNamesZonesAndAgents(kind: ResolverKind) throws {
        let text = try recipe(kind)
        for word in ["lab.internal", "signed.example", "0.10.in-addr.arpa", "10.0.0.2", "fd00::2"] {
            #expect(text.contains(word), "\(word)")
        }
        #expect(text.contains("pve1 did not answer"))
        // These forward to port 53 only, or to one port.
        #expect(
            text.contains("5300") == ![.macOS, .mikroTik, .tailscale, .uniFi, .windows].contains(
                kind))
        #expect(text.hasSuffix("\n") && !text.hasSuffix("\n\n"))
    }

    /// A zone with a DS record at its parent is validated.
    @Test func onlyWhatCannotBeValidatedIsExempt() throws {
        let unbound = try recipe(.unbound)
        #expect(unbound.contains("domain-insecure: \"lab.internal\""))
        #expect(!unbound.contains("domain-insecure: \"signed.example\""))
        #expect(unbound.contains("private-domain: \"signed.example\""))
        #expect(!(try recipe(.powerDNS)).contains("name: 'signed.example'\n      reason"))
    }

    /// Unbound needs one keyword for a zone that it has built in, and another for a zone below one.
    @Test func builtInZonesAreOpened() throws {
        let unbound = try recipe(.unbound)
        #expect(unbound.contains("local-zone: \"0.10.in-addr.arpa\" transparent\n"))
        #expect(unbound.contains("local-zone: \"d.f.ip6.arpa\" nodefault\n"))
        #expect(unbound.contains("local-zone: \"lab.internal\" transparent\n"))
        // BIND would ask the internet for all other addresses of a zone around ours.
        let bind = try recipe(.bind, adding: [.init(name: "172.in-addr.arpa.", isReverse: true)])
        #expect(!bind.contains("disable-empty-zone \"10.in-addr.arpa\";"))
        #expect(bind.contains("disable-empty-zone \"16.172.in-addr.arpa\";"))
        #expect(BuiltInZones.below("172.in-addr.arpa").count == 16)
    }

    /// Servers that answer now come first.
    @Test func endpointsAreWrittenAsEachResolverWantsThem() throws {
        let forms: [(ResolverKind, String)] = [
            (.unbound, "stub-addr: fd00::2@53"), (.dnsmasq, "server=/lab.internal/fd00::2#53\n"),
            (.bind, "forwarders { 10.0.0.2 port 53; fd00::2 port 53; 10.0.0.1 port 5300; };"),
            (.powerDNS, "forwarders: ['10.0.0.2:53', '[fd00::2]:53', '10.0.0.1:5300']"),
            (.adGuardHome, "[/lab.internal/]10.0.0.2:53 [fd00::2]:53 10.0.0.1:5300\n"),
            (.systemdResolved, "DNS=10.0.0.2:53 [fd00::2]:53 10.0.0.1:5300\n"),
        ]
        for (kind, line) in forms { #expect(try recipe(kind).contains(line), "\(kind)") }
    }

    /// In the files of these resolvers a slash ends the name.
    @Test func namesThatAResolverCannotWriteAreLeftOut() throws {
        for kind in [ResolverKind.dnsmasq, .openWrt, .piHole, .adGuardHome] {
            let lines = try recipe(kind).split(separator: "\n").filter { !$0.hasPrefix("#") }
            #expect(!lines.contains { $0.contains("64/26") })
        }
    }

    /// Names are pasted into files that root's programs read.
    @Test func namesWithOtherCharactersAreLeftOut() throws {
        let odd = ForwardedZone(name: #"x"; }.example."#, isReverse: false)
        for kind in ResolverKind.allCases {
            let lines = try recipe(kind, adding: [odd]).split(separator: "\n")
            let mark = kind == .bind ? "//" : "#"
            #expect(lines.filter { $0.contains(#"x";"#) }.allSatisfy { $0.hasPrefix(mark) })
        }
    }

    @Test func withoutZonesOrAgentsThereIsNoRecipe() {
        #expect(throws: ControlError.self) {
            try ForwardingPlan(.init(index: 1, zones: [], servers: servers), guestsOnly: [])
        }
        #expect(throws: ControlError.self) {
            try ForwardingPlan(.init(index: 1, zones: zones, servers: []), guestsOnly: [])
        }
    }

    @Test func endpointsAreRead() {
        for (text, wanted) in [
            ("10.0.0.1", "10.0.0.1:53"), ("10.0.0.1:5300", "10.0.0.1:5300"),
            ("fd00::1", "[fd00::1]:53"), ("[fd00::1]:5300", "[fd00::1]:5300"),
            ("[fd00::1]", "[fd00::1]:53"),
        ] { #expect(NameServerEndpoint(text)?.description == wanted) }
        for text in [
            "", "pve1", "10.0.0.1:", "10.0.0.1:0", "10.0.0.1:65536", "[fd00::1", "[pve1]", "10.0.0",
        ] {
            #expect(NameServerEndpoint(text) == nil, "\(text)")
        }
    }
}
