import Logging

/// The loop of the replica's thread: it dequeues inputs, advances the time, and does what the
/// engine asks for. Inputs that arrive during a disk write are handled together in the next round.
final class HostLoop {
    private let settings: HostSettings
    private let replica: Replica<WriteAheadLog>
    private let mailbox: Mailbox
    private let outlet: ReplicaOutput
    private var reads = PendingReads()
    private var nextTick: ContinuousClock.Instant
    /// The engine has made progress that the published status lacks.
    private var hasNews = false
    /// When another replica last sent a message.
    private var heardAt = ContinuousClock.now
    /// When the last input arrived that was neither a status request nor a heartbeat response.
    private var busyAt = ContinuousClock.now

    /// The most ticks to catch up on at once. After a longer pause, for example of a stopped
    /// process, the other missed ticks are skipped.
    private static let maximumTicksAtOnce = 2
    /// How long the loop sleeps in a one-member cluster, where no heartbeats are sent or expected.
    private static let lonePause = Duration.seconds(10)

    init(
        settings: HostSettings, mailbox: Mailbox, outlet: ReplicaOutput
    ) throws(ConsensusError) {
        let log = try WriteAheadLog(in: settings.directory, identity: settings.identity)
        let logger = outlet.logger
        replica = try Replica(
            settings: settings.replica, log: log, bootstrap: settings.bootstrap,
            logger: { level, text in
                logger.log(
                    level: .init(level), "\(text)",
                    metadata: ["term": "\(outlet.status?.term ?? 0)"])
            })
        self.settings = settings
        self.mailbox = mailbox
        self.outlet = outlet
        nextTick = .now + settings.tick
        // Debian 12 builds with 3.4, Debian 13 with 3.5: the line tells which engine wrote the log.
        logger.info(
            "log open",
            metadata: ["engine": "etcd \(Engine.version / 10).\(Engine.version % 10)"])
        outlet.begin(log.snapshots, restored: replica.restored.snapshot)
        outlet.publish(try replica.status())
    }

    /// Runs until `stop`.
    func run() throws(ConsensusError) {
        try processReady(isDue: false)
        outlet.markRestored()
        // A sole voter need not wait for a leader.
        if try replica.status().configuration.voters == [settings.replica.id] {
            try replica.campaign()
        }
        while true {
            let wake = nextWake
            let inputs = mailbox.dequeue(within: wake - .now, defersResponses: isLeadingAtRest)
            for case .stop in inputs {
                // This snapshot only makes the next start faster, so an error does not matter.
                for case .wroteSnapshot(let descriptor) in inputs { try? adoptSnapshot(descriptor) }
                for input in inputs { input.abandon() }
                reads.failAll(.stopped)
                return
            }
            // Ticks that were put off come before the message that resets the election timer.
            let wasDue = wake > nextTick ? try passTime() : false
            try handle(inputs)
            try processReady(isDue: try passTime() || wasDue)
        }
    }

    /// When the loop must wake if no input arrives. An idle follower saves wake-ups by ticking when
    /// a heartbeat arrives; once one is missing, it ticks on schedule again.
    private var nextWake: ContinuousClock.Instant {
        guard reads.isEmpty, !replica.wantsSnapshot, let status = outlet.status else {
            return nextTick
        }
        if status.role == .follower { return max(nextTick, heardAt + settings.tick * 1.5) }
        let members = status.configuration
        let isAlone = members.voters == [status.id] && members.learners.isEmpty
        return status.role == .leader && isAlone && !hasNews ? .now + Self.lonePause : nextTick
    }

    /// Whether this replica is an idle leader whose followers are all up to date. Heartbeat
    /// responses are then not urgent, and are read just before the next tick.
    private var isLeadingAtRest: Bool {
        guard reads.isEmpty, .now - busyAt > settings.tick * 3, let status = outlet.status,
            status.role == .leader
        else { return false }
        return status.progress.allSatisfy { status.isActive($0) && $1.match == status.last }
    }

