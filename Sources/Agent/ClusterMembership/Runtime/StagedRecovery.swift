import Consensus
import FoundationEssentials
import GuardedFiles
import NodeEnrolment

/// The folder `recovering` in the data directory: the new log of `pipamctl cluster recover`, and
/// its `RecoveryRecord`.
///
/// A recovery takes effect in one step, when the node's identity gets the new replica number.
/// Before, the folder means nothing. Afterwards, the next start moves its content into place.
struct StagedRecovery {
    private static let folder = "recovering"

    let directory: GuardedDirectory

    /// Makes the folder, with an empty one for the log in it.
    init(in data: GuardedDirectory) throws(OperationError) {
        try Self.discard(in: data)
        directory = try data.makeSubdirectory(Self.folder)
        _ = try directory.makeSubdirectory(ClusterStart.logFolder)
    }

    var logPath: String { "\(directory.path)/\(ClusterStart.logFolder)" }

    /// Finishes a recovery that has taken effect, and discards any other. The old log is kept
    /// beside the new one. The log must not be open.
    static func finish(in data: GuardedDirectory, of identity: NodeIdentity) throws(OperationError)
    {
        guard let staged = try data.subdirectory(folder) else { return }
        if let record = try RecoveryRecord.read(for: identity.replica.number, in: staged) {
            let log = ClusterStart.logFolder
            if try staged.subdirectory(log) != nil {
                if try data.subdirectory(log) != nil {
                    let former = record.formerReplicas.last.flatMap { ReplicaID($0) }
                    try data.rename(log, to: "\(log).\(former?.description ?? "former")")
                }
                try staged.move(log, into: data)
            }
            // It was about the former number.
            try data.remove(MemberRoster.removedMarkerName)
            try staged.move(RecoveryRecord.fileName, into: data)
        }
        // It does no harm, so a disk that cannot be written must not stop the start.
        try? discard(in: data)
    }

    /// Removes the folder, if it is there.
    static func discard(in data: GuardedDirectory) throws(OperationError) {
        guard try data.subdirectory(folder) != nil else { return }
        let path = "\(data.path)/\(folder)"
        do {
            try FileManager.default.removeItem(atPath: path)
        } catch {
            throw .failed(operation: "remove", path: path, reason: "\(error)")
        }
    }
}
