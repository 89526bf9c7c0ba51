import ForeignZones
import Inventory
import Planning
import Records
import TestServers
import TestSupport
import Testing

@testable import DynamicUpdate

/// On real servers, records that are not ours stay as they are, to the octet.
@Suite(.serialized) struct OwnershipTests {
    static let kinds = RoundTripTests.kinds

    @Test(arguments: kinds) func othersStay(kind: UpdateServer.Kind) async throws {
        let rig = try await UpdateRig(kind)
        let before = try rig.server.records()
        let wanted = [
            try Sample.set("hand.example.net.", .a, "192.0.2.1"),
            try Sample.set("mixed.example.net.", .aaaa, "2001:db8:f::1", ttl: 77),
            try Sample.set("www.example.net.", .a, "192.0.2.2"),
            try Sample.set("odd.example.net.", .cname, "hand.example.net."),
            try Sample.set("*.wild.example.net.", .a, "192.0.2.3"),
        ]
        for _ in 0..<2 {
            let cycle = try await rig.cycle(wanted)
            #expect(cycle.steps.isEmpty)
            let reasons = Dictionary(
                uniqueKeysWithValues: cycle.conflicts.map { ("\($0.key)", $0.reason) })
            #expect(reasons["hand.example.net. A"] == .unmarked(isEqual: false))
            #expect(reasons["mixed.example.net. AAAA"] == .unmarked(isEqual: true))
            #expect(reasons["*.wild.example.net. A"] == .unmarked(isEqual: false))
            #expect(reasons["www.example.net. A"] == .excluded(by: "www.example.net. CNAME"))
            #expect(
                reasons["odd.example.net. CNAME"] == .excluded(by: "odd.example.net. TYPE65300"))
            try await rig.cycle([])
            #expect(try rig.server.records() == before)
        }
    }

    @Test(arguments: kinds) func editedOnesOfOursStay(kind: UpdateServer.Kind) async throws {
        let rig = try await UpdateRig(kind)
        let desired = try Sample.hosts(4)
        try await rig.cycle(desired)
        try rig.server.change(
            "del h0.example.net. A", "add h0.example.net. 60 A 203.0.113.9",
            "add h1.example.net. 60 A 203.0.113.9")
        // A set with another TTL is another set.
        try rig.server.change("del h2.example.net. A", "add h2.example.net. 61 A 10.0.0.2")
        let before = try rig.server.records()
        let changed = try Sample.hosts(4).map {
            try Sample.set("\($0.key.owner)", .a, "192.0.2.50")
        }
        let cycle = try await rig.cycle(changed)
        #expect(cycle.done == [changed[3].key])
        #expect(
            cycle.conflicts.map(\.reason) == .init(repeating: .edited(isWanted: true), count: 3))
        try await rig.cycle([])
        let after = try rig.server.records()
        #expect(after == before.filter { !$0.contains("h3.example.net.") })
    }

    @Test(arguments: kinds) func theOtherClusterKeepsItsOwn(kind: UpdateServer.Kind) async throws {
        let rig = try await UpdateRig(kind)
        let other = try UpdateRig.provider(rig.server, cluster: Sample.foreignCluster)
        let desired = try Sample.hosts(3)
        try await rig.cycle(desired, with: other)
        let before = try rig.server.records()
        let cycle = try await rig.cycle(desired)
        #expect(cycle.steps.isEmpty)
        #expect(
            cycle.conflicts.map(\.reason)
                == .init(repeating: .another("\(Sample.foreignCluster)"), count: 3))
        try await rig.cycle([])
        #expect(try rig.server.records() == before)
        #expect(try await rig.cycle(desired, with: other).isSettled)
    }

    @Test(arguments: kinds)
    func whatWasWrittenBeforeARestoreStaysOurs(kind: UpdateServer.Kind) async throws {
        let rig = try await UpdateRig(kind) { $0.former = FormerClusters(Sample.foreignCluster) }
        let before = try rig.server.records()
        let desired = try Sample.hosts(3)
        try await rig.cycle(
            desired, with: try UpdateRig.provider(rig.server, cluster: Sample.foreignCluster))
        #expect(try await rig.cycle(desired).isSettled)
        try await rig.cycle([])
        #expect(try rig.server.records().count == before.count)
    }

    @Test(arguments: kinds) func adoptingMarksAndChangesNothingElse(
        kind: UpdateServer.Kind
    ) async throws {
        let rig = try await UpdateRig(kind)
        let before = try rig.server.records()
        let desired = [
            try Sample.set("hand.example.net.", .a, "198.51.100.1", "198.51.100.2"),
            try Sample.set("ns1.example.net.", .a, "192.0.2.99", ttl: 300),
        ]
        let cycle = try await rig.cycle(desired, adopts: true)
        #expect(cycle.done == [desired[0].key])
        #expect(try rig.plainRecords() == before)
        let second = try await rig.cycle(desired)
        #expect(second.settled == [desired[0].key])
        #expect(second.conflicts.map(\.key) == [desired[1].key])
        try await rig.cycle([])
        #expect(
            try rig.server.records() == before.filter { !$0.hasPrefix("hand.example.net. 60 A ") })
    }

    @Test(arguments: kinds) func marksOfNothingGo(kind: UpdateServer.Kind) async throws {
        let rig = try await UpdateRig(kind)
        let before = try rig.server.records()
        let desired = try Sample.hosts(2)
        try await rig.cycle(desired)
        try rig.server.change("del h0.example.net. A", "del h1.example.net. A")
        // One of the two is still wanted, and is written again.
        let cycle = try await rig.cycle([desired[0]])
        #expect(cycle.refused.isEmpty)
        try await rig.converge([desired[0]])
        #expect(try rig.plainRecords() == (before + Sample.lines([desired[0]])).sorted())
        #expect(try rig.server.records().count { $0.contains("_pipam.") } == 1)
        try await rig.cycle([])
        #expect(try rig.server.records() == before)
    }

    @Test(arguments: kinds) func whereTheZoneEndsNothingIsWritten(
        kind: UpdateServer.Kind
    ) async throws {
        let rig = try await UpdateRig(kind)
        let before = try rig.server.records()
        let wanted = [
            try Sample.set("a.sub.example.net.", .a, "192.0.2.1"),
            try Sample.set("sub.example.net.", .a, "192.0.2.1"),
            try Sample.set("deep.a.sub.example.net.", .aaaa, "2001:db8::1"),
            try Sample.set("a.red.example.net.", .a, "192.0.2.1"),
            // The record could stand beside the DNAME record, but its mark would be below it.
            try Sample.set("red.example.net.", .a, "192.0.2.1"),
        ]
        let cycle = try await rig.cycle(wanted)
        #expect(cycle.survey.withoutZone.isEmpty)
        #expect(cycle.steps.isEmpty)
        #expect(cycle.conflicts.count == 5)
        for conflict in cycle.conflicts {
            guard case .impossible(let reason) = conflict.reason else {
                Issue.record("\(conflict)")
                continue
            }
            let word = "\(conflict.key.owner)".contains("red") ? "DNAME" : "delegated"
            #expect(reason.contains(word))
        }
        #expect(try rig.server.records() == before)
    }

    @Test(arguments: kinds) func whatStandsInTheMarksPlaceIsAnObjection(
        kind: UpdateServer.Kind
    ) async throws {
        let rig = try await UpdateRig(kind)
        try rig.server.change("add _pipam.a.x.example.net. 60 TXT \"mine\"")
        let before = try rig.server.records()
        let cycle = try await rig.cycle([try Sample.set("x.example.net.", .a, "192.0.2.1")])
        #expect(cycle.steps.isEmpty)
        guard case .impossible(let reason) = cycle.conflicts.first?.reason else {
            Issue.record("\(cycle.conflicts)")
            return
        }
        #expect(reason.contains("_pipam.a.x.example.net."))
        try await rig.cycle([])
        #expect(try rig.server.records() == before)
    }

    @Test(arguments: kinds) func aZoneThatIsNotThereIsReported(kind: UpdateServer.Kind) async throws
    {
        let rig = try await UpdateRig(kind)
        let missing = try Sample.name("example.org.")
        let provider = try UpdateRig.provider(rig.server) { $0.zones.append(missing) }
        let desired = [
            try Sample.set("x.example.net.", .a, "192.0.2.1"),
            try Sample.set("x.example.org.", .a, "192.0.2.1"),
            try Sample.set("7.113.0.203.in-addr.arpa.", .ptr, "x.example.net."),
        ]
        let cycle = try await rig.cycle(desired, with: provider)
        #expect(Set(cycle.survey.withoutZone.keys) == Set(desired[1...].map(\.key)))
        #expect(cycle.done == [desired[0].key])
        let obstacle = try #require(cycle.survey.zones["example.org."]?.obstacle).description
        #expect(obstacle.contains("127.0.0.1:\(rig.server.port) has no zone example.org."))
        #expect(obstacle.contains("create it there"))
    }
}
