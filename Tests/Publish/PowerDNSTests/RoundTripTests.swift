import HTTPClient
import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// Against a real server: what is written is what is read, and a plan of a plan is empty.
@Suite(.serialized) struct RoundTripTests {
    static func sample() throws -> [RecordSet] {
        try [
            Sample.set("example.net.", .a, "192.0.2.1"),
            Sample.set("web1.example.net.", .a, "192.0.2.10", "192.0.2.11"),
            Sample.set("web1.example.net.", .aaaa, "2001:db8::10", "::ffff:192.0.2.1", ttl: 300),
            Sample.set("WWW.example.net.", .cname, "web1.Example.NET."),
            Sample.set("*.wild.example.net.", .a, "192.0.2.12"),
            Sample.set("a.b.c.d.example.net.", .a, "192.0.2.13"),
            Sample.set("under_score.example.net.", .aaaa, "2001:db8::1:0:0:1"),
            Sample.set("ptr.example.net.", .ptr, "web1.example.net."),
        ]
    }

    @Test(arguments: [PowerDNSServer.Backend.sqlite, .lmdb])
    func whatIsWrittenIsRead(backend: PowerDNSServer.Backend) async throws {
        let rig = try await Rig(backend)
        let desired = try Self.sample()
        let first = try await rig.cycle(desired)
        #expect(first.steps == desired.count)
        #expect(first.refused.isEmpty)
        let transferred = try await rig.transfer().filter { !$0.contains("_pipam.") }
        #expect(transferred == Sample.lines(desired))
        _ = try await rig.server.counts()
        for places in [nil, desired.map { "\($0.key.owner)" }] {
            let second = try await rig.cycle(desired, places: places)
            #expect(second.isSettled, "\(second.plans)")
            #expect(second.plans.first?.settled.count == desired.count)
        }
        #expect(try await rig.server.counts().requests["PATCH"] == nil)
        // Another provider, as after a restart, sees the same.
        let fresh = try Rig.provider(rig.server, zones: ["example.net."])
        #expect(try await rig.cycle(desired, with: fresh).isSettled)
    }

    @Test(arguments: [PowerDNSServer.Backend.sqlite, .lmdb])
    func removalLeavesNothing(backend: PowerDNSServer.Backend) async throws {
        let rig = try await Rig(backend)
        let before = try await rig.sets().keys.sorted()
        try await rig.cycle(try Self.sample())
        try await rig.cycle([])
        #expect(try await rig.sets().keys.sorted() == before)
    }

    @Test(arguments: [PowerDNSServer.Backend.sqlite, .lmdb])
    func anAliasAndAnAddressChangePlaces(backend: PowerDNSServer.Backend) async throws {
        let rig = try await Rig(backend)
        let alias = [
            try Sample.set("x.example.net.", .cname, "y.example.net."),
            try Sample.set("z.example.net.", .a, "192.0.2.1"),
        ]
        let address = [
            try Sample.set("x.example.net.", .a, "192.0.2.1"),
            try Sample.set("x.example.net.", .aaaa, "2001:db8::1"),
            try Sample.set("z.example.net.", .cname, "y.example.net."),
        ]
        for desired in [alias, address, alias] {
            _ = try await rig.server.counts()
            #expect(try await rig.cycle(desired).refused.isEmpty)
            // There are two requests if the first one showed that the server keeps no comments.
            #expect(try await (rig.server.counts().requests["PATCH"] ?? 0) <= 2)
            let records = try await rig.transfer().filter { !$0.contains("_pipam.") }
            #expect(records == Sample.lines(desired))
            #expect(try await rig.cycle(desired).isSettled)
        }
    }

    @Test func changesOfDataAndTTLAreWritten() async throws {
        let rig = try await Rig()
        try await rig.cycle([try Sample.set("a.example.net.", .a, "192.0.2.1")])
        for set in try [
            Sample.set("a.example.net.", .a, "192.0.2.2"),
            Sample.set("a.example.net.", .a, "192.0.2.2", ttl: 61),
            Sample.set("a.example.net.", .a, "192.0.2.2", "192.0.2.3", ttl: 61),
        ] {
            let cycle = try await rig.cycle([set], places: ["a.example.net."])
            #expect(cycle.plans.first?.countedSteps == 1)
            #expect(try await rig.transfer() == Sample.lines([set]))
            #expect(try await rig.cycle([set]).isSettled)
        }
    }