    /// Processes the engine's pending work: stores entries, sends messages, and passes on committed
    /// entries. With `isDue` the status is published even if nothing changed.
    private func processReady(isDue: Bool) throws(ConsensusError) {
        var isDue = isDue
        while let progress = try replica.process(send: outlet.send) {
            if progress.changesLead || progress.changesConfiguration {
                // First, since whoever is woken by a read or an entry may ask who leads.
                outlet.publish(try replica.status())
                isDue = true
            }
            reads.answer(progress.reads)
            outlet.handle(progress)
            hasNews = true
        }
        guard isDue else { return }
        outlet.publish(try replica.status())
        hasNews = false
    }

    /// Advances the engine's time. Returns whether a tick passed.
    private func passTime() throws(ConsensusError) -> Bool {
        var ticks = 0
        while .now >= nextTick {
            ticks += 1
            guard ticks <= Self.maximumTicksAtOnce else {
                nextTick = .now + settings.tick
                break
            }
            nextTick += settings.tick
            try replica.tick()
        }
        guard ticks > 0 else { return false }
        // Requested again on every tick until there is one, since writing it may have failed.
        if replica.wantsSnapshot { outlet.requestSnapshot() }
        if let context = reads.tick(timeout: settings.readTimeout) {
            try replica.readIndex(context: context)
        }
        return true
    }

    private typealias Proposal = ([UInt8], CheckedContinuation<ProposalOutcome, Never>)

    private func handle(_ inputs: [Input]) throws(ConsensusError) {
        var proposals: [Proposal] = []
        var readers: [PendingReads.Waiter] = []
        var failure: ConsensusError?
        for input in inputs {
            if !input.isRoutine { busyAt = .now }
            do throws(ConsensusError) {
                try handle(input, &proposals, &readers)
            } catch {
                // The callers of the other inputs wait for an answer too.
                input.abandon()
                failure = failure ?? error
            }
        }
        let request = readers.isEmpty ? nil : reads.add(readers)
        if let failure {
            for (_, waiter) in proposals { waiter.resume(returning: .noLeader) }
            throw failure
        }
        try propose(proposals)
        if let request { try replica.readIndex(context: request) }
        // Last, after all other inputs have their answer: this throws if the disk is full.
        for case .wroteSnapshot(let descriptor) in inputs { try adoptSnapshot(descriptor) }
    }

    /// Handles one input. Proposals and reads are only collected, since they are handled together.
    private func handle(
        _ input: Input, _ proposals: inout [Proposal], _ readers: inout [PendingReads.Waiter]
    ) throws(ConsensusError) {
        switch input {
        case .propose(let command, let waiter): proposals.append((command, waiter))
        case .read(let waiter): readers.append(waiter)
        case .message(let octets, let sender):
            heardAt = .now
            try tolerant { () throws(ConsensusError) in
                try replica.step(octets, from: sender)
            }
        case .snapshot(let octets, let sender, let descriptor):
            guard hasFile(descriptor) else { return }
            try tolerant { () throws(ConsensusError) in
                try replica.stepSnapshot(octets, from: sender)
            }
        case .change(let change, let context, let waiter):
            waiter.resume(returning: try replica.propose(change, context: context))
        case .status(let waiter): waiter.resume(returning: try replica.status())
        case .commands(let index, let waiter):
            waiter.resume(returning: try replica.commands(after: index))
        case .transfer(let successor): try replica.transferLeadership(to: successor)
        case .unreachable(let peer): try replica.reportUnreachable(peer)
        case .sentSnapshot(let peer, let isDelivered):
            try replica.reportSnapshot(peer, isDelivered: isDelivered)
        case .wroteSnapshot, .stop: break
        }
    }

    /// Whether the snapshot's file still exists. Reopening the log after a disk error removes the
    /// files that it does not know, perhaps one whose input is still in the mailbox.
    private func hasFile(_ snapshot: SnapshotDescriptor) -> Bool {
        outlet.store.map { Files.exists($0.path(of: snapshot)) } ?? false
    }

