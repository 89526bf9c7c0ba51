/// One replica: etcd's raft over a `ReplicaLog`. It has no clock, no thread and no I/O but the
/// log's, so that the simulation runs the same code as production. One thread at a time.
///
///     step, tick, propose ... -> process -> [log] -> messages, committed entries
package final class Replica<Log: ReplicaLog> {
    private let engine: Engine
    private let settings: ReplicaSettings
    private let log: Log
    private let logger: (EngineLogLevel, String) -> Void
    private var lead: Lead
    /// The last term in which this replica saw an entry of that same term committed. A leader may
    /// change the membership only after that; the engine turns an earlier change into an empty
    /// entry.
    private var settledTerm: UInt64 = 0
    /// A membership change is proposed but not committed yet. Only one may be pending at a time.
    private var isChanging = false
    /// A snapshot is needed that includes a replica which joined after the last one: an engine
    /// ignores a snapshot without itself, and without new entries no other snapshot would become
    /// due. The host writes one as soon as everything committed is applied.
    package private(set) var wantsSnapshot = false
    /// For how many ticks the leader has sent nothing.
    private var silentTicks: UInt64 = 0
    /// What the log held when it was opened.
    package let restored: LogContents

    /// The replica's role, leader and term, kept to detect leadership changes between rounds.
    private struct Lead: Equatable {
        var role = ReplicaStatus.Role.follower
        var leader: ReplicaID?
        var term: UInt64 = 0
    }

    /// Reads the log. `bootstrap` lists the voters of a new cluster, the same on each of them; it
    /// is ignored unless the log is empty. Without it, a new replica waits for a leader to add it.
    package init(
        settings: ReplicaSettings, log: Log, bootstrap: [FirstMember] = [],
        logger: @escaping (EngineLogLevel, String) -> Void
    ) throws(ConsensusError) {
        let contents = try log.load()
        self.settings = settings
        self.log = log
        self.logger = logger
        restored = contents
        lead = Lead(term: contents.hardState?.term ?? 0)
        engine = try Engine(
            settings: settings, bootstrap: contents.isEmpty ? bootstrap : [], contents: contents)
        drainLines()
    }

    /// Advances Raft's election and heartbeat timers by one tick.
    package func tick() throws(ConsensusError) {
        silentTicks += 1
        try engine.tick()
    }

    /// Hands the engine a message. `sender` is the replica in the connection's certificate: a
    /// message from any other is refused. A snapshot's message has to come by `stepSnapshot`.
    package func step(_ message: [UInt8], from sender: ReplicaID) throws(ConsensusError) {
        try step(message, from: sender, isSnapshot: false)
    }

    /// Hands the engine a snapshot's message, once the snapshot's file is complete and on the disk.
    package func stepSnapshot(_ message: [UInt8], from sender: ReplicaID) throws(ConsensusError) {
        try step(message, from: sender, isSnapshot: true)
    }

    private func step(
        _ message: [UInt8], from sender: ReplicaID, isSnapshot: Bool
    ) throws(ConsensusError) {
        switch try engine.step(message, from: sender, isSnapshot: isSnapshot) {
        case .done, .dropped:
            if sender == lead.leader { silentTicks = 0 }
        case .malformed:
            throw .messageRefused(from: sender, reason: "not a message")
        case .refused:
            throw .messageRefused(from: sender, reason: "not one that this replica may send")
        }
    }

    /// Proposes a command, which must not be empty. A follower sends it to the leader.
    package func propose(_ command: [UInt8]) throws(ConsensusError) -> ProposalOutcome {
        try propose([command])
    }

    /// Proposes several commands in one message. All are accepted or none.
    package func propose(_ commands: [[UInt8]]) throws(ConsensusError) -> ProposalOutcome {
        precondition(!commands.contains { $0.isEmpty }, "an empty command")
        guard !commands.isEmpty else { return .accepted }
        let total = commands.reduce(0) { $0 + $1.count + 16 }
        let isTooLarge =
            commands.contains { $0.count > settings.maximumEntryOctets }
            || (commands.count > 1 && total > Int(settings.maximumMessageOctets))
        guard !isTooLarge else { return .tooLarge }
        guard case .done = try engine.propose(commands) else {
            return try engine.status().role == .leader ? .overloaded : .noLeader
        }
        return .accepted
    }

    /// Proposes a membership change, on the leader. `context` is stored with it.
    package func propose(
        _ change: ConfigurationChange, context: [UInt8]
    ) throws(ConsensusError) -> ChangeOutcome {
        guard lead.role == .leader else { return .notLeader }
        guard settledTerm == lead.term, !isChanging else { return .busy }
        switch try engine.propose(change, context: context) {
        case .done:
            isChanging = true
            return .accepted
        case .dropped: return .busy
        case .refused, .malformed: return .impossible
        }
    }

    /// Asks which index has to be applied before a read sees everything committed by now. An answer
    /// may never come: ask again then, with a new `context`.
    package func readIndex(context: UInt64) throws(ConsensusError) {
        try engine.readIndex(context: context)
    }

    /// On the leader: passes leadership to another voter. It takes up to an election timeout, and
    /// proposals are refused meanwhile. Does nothing on other replicas.
    package func transferLeadership(to successor: ReplicaID) throws(ConsensusError) {
        guard lead.role == .leader else { return }
        try engine.transferLeadership(to: successor)
    }

    /// Starts an election now.
    package func campaign() throws(ConsensusError) { try engine.campaign() }

    /// Reports that messages to this replica are lost.
    package func reportUnreachable(_ peer: ReplicaID) throws(ConsensusError) {
        try engine.reportUnreachable(peer)
    }

    /// Reports whether a snapshot arrived. Until then the leader sends that replica no entries.
    package func reportSnapshot(
        _ peer: ReplicaID, isDelivered: Bool
    ) throws(ConsensusError) {
        try engine.reportSnapshot(peer, isDelivered: isDelivered)
    }

    /// Records a snapshot of the applied state, whose file is on the disk, and forgets the entries
    /// before it, except some for replicas that lag behind, limited in number and octets.
    package func compact(
        _ snapshot: SnapshotDescriptor, keepingEntries: UInt64, keepingOctets: UInt64
    ) throws(ConsensusError) {
        try log.recordSnapshot(snapshot)
        wantsSnapshot = false
        try engine.compact(
            snapshot, keepingEntries: keepingEntries, keepingOctets: keepingOctets)
    }

    /// One round: stores and sends what is due, and returns the result; `nil` if nothing was due.
    /// Call it until it returns `nil`. Messages are sent after the entries are stored. A leader
    /// whose term is stored sends them first, since it handles the answers only in a later round.
    package func process(
        send: ([OutgoingMessage]) -> Void
    ) throws(ConsensusError) -> Progress? {
        defer { drainLines() }
        guard let ready = try engine.ready() else { return nil }
        let messages = ready.messages.filter { !isUseless($0) }
        if ready.sendsFirst, !messages.isEmpty { send(messages) }
        if let snapshot = ready.snapshot { try log.recordSnapshot(snapshot) }
        if !ready.entries.isEmpty || ready.state != nil {
            // A log ignores a snapshot beyond its commit index. If the state that comes with a
            // snapshot were lost, the snapshot would be lost too (etcd issue 10219).
            try log.append(
                ready.entries, state: ready.state,
                mustSync: ready.mustSync || ready.snapshot != nil)
        }
        let committed = try engine.persisted()
        if !ready.sendsFirst, !messages.isEmpty { send(messages) }
        for message in ready.messages where isUseless(message) {
            wantsSnapshot = true
            try engine.reportSnapshot(message.receiver, isDelivered: false)
        }
        let now = Lead(role: ready.role, leader: ready.leader, term: ready.term)
        let changesLead = now != lead
        if changesLead { silentTicks = 0 }
        lead = now
        let changesConfiguration = trackMembership(committed) || ready.snapshot != nil
        return Progress(
            snapshot: ready.snapshot, committed: committed, reads: ready.reads,
            changesLead: changesLead, changesConfiguration: changesConfiguration)
    }

    /// Whether the message is a snapshot whose members exclude its receiver, which would ignore it.
    private func isUseless(_ message: OutgoingMessage) -> Bool {
        guard case .snapshot(let descriptor) = message.kind else { return false }
        return !descriptor.configuration.members.contains(message.receiver)
    }

    /// Updates from committed entries whether a membership change may be proposed. Returns whether
    /// they contain such a change.
    private func trackMembership(_ committed: [CommittedEntry]) -> Bool {
        var isChanged = false
        for entry in committed {
            if entry.term == lead.term { settledTerm = entry.term }
            if case .configuration = entry.content {
                isChanged = true
                isChanging = false
            }
        }
        if lead.role != .leader { isChanging = false }
        return isChanged
    }

    /// Returns the current Raft status: role, term, leader, indexes and members.
    ///
    /// The engine forgets a leader only when it begins an election, which a learner never does. So
    /// a learner reports none after the longest time that a voter would wait.
    package func status() throws(ConsensusError) -> ReplicaStatus {
        let status = try engine.status()
        let isSilent = silentTicks >= 2 * UInt64(settings.electionTicks)
        let isLearner = status.role == .follower && !status.configuration.voters.contains(status.id)
        return isSilent && isLearner ? status.withoutLead : status
    }

    /// The commands in the log after an index, whether they are known to be committed or not.
    package func commands(after index: UInt64) throws(ConsensusError) -> [StoredCommand] {
        try engine.commands(after: index)
    }

    /// Passes the engine's buffered diagnostic messages to the logger.
    private func drainLines() {
        for line in Engine.drainLines() { logger(line.level, line.text) }
    }
}
