import Simulation
import Testing

/// Whole clusters under every kind of fault, from seeds. They run in processes of their own, so
/// that the seed of a run that traps is known.
@Suite struct SimulationTests {
    @Test func twentySeeds() async throws {
        async let ordinary = SimulateProcess.run(first: 0, count: 16)
        async let elections = SimulateProcess.run(first: 0, count: 4, kind: "elections")
        var coverage = Coverage()
        for output in try await [ordinary, elections] {
            #expect(output.status == 0, "\(output.breaches)")
            coverage.add(output.coverage)
        }
        #expect(coverage[.runs] == 20)
        #expect(coverage[.undecided] == 0)
        #expect(coverage[.acknowledged] > 20 * 10)
    }

    @Test func upgradesFromEachOldLevel() async throws {
        let output = try await SimulateProcess.run(first: 0, count: 14, kind: "migration")
        #expect(output.status == 0, "\(output.breaches)")
        // Under faults, a few clusters are founded only after the upgrade.
        #expect(output.coverage[.adoptions] >= 12)
    }

    /// A host is lost during the upgrade; a host has joined, and still needs a snapshot.
    @Test(arguments: [106, 148])
    func aPauseEndsDespite(seed: Int) async throws {
        let output = try await SimulateProcess.run(first: seed, count: 1, kind: "migration")
        #expect(output.status == 0, "\(output.breaches)")
        #expect(output.coverage[.adoptions] > 0)
    }

    /// A run depends neither on its process nor on the runs before it.
    @Test func aSeedAlwaysGivesTheSameRun() async throws {
        async let all = SimulateProcess.run(first: 1_000, count: 6)
        async let some = SimulateProcess.run(first: 1_003, count: 3)
        let long = try await all.ends
        let short = try await some.ends
        #expect(short.count == 3)
        #expect(long.suffix(3) == short)
        #expect(Set(long).count == 6)
    }

    /// Seeds that showed a mistake when it was found, with the number of nodes. They mean other
    /// runs once scenarios change; NewcomerTests checks both mistakes for good.
    @Test(arguments: [
        // A replica that joined after the last snapshot was sent that snapshot for ever.
        (21, 5), (26, 3),
        // A snapshot was acknowledged before the commit index that it is read by was on the disk.
        (1308, 3),
    ])
    func formerFailure(seed: Int, size: Int) async throws {
        let output = try await SimulateProcess.run(first: seed, count: 1, size: size)
        #expect(output.status == 0, "\(output.breaches)")
    }
}
