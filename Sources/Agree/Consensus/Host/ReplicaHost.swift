package import Logging
import Threads

/// Runs a replica on this host: its thread and clock, its log and snapshots on the disk, and the
/// delivery of committed entries to the state machine. Any thread may call it. No call blocks,
/// except those of `IncomingSnapshot`, which write to the disk.
package final class ReplicaHost: Sendable {
    private let settings: HostSettings
    private let machine: any StateMachine
    private let mailbox: Mailbox
    let outlet: ReplicaOutput
    /// The queue of work for the `Applier`.
    private let works: AsyncStream<Applier.Work>
    private let snapshotsToSend: AsyncStream<OutgoingMessage>
    /// Set while a leader's snapshot is being received.
    private let isReceiving = Flag()
    private let hasRun = Flag()

    /// Sets up the replica without opening any file; `run` opens the log.
    package init(
        settings: HostSettings, machine: any StateMachine, transport: any PeerTransport,
        logger: Logger
    ) throws(ConsensusError) {
        self.settings = settings
        self.machine = machine
        var logger = logger
        logger[metadataKey: "replica"] = "\(settings.replica.id)"
        mailbox = try Mailbox(
            maximumInputs: settings.maximumWaiting, maximumOctets: settings.maximumWaitingOctets)
        let (works, worksInlet) = AsyncStream.makeStream(of: Applier.Work.self)
        let (snapshots, snapshotsInlet) = AsyncStream.makeStream(
            of: OutgoingMessage.self,
            bufferingPolicy: .bufferingOldest(ReplicaOutput.maximumSnapshotsWaiting))
        self.works = works
        snapshotsToSend = snapshots
        outlet = ReplicaOutput(
            transport: transport, mailbox: mailbox, logger: logger, works: worksInlet,
            snapshotsToSend: snapshotsInlet)
    }

    /// Opens the log and runs until `stop` or cancellation. Throws an error that the replica cannot
    /// survive; then the process has to end. Call it once.
    package func run() async throws {
        precondition(hasRun.set(), "a host runs once")
        try await withTaskCancellationHandler {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await self.runThread() }
                group.addTask { try await self.runApplier() }
                group.addTask { await self.sendSnapshots() }
                do {
                    while try await group.next() != nil {}
                } catch {
                    stop()
                    group.cancelAll()
                    while await group.nextResult() != nil {}
                    throw error
                }
            }
        } onCancel: {
            stop()
        }
    }

    /// Stops the replica, so that `run` returns.
    package func stop() { _ = mailbox.put(.stop, isUrgent: true) }

    private func runThread() async throws {
        let settings = settings
        let mailbox = mailbox
        let outlet = outlet
        let result: Result<Void, ConsensusError> = await withCheckedContinuation { waiter in
            do throws(ConsensusError) {
                try OwnThread.start("pipam-replica") {
                    mailbox.reader.recordProgress()
                    waiter.resume(
                        returning: Result { () throws(ConsensusError) in
                            var supervisor = HostSupervisor(
                                settings: settings, mailbox: mailbox, outlet: outlet)
                            try supervisor.run()
                        })
                }
            } catch {
                waiter.resume(returning: .failure(error))
            }
        }
        mailbox.close()
        outlet.end()
        try result.get()
    }

    private func runApplier() async throws {
        var applier: Applier?
        for await work in works {
            // The store exists before the first work is queued.
            guard let store = outlet.store else { continue }
            var working =
                applier
                ?? Applier(settings: settings, machine: machine, store: store, outlet: outlet)
            try await working.run(work)
            applier = working
        }
    }

    /// Sends one snapshot after the other, since each uses all the bandwidth that it is allowed.
    private func sendSnapshots() async {
        for await message in snapshotsToSend {
            guard case .snapshot(let descriptor) = message.kind, let store = outlet.store else {
                continue
            }
            let isDelivered = await outlet.transport.sendSnapshot(
                to: message.receiver, message: message.octets, descriptor: descriptor,
                path: store.path(of: descriptor))
            _ = mailbox.put(
                .sentSnapshot(message.receiver, isDelivered: isDelivered), isUrgent: true)
        }
    }
}

extension ReplicaHost {
    /// The status at the last tick or change of leader; `nil` before the log is open.
    package var status: ReplicaStatus? { outlet.status }

    /// Why the log cannot be written, with the remedy; `nil` if it can. Meanwhile the replica takes
    /// no part in the cluster, but keeps the applied state. It continues by itself.
    package var problem: String? { outlet.problem }

    /// Why the last snapshot was not written; `nil` if it was. Meanwhile the log only grows.
    package var snapshotProblem: String? { outlet.snapshotProblem }

    /// Writes a snapshot, so that the next start need not apply the entries since the last one.
    /// Waits at most `wait`. Call it before a stop.
    package func saveForRestart(within wait: Duration) async {
        let written = outlet.requestLastSnapshot()
        _ = await firstOf(within: wait) { for await _ in written {} }
    }

    /// Whether the replica's thread hangs: for this long it has not polled for inputs, as it does
    /// on every tick, and it does not wait for the disk either.
    package func isStalled(longerThan timeout: Duration) -> Bool {
        !mailbox.isClosed && mailbox.reader.isStalled(longerThan: timeout)
    }

