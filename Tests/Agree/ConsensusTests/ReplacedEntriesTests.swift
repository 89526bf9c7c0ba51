import Foundation
import Testing

@testable import Consensus

/// Logs in which later leaders replaced entries that earlier ones wrote and could not commit.
@Suite struct ReplacedEntriesTests {
    private let scratch: Scratch
    private let entries = (1...4).map { LogFixture.entry($0, [UInt8($0)]) }

    init() throws { scratch = try Scratch() }

    private func isDamaged(_ error: any Error) -> Bool {
        guard case .logDamaged = error as? ConsensusError else { return false }
        return true
    }

    /// One leader writes an entry and is cut off, the next one likewise, and the first comes back:
    /// what the second wrote is replaced by an entry of an earlier term (Raft paper, figure 8).
    private func writesOfASecondFailedLeader() throws -> (ReplicaID, MemoryLog) {
        let cluster = try Cluster(voters: 3)
        let first = try cluster.elect()
        cluster.unreachable = [first]
        #expect(try cluster.replicas[first]?.propose([1]) == .accepted)
        try cluster.settle()
        var second: ReplicaID?
        for id in cluster.ids where id != first {
            cluster.logs[id]?.watch = { [unowned cluster] _ in
                guard second == nil else { return }
                second = id
                cluster.unreachable.insert(id)
            }
        }
        for _ in 0..<200 where second == nil {
            for id in cluster.ids { try cluster.replicas[id]?.tick() }
            try cluster.settle()
        }
        let failed = try #require(second)
        cluster.unreachable = [failed]
        #expect(try cluster.elect() == first)
        cluster.unreachable = []
        _ = try cluster.elect()
        return (failed, try #require(cluster.logs[failed]))
    }

    @Test func hostStartsAfterTwoLeadersFailedInARow() throws {
        let (replica, memory) = try writesOfASecondFailedLeader()
        let identity = LogIdentity(cluster: "test", replica: replica)
        try WriteAheadLog.create(in: scratch.path, identity: identity)
        var terms: [UInt64: UInt64] = [:]
        var hasLowerTerm = false
        for write in memory.writes {
            let log = try WriteAheadLog(in: scratch.path, identity: identity)
            _ = try log.load()
            try log.append(write.entries, state: write.state, mustSync: write.mustSync)
            for entry in write.entries {
                hasLowerTerm = hasLowerTerm || entry.term < (terms[entry.index] ?? 0)
                terms[entry.index] = entry.term
            }
        }
        #expect(hasLowerTerm, "the engine wrote no such log")
        let found = try WriteAheadLog(in: scratch.path, identity: identity).load()
        #expect(found.entries == memory.contents.entries)
        #expect(found.hardState == memory.contents.hardState)
    }

    /// The file `synced` may be older than the log. If it is newer, the log has lost its end.
    @Test func onlyALostEndIsMissed() throws {
        try LogFixture.make(in: scratch.path, entries)
        let segment = try #require(try Scratch.segments(scratch.path).first)
        let mark = scratch.path + "/synced"
        var stages: [(log: [UInt8], mark: [UInt8])] = []
        for (index, term, leader) in [(5, 3, 3), (5, 2, 4), (6, 4, 4)] as [(UInt64, UInt64, UInt64)]
        {
            do {
                let log = try WriteAheadLog(in: scratch.path, identity: LogFixture.identity)
                _ = try log.load()
                try log.append(
                    [LogFixture.entry(index, term: term, [9])],
                    state: HardState(term: leader, vote: nil, commit: 4), mustSync: true)
            }
            stages.append((try Scratch.shortened(segment), try Scratch.octets(mark)))
        }
        for (written, stage) in stages.enumerated() {
            for (reported, other) in stages.enumerated() {
                try Scratch.write(stage.log, to: segment)
                try Scratch.write(other.mark, to: mark)
                let found = Result { try LogFixture.load(scratch.path) }
                if reported <= written {
                    #expect(try found.get().entries.last?.index == (written == 2 ? 6 : 5))
                } else {
                    #expect(throws: ConsensusError.self, "\(reported) of \(written)") {
                        try found.get()
                    }
                }
            }
        }
    }

    /// A leader's snapshot takes the place of all entries, also of later ones of later terms.
    @Test func entriesBehindALeadersSnapshotAreGone() throws {
        try LogFixture.make(in: scratch.path, entries)
        do {
            let log = try WriteAheadLog(in: scratch.path, identity: LogFixture.identity)
            _ = try log.load()
            try log.append(
                (5...9).map { LogFixture.entry($0, term: 6, [1]) },
                state: HardState(term: 6, vote: nil, commit: 4), mustSync: true)
            let snapshot = try LogFixture.keepSnapshot(at: 7, term: 5, log)
            try log.recordSnapshot(snapshot)
            try log.append([], state: HardState(term: 7, vote: nil, commit: 7), mustSync: true)
        }
        let found = try LogFixture.load(scratch.path)
        #expect(found.snapshot?.position == LogPosition(index: 7, term: 5))
        #expect(found.entries.isEmpty)
        // Without the snapshot's file the log cannot be used, whatever else is there.
        let files = try FileManager.default.contentsOfDirectory(atPath: scratch.path + "/snapshots")
        for file in files {
            try FileManager.default.removeItem(atPath: scratch.path + "/snapshots/" + file)
        }
        #expect(performing: { try LogFixture.load(scratch.path) }, throws: isDamaged)
    }

