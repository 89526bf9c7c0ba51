import ClusterState
import Control
import Problems

@testable import Monitor
@testable import Operations

/// Snapshot and restore change no answer, and the state does not grow in a world that does not.
extension Home {
    /// More than the 16 prefixes that a link remembers.
    private static let routineMonths = 24

    mutating func checkThatCopiesAnswerAlike(_ answers: Answers) async throws {
        let text = try await pipam.operate { try await $0.backups.backup(.init()) }
        var restarted = pipam
        var restored = pipam
        restarted.hosts.state = try ReplicatedState(snapshot: pipam.state.snapshot())
        try restored.setUp()
        // A backup has no links: the hosts report theirs to the new cluster.
        for number in books.rack?.placed[.backupNIC] ?? [] {
            try restored.place(.backupNIC, at: number)
        }
        try await restored.operate { try await $0.restores.restore(.init(text: Array(text.utf8))) }
        let rows = try await pipam.rows(answers)
        for (name, copy) in [("snapshot", restarted), ("restore", restored)] {
            let others = try await copy.rows(copy.answers())
            try require(
                rows == others, .stateIsStable,
                "a \(name) turns \(rows.subtracting(others)) into \(others.subtracting(rows))")
        }
        exercised.insert("copies")
    }

    /// Each month brings a prefix, a visitor, a guest and a claim, and takes them away again. The
    /// state has to reach a size that three further months do not exceed.
    mutating func checkThatStateDoesNotGrow() async throws {
        try start()
        world.note("each month, a prefix, a visitor, a guest and a claim come and go")
        let diary = world.diary
        var sizes: [Int] = []
        // Counters take a byte more now and then.
        while (sizes.suffix(3).max() ?? .max) > (sizes.dropLast(3).max() ?? 0) + 16 {
            try require(sizes.count < Self.routineMonths, .stateIsStable, "its sizes are \(sizes)")
            let vmid = UInt32(150 + sizes.count)
            let visitor = "visitor\(10 + sizes.count)"
            let month: [Event] = [
                .router(.getsNewPrefix), .device(visitor, .leases(0)), .device(visitor, .leaves),
                .guest(vmid, .isCreated(.vm, nics: 1, configured: nil)), .guest(vmid, .boots(0)),
                .guest(vmid, .isDestroyed), .edit(.claims(visitor)), .edit(.releases(visitor)),
                .days(32),
            ]
            for event in month { try await perform(event) }
            world.diary = diary
            // A zone's journal swings within the size of the zone, which would hide slow growth.
            var state = pipam.state
            state.trimForBackup()
            sizes.append(state.snapshot().count)
        }
        exercised.insert("routine")
    }
}

extension Installation {
    fileprivate func rows(_ answers: Answers) async throws -> Set<AnyHashable> {
        // backups.md: the wait for missing guests begins anew, and their problem names its end.
        let problems = answers.problems.map {
            $0.code == .guestsNotBack ? "\($0.items)" : $0.message
        }
        let texts = problems + answers.dns.flatMap { key, data in data.map { "\(key) \($0)" } }
        return try await lists().union(texts.map(AnyHashable.init)).union(
            belongings.lines.map(AnyHashable.init))
    }
}
