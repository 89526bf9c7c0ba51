import Problems
import Testing

@Suite struct ProblemRegistryTests {
    private var registry = ProblemRegistry()
    private let silent = Problem(.providerFailing, .provider("netbox"), "no answer")
    private let taken = Problem(.nameServerDown, .agent, "the port is taken")

    @Test mutating func anOwnerClearsOnlyItsOwn() {
        _ = registry.set([silent], of: .leader, atSeconds: 1)
        _ = registry.set([taken], of: .nameServer, atSeconds: 2)
        #expect(registry.all.map(\.code) == [.nameServerDown, .providerFailing])
        let changes = registry.set([], of: .nameServer, atSeconds: 3)
        #expect(changes.cleared.map(\.code) == [.nameServerDown] && changes.raised.isEmpty)
        #expect(registry.all.map(\.code) == [.providerFailing])
    }

    @Test mutating func aProblemKeepsItsTimeWhileItsMessageChanges() {
        _ = registry.set([Problem(.clockOff, .agent, "61 s behind")], of: .state, atSeconds: 1)
        let changes = registry.set(
            [Problem(.clockOff, .agent, "62 s behind")], of: .state, atSeconds: 2)
        #expect(changes.raised.isEmpty && changes.cleared.isEmpty)
        #expect(registry.all.map(\.message) == ["62 s behind"])
        #expect(registry.all.map(\.sinceSeconds) == [1])
    }

    @Test mutating func aProblemThatComesBackIsNew() {
        for (problems, seconds) in [([silent], 1), ([], 2), ([silent], 3)] {
            _ = registry.set(problems, of: .leader, atSeconds: UInt64(seconds))
        }
        #expect(registry.all.map(\.sinceSeconds) == [3])
    }

    @Test mutating func whatTwoOwnersRaiseIsOneProblemUntilBothHaveClearedIt() {
        _ = registry.set([silent], of: .relayed, atSeconds: 1)
        #expect(registry.set([silent], of: .digests, atSeconds: 2).raised.isEmpty)
        #expect(registry.all.count == 1)
        #expect(registry.set([], of: .relayed, atSeconds: 3).cleared.isEmpty)
        #expect(registry.set([], of: .digests, atSeconds: 4).cleared.count == 1)
    }

    @Test mutating func aMuteOfAnEarlierVersionStillCovers() {
        var warning = Problem(.providerZoneWarning, .provider("pdns"), "new").listing([
            "pdns created"
        ])
        warning.formerItem = "pdns it-is-created"
        var mutes = Mutes()
        mutes[ProblemKey(.providerZoneWarning, "pdns it-is-created")] = true
        _ = registry.set([warning], of: .leader, atSeconds: 1)
        registry.mute(mutes, on: "pve1")
        #expect(
            registry.all.map(\.isMuted) == [true] && registry.all.flatMap(\.keys) == mutes.sorted)
        registry.mute(Mutes(), on: "pve1")
        #expect(registry.all.flatMap(\.keys).map(\.subject) == ["pdns,created"])
    }

    @Test func aSemicolonInAMessageIsOnlyText() {
        let problem = Problem(.configurationUnusable, .file("c.toml"), "found \"a;b\"")
        #expect(problem.message == "found \"a;b\"")
        #expect(problem.remedies == ProblemCode.configurationUnusable.remedies)
    }
}
