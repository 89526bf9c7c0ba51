import HTTPClient
import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import PowerDNS

/// A real server behind a connection that fails: everything converges, and a wanted name that was
/// there never disappears meanwhile.
@Suite(.serialized) struct FaultTests {
    @Test(arguments: [
        "\"kind\": \"refuse_some\"", "\"kind\": \"drop_before\", \"count\": 2",
        "\"kind\": \"drop_after\", \"count\": 2",
        "\"kind\": \"delay\", \"seconds\": 2, \"count\": 2",
        "\"kind\": \"drop_after\", \"method\": \"GET\", \"count\": 3",
        "\"kind\": \"no_comments\"", "\"kind\": \"limit\", \"octets\": 30000",
    ])
    func everyFaultIsSurvived(fault: String) async throws {
        let rig = try await Rig { $0.timeout = .seconds(1) }
        var desired = try Sample.hosts(200)
        try await rig.cycle(desired)
        for number in 0..<100 {
            desired[number] = try Sample.set("h\(number).example.net.", .cname, "h150.example.net.")
        }
        desired += [try Sample.set("new.example.net.", .a, "192.0.2.1")]
        try await rig.server.fault(fault)
        _ = try await rig.converge(desired, limit: 12) { lines in
            let owners = Set(lines.compactMap { $0.split(separator: " ").first.map(String.init) })
            for number in 0..<200 { #expect(owners.contains("h\(number).example.net.")) }
        }
        let records = try await rig.transfer().filter { !$0.contains("_pipam.") }
        #expect(records == Sample.lines(desired))
        try await rig.server.fault("\"kind\": \"pass\"")
        #expect(try await rig.cycle(desired).isSettled)
    }

    @Test func aServerThatIsDownIsTransient() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(3)
        try await rig.cycle(desired)
        try await rig.server.fault("\"kind\": \"drop_before\", \"method\": \"GET\"")
        let broken = await #expect(throws: ProviderError.self) { try await rig.cycle(desired) }
        #expect(broken?.isTransient == true)
        let closed = try Rig.provider(rig.server, zones: []) {
            $0.baseURL = "http://127.0.0.1:1"
        }
        let error = await #expect(throws: ProviderError.self) { try await closed.survey([]) }
        #expect(error?.isTransient == true)
        #expect(error?.remedy.contains("dns.powerdns.url") == true)
    }

    @Test(arguments: ["h1234.example.net.", "h0.example.net.", "h4999.example.net."])
    func onePoisonedSetIsRefusedAlone(owner: String) async throws {
        let rig = try await Rig()
        var desired = try Sample.hosts(5_000)
        let index = try #require(desired.firstIndex { "\($0.key.owner)" == owner })
        // Five octets are no address.
        desired[index] = RecordSet(
            owner: try Sample.name(owner), type: .a, ttlSeconds: 60, data: [[1, 2, 3, 4, 5]])
        let cycle = try await rig.cycle(desired)
        #expect(cycle.refused.keys.map(\.description) == ["\(owner) A"])
        #expect(cycle.refused.values.first?.contains(owner) == true)
        #expect(try await rig.server.counts().requests["PATCH"] == 2)
        #expect(try await rig.transfer().count == 4_999)
    }

