import Control
import Testing

@testable import ResolverSetup

/// How the answers of a resolver are judged. Tests/Scenarios/dns/cluster_resolvers.py asks real
/// resolvers.
@Suite struct ResolverCheckTests {
    private typealias Record = (owner: String, type: DNSQuestion.RecordType, data: [UInt8])

    private static let address: Record = ("web1.example.com", .a, [10, 0, 0, 1])
    private static let wanted = WantedRecord(
        name: "web1.example.com", type: .a, data: ["10.0.0.1"], zone: "example.com")

    /// An answer as it goes over the network, with a time to live of 7 seconds.
    private static func message(
        code: UInt8 = 0, _ answers: [Record] = [], authorities: [Record] = [],
        explained: UInt8? = nil
    ) throws -> [UInt8] {
        let query = try #require(DNSQuestion(name: "web1.example.com", type: .a).message(id: 7))
        var octets = Array(query.dropLast(11))
        octets.replaceSubrange(2..<4, with: [0x81, 0x80 | code])
        octets[7] = UInt8(answers.count)
        octets[9] = UInt8(authorities.count)
        octets[11] = explained == nil ? 0 : 1
        for record in answers + authorities {
            octets += name(record.owner) + [0, UInt8(record.type.rawValue), 0, 1, 0, 0, 0, 7]
            octets += [0, UInt8(record.data.count)] + record.data
        }
        if let explained {
            octets += [0, 0, 41, 4, 208, 0, 0, 0, 0, 0, 6, 0, 15, 0, 2, 0, explained]
        }
        return octets
    }

    private static func name(_ text: String) -> [UInt8] {
        text.split(separator: ".").flatMap { [UInt8($0.utf8.count)] + $0.utf8 } + [0]
    }