    /// Asks the replica's thread for its status; `nil` if it does not run.
    package func currentStatus() async -> ReplicaStatus? {
        await withCheckedContinuation { waiter in
            if !mailbox.put(.status(waiter), isUrgent: true) { waiter.resume(returning: nil) }
        }
    }

    /// The commands in the log after an index, whether they are known to be committed or not. The
    /// commit index is not flushed, so after a power cut they include some that were confirmed.
    package func commands(after index: UInt64) async throws(ConsensusError) -> [StoredCommand] {
        let commands: [StoredCommand]? = await withCheckedContinuation { waiter in
            if !mailbox.put(.commands(after: index, waiter), isUrgent: true) {
                waiter.resume(returning: nil)
            }
        }
        guard let commands else { throw .noAnswer(reason: problem ?? "the log is closed") }
        return commands
    }

    /// Returns the status for checking which members answer. A new leader has heard from nobody
    /// yet, so it waits until `hasHeardEnough`, or has led for `timeout`. Others return at once.
    package func currentStatus(
        timeout: Duration, hasHeardEnough: (ReplicaStatus) -> Bool
    ) async -> ReplicaStatus? {
        while let status = await currentStatus() {
            guard status.role == .leader, !hasHeardEnough(status), outlet.timeInLead < timeout,
                !Task.isCancelled
            else { return status }
            await Task.pause(for: .milliseconds(20))
        }
        return nil
    }

    /// The newest snapshot on the disk, and when it was written, in seconds since 1970; `nil`
    /// before the first, or where it cannot be read.
    package func lastSnapshot() -> (descriptor: SnapshotDescriptor, writtenSeconds: UInt64?)? {
        guard let store = outlet.store, let newest = try? store.descriptors().last else {
            return nil
        }
        return (newest, store.writtenSeconds(newest))
    }

    /// Gives the status now and whenever role, leader, term or configuration change. A slow reader
    /// gets only the latest. The stream ends with the host.
    package func statusChanges() -> AsyncStream<ReplicaStatus> { outlet.watch() }

    /// Proposes a command, which must not be empty; a follower forwards it to the leader.
    /// `accepted` does not mean committed: watch for the command to be applied.
    package func propose(_ command: [UInt8]) async -> ProposalOutcome {
        guard command.count <= settings.replica.maximumEntryOctets else { return .tooLarge }
        return await withCheckedContinuation { waiter in
            if !mailbox.put(.propose(command, waiter)) { waiter.resume(returning: .overloaded) }
        }
    }

    /// Proposes a membership change, which only the leader accepts.
    package func change(
        _ change: ConfigurationChange, context: [UInt8]
    ) async -> ChangeOutcome {
        await withCheckedContinuation { waiter in
            if !mailbox.put(.change(change, context, waiter), isUrgent: true) {
                waiter.resume(returning: .notLeader)
            }
        }
    }

    /// Returns the index that must be applied here for a linearizable read (Raft's ReadIndex).
    package func readIndex() async throws(ConsensusError) -> UInt64 {
        let result: Result<UInt64, ConsensusError> = await withCheckedContinuation { waiter in
            if !mailbox.put(.read(waiter)) {
                waiter.resume(
                    returning: .failure(
                        mailbox.isClosed ? .stopped : .noAnswer(reason: "too much is waiting")))
            }
        }
        return try result.get()
    }

    /// On the leader: passes leadership to the most up-to-date voter, and waits for it. Returns
    /// `true` if this replica is not the leader any more. Call it before a stop.
    package func handOver(within wait: Duration) async -> Bool {
        let deadline = ContinuousClock.now + wait
        let status = await currentStatus(timeout: wait) {
            $0.activeVoters.count > $0.configuration.voters.count / 2
        }
        guard let status, status.role == .leader else { return true }
        let successor = status.activeVoters.filter { $0 != status.id }
            .max { (status.progress[$0]?.match ?? 0) < (status.progress[$1]?.match ?? 0) }
        guard let successor else { return false }
        transfer(to: successor)
        let hasHandedOver = await firstOf(within: deadline - .now) {
            for await status in self.statusChanges() where status.role != .leader { return true }
            return false
        }
        return hasHandedOver ?? false
    }

    /// On the leader: passes leadership to this voter.
    package func transfer(to successor: ReplicaID) {
        _ = mailbox.put(.transfer(successor), isUrgent: true)
    }

    /// Queues a Raft message from an authenticated peer. Drops it if too many are waiting.
    package func received(_ message: [UInt8], from sender: ReplicaID) {
        _ = mailbox.put(.message(message, from: sender))
    }

    /// Reports to Raft that messages to this peer are being lost.
    package func reportUnreachable(_ peer: ReplicaID) { _ = mailbox.put(.unreachable(peer)) }

    /// Begins to receive a leader's snapshot. Throws if another one is being received.
    package func receiveSnapshot(
        _ descriptor: SnapshotDescriptor
    ) throws(ConsensusError) -> IncomingSnapshot {
        guard let store = outlet.store, outlet.problem == nil else { throw .stopped }
        guard descriptor.sizeOctets <= settings.maximumSnapshotOctets else {
            throw .snapshotDamaged(path: store.directory, reason: "announced as too large")
        }
        guard isReceiving.set() else { throw .noAnswer(reason: "another snapshot comes in") }
        do throws(ConsensusError) {
            return try IncomingSnapshot(
                descriptor, store: store, mailbox: mailbox, isReceiving: isReceiving)
        } catch {
            isReceiving.clear()
            throw error
        }
    }
}