    /// If the database has no room for one record, the server answers 500 to the whole request.
    @Test func aRecordThatTheDatabaseDoesNotHoldKeepsNothingBack() async throws {
        let rig = try await Rig()
        var desired = try Sample.hosts(50)
        try await rig.server.fault(
            #""kind": "refuse_name", "name": "h20.example.net.", "status": 500"#)
        let first = await #expect(throws: ProviderError.self) { try await rig.cycle(desired) }
        #expect(first?.isTransient == true, "most failures pass by themselves")
        let second = try await rig.cycle(desired)
        #expect(second.refused.keys.map(\.description) == ["h20.example.net. A"])
        #expect(second.refused.values.first?.contains("500 Internal Server Error") == true)
        #expect(try await rig.transfer().count == 49)
        // From now on that record is sent once, in a request of its own, and delays no other.
        _ = try await rig.server.counts()
        desired.append(try Sample.set("new.example.net.", .a, "192.0.2.1"))
        #expect(try await rig.cycle(desired).refused.count == 1)
        #expect(try await rig.server.counts().requests["PATCH"] == 2)
        #expect(try await rig.transfer().count == 50)
        try await rig.server.fault(#""kind": "pass""#)
        try await rig.cycle(desired)
        #expect(try await rig.cycle(desired).isSettled)
    }

    @Test func aServerThatFailsAtEverythingIsNotAskedForEachRecord() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(1_000)
        try await rig.server.fault(#""kind": "answer", "status": 500, "body": "no""#)
        for _ in 0..<4 {
            let error = await #expect(throws: ProviderError.self) { try await rig.cycle(desired) }
            #expect(error?.isTransient == true)
            #expect(try await (rig.server.counts().requests["PATCH"] ?? 0) <= 15)
        }
        try await rig.server.fault(#""kind": "pass""#)
        #expect(try await rig.cycle(desired).refused.isEmpty)
        #expect(try await rig.cycle(desired).isSettled)
    }

    @Test func aRefusedGroupIsRefusedAsAWhole() async throws {
        let rig = try await Rig()
        try await rig.cycle([try Sample.set("x.example.net.", .cname, "y.example.net.")])
        let poisoned = RecordSet(
            owner: try Sample.name("x.example.net."), type: .a, ttlSeconds: 60,
            data: [[1, 2, 3, 4, 5]])
        let good = try Sample.set("z.example.net.", .a, "192.0.2.1")
        let cycle = try await rig.cycle([poisoned, good])
        #expect(cycle.refused.keys.sorted().map(\.type) == [.a, .cname])
        #expect(
            try await rig.transfer() == [
                "x.example.net. 60 CNAME y.example.net.", "z.example.net. 60 A 192.0.2.1",
            ])
    }

    @Test func namesThatTheServerDoesNotTakeAreRefused() async throws {
        let rig = try await Rig()
        let odd = try Sample.set("a\\@b.example.net.", .a, "192.0.2.1")
        let good = try Sample.hosts(20)
        let cycle = try await rig.cycle(good + [odd])
        #expect(cycle.refused.keys.map(\.self) == [odd.key])
        #expect(try await rig.transfer() == Sample.lines(good))
    }

    @Test func aWrongKeyIsNamed() async throws {
        let rig = try await Rig()
        let provider = try Rig.provider(rig.server, zones: ["example.net."]) {
            if let key = Secret("wrong-key") { $0.apiKey = key }
            $0.apiKey.origin = .clusterFile("/etc/pve/priv/pipam/powerdns-api-key")
        }
        let error = await #expect(throws: ProviderError.self) { try await provider.survey([]) }
        #expect(error?.kind == .permanent)
        #expect(error?.remedy.contains("into /etc/pve/priv/pipam/powerdns-api-key") == true)
        #expect(error.map { "\($0)".contains("wrong-key") } == false)
    }

    @Test func aZoneRemovedUnderUsIsNamedAndFoundAgain() async throws {
        let rig = try await Rig()
        let desired = try Sample.hosts(2)
        try await rig.cycle(desired)
        _ = try await rig.provider.survey(desired.map(\.key))
        let reading = try await rig.provider.read("example.net.", places: nil)
        try await rig.server.call(.delete, "/zones/example.net.")
        let plan = Planner(zone: "example.net.", desired: [:], found: reading.entries).plan(.init())
        for chunk in plan.chunks(rig.provider.chunkLimit, octets: rig.provider.octets) {
            let error = await #expect(throws: ProviderError.self) {
                _ = try await rig.provider.apply(chunk, to: "example.net.", stamp: Rig.stamp)
            }
            #expect(error?.kind == .permanent)
            #expect(error?.remedy.contains("if a zone is gone, create it again") == true)
        }
        let survey = try await rig.provider.survey(desired.map(\.key))
        #expect(survey.withoutZone.count == 2)
        #expect(
            survey.zones["example.net."]?.obstacle?.description.contains("create it there") == true)
        try await Rig.create("example.net.", at: rig.server)
        try await rig.cycle(desired)
        #expect(try await rig.transfer() == Sample.lines(desired))
    }

    @Test func writersWaitForEachOther() async throws {
        let rig = try await Rig { $0.timeout = .seconds(60) }
        let desired = try Sample.hosts(40)
        _ = try await rig.provider.survey(desired.map(\.key))
        try await withThrowingTaskGroup(of: ChunkOutcome<RecordSetKey>.self) { group in
            for set in desired {
                group.addTask {
                    let chunk = [PowerDNSPlan.Group](creating: set)
                    return try await rig.provider.apply(chunk, to: "example.net.", stamp: Rig.stamp)
                }
            }
            for try await outcome in group { #expect(outcome.done.count == 1) }
        }
        #expect(try await rig.transfer() == Sample.lines(desired))
    }

    @Test func aWriteIsOverByItsDeadline() async throws {
        let rig = try await Rig { $0.timeout = .milliseconds(500) }
        let desired = try Sample.hosts(1)
        _ = try await rig.provider.survey(desired.map(\.key))
        _ = try await rig.provider.read("example.net.", places: nil)
        try await rig.server.fault("\"kind\": \"delay\", \"seconds\": 60")
        let start = ContinuousClock.now
        await withTaskGroup(of: Void.self) { group in
            for _ in 0..<3 {
                group.addTask {
                    let chunk = [PowerDNSPlan.Group](creating: desired[0])
                    let error = await #expect(throws: ProviderError.self) {
                        _ = try await rig.provider.apply(
                            chunk, to: "example.net.", stamp: Rig.stamp)
                    }
                    #expect(error?.isTransient == true)
                }
            }
        }
        #expect(ContinuousClock.now - start < .seconds(20))
    }
}

extension [PowerDNSPlan.Group] {
    /// The plan that creates one set.
    init(creating set: RecordSet) {
        self =
            Planner(zone: "example.net.", desired: [set.key: set], found: [:]).plan(.init()).groups
    }
}
