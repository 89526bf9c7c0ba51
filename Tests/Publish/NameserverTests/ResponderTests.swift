import DNSWire
import Inventory
import Nameserver
import Records
import Testing
import Zones

@Suite("RFC 1034 section 4.3.2: the algorithm")
struct RFC1034Section4_3_2 {
    @Test func step3aAnswersWithAllRecordsOfTheSet() throws {
        let answer = try TestServer(exampleStore()).ask("www.example.com", .a)
        #expect(answer.flags == 0x8500)
        #expect(
            Set(answer.answer.map(\.data)) == [[192, 0, 2, 1], [192, 0, 2, 2], [192, 0, 2, 3]])
        #expect(answer.answer.allSatisfy { $0.owner == "www.example.com." && $0.ttlSeconds == 300 })
        #expect(answer.authority.isEmpty && answer.additional.isEmpty)
        #expect(answer.optPayloadOctets == nil)
    }

    @Test func step3aAnswersPTR() throws {
        let answer = try TestServer(exampleStore()).ask("1.2.0.192.in-addr.arpa", .ptr)
        #expect(answer.answer.map(\.data) == [name("www.example.com.").wire])
    }

    @Test func step3aFollowsAliases() throws {
        let answer = try TestServer(exampleStore()).ask("alias.example.com", .a)
        #expect(answer.answer.map(\.type) == [.cname, .a, .a, .a])
        #expect(answer.answer.map(\.owner)[...1] == ["alias.example.com.", "www.example.com."])
        #expect(answer.code == 0 && answer.isAuthoritative)
    }

    @Test func step3aFollowsAliasesIntoAnotherZone() throws {
        let answer = try TestServer(exampleStore()).ask("away.example.com", .a)
        #expect(answer.answer.map(\.owner) == ["away.example.com.", "host.example.net."])
    }

    @Test func anAliasOutOfOurZonesEndsTheAnswer() throws {
        let answer = try TestServer(exampleStore()).ask("outside.example.com", .a)
        #expect(answer.answer.map(\.type) == [.cname])
        #expect(answer.code == 0 && answer.isAuthoritative && answer.authority.isEmpty)
    }

    @Test func aCircleOfAliasesEnds() throws {
        let answer = try TestServer(exampleStore()).ask("circle.example.com", .a)
        #expect(answer.answer.map(\.owner) == ["circle.example.com.", "ring.example.com."])
    }

    @Test func aliasesAreFollowedAtMostEightTimes() throws {
        let chain = (0..<12).map {
            names("c\($0).example.com.", .cname, "c\($0 + 1).example.com.")
        }
        let answer = try TestServer(store(["example.com.": chain])).ask("c0.example.com", .a)
        #expect(answer.answer.count == 8)
        #expect(answer.code == 0)
    }

    @Test func anAliasIsItsOwnAnswer() throws {
        let answer = try TestServer(exampleStore()).ask("alias.example.com", .cname)
        #expect(answer.answer.map(\.data) == [name("www.example.com.").wire])
    }

    @Test(arguments: ["host.sub.example.com", "sub.example.com", "ns.sub.example.com"])
    func step3bRefersWithGlue(question: String) throws {
        let answer = try TestServer(exampleStore()).ask(question, .a)
        #expect(answer.code == 0 && !answer.isAuthoritative && answer.answer.isEmpty)
        #expect(answer.authority.map(\.owner) == ["sub.example.com.", "sub.example.com."])
        #expect(answer.authority.allSatisfy { $0.type == .ns })
        #expect(answer.additional.map(\.owner) == ["ns.sub.example.com.", "ns1.example.com."])
    }

    @Test func step6AddsAddresses() throws {
        let server = try TestServer(exampleStore())
        #expect(
            try server.ask("example.com", .mx).additional.map(\.owner) == ["mail.example.com."])
        #expect(
            try server.ask("example.com", .ns).additional.map(\.owner) == ["ns1.example.com."])
    }

    @Test func aNameOutsideEveryZoneIsRefused() throws {
        let answer = try TestServer(exampleStore()).ask("www.example.org", .a)
        #expect(answer.flags == 0x8105)
        #expect(answer.authority.isEmpty)
        // Without any zone we cannot know what is ours.
        let empty = try TestServer(ZoneStore()).ask("www.example.org", .a)
        #expect(empty.code == 2)
    }

    @Test func theRootCanBeAZone() throws {
        let server = TestServer(ZoneStore())
        try server.store.publish([
            .replaced(apex: .root, sets: [soa("."), a("host.", "192.0.2.1")])
        ])
        #expect(try server.ask("host", .a).answer.map(\.owner) == ["host."])
        #expect(try server.ask("none.such", .a).authority.map(\.owner) == ["."])
        #expect(try server.ask(".", .soa).answer.count == 1)
    }
}

