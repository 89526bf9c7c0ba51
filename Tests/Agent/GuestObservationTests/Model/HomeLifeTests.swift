import ClusterState
import Problems
import TestSupport
import Testing

/// The whole product lives through stories, and every `Invariant` holds.
@Suite struct HomeLifeTests {
    private static let usualSeeds: ClosedRange<UInt64> = 1...32
    /// Has the situations that seeds rarely meet.
    private static let tour = Story(events: [
        .guest(100, .isCreated(.quietVM, nics: 1, configured: nil)), .guest(100, .boots(0)),
        .guest(100, .losesDHCPClient(keepsAddress: false)), .device("tv", .leases(0)),
        .edit(.namesDevice("tv")), .edit(.addsCNAME("www", to: "nas")), .days(3),
        .device("tv", .leases(1)), .rack(.create(110, "c1", 5)), .pipam(.isBackedUp),
        .guest(110, .isDestroyed), .rest, .pipam(.isRestored(afterSeconds: 0)), .rest,
        .edit(.renamesEntry("tv", to: "screen")), .edit(.removesEntry("screen")),
        .guest(101, .isCreated(.vm, nics: 1, configured: nil)), .guest(101, .boots(2)),
        .guest(102, .isCreated(.container, nics: 1, configured: nil)), .guest(102, .boots(2)),
        .guest(101, .serves(210)), .guest(102, .serves(211)), .rest,
        .guest(101, .stops(releases: false)), .guest(102, .isDestroyed), .rest,
    ])
    /// What that and the usual seeds have to meet, so that no check passes for lack of a case.
    private static let situations =
        [
            "expired lease", "reused lease", "new prefix", "named device", "reverse name",
            "alias without a target", "given address", "announced removal", "new domain", "undo",
            "restore", "no problem", "conflict", "end of entry_moved", "end of guest_name_taken",
            "end of guests_not_back", "end of record_target_missing", "copies", "routine",
            "move", "expired prefix", "behind vm", "behind agentVM", "behind container",
            "behind a stopped guest", "freed behind a guest",
        ] + Machine.IPv6.allCases.map { "\($0) IPv6" } + Machine.Kind.allCases.map { "named \($0)" }
        + Rack.Use.allCases.map { "use \($0)" }

    /// Shortening a story takes long, so further failures are told as they are.
    private static let maximumShortened = 3

    private func seeds() -> ClosedRange<UInt64> {
        switch SeedChoice.current {
        case .usual: Self.usualSeeds
        case .all: 1...10 * Self.usualSeeds.upperBound
        case .range(let range): range
        }
    }

    @Test func everyInvariantHolds() async throws {
        var exercised: Set<String> = []
        var failures = 0
        let seeds = seeds()
        for seed in Array(seeds) + [nil] {
            var story = seed.map(Storyteller.story) ?? Self.tour
            let (home, error) = try await story.outcome()
            exercised.formUnion(home.exercised)
            guard let error else { continue }
            failures += 1
            if failures <= Self.maximumShortened {
                story = await story.shortened { shorter in
                    guard let other = try? await shorter.outcome().error else { return false }
                    return (other as? Violation)?.kind == (error as? Violation)?.kind
                }
            }
            try await story.check(seed.map { "seed \($0)" } ?? "the tour")
        }
        guard failures == 0, seeds.contains(Self.usualSeeds) else { return }
        #expect(Self.situations.filter { !exercised.contains($0) } == [])
        #expect(Rack.Use.allCases.count == AddressTable.printedRows.count)
    }
}

extension Story {
    func outcome() async throws -> (home: Home, error: (any Error)?) {
        var home = try Home(habits: habits)
        do { try await home.live(events) } catch { return (home, error) }
        return (home, nil)
    }

    /// Lives through the story, and tells it if it fails.
    func check(_ title: String) async throws {
        guard case (let home, let error?) = try await outcome() else { return }
        let status = await home.pipam.problems().map { "status says: \($0.message)" }
        let lines = ["violation in \(title) of \(error)"] + home.world.diary + status + [source]
        Issue.record(Comment(rawValue: lines.joined(separator: "\n")))
    }
}
