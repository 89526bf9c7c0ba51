import CEtcdRaft
import Glibc

/// One replica of etcd's raft, version 3.4 or 3.5. It has no clock, no thread and no file. Only one
/// thread at a time may use it; engines do not affect each other.
struct Engine: ~Copyable {
    /// Identifies this replica in calls to the Go bridge.
    private let handle: UInt64
    private let id: ReplicaID

    /// The engine's answer to a call that it may refuse.
    enum Answer {
        case done, dropped, refused, malformed
    }

    init(
        settings: ReplicaSettings, bootstrap: [FirstMember], contents: LogContents
    ) throws(ConsensusError) {
        var start = OctetWriter()
        start.put(settings.id.number)
        start.put(settings.electionTicks)
        start.put(settings.heartbeatTicks)
        start.put(settings.maximumMessagesInFlight)
        start.put(settings.maximumMessageOctets)
        start.put(settings.maximumCommittedOctets)
        start.put(settings.maximumUncommittedOctets)
        start.put(settings.electionSeed != nil)
        if let seed = settings.electionSeed { start.put(seed) }
        start.put(UInt32(bootstrap.count))
        for member in bootstrap {
            start.put(member.id.number)
            start.put(member.context)
        }
        start.put(contents.snapshot != nil)
        if let snapshot = contents.snapshot { start.put(snapshot) }
        start.put(contents.hardState != nil)
        if let state = contents.hardState { start.put(state) }
        start.put(contents.entries)
        var opened: UInt64 = 0
        let (code, text) = copyingOutput { out, count in
            pipam_raft_open(start.octets, Int64(start.octets.count), &opened, out, count)
        }
        guard code == 0 else { throw .engineFailed(reason: String(decoding: text, as: UTF8.self)) }
        handle = opened
        id = settings.id
    }

    deinit { pipam_raft_close(handle) }

    /// The version of the linked etcd raft library: 34 for 3.4, 35 for 3.5.
    static var version: Int { Int(pipam_raft_engine()) }

    func tick() throws(ConsensusError) { _ = try checked(pipam_raft_tick(handle)) }

    func campaign() throws(ConsensusError) { _ = try checked(pipam_raft_campaign(handle)) }

    /// Passes a Raft message from a peer to the engine.
    func step(
        _ message: [UInt8], from sender: ReplicaID, isSnapshot: Bool
    ) throws(ConsensusError) -> Answer {
        try checked(
            pipam_raft_step(
                handle, sender.number, isSnapshot ? 1 : 0, message, Int64(message.count)))
    }

    func propose(_ batch: [[UInt8]]) throws(ConsensusError) -> Answer {
        var writer = OctetWriter()
        writer.put(UInt32(batch.count))
        for proposal in batch { writer.put(proposal) }
        return try checked(pipam_raft_propose(handle, writer.octets, Int64(writer.octets.count)))
    }

    func propose(
        _ change: ConfigurationChange, context: [UInt8]
    ) throws(ConsensusError) -> Answer {
        let kind: Int32 =
            switch change {
            case .addVoter: 0
            case .addLearner: 1
            case .remove: 2
            }
        return try checked(
            pipam_raft_propose_change(
                handle, kind, change.replica.number, context, Int64(context.count)))
    }

    func readIndex(context: UInt64) throws(ConsensusError) {
        _ = try checked(pipam_raft_read_index(handle, context))
    }

    func transferLeadership(to successor: ReplicaID) throws(ConsensusError) {
        _ = try checked(pipam_raft_transfer(handle, successor.number))
    }

    func reportUnreachable(_ peer: ReplicaID) throws(ConsensusError) {
        _ = try checked(pipam_raft_unreachable(handle, peer.number))
    }

    func reportSnapshot(_ peer: ReplicaID, isDelivered: Bool) throws(ConsensusError) {
        _ = try checked(pipam_raft_snapshot_report(handle, peer.number, isDelivered ? 1 : 0))
    }

    /// What has to be stored and sent; `nil` if nothing. Call `persisted` once it is stored.
    func ready() throws(ConsensusError) -> EngineReady? {
        let (code, octets) = copyingOutput { pipam_raft_ready(handle, $0, $1) }
        guard code != PIPAM_RAFT_DONE.code else { return nil }
        guard code == PIPAM_RAFT_MORE.code else { throw failure() }
        return try decoded(octets, EngineReady.init)
    }

    /// To be called once the result of `ready` is stored. Gives the committed entries.
    func persisted() throws(ConsensusError) -> [CommittedEntry] {
        let (code, octets) = copyingOutput { pipam_raft_persisted(handle, $0, $1) }
        guard code == PIPAM_RAFT_DONE.code else { throw failure() }
        return try decoded(octets, CommittedEntry.list)
    }

    func compact(
        _ snapshot: SnapshotDescriptor, keepingEntries: UInt64, keepingOctets: UInt64
    ) throws(ConsensusError) {
        var writer = OctetWriter()
        writer.put(snapshot)
        _ = try checked(
            pipam_raft_compact(
                handle, writer.octets, Int64(writer.octets.count), keepingEntries,
                keepingOctets))
    }

    func status() throws(ConsensusError) -> ReplicaStatus {
        let (code, octets) = copyingOutput { pipam_raft_status(handle, $0, $1) }
        guard code == PIPAM_RAFT_DONE.code else { throw failure() }
        return try decoded(octets) {
            [id] (reader: inout OctetReader) throws(OctetReader.Ended) in
            try ReplicaStatus(id, &reader)
        }
    }

    func commands(after index: UInt64) throws(ConsensusError) -> [StoredCommand] {
        let (code, octets) = copyingOutput { pipam_raft_commands(handle, index, $0, $1) }
        guard code == PIPAM_RAFT_DONE.code else { throw failure() }
        return try decoded(octets) { (reader: inout OctetReader) throws(OctetReader.Ended) in
            var commands: [StoredCommand] = []
            for _ in 0..<(try reader.count(ofAtLeast: 12)) {
                commands.append(StoredCommand(index: try reader.u64(), octets: try reader.blob()))
            }
            return commands
        }
    }

    /// Returns the log lines that all engines and logs of this process wrote since the last call.
    static func drainLines() -> [EngineLine] {
        let (code, octets) = copyingOutput { pipam_raft_take_lines($0, $1) }
        guard code == PIPAM_RAFT_MORE.code else { return [] }
        return (try? decoded(octets, EngineLine.list)) ?? []
    }

    /// Converts a result code of the Go bridge to an `Answer`. Throws if the engine has failed.
    private func checked(_ code: Int32) throws(ConsensusError) -> Answer {
        switch code {
        case PIPAM_RAFT_DONE.code: return .done
        case PIPAM_RAFT_DROPPED.code: return .dropped
        case PIPAM_RAFT_REFUSED.code: return .refused
        case PIPAM_RAFT_MALFORMED.code: return .malformed
        default: throw failure()
        }
    }

    /// Fetches the reason why the engine has failed, as an error to throw.
    private func failure() -> ConsensusError {
        let (_, text) = copyingOutput { pipam_raft_failure(handle, $0, $1) }
        return .engineFailed(reason: String(decoding: text, as: UTF8.self))
    }
}
