import ClusterState
import Consensus
import Inventory
import Records
import Synchronization
import Testing
import Zones

@testable import AgentTestSupport
@testable import StateStorage

/// Changes are committed, applied and published, in this order; publishing is tried until it works.
@Suite struct StateStoreTests {
    private let cluster = SampleCluster()
    private let publisher = Publisher()

    /// Receives what a state store publishes, or refuses it.
    private final class Publisher: Sendable {
        struct Refusal: Error {}

        private struct Record {
            var isRefusing = false
            var published: [ZoneChange] = []
        }

        private let record = Mutex(Record())

        func setRefusing(_ isRefusing: Bool) {
            record.withLock { $0.isRefusing = isRefusing }
        }

        /// All changes that it accepted.
        var published: [ZoneChange] { record.withLock { $0.published } }

        func publish(_ changes: [ZoneChange]) throws {
            try record.withLock { record in
                if record.isRefusing { throw Refusal() }
                record.published += changes
            }
        }
    }

    private func alone() async throws -> AloneKeeper {
        let publisher = publisher
        let alone = try await StateStore.alone(nowSeconds: cluster.seconds) {
            try publisher.publish($0)
        }
        try await alone.stateStore.propose(
            [.configure(try cluster.settings())], atSeconds: cluster.seconds)
        return alone
    }

    @Test func aChangeIsPreparedBeforeItIsPublished() async throws {
        let alone = try await alone()
        let publisher = publisher
        let seen = Mutex<[[Int]]>([])
        await alone.stateStore.prepare { state in
            let counts = [state.guests.count, publisher.published.count]
            seen.withLock { $0.append(counts) }
        }
        let before = publisher.published.count
        let report = try cluster.report(101, "web1", ["10.0.0.1/24"])
        try await alone.stateStore.propose([.reportGuests([report])], atSeconds: cluster.seconds)
        let calls = seen.withLock { $0 }
        #expect(calls == [[0, before], [1, before]])
        #expect(publisher.published.count > before)
    }

    private func reports(_ name: String = "web1") throws -> [Command.Body] {
        [.reportGuests([try cluster.report(101, name, ["10.0.0.1/24"])])]
    }

    @Test func whatIsAgreedOnIsPublished() async throws {
        let alone = try await alone()
        let before = publisher.published.count
        try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        let state = await alone.stateStore.state
        #expect(state.guests.count == 1)
        #expect(publisher.published.count == before + 2)
    }

    @Test func whatGotLostIsProposedAgain() async throws {
        let alone = try await alone()
        alone.log.lose(true)
        let submission = Task { [cluster, reports] in
            try await alone.stateStore.propose(try reports("web1"), atSeconds: cluster.seconds + 1)
        }
        // Once there is a leader, what was proposed before is proposed again.
        while await alone.stateStore.isIdle { await Task.yield() }
        alone.log.lose(false)
        await alone.stateStore.proposeAgain()
        try await submission.value
        #expect(await alone.stateStore.state.guests.count == 1)
    }

    @Test func whatIsProposedAtOnceIsAllApplied() async throws {
        let alone = try await alone()
        let reports = try (1...50).map { number in
            try cluster.report(UInt32(100 + number), "web\(number)", ["10.0.0.1/24"])
        }
        try await withThrowingTaskGroup(of: Void.self) { [cluster] group in
            for report in reports {
                group.addTask {
                    try await alone.stateStore.propose(
                        [.reportGuests([report])], atSeconds: cluster.seconds)
                }
            }
            try await group.waitForAll()
        }
        #expect(await alone.stateStore.state.guests.count == reports.count)
    }

