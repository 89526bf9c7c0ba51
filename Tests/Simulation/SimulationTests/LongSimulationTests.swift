import Simulation
import Testing

/// Enough seeds to meet every kind of fault; `make test-long` runs them.
@Suite struct LongSimulationTests {
    /// What certainly happens in so many runs; without it the simulation would show nothing.
    private static let expected: [Coverage.Item] = [
        .elections, .transfers, .kills, .powerLosses, .lossesOfRecords, .syncFailures, .diskFull,
        .pauses, .partitions, .oneWayPartitions, .clockJumps, .badLinks, .lostMessages,
        .duplicatedMessages, .cutMessages, .forgedMessages, .snapshotsTaken, .snapshotsInstalled,
        .learnersAdded, .promotions, .demotions, .removals, .replacements, .repeats, .unknown,
        .claims,
        .conflicts, .expiries, .settlements, .reads, .staleReads, .droppedReports,
        .settingsChanges, .zoneVersions, .tornRecords, .reorderedSectors, .upgrades,
    ]

    @Test func fiveHundredSeeds() async throws {
        async let even = SimulateProcess.run(first: 0, count: 250)
        async let odd = SimulateProcess.run(first: 250, count: 250)
        var coverage = Coverage()
        for output in try await [even, odd] {
            #expect(output.status == 0, "\(output.breaches)")
            coverage.add(output.coverage)
        }
        #expect(coverage[.runs] == 500)
        #expect(coverage[.undecided] == 0)
        #expect(coverage[.acknowledged] > 500 * 20)
        // Half of all clusters are upgraded. The level stays where a host was lost for good that
        // had not reported that it can follow.
        #expect(coverage[.levelRises] > 150)
        for item in Self.expected {
            #expect(coverage[item] > 0, "no \(item.rawValue) in 500 runs")
        }
    }

    @Test func upgradesFromOldLevels() async throws {
        let output = try await SimulateProcess.run(first: 100, count: 140, kind: "migration")
        #expect(output.status == 0, "\(output.breaches)")
        #expect(output.coverage[.adoptions] >= 120)
    }

    /// Votes alone prevent two leaders in one term, so they have to survive a crash of the voter.
    @Test func crashesInElections() async throws {
        async let even = SimulateProcess.run(first: 0, count: 50, kind: "elections")
        async let odd = SimulateProcess.run(first: 50, count: 50, kind: "elections")
        var coverage = Coverage()
        for output in try await [even, odd] {
            #expect(output.status == 0, "\(output.breaches)")
            coverage.add(output.coverage)
        }
        #expect(coverage[.runs] == 100)
        #expect(coverage[.crashesInElections] > 100)
        #expect(coverage[.replacedEntries] > 10)
    }
}
