import AgentStatus
import Inventory
import Planning
import Records
import Testing

/// The status of a provider after several requests.
@Suite struct ProviderStatusTests {
    private let zone = "example.com."
    private var status = ProviderStatus(name: "powerdns")

    private func key(_ label: String) throws -> RecordSetKey {
        RecordSetKey(owner: try #require(DomainName("\(label).example.com")), type: .a)
    }

    private func set(_ label: String, _ last: UInt8 = 1) throws -> RecordSet {
        RecordSet(
            owner: try key(label).owner, type: .a, ttlSeconds: 60, data: [[10, 0, 0, last]])
    }

    /// A plan for a zone that has intact sets of ours (`settled`, `gone`) and sets made by hand.
    private func plan(
        wanted: [String], settled: [String] = [], byHand: [String] = [], gone: [String] = [],
        _ change: (inout Planner<RecordSetKey, RecordSet>.ZoneContext) -> Void = { _ in }
    ) throws -> RecordPlan {
        var desired: [RecordSetKey: RecordSet] = [:]
        var found: [RecordSetKey: FoundEntry<RecordSet>] = [:]
        for label in wanted { desired[try key(label)] = try set(label) }
        for label in settled + gone {
            found[try key(label)] = FoundEntry(try set(label), .ours(isIntact: true))
        }
        for label in byHand { found[try key(label)] = FoundEntry(try set(label), .unmarked) }
        var context = Planner<RecordSetKey, RecordSet>.ZoneContext()
        change(&context)
        return Planner(zone: zone, desired: desired, found: found).plan(context)
    }

    private func report(
        _ plan: RecordPlan?, zone: String? = nil, isApproved: Bool = true,
        _ change: (inout PublishingReport.ZoneReport) throws -> Void = { _ in }
    ) throws -> PublishingReport {
        var report = PublishingReport(provider: "powerdns")
        var zoneReport = PublishingReport.ZoneReport(zone ?? self.zone)
        zoneReport.isApproved = isApproved
        zoneReport.plan = plan
        try change(&zoneReport)
        report.zones = [zoneReport]
        report.checked = plan.map { $0.openKeys.union($0.settled) } ?? []
        return report
    }

    private let show = PublishingRequest(.show)
    private let write = PublishingRequest(.write)

    // MARK: What is open

    @Test mutating func whatWaitsForApprovalIsOpen() throws {
        let plan = try plan(wanted: ["a", "b"])
        status.record(try report(plan, isApproved: false), for: write, atSeconds: 5)
        #expect(status.open[try key("a")]?.cause == .unapproved)
        #expect(status.open.entries.count == 2)
        #expect(status.zones[zone]?.isApproved == false)
        #expect(status.lastSuccessSeconds == 5)
        status.record(
            try report(plan) {
                $0.written = 2
                $0.growth = 2
            }, for: PublishingRequest(.approve(isForced: false)), atSeconds: 6)
        #expect(status.open.entries.isEmpty)
        #expect(status.zones[zone]?.entries == 2)
        #expect(status.written == 2)
    }

    /// A request for owed sets alone does not read the others, so their status stays.
    @Test mutating func whatWaitsStaysOpenWhenNobodyChecks() throws {
        let plan = try plan(wanted: ["a", "b"], byHand: ["b"])
        status.record(try report(plan, isApproved: false), for: show, atSeconds: 5)
        var pending = try report(nil, isApproved: false) {
            $0.unread = [try key("a"), try key("b"), try key("c")]
        }
        pending.checked = pending.zones[0].unread
        status.record(pending, for: PublishingRequest(.write, .pending), atSeconds: 6)
        #expect(status.open[try key("a")]?.cause == .unapproved)
        #expect(status.open[try key("b")]?.isAdoptable == true)
        #expect(status.open[try key("c")]?.cause == .unapproved)
    }

    @Test mutating func aConflictStandsUntilItIsGone() throws {
        let conflict = try plan(wanted: ["a", "b"], settled: ["a"], byHand: ["b"])
        status.record(try report(conflict), for: write, atSeconds: 5)
        let open = try #require(status.open[try key("b")])
        #expect(open.cause == .conflict && open.isAdoptable && open.zone == zone)
        #expect(status.zones[zone]?.entries == 1)
        status.record(
            try report(try plan(wanted: ["a", "b"], settled: ["a", "b"])), for: write,
            atSeconds: 6)
        #expect(status.open.entries.isEmpty)
        #expect(status.zones[zone]?.entries == 2)
    }

    @Test mutating func whatTheServerRefusesIsAConflict() throws {
        let refused = try report(try plan(wanted: ["a"])) {
            $0.refused = [try key("a"): "RRset a.example.com. IN A: not now"]
        }
        status.record(refused, for: write, atSeconds: 5)
        #expect(status.open[try key("a")]?.reason == "RRset a.example.com. IN A: not now")
    }

    @Test mutating func whatTheBrakeHoldsIsOpen() throws {
        let labels = (0..<6).map { "g\($0)" }
        let plan = try plan(wanted: ["a"], settled: ["a"], gone: labels)
        status.record(try report(plan), for: write, atSeconds: 5)
        #expect(status.open.entries.values.allSatisfy { $0.cause == .held })
        #expect(status.open.entries.count == 6)
        #expect(status.zones[zone]?.brake == .tooMany(asked: 6, entries: 7, allowed: 5))
    }

    @Test mutating func whatHasNoZoneIsAConflict() throws {
        var withoutZone = try report(nil)
        withoutZone.withoutZone = [try key("a"): "no zone holds it; make one"]
        withoutZone.checked = [try key("a")]
        status.record(withoutZone, for: write, atSeconds: 5)
        #expect(status.open[try key("a")]?.cause == .conflict)
        #expect(status.open[try key("a")]?.zone == nil)
        status.record(
            try report(try plan(wanted: ["a"], settled: ["a"])),
            for: PublishingRequest(.write, .pending), atSeconds: 6)
        #expect(status.open.entries.isEmpty)
    }

    /// A new leader writes what is owed before it has read any zone as a whole.
    @Test mutating func entriesThatWereNeverCountedAreUnknown() throws {
        let removal = try report(try plan(wanted: [], gone: ["a"])) { $0.growth = -1 }
        status.record(removal, for: PublishingRequest(.write, .pending), atSeconds: 5)
        #expect(status.zones[zone] != nil && status.zones[zone]?.entries == nil)
    }

    @Test mutating func entriesAreThoseThatAreThere() throws {
        let plan = try plan(wanted: ["a", "b"], settled: ["a"], gone: ["c"])
        status.record(try report(plan), for: show, atSeconds: 5)
        #expect(status.zones[zone]?.entries == 2)
        let written = try report(plan) {
            $0.written = 2
            $0.growth = 0
        }
        status.record(written, for: write, atSeconds: 6)
        #expect(status.zones[zone]?.entries == 2)
        for request in [
            PublishingRequest(.write, .pending), PublishingRequest(.adopt(writes: true)),
        ] {
            let before = status.zones[zone]?.entries ?? 0
            status.record(
                try report(try self.plan(wanted: ["d"])) { $0.growth = 1 }, for: request,
                atSeconds: 7)
            #expect(status.zones[zone]?.entries == before + 1)
        }
    }

    // MARK: Drift

    @Test mutating func driftIsCountedOnceHoweverOftenItIsSeen() throws {
        let plan = try plan(wanted: ["a", "b"], settled: ["a"], gone: ["c"])
        let drifted = try report(plan) { $0.drifted = [try key("b"), try key("c")] }
        let requests = [
            show, PublishingRequest(.show, zone: zone), PublishingRequest(.show, .pending),
        ]
        for request in requests {
            status.record(drifted, for: request, atSeconds: 5)
            #expect(status.count(.drifted) == 2)
        }
        let written = try report(plan) { $0.written = 2 }
        status.record(written, for: PublishingRequest(.write, zone: zone), atSeconds: 6)
        #expect(status.open.entries.isEmpty)
    }

    @Test mutating func whatIsWrittenIsNoDrift() throws {
        let drifted = try report(try plan(wanted: ["a"])) { $0.drifted = [try key("a")] }
        status.record(drifted, for: write, atSeconds: 5)
        #expect(status.open.entries.isEmpty)
    }

    // MARK: Failures

    @Test mutating func aFailureIsRemembered() throws {
        status.record(
            try report(try plan(wanted: ["a"], byHand: ["a"])), for: show, atSeconds: 5)
        var failed = PublishingReport(provider: "powerdns")
        failed.failure = ProviderError(.transient, reason: "down", remedy: "start it")
        status.record(failed, for: show, atSeconds: 6)
        #expect(status.failure?.reason == "down")
        #expect(status.lastSuccessSeconds == 5)
        #expect(status.zones[zone] != nil && status.open.entries.count == 1)
        status.record(try report(try plan(wanted: [])), for: show, atSeconds: 7)
        #expect(status.failure == nil && status.lastSuccessSeconds == 7)
    }

    /// Otherwise the status would show no failure between two failed writes.
    @Test mutating func readingDoesNotEndAFailureToWrite() throws {
        var failed = PublishingReport(provider: "powerdns")
        failed.failure = ProviderError(.transient, reason: "500", remedy: "")
        status.record(failed, for: write, atSeconds: 5)
        status.record(try report(try plan(wanted: [])), for: show, atSeconds: 6)
        #expect(status.failure?.reason == "500")
        // Only a write that succeeds ends it.
        status.record(try report(try plan(wanted: [])), for: write, atSeconds: 7)
        #expect(status.failure == nil)
    }

    @Test mutating func theBrakeHoldsForAsLongAsItHoldsSomething() throws {
        let labels = (0..<6).map { "g\($0)" }
        let held = try plan(wanted: ["a"], settled: ["a"], gone: labels)
        status.record(try report(held), for: write, atSeconds: 5)
        status.record(
            try report(try plan(wanted: ["b"])), for: PublishingRequest(.write, .pending),
            atSeconds: 6)
        #expect(status.zones[zone]?.brake == held.brake)
        status.record(
            try report(try plan(wanted: ["a", "b"], settled: ["a", "b"])), for: write,
            atSeconds: 7)
        #expect(status.zones[zone]?.brake == nil)
    }

    @Test mutating func aZoneThatWasNotReachedStandsAsItStood() throws {
        status.record(
            try report(try plan(wanted: ["a"], byHand: ["a"])), for: show, atSeconds: 5)
        var failed = try report(try plan(wanted: []), zone: "10.in-addr.arpa.")
        failed.checked = [try key("a")]
        failed.failure = ProviderError(.transient, reason: "down", remedy: "")
        status.record(failed, for: write, atSeconds: 6)
        #expect(status.open[try key("a")]?.cause == .conflict)
    }

    @Test mutating func anotherZonesRequestForgetsNothing() throws {
        status.record(
            try report(try plan(wanted: ["a"], byHand: ["a"])), for: show, atSeconds: 5)
        var other = try report(try plan(wanted: []), zone: "10.in-addr.arpa.")
        other.checked = [try key("a")]
        status.record(
            other, for: PublishingRequest(.show, zone: "10.in-addr.arpa."), atSeconds: 6)
        #expect(status.open.entries.count == 1 && status.zones.count == 2)
    }

    // MARK: Other intents

    /// Plans to adopt or to clean do not say which records are wanted.
    @Test mutating func adoptingAndCleaningTellOnlyTheServer() throws {
        status.record(
            try report(try plan(wanted: ["a"], byHand: ["a"])), for: show, atSeconds: 5)
        for intent in [
            PublishingRequest.Intent.adopt(writes: true), .clean(only: nil, writes: true),
        ] {
            var other = try report(try plan(wanted: ["a"])) { $0.written = 1 }
            other.server = "PowerDNS 4.7.3"
            status.record(other, for: PublishingRequest(intent), atSeconds: 6)
        }
        #expect(status.open[try key("a")]?.cause == .conflict)
        #expect(status.server == "PowerDNS 4.7.3")
        #expect(status.written == 2)
    }
}
