import ClusterState
import Control
import ControlServing
import ControlText
import Foundation
import Inventory
import Logging
import Records
import Testing

@testable import AgentTestSupport
@testable import StateStorage

/// Who changed what, from commands to lines in files and back.
@Suite struct HistoryTests {
    private let cluster = SampleCluster()

    private func log(_ directory: borrowing TemporaryDirectory) -> HistoryLog {
        HistoryLog(
            directory: directory.path, keptSeconds: 86_400,
            logger: Logger(label: "") { _ in SwiftLogNoOpLogHandler() }, clock: { 1_700_000_100 })
    }

    private func items(_ log: HistoryLog, about: String? = nil) -> HistoryReader.Found {
        var query = HistoryQuery()
        query.about = about
        return HistoryReader(
            segments: log.segments ?? [], query: query,
            subject: about.map { HistorySubject($0, guests: []) }
        ).read()
    }

    @Test func aPersonsChangeIsReportedWithOldAndNewValue() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        await alone.stateStore.record(in: log)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        let author = ControlAuthor(
            user: .init(number: 0, name: "root"), login: .init(number: 1_000, name: "anna"),
            request: "records add")
        let name = try #require(DomainName("www.example.com"))
        for last: UInt8 in 1...2 {
            let set = RecordSet(owner: name, type: .a, ttlSeconds: 60, data: [[10, 0, 0, last]])
            try await ControlAuthor.$current.withValue(author) {
                try await alone.stateStore.propose(
                    [.editRecords(RecordEdit([.init(set.key, set, comment: "moved")]))],
                    atSeconds: cluster.seconds + 1)
            }
        }
        log.finish()
        let found = items(log, about: "www.example.com").items
        let item = try #require(found.last)
        #expect(found.count == 2)
        #expect(item.from == ["10.0.0.1"] && item.to == ["10.0.0.2"])
        #expect(item.who == "anna as root" && item.why == "record add: moved")
        #expect(items(log, about: "10.0.0.2").items == [item])
        #expect(items(log, about: "101").items.isEmpty)
    }

    @Test(.timeLimit(.minutes(5))) func theHistoryGoesOnAfterAFullQueue() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        let last = UInt64(HistoryLog.limit)
        // Before `begin` nothing is taken out of the queue, and the last one is lost.
        for index in 1...last + 1 {
            log.put(.gap(HistoryGap(after: index - 1, until: index, time: 1_700_000_000)))
        }
        _ = log.begin(cluster.id)
        while log.seen < last { await log.wait(until: .now + .seconds(1)) }
        log.put(.gap(HistoryGap(after: last + 1, until: last + 2, time: 1_700_000_000)))
        while log.seen < last + 2 { await log.wait(until: .now + .seconds(1)) }
        log.finish()
        #expect(items(log).gaps.suffix(2).map(\.until) == [last + 1, last + 2])
    }

    @Test(.timeLimit(.minutes(1))) func nobodyWaitsForWhatIsWrittenAlready() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        _ = log.begin(cluster.id)
        log.put(.gap(HistoryGap(after: 0, until: 1, time: 1_700_000_000)))
        log.finish()
        await log.wait(until: .now + .seconds(3_600), beyond: 0)
        #expect(log.seen == 1)
    }

    @Test(arguments: [
        ("10.0.0.1", 5, [2]), ("10.0.0.1", 6, [1, 2, 3]), ("10.0.0.2", 0, [1, 2, 3]),
    ])
    func onlyTheSameRecordSoonAfterIsARenewal(address: String, seconds: Int, kept: [Int]) {
        func origin(_ index: UInt64, at time: Int = 0) -> HistoryItem.Origin {
            .init(index: index, time: UInt64(time), host: "pve1", cause: "update with key kea")
        }
        var filter = RenewalFilter()
        let now = ContinuousClock.now
        filter.add([.init(origin(1), .record, "tv A", from: ["10.0.0.1"])], isUpdate: true, at: now)
        filter.add([.init(origin(2), .guest, "guest 1", to: ["web"])], isUpdate: false, at: now)
        #expect(filter.takeDue(at: now + .seconds(4)).isEmpty)
        let again = HistoryItem(origin(3, at: seconds), .record, "tv A", to: [address])
        filter.add([again], isUpdate: true, at: now)
        #expect(filter.takeDue(at: now + .seconds(5)).map { Int($0.index) } == kept)
    }

    /// An import takes over its file's serial, as a restored backup does.
    @Test func onlyABackupsClaimsAreARestoredBackup() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        await alone.stateStore.record(in: log)
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        let before = items(log).items.count { $0.subject == "backup" }
        let zone = try #require(DomainName("example.com"))
        try await alone.stateStore.propose(
            [.restoreState(Restoration(serials: [zone: SerialNumber(2_026_010_101)]))],
            atSeconds: cluster.seconds + 1)
        log.finish()
        #expect(before == 0 && !items(log).items.contains { $0.subject == "backup" })
    }

    @Test func aGuestsMoveIsReported() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds)
        await alone.stateStore.record(in: log)
        let report = try cluster.report(101, "web1", ["10.0.0.1/24"])
        var guest = report.guest
        guest.node = "pve2"
        try await alone.stateStore.propose(
            [.configure(try cluster.settings()), .reportGuests([report])],
            atSeconds: cluster.seconds)
        try await alone.stateStore.propose(
            [.reportGuests([GuestReport(guest: guest, addresses: report.addresses)])],
            atSeconds: cluster.seconds + 1)
        log.finish()
        let found = items(log, about: "101").items
        let item = try #require(found.last)
        #expect(item.from == ["web1 on pve1"] && item.to == ["web1 on pve2"])
        #expect(item.cause == "guest 101 moved from pve1 to pve2" && item.user == nil)
        #expect(found.contains { $0.name == "web1.example.com." && $0.guest == 101 })
    }

    @Test func whoComesAndGoesIsReported() throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        var recorder = HistoryRecorder(log)
        var state = ReplicatedState()
        let node = { (number: UInt64) in NodeID(high: 1, low: number) }
        let member = { (number: UInt64, name: String) in
            Member(node: node(number), replica: number, name: name, version: "1", level: 2)
        }
        _ = try state.apply(Command(.found(cluster.id, founder: member(1, "pve1")), atSeconds: 1))
        let author = CommandAuthor(
            user: .init(number: 0, name: "root"), login: .init(number: 1_000, name: "anna"),
            host: "pve1", request: "cluster remove")
        let changes: [(MembershipContext, [UInt64])] = [
            (.init(timeSeconds: 2, member: member(2, "pve2")), [2]),
            (.init(timeSeconds: 3), [2]),
            (.init(timeSeconds: 4, member: member(3, "pve2"), replaced: node(2)), [2, 3]),
            (.init(timeSeconds: 5), [3]),
            (.init(timeSeconds: 6, author: author), []),
        ]
        for (context, learners) in changes {
            let change = try MembershipChange(
                context: context.encoded(), voters: [1], learners: learners)
            let effect = try state.apply(change, index: state.index + 1)
            recorder.record(change, effect, in: state)
        }
        log.finish()
        #expect(
            items(log).items.map { "\($0.who) \($0.host) \($0.subject) \($0.to) \($0.why)" } == [
                "- pve2 member pve2 [\"joined\"] asked to join",
                "- pve2 member pve2 [\"node \(node(3))\"] host replaced",
                "anna as root pve1 member pve2 [\"removed\"] cluster remove",
            ])
    }

    // MARK: Files

    private func line(_ index: UInt64, _ subject: String = "level") -> [UInt8] {
        HistoryLine.octets(
            HistoryItem(
                .init(index: index, time: 1_700_000_000, host: "pve1", cause: "a test"), .cluster,
                subject))
    }

    @Test func anEntryIsReadWithoutTheClaimThatFoundItsAddress() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 86_400)
        let add = HistoryItem.Origin(index: 1, time: 1, host: "pve1", cause: "addresses add")
        let claim = HistoryItem.Origin(index: 1, time: 1, host: "pve1", cause: "addresses claim")
        let written = [
            HistoryItem(add, .claim, "address 10.0.5.2", to: ["new entry 123"]),
            HistoryItem(add, .claim, "entry 10.0.5.2", to: ["kept"]),
            HistoryItem(claim, .claim, "address 10.0.5.3", to: ["new entry 456"]),
        ]
        var lines: [UInt8] = []
        for item in written { lines += HistoryLine.octets(item) }
        try files.append(lines, index: 1, atSeconds: 1)
        try files.settle(1, atSeconds: 1)
        files.finish()
        let reader = HistoryReader(segments: files.segments, query: HistoryQuery(), subject: nil)
        #expect(reader.read().items.map(\.subject) == ["entry 10.0.5.2", "address 10.0.5.3"])
    }

    @Test func aLineReadsAsItWasWritten() throws {
        var origin = HistoryItem.Origin(
            index: 7, time: 8, host: "pve1", user: "root", login: "änne", cause: "a \"test\"\n",
            comment: "back\\slash")
        origin.updateKey = "router"
        origin.requester = "foreman"
        var state = HistoryValues.State(
            name: "a", host: "b", holder: "c", mac: "d", aliases: ["e", "f"], addresses: ["g"])
        (state.reverseName, state.link, state.note) = ("h", "i", "\"j\"")
        for item in [
            HistoryItem(
                origin, .init(.entry, key: "k", part: "p", before: .init(), after: state), "x"),
            HistoryItem(origin, .init(.entry, before: .init(addresses: ["g"])), "x"),
            HistoryItem(
                origin, .record, "www", from: ["1", "2"], to: ["\u{1}"], zone: "example.com.",
                name: "www.example.com.", address: "10.0.0.1", guest: 101),
            HistoryItem(.init(index: 1, time: 2, host: "", cause: ""), .cluster, ""),
        ] {
            let line = HistoryLine.octets(item)
            #expect(line.firstIndex(of: 10) == line.count - 1)
            guard case .item(item) = HistoryLine(line.dropLast()) else {
                Issue.record("\(String(decoding: line, as: UTF8.self))")
                continue
            }
        }
    }

    @Test func whatACrashCutIsBroughtAgain() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/history"
        var files = HistoryFiles(directory: path, keptSeconds: 86_400)
        try files.settle(0, atSeconds: 1)
        for index: UInt64 in 1...3 {
            try files.append(line(index) + line(index, "more"), index: index, atSeconds: 1)
        }
        files.finish()
        let file = try #require(files.segments.first).path
        let whole = try Data(contentsOf: URL(fileURLWithPath: file))
        for cut in 1...(2 * line(3).count) {
            try whole.dropLast(cut).write(to: URL(fileURLWithPath: file))
            let mended = HistoryFiles(directory: path, keptSeconds: 86_400)
            #expect([1, 2].contains(mended.seen), "\(cut)")
            let left = HistoryReader(segments: mended.segments, query: HistoryQuery(), subject: nil)
            #expect(left.read().items.allSatisfy { $0.index <= (mended.seen ?? 0) })
        }
    }

    /// A clean stop makes a snapshot, so the log does not bring the last change again.
    @Test func whatTheSnapshotHasIsKeptThoughItIsTheLast() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 86_400)
        try files.append(line(1), index: 1, atSeconds: 1)
        try files.settle(1, atSeconds: 1)
        try files.settle(1, atSeconds: 1)
        files.finish()
        let again = HistoryFiles(directory: directory.path, keptSeconds: 86_400)
        #expect(again.seen == 1 && again.segments == files.segments)
        let left = HistoryReader(segments: again.segments, query: HistoryQuery(), subject: nil)
        #expect(left.read().items.map(\.index) == [1])
    }

    @Test func whoWentOnAloneIsReported() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        var recorder = HistoryRecorder(log)
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(cluster.id), atSeconds: 1))
        recorder.restored(state, atSeconds: 10)
        let author = CommandAuthor(
            user: .init(number: 0, name: "root"), login: .init(number: 2001, name: "anna"),
            host: "pve1", request: "cluster recover")
        let member = { (number: UInt64) in
            Member(
                node: NodeID(high: 1, low: number), replica: number, name: "pve\(number)",
                version: "1", level: 2)
        }
        recorder.record(
            MembershipStep(
                member(1), without: [member(2), member(3)], index: state.index, atSeconds: 11,
                author: author))
        log.finish()
        let next = self.log(directory)
        var again = HistoryRecorder(next)
        again.restored(state, atSeconds: 12)
        next.finish()
        #expect(
            items(next).items.map { "\($0.who) \($0.host) \($0.subject) \($0.to) \($0.why)" } == [
                "anna as root pve1 member pve1 [\"goes on alone\"] cluster recover",
                "anna as root pve1 member pve2 [\"removed\"] cluster recover",
                "anna as root pve1 member pve3 [\"removed\"] cluster recover",
            ])
    }

    @Test func whatCameWithASnapshotIsReportedAsMissing() async throws {
        let directory = try TemporaryDirectory()
        let log = log(directory)
        var recorder = HistoryRecorder(log)
        var state = ReplicatedState()
        _ = try state.apply(Command(.found(cluster.id), atSeconds: 1))
        recorder.restored(state, atSeconds: 10)
        for second: UInt64 in 2...5 { _ = try state.apply(Command(.advance, atSeconds: second)) }
        recorder.restored(state, atSeconds: 11)
        log.finish()
        #expect(items(log).gaps == [HistoryGap(after: 1, until: 5, time: 11)])
        // Restarted from the same snapshot, it finds nothing new.
        let next = self.log(directory)
        var again = HistoryRecorder(next)
        again.restored(state, atSeconds: 12)
        next.finish()
        #expect(items(next).gaps.count == 1)
    }

    /// A reader goes on after entry 2, and the files begin after entry 5.
    @Test func whatIsNoLongerKeptIsReportedAsMissing() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        try files.settle(5, atSeconds: 1_000)
        try files.append(line(6), index: 6, atSeconds: 1_001)
        files.finish()
        var query = HistoryQuery()
        let cases: [(UInt64, [HistoryGap])] = [
            (2, [HistoryGap(after: 2, until: 5, time: 1_000)]), (5, []),
        ]
        for (after, gaps) in cases {
            query.after = after
            let found = HistoryReader(segments: files.segments, query: query, subject: nil).read()
            #expect(found.gaps == gaps && found.items.map(\.index) == [6])
        }
    }

    @Test func aFileThatACrashLeftEmptyGetsItsFirstLine() throws {
        let directory = try TemporaryDirectory()
        let path = "\(directory.path)/\(String(repeating: "0", count: 19))5.jsonl"
        try Data().write(to: URL(fileURLWithPath: path))
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        try files.append(line(6), index: 6, atSeconds: 1_000)
        files.finish()
        let again = HistoryFiles(directory: directory.path, keptSeconds: 100)
        #expect(again.segments.map(\.path) == [path] && again.segments.map(\.time) == [1_000])
    }

    @Test func oldFilesGo() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        let line = line(1)
        let much = Array(repeatElement(line, count: HistoryFiles.segmentOctets / line.count + 1))
            .flatMap(\.self)
        for (index, second) in [(1, 1_000), (2, 1_050), (3, 1_200)] as [(UInt64, UInt64)] {
            try files.append(much, index: index, atSeconds: second)
        }
        files.finish()
        #expect(files.segments.map(\.time) == [1_050, 1_200])
    }

    @Test func aDamagedFileDoesNotAgeTheOneBefore() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        try files.append(line(1), index: 1, atSeconds: 1_000)
        files.finish()
        try Data().write(to: URL(filePath: directory.path + "/2.jsonl"))
        files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        try files.append(line(3), index: 3, atSeconds: 1_050)
        files.finish()
        #expect(files.segments.map(\.time) == [1_000, 0, 1_050])
    }

    @Test func theLimitKeepsWhatOneEntryChangedTogether() throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        for index: UInt64 in 1...4 {
            try files.append(line(index) + line(index, "more"), index: index, atSeconds: 1)
        }
        var query = HistoryQuery()
        query.limit = 3
        let read = { (query: HistoryQuery) in
            HistoryReader(segments: files.segments, query: query, subject: nil).read()
        }
        #expect(read(query).items.map(\.index) == [3, 3, 4, 4] && read(query).isCut)
        query.after = 1
        #expect(read(query).items.map(\.index) == [2, 2, 3, 3] && read(query).isCut)
        query.after = 3
        #expect(read(query).items.map(\.index) == [4, 4] && !read(query).isCut)
        files.finish()
    }

    @Test(arguments: [(true, 50, 200), (true, 300, 300), (false, 50, 500)])
    func aBriefQueryCountsTheRestOfALargeEntry(isBrief: Bool, limit: Int, listed: Int) throws {
        let directory = try TemporaryDirectory()
        var files = HistoryFiles(directory: directory.path, keptSeconds: 100)
        for index: UInt64 in 1...2 {
            try files.append((0..<500).flatMap { line(index, "\($0)") }, index: index, atSeconds: 1)
        }
        files.finish()
        var query = HistoryQuery()
        query.isBrief = isBrief
        query.limit = limit
        let found = HistoryReader(segments: files.segments, query: query, subject: nil).read()
        #expect(found.items.map(\.subject) == (0..<listed).map { "\($0)" } && found.isCut)
        #expect(found.unlisted == (isBrief ? [.init(index: 2, count: 500 - listed)] : []))
    }

    @Test func anEntryBeyondTheLimitDoesNotHideOtherFiles() throws {
        let directory = try TemporaryDirectory()
        var segments: [HistoryFiles.Segment] = []
        for index: UInt64 in 1...2 {
            var files = HistoryFiles(directory: "\(directory.path)/\(index)", keptSeconds: 100)
            try files.append(line(index) + line(index, "more"), index: index, atSeconds: 1)
            files.finish()
            segments += files.segments
        }
        var query = HistoryQuery()
        query.limit = 1
        let latest = HistoryReader(segments: segments, query: query, subject: nil).read()
        #expect(latest.items.map(\.index) == [2, 2] && latest.isCut)
        query.after = 0
        let oldest = HistoryReader(segments: segments, query: query, subject: nil).read()
        #expect(oldest.items.map(\.index) == [1, 1] && oldest.isCut)
    }
}