    @Test func whatIsRefusedIsReported() async throws {
        let alone = try await alone()
        await #expect(throws: StateStoreError.refused(.unknownMember(.member("nobody")))) {
            try await alone.stateStore.propose(
                [.allowReplacement(name: "nobody")], atSeconds: cluster.seconds)
        }
    }

    @Test func whatIsTooLargeIsNotProposed() async throws {
        let alone = try await alone()
        let reports = try (0..<20_000).map { number in
            try cluster.report(UInt32(100 + number), "web\(number)", ["10.0.0.1/24"])
        }
        await #expect(throws: StateStoreError.tooLarge) {
            try await alone.stateStore.propose([.reportGuests(reports)], atSeconds: cluster.seconds)
        }
    }

    /// Every agent stops at an entry of the log that it cannot read.
    @Test func whatNoAgentCouldReadIsNotProposed() async throws {
        let alone = try await alone()
        let index = await alone.stateStore.state.index
        let founder = Member(node: NodeID(high: 1, low: 9), replica: 0, name: "pve9")
        let error = StateStoreError.unreadable(.invalidValue(field: "member.replica"))
        await #expect(throws: error) {
            try await alone.stateStore.propose(
                [.found(ClusterID(high: 1, low: 3), founder: founder)], atSeconds: cluster.seconds)
        }
        #expect(await alone.stateStore.state.index == index)
    }

    @Test func whatWasNotPublishedIsTriedAgain() async throws {
        let alone = try await alone()
        let before = publisher.published
        publisher.setRefusing(true)
        try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        #expect(await alone.stateStore.publishingProblem != nil)
        // However many changes were refused, one publication brings every zone up to date.
        try await alone.stateStore.propose(try reports("web2"), atSeconds: cluster.seconds + 2)
        #expect(publisher.published == before)
        publisher.setRefusing(false)
        try await alone.stateStore.propose(try reports("web3"), atSeconds: cluster.seconds + 3)
        let zones = await alone.stateStore.state.zones.replacements
        #expect(publisher.published.sortingSets == (before + zones).sortingSets)
        #expect(await alone.stateStore.publishingProblem == nil)
    }

    @Test func aSnapshotMakesTheSameStateElsewhere() async throws {
        let alone = try await alone()
        try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        let capture = try #require(await alone.stateStore.capture())
        let before = await alone.stateStore.state
        // Changes after the capture are not in it.
        try await alone.stateStore.propose(try reports("web2"), atSeconds: cluster.seconds + 2)
        let other = Publisher()
        let stateStore = StateStore(node: NodeID(high: 1, low: 2), incarnation: 1) {
            try other.publish($0)
        }
        try await stateStore.restore(descriptor(capture.appliedIndex), nextChunk: capture.nextChunk)
        let after = await stateStore.state
        #expect(after.index == before.index)
        #expect(after.digest == before.digest)
        #expect(other.published.sortingSets == before.zones.replacements.sortingSets)
    }

    @Test(.timeLimit(.minutes(1))) func aSnapshotIsSeenByThoseWhoWait() async throws {
        let alone = try await alone()
        try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        let capture = try #require(await alone.stateStore.capture())
        let stateStore = StateStore(node: NodeID(high: 1, low: 2), incarnation: 1) { _ in }
        let waiting = Task {
            await stateStore.wait(within: .seconds(3_600)) { $0.guests.count == 1 }
        }
        while await stateStore.followers.isEmpty { await Task.yield() }
        try await stateStore.restore(descriptor(capture.appliedIndex), nextChunk: capture.nextChunk)
        #expect(await waiting.value)
    }

    @Test func zonesThatASnapshotDoesNotHaveGo() async throws {
        let alone = try await alone()
        let empty = StateStore(node: NodeID(high: 1, low: 2), incarnation: 1) { _ in }
        let capture = try #require(await empty.capture())
        let zones = await alone.stateStore.state.zones.zones.keys.sorted()
        try await alone.stateStore.restore(descriptor(0), nextChunk: capture.nextChunk)
        #expect(publisher.published.suffix(2) == zones.map { .removed(apex: $0) }[...])
    }

    private func descriptor(_ index: UInt64) -> SnapshotDescriptor {
        SnapshotDescriptor(
            index: index, term: 1, file: 1, sizeOctets: 1,
            sha256: [UInt8](repeating: 0, count: 32), configuration: ReplicaConfiguration())
    }

    @Test func whoReadsSeesWhatWasAgreedOnBefore() async throws {
        let alone = try await alone()
        try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        try await alone.stateStore.catchUp()
        #expect(await alone.stateStore.state.guests.count == 1)
    }

    @Test func onlyALeaderHasATermToWriteUnder() async throws {
        let alone = try await alone()
        #expect(await alone.stateStore.confirmedTerm() == 1)
        alone.log.lead = Lead(term: 2, leader: ReplicaID(2))
        #expect(await alone.stateStore.confirmedTerm() == nil)
    }

    @Test(arguments: [StateStoreError.removed, .notWritable(reason: "no room")])
    func whatHoldsThisNodeBackIsNamed(obstacle: StateStoreError) async throws {
        let alone = try await alone()
        alone.log.obstacle = obstacle
        await #expect(throws: obstacle) {
            try await alone.stateStore.propose(try reports(), atSeconds: cluster.seconds + 1)
        }
        #expect(await alone.stateStore.state.guests.isEmpty)
    }

    /// The former leader may not know yet that it has been replaced.
    @Test func aNewLeaderWaitsForWhatIsUnderWayElsewhere() async throws {
        let alone = try await alone()
        alone.log.lead = Lead(term: 2, leader: ReplicaID(1), isOurs: true, since: .now)
        let started = ContinuousClock.now
        #expect(await alone.stateStore.confirmedTerm(settling: .milliseconds(200)) == 2)
        #expect(.now - started >= .milliseconds(200))
    }

    @Test func whoWaitsIsNotifiedOfTheEnd() async throws {
        let stateStore = StateStore(node: NodeID(high: 1, low: 1), incarnation: 1) { _ in }
        let log = ImmediateLog(stateStore)
        log.lose(true)
        await stateStore.attach(log)
        let work = Task { await stateStore.run() }
        let submission = Task {
            _ = await #expect(throws: StateStoreError.unknown) {
                try await stateStore.propose([.advance], atSeconds: 1)
            }
        }
        while await stateStore.isIdle { await Task.yield() }
        work.cancel()
        await submission.value
        await #expect(throws: StateStoreError.stopped) {
            try await stateStore.propose([.advance], atSeconds: 1)
        }
    }
}

extension [ZoneChange] {
    /// The same changes, with the sets of whole zones in canonical order.
    fileprivate var sortingSets: [ZoneChange] {
        map { change in
            guard case .replaced(let apex, let sets) = change else { return change }
            return .replaced(apex: apex, sets: sets.sorted { $0.key < $1.key })
        }
    }
}
