import ClusterState
import Inventory
import Records
import TestSupport
import Testing
import Zones

/// A snapshot at any index, and the entries after it, give what the whole log gives.
@Suite struct SnapshotPropertyTests {
    private static let allSeeds: ClosedRange<UInt64> = 1...16

    @Test func everyKindOfEntryIsAccepted() throws {
        var accepted: Set<EntryKind> = []
        for seed in Self.allSeeds.prefix(Self.allSeeds.count / 3) {
            accepted.formUnion(
                try RandomLog(seed: seed).steps.filter(\.effect.isAccepted).map(\.kind))
        }
        #expect(EntryKind.all.filter { !accepted.contains($0) } == [])
        #expect(accepted.isSubset(of: EntryKind.all))
    }

    /// One node starts from its snapshot after every entry, so whatever any snapshot loses is
    /// missing for all later entries. Others start from a snapshot once, and keep running.
    @Test(arguments: seeds(allSeeds))
    func aSnapshotLosesNothing(seed: UInt64) throws {
        let log = try seed % 8 == 1 ? RandomLog.withSites(seed: seed) : RandomLog(seed: seed)
        var check = Comparison(seed: seed)
        var restarting = try ReplicatedState(snapshot: log.start.snapshot())
        var running: [ReplicatedState] = []
        for (place, step) in zip(Int(seed)..., log.steps) {
            restarting = try check.following(step, from: restarting)
            running = try running.map { try check.following(step, from: $0) }
            let restored = try ReplicatedState(snapshot: restarting.snapshot())
            // Equal properties give equal answers, which take longer to compare.
            let isAlike = check.isAlike(restored, after: step, asking: place.isMultiple(of: 10))
            restarting = isAlike ? restored : step.state
            if place.isMultiple(of: 70) { running.append(restarting) }
        }
        let last = try #require(log.steps.last)
        for state in running + [restarting] { _ = check.isAlike(state, after: last, asking: true) }
    }

    /// The second import makes the time a later serial, though it is earlier than the first.
    @Test func importsMayTakeASerialRoundTheCircle() throws {
        var cluster = try ClusterUnderTest()
        let reports = try (101...110).map {
            try ClusterUnderTest.report($0, on: "pve1", "10.0.0.\($0)")
        }
        try cluster.apply(.reportGuests(reports), by: 1)
        let apex = try StateUnderTest.name("example.com")
        for serial in [2_025_010_101, 4_000_000_000].map(SerialNumber.init) {
            try cluster.apply(.restoreState(Restoration(serials: [apex: serial])), by: 1)
        }
        let serials = cluster.state.zones.journals[apex]?.steps.suffix(2).map(\.serial.number)
        #expect(serials == [2_025_010_102, UInt32(cluster.time)])
        try cluster.restart()
    }
}

/// Compares nodes with the one that has applied the whole log, and reports each difference once.
private struct Comparison {
    let seed: UInt64
    var reported: Set<String> = []

    private static let states = StoredValues(
        ignored: [
            // What the last command did. The next one sets each before it reads it.
            "claimStore.lastExpired", "lastSteps", "deviceStore.devices.changes",
            "deviceStore.behindGuests.changes",
            "staticIndex.latestNote", "zones.origins", "zones.lastTouchedCount",
            "zones.index.visitCount",
            // Where to look for addresses; one that has none any more does no harm.
            "zones.index.routingDomains",
            // Of a refusal only the reason is kept. The snapshots' bytes compare the rest.
            "proposalLedgers.entries.outcomes",
        ],
        unordered: [
            "zones.index.claimants", "zones.index.places", "entries.addressesByName",
            "deviceStore.devices.addressesByMAC", "deviceStore.behindGuests.addressesByMAC",
        ])

    /// The state after an entry. After a difference it is that of the whole log, so that later
    /// reports have causes of their own.
    mutating func following(
        _ step: RandomLog.Step, from state: ReplicatedState
    ) throws -> ReplicatedState {
        var state = state
        let found = StoredValues().differences(step.effect, try step.entry.apply(to: &state))
        report(found, after: step)
        return found.isEmpty ? state : step.state
    }

    /// Whether a node stores what the whole log gives and, if asked, answers alike.
    mutating func isAlike(
        _ state: ReplicatedState, after step: RandomLog.Step, asking: Bool
    ) -> Bool {
        var found = Self.states.differences(step.state, state)
        if asking {
            let answers = StoredValues().differences(StateAnswers(step.state), StateAnswers(state))
            found.merge(answers) { $1 }
        }
        report(found, after: step)
        return found.isEmpty
    }

    private mutating func report(_ found: [String: String], after step: RandomLog.Step) {
        let new = found.filter { !reported.contains($0.key) }.values.sorted()
        guard !new.isEmpty else { return }
        reported.formUnion(found.keys)
        let place = "seed \(seed), level \(step.state.level), index \(step.state.index)"
        let title = "\(place), after \(step.kind): the whole log against a snapshot"
        Issue.record(Comment(rawValue: ([title] + new).joined(separator: "\n")))
    }
}