    private static func reply(
        code: UInt8 = 0, _ answers: [Record] = [], authorities: [Record] = [],
        explained: UInt8? = nil
    ) throws -> DNSExchange.Outcome {
        let octets = try message(
            code: code, answers, authorities: authorities, explained: explained)
        return .reply(try #require(DNSReply(octets, id: 7)))
    }

    private static func authority(_ primary: String, of zone: String = "example.com") -> Record {
        (zone, .soa, name(primary) + [0] + [UInt8](repeating: 0, count: 20))
    }

    @Test func anAnswerIsReadAndNothingShorter() throws {
        let octets = try Self.message(
            [Self.address], authorities: [Self.authority("pve1.example.com")], explained: 9)
        let reply = try #require(DNSReply(octets, id: 7))
        #expect(reply.answers.map(\.data) == ["10.0.0.1"])
        #expect(reply.answers.map(\.owner) == ["web1.example.com"])
        #expect(reply.authorities.map(\.data) == ["pve1.example.com"])
        #expect(reply.explanations == [9])
        for length in octets.indices { #expect(DNSReply(Array(octets[..<length]), id: 7) == nil) }
        #expect(DNSReply(octets, id: 8) == nil)
    }

    @Test func aPointerKeepsItsCaseAndTrailingOctetsAreIgnored() throws {
        let octets = try Self.message([("1.in-addr.arpa", .ptr, Self.name("NAS 1.lan"))])
        let record = try #require(DNSReply(octets + [0, 0], id: 7)?.answers.first)
        #expect(record.spelling == #"NAS\0321.lan"# && record.data == #"nas\0321.lan"#)
    }

    /// A compression pointer to itself is refused, not followed forever.
    @Test func pointersInCirclesAreRefused() throws {
        var octets = try Self.message([Self.address])
        octets.replaceSubrange(12..<14, with: [0xC0, 12])
        #expect(DNSReply(octets, id: 7) == nil)
    }

    /// - Parameter random: the answers for the random names; by default as for the real one.
    private func state(
        _ outcome: DNSExchange.Outcome, random: [DNSExchange.Outcome]? = nil,
        kind: ResolverKind? = .dnsmasq, unchecked: DNSExchange.Outcome? = nil,
        authority: DNSExchange.Outcome? = nil, zone change: (inout ForwardedZone) -> Void = { _ in }
    ) -> ResolverCheckAnswer.State {
        var zone = ForwardedZone(name: "example.com.", isReverse: false)
        zone.primary = "pve1.example.com."
        change(&zone)
        let random = random ?? [outcome]
        return ResolverFindings(
            probe: ZoneProbe(zone), wanted: Self.wanted, outcome: outcome, random: random,
            program: .init(kind: kind, hasAnswered: kind != nil), unchecked: unchecked,
            authority: authority, wildcard: random.first
        ).state
    }

    private static func denial(by primary: String = "pve1.example.com") throws
        -> DNSExchange.Outcome
    {
        try reply(code: 3, authorities: [authority(primary)])
    }

    @Test func whatIsNoAnswerIsDistinguished() throws {
        #expect(state(.closed) == .portClosed)
        #expect(state(.silence, kind: nil) == .silent)
        #expect(state(.silence) == .agentsUnreachable)
        #expect(state(try Self.reply(code: 5), kind: nil) == .refused)
        // It refuses what it has no server for, and never its own host.
        #expect(state(try Self.reply(code: 5), kind: .systemdResolved) == .notForwarded)
    }

    @Test func causesAreDistinguished() throws {
        let ours = try Self.denial()
        #expect(state(try Self.reply([Self.address]), random: [ours, .silence]) == .answers)
        let other = try Self.reply([("web1.example.com", .a, [10, 0, 0, 2])])
        #expect(state(other, random: [ours]) == .different)
        #expect(state(other) == .wildcard)
        #expect(state(try Self.denial(by: "ns.example.net")) == .notForwarded)
        #expect(state(ours) == .remembersNothing)
        #expect(state(try Self.reply(), random: [ours]) == .rebindingProtection)
        let failure = try Self.reply(code: 2)
        #expect(state(failure, unchecked: try Self.reply([Self.address])) == .notValidated)
        #expect(state(try Self.reply(code: 2, explained: 9)) == .notValidated)
        #expect(state(failure, random: [ours], unchecked: failure) == .rebindingProtection)
        #expect(state(failure, unchecked: failure) == .agentsUnreachable)
    }

    @Test(arguments: [
        ("9.18.33-1~deb12u2-Debian", .bind as ResolverKind?), ("dnsmasq-2.90", .dnsmasq),
        ("unbound 1.19.2", .unbound), ("PowerDNS Recursor 4.9.11 (built ...)", .powerDNS4),
        ("PowerDNS Authoritative Server 4.9.0", nil), ("CoreDNS-1.9.3", nil),
    ])
    func programsAreDistinguishedByTheirVersion(version: String, kind: ResolverKind?) throws {
        let server = try #require(NameServerEndpoint("192.0.2.1"))
        #expect(ResolverKind(version: version, server: server) == kind)
    }

    @Test func theFileOfTheHostIsRead() {
        let text = "# nameserver 10.0.0.9\nsearch lab\nnameserver 10.0.0.1\nnameserver\tfd00::1\n"
        #expect(
            ResolverConfiguration.servers(in: text).map(\.description)
                == ["10.0.0.1:53", "[fd00::1]:53"])
        #expect(ResolverConfiguration.servers(in: "").map(\.description) == ["127.0.0.1:53"])
    }

    @Test func aRightAddressProvesNoForwarding() throws {
        let right = try Self.reply([Self.address])
        let bare = try Self.reply(code: 3)
        let cached = try Self.reply([Self.authority("pve1.example.com")])
        #expect(state(right, random: [bare]) == .notForwarded)
        #expect(state(right, random: [bare], kind: nil, authority: bare) == .notForwarded)
        #expect(state(right, random: [.silence], authority: cached) == .agentsUnreachable)
        #expect(state(right, random: [try Self.denial(), bare]) == .unreliable)
        // The guest is the proxy that the wildcard leads to.
        #expect(state(right, authority: cached) == .wildcard)
        // An unknown router may leave the SOA record out of its denials.
        #expect(state(right, random: [bare], kind: nil, authority: cached) == .answers)
    }

    @Test func aDomainIsInUseByAZoneOfItsOwnOnly() throws {
        func evidence(_ outcome: DNSExchange.Outcome) -> DomainUse.Evidence? {
            var survey = DomainSurvey("example.com", guests: [:])
            for question in survey.questions { survey.replies[question] = outcome.reply }
            return survey.evidence(primaries: ["pve1.example.com"])
        }
        #expect(evidence(.silence) == nil)
        #expect(evidence(try Self.denial()) == nil)
        #expect(evidence(try Self.denial(by: "localhost")) == nil)
        #expect(
            evidence(try Self.denial(by: "ns.test"))
                == .names(["any other name in example.com (now answered by ns.test)"]))
        let alias: Record = ("example.com", .cname, Self.name("com"))
        #expect(
            evidence(try Self.reply([alias, Self.authority("ns.test", of: "com")]))
                == .parentWildcard)
    }

    @Test func droppedQueriesMakeNoUseOfAParentsWildcard() throws {
        var survey = DomainSurvey("vm.example.com", guests: ["web1": []])
        let questions = survey.questions
        let proxy = try Self.reply([Self.address]).reply
        for dropped in 0..<(1 << questions.count) {
            for (place, question) in questions.enumerated() {
                survey.replies[question] = dropped >> place & 1 == 1 ? nil : proxy
            }
            try #require([nil, .parentWildcard].contains(survey.evidence(primaries: [])))
        }
    }

    @Test(arguments: [(ResolverKind.unbound as ResolverKind?, true), (nil, true), (.bind, false)])
    func unboundMayHaveGivenUpDuringAnOutage(kind: ResolverKind?, isNamed: Bool) throws {
        let failure = try Self.reply(code: 2)
        let findings = ResolverFindings(
            probe: ZoneProbe(.init(name: "example.com.", isReverse: false)), wanted: Self.wanted,
            outcome: failure, random: [failure], program: .init(kind: kind, hasAnswered: true))
        let step = ResolverDiagnosis(server: .init(address: "10.0.0.53"), findings: findings).step()
        #expect(step.message?.contains("while the host was off") == isNamed)
        #expect(step.remedy?.contains("infra-keep-probing") == isNamed)
    }

    @Test func aProvidersAnswerCounts() throws {
        let right = try Self.reply([Self.address])
        let bare = try Self.reply(code: 3)
        let theirs = try Self.denial(by: "ns.example.net")
        let published = { (zone: inout ForwardedZone) in zone.providerZones = ["example.com."] }
        #expect(state(right, random: [theirs], authority: theirs) == .notForwarded)
        #expect(state(right, random: [theirs], authority: theirs, zone: published) == .answers)
        #expect(state(right, random: [bare], authority: bare, zone: published) == .notForwarded)
        // A public provider gets no private addresses.
        #expect(state(theirs, authority: theirs, zone: published) == .notForwarded)
        #expect(state(right, random: [bare]) { $0.hasWebhook = true } == .answers)
    }
}