@Suite("RFC 2308: negative answers")
struct RFC2308 {
    @Test func section2_1NamesThatDoNotExist() throws {
        let answer = try TestServer(exampleStore()).ask("none.example.com", .a)
        #expect(answer.flags == 0x8503)
        #expect(answer.authority.map(\.owner) == ["example.com."])
        #expect(answer.authority.map(\.type) == [.soa])
        #expect(answer.answer.isEmpty)
    }

    @Test func aHostThatHasLeftDeniesNothing() throws {
        let store = try exampleStore()
        store.markOutdated()
        #expect(try TestServer(store).ask("www.example.com", .a).answer.count == 3)
        for label in ["none", "www", "alias"] {
            let answer = try TestServer(store).ask("\(label).example.com", .txt)
            #expect(answer.flags == 0x8105 && answer.answer.isEmpty && answer.authority.isEmpty)
        }
    }

    @Test func section2_2TypesThatDoNotExist() throws {
        let answer = try TestServer(exampleStore()).ask("www.example.com", .txt)
        #expect(answer.flags == 0x8500)
        #expect(answer.authority.map(\.type) == [.soa])
    }

    @Test func section3TheTTLIsTheLesserOne() throws {
        let server = TestServer(ZoneStore())
        try server.store.publish([
            .replaced(apex: name("a.test."), sets: [soa("a.test.", ttl: 3_600, minimum: 60)]),
            .replaced(apex: name("b.test."), sets: [soa("b.test.", ttl: 30, minimum: 60)]),
        ])
        #expect(try server.ask("x.a.test", .a).authority.map(\.ttlSeconds) == [60])
        #expect(try server.ask("x.b.test", .a).authority.map(\.ttlSeconds) == [30])
        #expect(try server.ask("a.test", .soa).answer.map(\.ttlSeconds) == [3_600])
    }

    @Test func anAliasToNothingGivesTheLastCode() throws {
        let answer = try TestServer(exampleStore()).ask("gone.example.com", .a)
        #expect(answer.answer.map(\.type) == [.cname])
        #expect(answer.code == 3 && answer.isAuthoritative)
        #expect(answer.authority.map(\.type) == [.soa])
    }
}

@Suite("RFC 4592: wildcards")
struct RFC4592 {
    @Test func section2_2_2EmptyNonTerminalsExist() throws {
        let answer = try TestServer(exampleStore()).ask("empty.example.com", .a)
        #expect(answer.flags == 0x8500)
        #expect(answer.authority.map(\.type) == [.soa])
        #expect(try TestServer(exampleStore()).ask("_tcp.example.com", .a).code == 0)
        #expect(try TestServer(exampleStore()).ask("x.empty.example.com", .a).code == 3)
    }

    @Test func section3_3TheWildcardAnswersForWhatIsNotThere() throws {
        let server = try TestServer(exampleStore())
        let answer = try server.ask("some.thing.wild.example.com", .a)
        #expect(answer.answer.map(\.owner) == ["some.thing.wild.example.com."])
        #expect(answer.answer.map(\.data) == [[192, 0, 2, 9]])
        #expect(try server.ask("real.wild.example.com", .txt).answer.isEmpty)
        #expect(try server.ask("real.wild.example.com", .txt).code == 0)
        #expect(try server.ask("x.real.wild.example.com", .a).code == 3)
        #expect(try server.ask("x.wild.example.com", .mx).code == 0)
        #expect(try server.ask("wild.example.com", .a).code == 0)
    }

    @Test func section2_2_1TheRFCsOwnExample() throws {
        let server = try TestServer(
            store([
                "example.": [
                    txt("*.example.", "this is a wildcard"),
                    mx("*.example.", 10, "host1.example."),
                    txt("sub.*.example.", "this is not a wildcard"),
                    a("host1.example.", "192.0.2.1"),
                    srv("_ssh._tcp.host1.example.", 22, "host1.example."),
                    srv("_ssh._tcp.host2.example.", 22, "host1.example."),
                    names("subdel.example.", .ns, "ns.example.com."),
                ]
            ]))
        #expect(try server.ask("host3.example", .mx).answer.map(\.owner) == ["host3.example."])
        #expect(try server.ask("host3.example", .a).code == 0)
        #expect(try server.ask("foo.bar.example", .txt).answer.count == 1)
        #expect(try server.ask("host1.example", .mx).answer.isEmpty)
        #expect(try server.ask("sub.*.example", .mx).answer.isEmpty)
        #expect(try server.ask("_telnet._tcp.host1.example", .srv).code == 3)
        #expect(try server.ask("host.subdel.example", .a).isAuthoritative == false)
        #expect(try server.ask("ghost.*.example", .mx).code == 3)
    }
}