    @Test func tenThousandTakeTwoRequests() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(10_000)
        try await rig.cycle(desired)
        #expect(try await rig.server.counts().requests["PATCH"] == 2)
        #expect(try await rig.cycle(desired).isSettled)
        #expect(try await rig.transfer().count == 10_000)
    }

    @Test func oneChangeReadsOneName() async throws {
        let rig = try await Rig()
        var desired = try Sample.hosts(100)
        try await rig.cycle(desired)
        desired[7] = try Sample.set("h7.example.net.", .a, "192.0.2.7")
        _ = try await rig.server.counts()
        let cycle = try await rig.cycle([desired[7]], places: ["h7.example.net."])
        #expect(cycle.steps == 1)
        let counts = try await rig.server.counts()
        // One GET lists the zones, one reads the name. The server's and the zone's settings are
        // known.
        #expect(counts.requests == ["GET": 2, "PATCH": 1])
        #expect(try await rig.cycle(desired).isSettled)
    }

    /// PowerDNS before 4.9 answers for one name with the comments of all names.
    @Test func oneChangeInALargeZoneIsCheap() async throws {
        let rig = try await Rig()
        var desired = try Sample.hosts(2_000)
        try await rig.cycle(desired)
        for number in 7..<10 {
            desired[number] = try Sample.set("h\(number).example.net.", .a, "192.0.2.\(number)")
            let new = try Sample.set("new\(number).example.net.", .aaaa, "2001:db8::\(number)")
            desired.append(new)
            _ = try await rig.server.counts()
            let places = ["h\(number).example.net.", "new\(number).example.net."]
            #expect(try await rig.cycle([desired[number], new], places: places).steps == 2)
            let counts = try await rig.server.counts()
            // The first change shows the provider how the server answers.
            if number > 7 { #expect(counts.answeredOctets < 10_000) }
        }
        #expect(try await rig.cycle(desired).isSettled)
        #expect(try await rig.transfer() == Sample.lines(desired))
    }

    @Test func aSearchThatLeavesAQuestionIsNotBelieved() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(600)
        try await rig.cycle(desired)
        for name in ["h1.example.net.", "h2.example.net."] {
            #expect(
                try await rig.cycle([desired[name == "h1.example.net." ? 1 : 2]], places: [name])
                    .isSettled)
        }
        let edited = """
            {"rrsets":[{"name":"h3.example.net.","type":"A","ttl":60,"changetype":"REPLACE",\
            "records":[{"content":"203.0.113.9"}]}]}
            """
        try await rig.server.call(.patch, "/zones/example.net.", edited)
        let plan = try await rig.cycle([desired[3]], places: ["h3.example.net."]).plans.first
        #expect(plan?.conflicts.map(\.reason) == [.edited(isWanted: true)])
        let other = try Rig.provider(
            rig.server, zones: ["example.net."], cluster: Sample.foreignCluster)
        for number in 4..<7 {
            let name = "h\(number).example.net."
            let plan = try await rig.cycle([desired[number]], places: [name], with: other).plans
                .first
            #expect(plan?.conflicts.map(\.reason) == [.another("\(Sample.cluster)")])
        }
    }

    @Test func manyPlacesAreReadAtOnce() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(200)
        try await rig.cycle(desired)
        _ = try await rig.server.counts()
        let some = Array(desired[..<100])
        let cycle = try await rig.cycle(some, places: some.map { "\($0.key.owner)" })
        #expect(cycle.isSettled)
        #expect(cycle.plans.first?.settled.count == 100)
        #expect(try await rig.server.counts().requests == ["GET": 2])
    }

    @Test func theSerialMovesOncePerChunk() async throws {
        let rig = try await Rig()
        let serial = { try await rig.sets()["example.net. SOA"] }
        let before = try await serial()
        try await rig.cycle(try Sample.hosts(50))
        let after = try await serial()
        #expect(after != before)
        try await rig.cycle(try Sample.hosts(50))
        #expect(try await serial() == after)
    }
}