    /// Records a newly written snapshot and compacts the log, unless the file has been removed.
    private func adoptSnapshot(_ snapshot: SnapshotDescriptor) throws(ConsensusError) {
        guard hasFile(snapshot) else { return }
        try replica.compact(
            snapshot, keepingEntries: settings.keptEntries, keepingOctets: settings.keptOctets)
    }

    /// Ignores errors that a peer's message caused: they must not stop this replica.
    private func tolerant(
        _ body: () throws(ConsensusError) -> Void
    ) throws(ConsensusError) {
        do throws(ConsensusError) {
            try body()
        } catch {
            guard case .messageRefused = error else { throw error }
            outlet.logger.warning("\(error), ignoring")
        }
    }

    /// Proposes the commands in as few messages as possible, and returns each one's outcome.
    private func propose(_ proposals: [Proposal]) throws(ConsensusError) {
        var rest = proposals[...]
        // Left only if the engine has failed.
        defer { for (_, waiter) in rest { waiter.resume(returning: .noLeader) } }
        while let first = rest.first {
            var octets = first.0.count + 16
            var count = 1
            for next in rest.dropFirst() {
                octets += next.0.count + 16
                guard octets <= Int(settings.replica.maximumMessageOctets) else { break }
                count += 1
            }
            let batch = rest.prefix(count)
            let isFull = outlet.backlog.now > settings.maximumWaitingOctets
            let outcome = isFull ? .overloaded : try replica.propose(batch.map(\.0))
            for (_, waiter) in batch { waiter.resume(returning: outcome) }
            rest = rest.dropFirst(count)
        }
    }

    /// Fails all pending reads with the error that ended the loop.
    func finish(_ error: ConsensusError) { reads.failAll(error) }
}

/// Linearizable reads that wait for their read index. One request to the leader serves all reads
/// that came together. It is repeated on every tick, since a request may be lost.
struct PendingReads {
    typealias Waiter = CheckedContinuation<Result<UInt64, ConsensusError>, Never>
    /// The waiting reads, keyed by the context of their first ReadIndex request.
    private var waiting: [UInt64: (since: ContinuousClock.Instant, waiters: [Waiter])] = [:]
    /// The context of the last request. Starts at random, so that no answer from before a restart
    /// matches.
    private var context = UInt64.random(in: 0 ... .max / 2)

    var isEmpty: Bool { waiting.isEmpty }

    /// Queues reads, and returns the context for their ReadIndex request.
    mutating func add(_ waiters: [Waiter]) -> UInt64 {
        context += 1
        waiting[context] = (.now, waiters)
        return context
    }

    /// Resumes the reads of each answered request, and of all earlier ones. On a slow disk or
    /// network an answer may take longer than a tick, so answers to older requests count too.
    mutating func answer(_ answers: [ReadAnswer]) {
        for answer in answers where answer.context <= context {
            for (request, found) in waiting where request <= answer.context {
                waiting[request] = nil
                for waiter in found.waiters { waiter.resume(returning: .success(answer.index)) }
            }
        }
    }

    /// Fails reads that have timed out. Returns the context for a new ReadIndex request, or `nil`
    /// if no reads are left.
    mutating func tick(timeout: Duration) -> UInt64? {
        for (request, found) in waiting where found.since + timeout <= .now {
            waiting[request] = nil
            for waiter in found.waiters {
                waiter.resume(returning: .failure(.noAnswer(reason: "no leader, no answer")))
            }
        }
        guard !waiting.isEmpty else { return nil }
        context += 1
        return context
    }

    mutating func failAll(_ error: ConsensusError) {
        for (_, waiters) in waiting.values {
            for waiter in waiters { waiter.resume(returning: .failure(error)) }
        }
        waiting = [:]
    }
}

extension Logger.Level {
    init(_ level: EngineLogLevel) {
        switch level {
        // The agent itself tells operators what they should know of these lines.
        case .debug, .info: self = .debug
        case .warning: self = .warning
        case .error: self = .error
        }
    }
}
