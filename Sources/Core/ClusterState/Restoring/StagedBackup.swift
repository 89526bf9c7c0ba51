/// A part of the snapshot in a backup, as much as fits into one command.
package struct BackupPart: Hashable, Sendable {
    /// Identifies the restore that the part belongs to.
    package let number: UInt64
    /// The part's position in the backup, from 0.
    package let position: UInt32
    package let octets: [UInt8]
}

/// The parts of a backup that have come so far. No more than one restore is under way.
struct StagedBackup: Sendable {
    /// How long a restore may take after its first part.
    static let timeoutSeconds: UInt64 = 3_600
    /// The most parts: 256 MiB.
    static let partLimit = (256 << 20) / SnapshotWriter.chunkOctets

    /// When the first part came, in seconds since 1970.
    let sinceSeconds: UInt64
    var parts: [BackupPart] = []

    /// Whether exactly `count` parts have arrived, and they belong to the restore with this number.
    func hasParts(_ count: UInt32, of number: UInt64) -> Bool {
        parts.count == count && parts.first?.number == number
    }
}

extension ReplicatedState {
    /// The commands that make another cluster continue from this state. Nothing changes there
    /// before the last one.
    ///
    /// - Parameter number: identifies this restore.
    package func restoringCommands(as number: UInt64) -> [Command.Body] {
        let parts = stagingCommands(as: number)
        return parts + [.restoreBackup(number, parts: UInt32(parts.count))]
    }

    /// The commands that store this state in the log, part by part.
    func stagingCommands(as number: UInt64) -> [Command.Body] {
        var writer = snapshotChunks()
        var commands: [Command.Body] = []
        while let octets = writer.next() {
            commands.append(
                .stageBackup(
                    BackupPart(number: number, position: UInt32(commands.count), octets: octets)))
        }
        return commands
    }

    mutating func stage(_ part: BackupPart) -> Outcome {
        guard part.position < StagedBackup.partLimit,
            part.octets.count <= SnapshotWriter.chunkOctets
        else { return .refused(.tooMany(.backupBytes)) }
        if part.position == 0 {
            stagedBackup = StagedBackup(sinceSeconds: clockSeconds)
        } else if stagedBackup?.hasParts(part.position, of: part.number) != true {
            return .refused(.backupLost)
        }
        stagedBackup?.parts.append(part)
        return .done
    }

    /// Reads the state whose parts have come, and forgets them.
    package mutating func readStagedBackup(
        _ number: UInt64, parts: UInt32, by reader: SnapshotReader
    )
        throws(Refusal) -> ReplicatedState
    {
        guard let stage = stagedBackup, stage.hasParts(parts, of: number) else { throw .backupLost }
        stagedBackup = nil
        var reader = reader
        do {
            for part in stage.parts { try reader.append(part.octets) }
            return try reader.finish()
        } catch {
            throw .unusableBackup(.unreadable(error))
        }
    }

    /// The level of the backup whose parts are coming; `nil` if there is none, or it is unreadable.
    package var stagedLevel: UInt32? {
        stagedBackup?.parts.first.flatMap { SnapshotReader.level(in: $0.octets) }
    }

    /// Continues from the backup whose parts have come.
    mutating func restoreBackup(_ number: UInt64, parts: UInt32) -> CommandResult {
        do {
            let reader = SnapshotReader(knownLevels: knownLevels.lowerBound...level)
            return restore(from: try readStagedBackup(number, parts: parts, by: reader))
        } catch {
            return (.refused(error), [])
        }
    }

    /// Continues from a backup of this level or the one before.
    package mutating func restore(from backup: ReplicatedState) -> CommandResult {
        if let refusal = refusal(ofRestoring: backup) { return (.refused(refusal), []) }
        guard backup.cluster == cluster else {
            return (.refused(.unusableBackup(.otherCluster)), [])
        }
        return (.done, replaceState(with: backup))
    }

    mutating func expireStagedBackup() {
        guard let since = stagedBackup?.sinceSeconds else { return }
        if since.adding(StagedBackup.timeoutSeconds) <= leaderClockSeconds { stagedBackup = nil }
    }
}