    @Test func whatNoReplicaWritesIsRefused() throws {
        let state = LogRecord.state(HardState(term: 3, vote: nil, commit: 2))
        let records = entries.map(LogRecord.entry) + [state]
        let none = LogPosition(index: 0, term: 0)
        func judge(_ more: LogEntry) throws -> LogFindings {
            try LogFindings(of: records + [.entry(more)], marked: none)
        }
        #expect(try judge(LogFixture.entry(5, term: 3, [])).last == .init(index: 5, term: 3))
        #expect(try judge(LogFixture.entry(3, term: 2, [])).last == .init(index: 3, term: 2))
        for damaged in [
            // A gap, a term lower than that of the entry before, and another committed entry.
            LogFixture.entry(6, term: 3, []), LogFixture.entry(5, term: 1, []),
            LogFixture.entry(2, term: 3, []),
        ] {
            #expect(performing: { try judge(damaged) }, throws: isDamaged)
        }
    }
}

/// Writes that a crash cut off at any record.
@Suite struct CutWriteTests {
    private let scratch: Scratch

    init() throws { scratch = try Scratch() }

    /// Cuts the log after each record since `start`, and opens what is left.
    private func openCut(since start: Int, _ mark: [UInt8]) throws -> [LogContents] {
        let segment = try #require(try Scratch.segments(scratch.path).first)
        let octets = try Scratch.shortened(segment)
        let frames = LogFixture.frames(octets).filter { $0 >= start }
        #expect(frames.count > 2)
        return try frames.map { end in
            try Scratch.write(Array(octets.prefix(end)), to: segment)
            try Scratch.write(mark, to: scratch.path + "/synced")
            return try LogFixture.load(scratch.path)
        }
    }

    private func end() throws -> Int {
        let segment = try #require(try Scratch.segments(scratch.path).first)
        return try #require(LogFixture.frames(try Scratch.octets(segment)).last)
    }

    /// A leader's snapshot and its next entries may come in one round.
    @Test func snapshotAndEntriesOfOneRound() throws {
        let entries = (1...3).map { LogFixture.entry($0, [1]) }
        try LogFixture.make(in: scratch.path, entries)
        let start = try end()
        let mark = try Scratch.octets(scratch.path + "/synced")
        let next = LogFixture.entry(101, term: 5, [1])
        do {
            let log = try WriteAheadLog(in: scratch.path, identity: LogFixture.identity)
            _ = try log.load()
            try log.recordSnapshot(try LogFixture.keepSnapshot(at: 100, term: 5, log))
            try log.append(
                [next], state: HardState(term: 5, vote: nil, commit: 101), mustSync: true)
        }
        let files = scratch.path + "/snapshots"
        let kept = scratch.path + "/kept"
        try FileManager.default.copyItem(atPath: files, toPath: kept)
        let segment = try #require(try Scratch.segments(scratch.path).first)
        let octets = try Scratch.shortened(segment)
        for end in LogFixture.frames(octets).filter({ $0 >= start }) {
            // Opening the log removes a snapshot that does not count.
            try FileManager.default.removeItem(atPath: files)
            try FileManager.default.copyItem(atPath: kept, toPath: files)
            try Scratch.write(Array(octets.prefix(end)), to: segment)
            try Scratch.write(mark, to: scratch.path + "/synced")
            let found = try LogFixture.load(scratch.path)
            if found.snapshot == nil {
                #expect(found.entries == entries)
            } else {
                #expect([[], [next]].contains(found.entries))
            }
        }
        #expect(try LogFixture.load(scratch.path).entries == [next])
    }

    /// The first write of a log was not acknowledged yet, so the cluster is founded again.
    @Test func firstWriteOfAFounder() throws {
        try LogFixture.make(in: scratch.path, [])
        let start = try end()
        let mark = try Scratch.octets(scratch.path + "/synced")
        do {
            let log = try WriteAheadLog(in: scratch.path, identity: LogFixture.identity)
            _ = try log.load()
            try log.append(
                [LogFixture.entry(1, term: 1, [1])],
                state: HardState(term: 1, vote: nil, commit: 1), mustSync: true)
        }
        let found = try openCut(since: start, mark)
        #expect(found.dropLast().allSatisfy { $0.isEmpty })
        #expect(found.last?.entries.count == 1)
    }

    /// Copies that earlier versions made when they cut off a segment's end are removed.
    @Test func noCopyOfASegmentStays() throws {
        try LogFixture.make(in: scratch.path, (1...3).map { LogFixture.entry($0, [1]) })
        let segment = try #require(try Scratch.segments(scratch.path).first)
        let octets = try Scratch.shortened(segment)
        let frames = LogFixture.frames(octets)
        try Scratch.write(octets, to: segment + ".broken")
        try Scratch.write(Array(octets.prefix(frames[frames.count - 1] - 3)), to: segment)
        try Scratch.write([], to: scratch.path + "/synced")
        _ = try LogFixture.load(scratch.path)
        let names = try FileManager.default.contentsOfDirectory(atPath: scratch.path + "/wal")
        #expect(names.filter { $0.hasSuffix(".broken") }.isEmpty)
    }
}
