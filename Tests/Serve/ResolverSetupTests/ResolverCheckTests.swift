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

    /// A compression pointer to itself is refused, not followed forever.
    @Test func pointersInCirclesAreRefused() throws {
        var octets = try Self.message([Self.address])
        octets.replaceSubrange(12..<14, with: [0xC0, 12])
        #expect(DNSReply(octets, id: 7) == nil)
    }

    private func state(
        _ outcome: DNSExchange.Outcome, unchecked: DNSExchange.Outcome? = nil,
        authority: DNSExchange.Outcome? = nil, version: DNSExchange.Outcome? = nil
    ) -> ResolverCheckAnswer.State {
        ResolverFindings(
            wanted: Self.wanted, outcome: outcome, unchecked: unchecked, authority: authority,
            version: version, primary: "pve1.example.com"
        ).state
    }

    @Test func whatIsNoAnswerIsDistinguished() throws {
        #expect(state(.closed) == .portClosed)
        #expect(state(.silence, version: .silence) == .silent)
        #expect(state(.silence, version: try Self.reply()) == .agentsUnreachable)
        #expect(state(try Self.reply(code: 5)) == .refused)
        #expect(state(try Self.reply([Self.address])) == .answers)
        let other: Record = ("web1.example.com", .a, [10, 0, 0, 2])
        #expect(state(try Self.reply([other])) == .different)
    }

    @Test func causesAreDistinguished() throws {
        let ours = try Self.reply([Self.authority("pve1.example.com")])
        let others = try Self.reply([Self.authority("ns.example.net")])
        let denial = try Self.reply(code: 3, authorities: [Self.authority("a", of: "com")])
        #expect(state(denial, authority: denial) == .notForwarded)
        // Another server has a zone of the same name.
        #expect(state(denial, authority: others) == .notForwarded)
        #expect(state(denial, authority: ours) == .remembersNothing)
        #expect(state(try Self.reply(), authority: ours) == .rebindingProtection)
        let failure = try Self.reply(code: 2)
        #expect(state(failure, unchecked: try Self.reply([Self.address])) == .notValidated)
        #expect(state(try Self.reply(code: 2, explained: 9)) == .notValidated)
        #expect(state(failure, unchecked: failure, authority: ours) == .rebindingProtection)
        #expect(state(failure, unchecked: failure, authority: failure) == .agentsUnreachable)
    }

    /// systemd-resolved refuses what it has no server for, and never its own host.
    @Test func aResolverWithoutServersIsDistinguishedFromOneThatRefusesUs() throws {
        let findings = ResolverFindings(wanted: Self.wanted, outcome: try Self.reply(code: 5))
        func state(_ server: String) throws -> ResolverCheckAnswer.State {
            ResolverCheckAnswer.Step(try #require(NameServerEndpoint(server)), findings).state
        }
        #expect(try state("127.0.0.53") == .notForwarded)
        #expect(try state("192.0.2.1") == .refused)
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

    @Test func aNameFromDnsmasqsLeasesProvesNoForwarding() throws {
        let server = try #require(NameServerEndpoint("192.0.2.1"))
        var findings = ResolverFindings(
            wanted: Self.wanted, outcome: try Self.reply([Self.address]))
        findings.version = try Self.reply([("version.bind", .txt, [7] + Array("dnsmasq".utf8))])
        findings.uncached = try Self.reply(code: 3)
        #expect(ResolverCheckAnswer.Step(server, findings).state == .notForwarded)
        var stored = findings
        stored.mayBeStored = true
        #expect(ResolverCheckAnswer.Step(server, stored).state == .answers)
        findings.uncached = try Self.reply(code: 3, authorities: [Self.authority("pve1")])
        #expect(ResolverCheckAnswer.Step(server, findings).state == .answers)
    }
}