@Suite("RFC 4035 section 3.1.4.1: DS records at a child's apex")
struct RFC4035Section3_1_4_1 {
    @Test func theParentAnswers() throws {
        let answer = try TestServer(exampleStore()).ask("sub.example.com", .ds)
        #expect(answer.answer.map(\.type) == [.ds])
        #expect(answer.isAuthoritative)
    }

    @Test func theParentAnswersThoughTheChildIsOursToo() throws {
        let server = try TestServer(exampleStore())
        try server.store.publish([
            .replaced(
                apex: name("sub.example.com."),
                sets: [soa("sub.example.com."), a("host.sub.example.com.", "198.51.100.9")])
        ])
        #expect(try server.ask("sub.example.com", .ds).answer.count == 1)
        #expect(try server.ask("host.sub.example.com", .a).isAuthoritative)
        #expect(try server.ask("sub.example.com", .soa).answer.count == 1)
        // The parent's glue is not the child's data.
        #expect(try server.ask("ns.sub.example.com", .a).code == 3)
        try server.store.publish([.removed(apex: name("sub.example.com."))])
        #expect(try server.ask("host.sub.example.com", .a).isAuthoritative == false)
    }

    @Test func theChildAnswersIfTheParentIsNotOurs() throws {
        let answer = try TestServer(exampleStore()).ask("example.com", .ds)
        #expect(answer.code == 0 && answer.authority.map(\.owner) == ["example.com."])
    }
}

@Suite("RFC 4343: case")
struct RFC4343 {
    @Test func namesAreComparedWithoutCaseAndEchoedAsSent() throws {
        let query = TestQuery("wWw.ExAmPlE.cOm", .a)
        let answer = try TestServer(exampleStore()).ask(query)
        #expect(answer.answer.count == 3)
        #expect(answer.question.starts(with: query.name))
        #expect(answer.answer.allSatisfy { $0.owner == "wWw.ExAmPlE.cOm." })
    }
}

@Suite("RFC 8482: ANY")
struct RFC8482 {
    @Test func section4_1OneSetOverUDPAllOverTCP() throws {
        let server = try TestServer(exampleStore())
        let some = try server.ask(TestQuery("example.com", RecordTypeNumber.any))
        #expect(Set(some.answer.map(\.type)).count == 1)
        let all = try server.ask(TestQuery("example.com", RecordTypeNumber.any), over: .tcp)
        #expect(Set(all.answer.map(\.type)) == [.soa, .ns, .mx, .a, .https])
    }
}

@Suite("RFC 2782 and RFC 9460: services")
struct ServiceRecords {
    @Test func addressesOfTargetsAreAdded() throws {
        let answer = try TestServer(exampleStore()).ask(
            "_sip._tcp.example.com", .srv, over: .tcp)
        #expect(answer.answer.count == 2)
        #expect(Set(answer.additional.map(\.owner)) == ["www.example.com.", "host.example.net."])
        #expect(answer.additional.count == 5)
    }

    @Test func whatAServiceIsAnAliasOfIsAdded() throws {
        let server = try TestServer(
            store([
                "example.com.": [
                    svcb("example.com.", .https, 0, "pool.example.com."),
                    svcb("pool.example.com.", .https, 1, "."),
                    svcb("pool.example.com.", .svcb, 1, "."),
                    a("pool.example.com.", "192.0.2.1"),
                ]
            ]))
        let answer = try server.ask("example.com", .https)
        #expect(answer.additional.map(\.type) == [.a, .https])
        #expect(answer.additional.allSatisfy { $0.owner == "pool.example.com." })
    }

    @Test func aTargetOfOneDotIsTheOwner() throws {
        let answer = try TestServer(exampleStore()).ask("example.com", .https)
        #expect(answer.additional.map(\.owner) == ["example.com."])
        #expect(answer.additional.map(\.type) == [.a])
    }
}

@Suite("RFC 1794: the order of addresses")
struct RFC1794 {
    @Test func anotherAddressComesFirstInEachAnswer() throws {
        let server = try TestServer(exampleStore())
        var firsts: Set<[UInt8]> = []
        for id in 0..<3 as Range<UInt16> {
            var query = TestQuery("www.example.com", .a)
            query.id = id
            let answer = try server.ask(query)
            firsts.insert(try #require(answer.answer.first).data)
            #expect(Set(answer.answer.map(\.data)).count == 3)
        }
        #expect(firsts.count == 3)
    }
}
