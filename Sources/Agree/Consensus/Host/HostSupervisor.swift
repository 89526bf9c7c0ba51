/// Runs a replica on its thread, and opens its log again after disk errors. Other errors end the
/// host. While the disk cannot be written, the log is closed; it is opened again as after a crash,
/// and the state is kept.
///
///     opening ──> running ──> stopped
///        ^───── waiting for the disk <──┘ (full, failing, read-only, away)
struct HostSupervisor {
    let settings: HostSettings
    let mailbox: Mailbox
    let outlet: ReplicaOutput
    /// The log was open before. The state machine has its state, and the last writes may be in
    /// memory only.
    private var hasRun = false
    /// The delay before the next attempt to open the log.
    private var pause = Self.shortestPause

    /// The pause before the next attempt doubles from the shortest to the longest.
    private static let shortestPause = Duration.seconds(1)
    private static let longestPause = Duration.seconds(10)

    init(settings: HostSettings, mailbox: Mailbox, outlet: ReplicaOutput) {
        self.settings = settings
        self.mailbox = mailbox
        self.outlet = outlet
    }

    /// Runs until `stop`. When this returns, the log is closed and its lock is free.
    mutating func run() throws(ConsensusError) {
        while true {
            do throws(ConsensusError) {
                return try live()
            } catch {
                guard isSurvived(error) else { throw error }
                outlet.halt(error)
            }
            if outlet.store == nil { try showWhatIsKnown() }
            guard waitForRoom() else { return }
        }
    }

    /// Whether the host can recover by reopening the log: the error comes from the disk, and the
    /// state is not affected.
    private func isSurvived(_ error: ConsensusError) -> Bool {
        switch error {
        case .diskFull, .diskFailing: true
        // Before the log was ever open, there is no state to continue with.
        case .storageFailed, .logDamaged, .logForeign, .snapshotDamaged: hasRun
        case .engineFailed, .messageRefused, .logLocked, .stateMachineFailed, .stopped, .noAnswer:
            false
        }
    }

    /// Opens the log and runs the replica's loop until it is stopped or fails.
    private mutating func live() throws(ConsensusError) {
        try settings.prepare()
        if hasRun { try WriteAheadLog.renew(in: settings.directory) }
        let loop = try HostLoop(settings: settings, mailbox: mailbox, outlet: outlet)
        outlet.goOn()
        hasRun = true
        pause = Self.shortestPause
        do throws(ConsensusError) {
            try loop.run()
        } catch {
            loop.finish(error)
            throw error
        }
    }

    /// Applies the entries in the log without writing anything, so that a host that starts with a
    /// full or read-only disk answers DNS.
    private func showWhatIsKnown() throws(ConsensusError) {
        let log = try WriteAheadLog(
            in: settings.directory, identity: settings.identity, isOnlyRead: true)
        let replica = try Replica(settings: settings.replica, log: log, logger: { _, _ in })
        outlet.begin(log.snapshots, restored: replica.restored.snapshot)
        do throws(ConsensusError) {
            while let progress = try replica.process(send: { _ in }) { outlet.handle(progress) }
        } catch {
            // Entries that the engine gives only after a write have to wait.
            guard isSurvived(error) else { throw error }
        }
        outlet.markRestored()
    }

    /// Returns `true` when the log can be opened again, and `false` when the host is told to stop.
    private mutating func waitForRoom() -> Bool {
        let earliest = ContinuousClock.now + pause
        pause = min(pause * 2, Self.longestPause)
        while true {
            let inputs = mailbox.dequeue(within: Self.shortestPause)
            for input in inputs { abandon(input) }
            for case .stop in inputs { return false }
            let hasRoom = Files.roomOctets(at: settings.directory) >= settings.roomOctets
            if hasRoom, .now >= earliest { return true }
        }
    }

    /// Rejects an input while the log is closed. A status request still gets the last status.
    private func abandon(_ input: Input) {
        guard case .status(let waiter) = input else { return input.abandon() }
        waiter.resume(returning: outlet.status)
    }
}
