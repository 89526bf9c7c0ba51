/// Why the replicated log cannot be opened or continued.
package enum ConsensusError: Error, Hashable, Sendable {
    /// The engine stopped itself: the log lost confirmed entries, or our code has a fault.
    case engineFailed(reason: String)
    /// A message that cannot be read, or that this sender may not send.
    case messageRefused(from: ReplicaID, reason: String)
    /// A record of the log, or a file beside it, cannot be read.
    case logDamaged(reason: String)
    /// The log belongs to another replica or cluster.
    case logForeign(path: String, reason: String)
    /// Another process has the log open.
    case logLocked(path: String)
    /// A file could not be read or written. The process has to end.
    case storageFailed(operation: String, path: String, reason: String)
    /// The disk has no room for what has to be written. The log is unchanged and can be opened
    /// again once there is room.
    case diskFull(operation: String, path: String, reason: String)
    /// The disk fails, went away or was made read-only. What was confirmed before is unchanged, and
    /// the log can be opened again once the disk can be written.
    case diskFailing(operation: String, path: String, reason: String)
    /// The content of a snapshot's file does not match its descriptor.
    case snapshotDamaged(path: String, reason: String)
    /// The state machine failed.
    case stateMachineFailed(reason: String)
    /// The replica has been stopped.
    case stopped
    /// There is no leader, or it did not answer in time.
    case noAnswer(reason: String)
}

extension ConsensusError {
    /// Whether the engine stopped because the log lacks entries that this replica had confirmed.
    package var isAboutLostEntries: Bool {
        guard case .engineFailed(let reason) = self else { return false }
        return reason.contains("out of range [lastIndex(")
    }
}

extension ConsensusError: CustomStringConvertible {
    /// The error as an operator reads it, with the remedy where there is one.
    package var description: String {
        switch self {
        case .engineFailed(let reason) where isAboutLostEntries:
            "the replicated log is older than what this host confirmed to the others, for example "
                + "because data_dir was restored from a copy: run pipam reset to let the host "
                + "join again under a new identity (\(reason))"
        case .engineFailed(let reason):
            "consensus engine failed: \(reason)"
        case .messageRefused(let from, let reason):
            "message from replica \(from) refused: \(reason)"
        case .logDamaged(let reason):
            "the replicated log is damaged: \(reason); run pipam reset; if "
                + "there are other members, pipamctl status on one of them says how to let this "
                + "host in; a host without others starts anew, and pipamctl restore FILE brings "
                + "back the last backup"
        case .logForeign(let path, let reason):
            "the log in \(path) belongs to somebody else: \(reason)"
        case .logLocked(let path):
            "the log in \(path) is open in another process"
        case .storageFailed(let operation, let path, let reason):
            "cannot \(operation) \(path): \(reason)"
        case .diskFull(let operation, let path, let reason):
            "cannot \(operation) \(path): \(reason); make room on that disk"
        case .diskFailing(let operation, let path, let reason):
            "cannot \(operation) \(path): \(reason); dmesg shows what is wrong with that disk: the "
                + "agent continues once it can write again; if the disk is lost, let this host "
                + "join again on a new one"
        case .snapshotDamaged(let path, let reason):
            "the snapshot \(path) is damaged: \(reason)"
        case .stateMachineFailed(let reason):
            "the replicated state cannot go on: \(reason)"
        case .stopped:
            "consensus has stopped"
        case .noAnswer(let reason):
            "no answer from the cluster: \(reason)"
        }
    }
}
