import TestServers
import Foundation
import Logging
import Synchronization
import Testing

@testable import Consensus

@Suite(.timeLimit(.minutes(2))) struct HostTests {
    private struct Node {
        let id: ReplicaID
        let host: ReplicaHost
        let journal: Journal
    }

    private let scratch: Scratch
    private let network = LocalNetwork()

    init() throws { scratch = try Scratch() }

    private func node(
        _ number: UInt64, of voters: UInt64, change: (inout HostSettings) -> Void = { _ in }
    ) throws -> Node {
        let id = Cluster.id(number)
        let directory = scratch.path + "/\(number)"
        try Files.makeDirectory(directory)
        var settings = HostSettings(replica: id, cluster: "test", directory: directory)
        settings.tick = .milliseconds(20)
        settings.bootstrap = (0..<voters).map {
            FirstMember(id: Cluster.id($0 + 1), context: [])
        }
        change(&settings)
        if !WriteAheadLog.exists(in: directory) {
            try WriteAheadLog.create(in: directory, identity: settings.identity)
        }
        var logger = Logger(label: "test")
        logger.logLevel = .error
        let journal = Journal()
        let host = try ReplicaHost(
            settings: settings, machine: journal,
            transport: LocalTransport(id: id, network: network), logger: logger)
        network.add(host, as: id)
        return Node(id: id, host: host, journal: journal)
    }

    private func leader(of nodes: [Node]) async throws -> Node {
        let first = try #require(nodes.first)
        for await status in first.host.statusChanges() {
            if let leader = nodes.first(where: { $0.id == status.leader }) { return leader }
        }
        throw ConsensusError.stopped
    }

    private func running(
        _ nodes: [Node], _ body: () async throws -> Void
    ) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for node in nodes { group.addTask { try await node.host.run() } }
            do { try await body() } catch {
                for node in nodes { node.host.stop() }
                throw error
            }
            for node in nodes { node.host.stop() }
            try await group.waitForAll()
        }
    }

    private func propose(_ numbers: Range<Int>, at node: Node) async {
        for number in numbers {
            let command = [UInt8(number & 255), UInt8(number >> 8)]
            while await node.host.propose(command) != .accepted { await Task.yield() }
        }
    }

    @Test func aSoleVoterRemembersAfterARestart() async throws {
        for round in 0..<3 {
            let node = try node(1, of: 1)
            try await running([node]) {
                _ = try await leader(of: [node])
                await propose(round * 50..<round * 50 + 50, at: node)
                await node.journal.wait(for: round * 50 + 50)
                let index = try await node.host.readIndex()
                #expect(await node.journal.index >= index)
            }
            #expect(await node.journal.commands.count == round * 50 + 50)
        }
    }

    @Test func theLeadIsKnownWhenAReadIsAnswered() async throws {
        for _ in 0..<100 {
            let node = try node(1, of: 1)
            try await running([node]) {
                _ = try await node.host.readIndex()
                #expect(node.host.status?.leader == node.id)
            }
        }
    }

    @Test func snapshotsBoundTheLogAndBringALateReplicaUp() async throws {
        let shrink: (inout HostSettings) -> Void = {
            $0.snapshotEntries = 100
            $0.keptEntries = 10
        }
        let nodes = try (1...3).map { try node($0, of: 3, change: shrink) }
        try await running(nodes) {
            let leader = try await leader(of: nodes)
            let late = try #require(nodes.first { $0.id != leader.id })
            await propose(0..<20, at: leader)
            await late.journal.wait(for: 20)
            network.cut(late.id, true)
            await propose(20..<1020, at: leader)
            await leader.journal.wait(for: 1020)
            network.cut(late.id, false)
            await late.journal.wait(for: 1020)
            #expect(await late.journal.restored.count >= 1)
            #expect(await late.journal.commands == leader.journal.commands)
        }
        // The same after a restart, from the snapshot and the later entries.
        let again = try (1...3).map { try node($0, of: 3, change: shrink) }
        try await running(again) {
            for node in again { await node.journal.wait(for: 1020) }
            for node in again {
                #expect(await node.journal.restored.count == 1)
                #expect(await node.journal.commands == again[0].journal.commands)
            }
        }
    }

    /// The last snapshot does not list members that join later, and the log before it is gone.
    @Test func whoJoinsAfterTheLastSnapshotIsBroughtUp() async throws {
        let shrink: (inout HostSettings) -> Void = {
            $0.snapshotEntries = 100
            $0.keptEntries = 10
        }
        let first = try node(1, of: 1, change: shrink)
        let second = try node(2, of: 0, change: shrink)
        try await running([first, second]) {
            let leader = try await leader(of: [first])
            await propose(0..<150, at: leader)
            await leader.journal.wait(for: 150)
            while await leader.host.currentStatus()?.first == 1 { await Task.yield() }
            let snapshot = try #require(leader.host.lastSnapshot())
            #expect(snapshot.descriptor.index >= 100)
            #expect(snapshot.writtenSeconds != nil)
            #expect(second.host.lastSnapshot() == nil)
            while await leader.host.change(.addLearner(second.id), context: []) != .accepted {
                await Task.yield()
            }
            let deadline = ContinuousClock.now + .seconds(30)
            while await second.journal.commands.count < 150, .now < deadline { await Task.yield() }
            #expect(await second.journal.restored.count == 1)
            #expect(await second.journal.commands == leader.journal.commands)
        }
    }

    /// Each has heard from nobody at the moment when it begins to lead.
    @Test func theLeadIsHandedOverAsSoonAsItIsWon() async throws {
        let nodes = try (1...3).map { try node($0, of: 3) { $0.tick = .milliseconds(200) } }
        try await running(nodes) {
            var handovers = 0
            while handovers < 10, !Task.isCancelled {
                for node in nodes where node.host.status?.role == .leader {
                    #expect(await node.host.handOver(within: .seconds(30)))
                    #expect(await node.host.currentStatus()?.role == .follower)
                    handovers += 1
                }
                await Task.yield()
            }
        }
    }

    @Test func aNewLeaderWaitsForAnswersUntilItsTimeoutEnds() async throws {
        let nodes = try (1...3).map { try node($0, of: 3) { $0.tick = .milliseconds(200) } }
        let late = nodes[2].id
        network.cut(late, true)
        try await running(nodes) {
            let host = try await leader(of: nodes).host
            async let withLongTimeout = host.currentStatus(timeout: .seconds(60)) {
                $0.isActive(late)
            }
            let hasty = await host.currentStatus(timeout: .seconds(1)) { $0.isActive(late) }
            #expect(hasty?.isActive(late) == false)
            network.cut(late, false)
            #expect(await withLongTimeout?.isActive(late) == true)
        }
    }

    @Test func aReadWithoutALeaderFails() async throws {
        let node = try node(1, of: 3) { $0.readTimeout = .milliseconds(50) }
        try await running([node]) {
            await #expect(throws: ConsensusError.self) { try await node.host.readIndex() }
            #expect(await node.host.propose([1]) == .noLeader)
        }
        await #expect(throws: ConsensusError.stopped) { try await node.host.readIndex() }
    }

    @Test func anAnswerAfterTheNextRequestServesARead() async {
        let result: Result<UInt64, ConsensusError> = await withCheckedContinuation { waiter in
            var reads = PendingReads()
            let request = reads.add([waiter])
            let next = reads.tick(timeout: .seconds(3_600))
            #expect(next == request + 1)
            reads.answer([ReadAnswer(context: request, index: 7)])
            reads.failAll(.stopped)
        }
        #expect(result == .success(7))
    }

    /// The disk is full or fails from the start, so the host cannot take part in the cluster yet.
    @Test(arguments: [
        ConsensusError.diskFull(operation: "write", path: "node.json", reason: "no room"),
        .diskFailing(operation: "write", path: "node.json", reason: "read-only file system"),
    ])
    func whatIsKnownIsShownWhileTheDiskCannotBeWritten(error: ConsensusError) async throws {
        let first = try node(1, of: 1)
        try await running([first]) {
            _ = try await leader(of: [first])
            await propose(0..<50, at: first)
            await first.journal.wait(for: 50)
        }
        let isFull = Mutex(true)
        let second = try node(1, of: 1) {
            $0.roomOctets = 0
            $0.prepare = { () throws(ConsensusError) in
                guard isFull.withLock({ $0 }) else { return }
                throw error
            }
        }
        try await running([second]) {
            await second.journal.wait(for: 50)
            #expect(second.host.problem?.contains("node.json") == true)
            #expect(await second.host.propose([1]) == .noLeader)
            await #expect(throws: ConsensusError.self) { try await second.host.readIndex() }
            isFull.withLock { $0 = false }
            _ = try await leader(of: [second])
            #expect(second.host.problem == nil)
            await propose(50..<60, at: second)
            await second.journal.wait(for: 60)
        }
        #expect(await second.journal.commands.count == 60)
    }

    /// As with a disk that fails or is unmounted while the agent runs.
    @Test func aLogThatIsAwayIsWaitedFor() async throws {
        let node = try node(1, of: 1) { $0.snapshotCost = .seconds(3_600) }
        let log = scratch.path + "/1/wal"
        let away = scratch.path + "/1/away"
        let large = [UInt8](repeating: 1, count: 400_000)
        try await running([node]) {
            _ = try await leader(of: [node])
            try FileManager.default.moveItem(atPath: log, toPath: away)
            // The loss is noticed when the next segment is made.
            while node.host.problem == nil { _ = await node.host.propose(large) }
            let known = await node.journal.commands.count
            #expect(known > 10 && node.host.problem?.contains("wal") == true)
            #expect(await node.host.currentStatus()?.leader == nil)
            #expect(await node.host.propose([1]) == .noLeader)
            try FileManager.default.moveItem(atPath: away, toPath: log)
            while node.host.problem != nil { await Task.yield() }
            _ = try await leader(of: [node])
            await propose(0..<3, at: node)
            // Entries that were written and not committed come first.
            while await node.journal.commands.suffix(3).map(\.count) != [2, 2, 2] {
                await Task.yield()
            }
            #expect(await node.journal.commands.count >= known + 3)
        }
    }

    @Test func aFullDiskIsWaitedFor() async throws {
        try Needs.mounts()
        let disk = try SmallDisk(at: scratch.path, megabytes: 64)
        defer { disk.remove() }
        let node = try node(1, of: 1) {
            $0.roomOctets = 16 << 20
            $0.snapshotCost = .seconds(3_600)
        }
        let large = [UInt8](repeating: 1, count: 400_000)
        try await running([node]) {
            _ = try await leader(of: [node])
            try disk.fill()
            while node.host.problem == nil { _ = await node.host.propose(large) }
            let problem = try #require(node.host.problem)
            #expect(problem.contains("no space left on device") && problem.contains("make room"))
            let known = await node.journal.commands.count
            #expect(known > 10)
            #expect(await node.host.currentStatus()?.leader == nil)
            try disk.empty()
            while node.host.problem != nil { await Task.yield() }
            _ = try await leader(of: [node])
            await propose(0..<3, at: node)
            await node.journal.wait(for: known + 3)
            #expect(await node.journal.commands.suffix(3).map(\.count) == [2, 2, 2])
        }
    }

    @Test func aSnapshotIsWrittenWhenTheStateMachineAsksForOne() async throws {
        let node = try node(1, of: 1) { $0.snapshotCost = .seconds(3_600) }
        try await running([node]) {
            _ = try await leader(of: [node])
            await propose(0..<3, at: node)
            await node.journal.wait(for: 3)
            #expect(node.host.lastSnapshot() == nil)
            _ = await node.host.propose(Journal.urgent)
            while node.host.lastSnapshot() == nil { await Task.yield() }
            #expect(await node.journal.index == node.host.lastSnapshot()?.descriptor.index)
        }
    }

    /// A stop writes a snapshot of what no earlier one has, however quick it was to apply.
    @Test(arguments: [Duration.nanoseconds(1), .seconds(3_600)])
    func aRestartAppliesNothingAgain(snapshotCost: Duration) async throws {
        let first = try node(1, of: 1) { $0.snapshotCost = snapshotCost }
        try await running([first]) {
            _ = try await leader(of: [first])
            await propose(0..<200, at: first)
            await first.journal.wait(for: 200)
            await first.host.saveForRestart(within: .seconds(30))
        }
        let second = try node(1, of: 1)
        try await running([second]) {
            await second.journal.wait(for: 200)
            #expect(await second.journal.restored == [first.journal.index])
        }
    }

    /// As after `data_dir` was restored from a copy: the leader relies on entries that are lost.
    @Test func everyCallerIsAnsweredWhenTheEngineFails() async throws {
        let node = try node(1, of: 2)
        async let outcome = node.host.propose([1])
        async let status = node.host.currentStatus()
        // The engine's heartbeat: type 8, to 1, from 2, term 99, committed up to entry 99.
        node.host.received([8, 8, 16, 1, 24, 2, 32, 99, 64, 99], from: Cluster.id(2))
        await #expect(throws: ConsensusError.self) { try await node.host.run() }
        let answers = await (outcome, status)
        #expect(answers.0 != .accepted && answers.1?.leader == nil)
    }

    @Test func aReplicaThatWaitsForItsDiskDoesNotHang() async throws {
        let gate = scratch.path + "/gate"
        try #require(mkfifo(gate, 0o600) == 0)
        let node = try node(1, of: 1) {
            $0.prepare = { () throws(ConsensusError) in Self.waitAsForADisk(until: gate) }
        }
        try await running([node]) {
            while node.host.isStalled(longerThan: .zero) { await Task.yield() }
            close(open(gate, O_WRONLY))
            _ = try await leader(of: [node])
            #expect(!node.host.isStalled(longerThan: .seconds(60)))
            // Between two ticks it waits for inputs, not for the disk.
            while !node.host.isStalled(longerThan: .zero) { await Task.yield() }
        }
    }

    /// Waits in the kernel until somebody opens the FIFO for writing. The state of the thread is
    /// the same as while it waits for a disk: it has started a child, which has to open the FIFO
    /// before it runs its program.
    private static func waitAsForADisk(until gate: String) {
        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, gate, O_RDONLY, 0)
        var words: [UnsafeMutablePointer<CChar>?] = [strdup("true"), nil]
        defer { words.forEach { free($0) } }
        var child: pid_t = 0
        guard posix_spawn(&child, "/bin/true", &actions, nil, &words, nil) == 0 else { return }
        waitpid(child, nil, 0)
    }

    @Test func aMissingLogEndsTheHost() async throws {
        let node = try node(1, of: 1)
        try FileManager.default.removeItem(atPath: scratch.path + "/1/wal")
        await #expect(throws: ConsensusError.self) { try await node.host.run() }
    }
}
