import ClusterMessages

extension BackupPart {
    init(_ message: MessageBackupPart) {
        self.init(number: message.number, position: message.place, octets: Array(message.octets))
    }

    var message: MessageBackupPart {
        var message = MessageBackupPart()
        message.number = number
        message.place = position
        message.octets = FieldReading.bytes(octets)
        return message
    }
}

extension ReplicatedState {
    /// The parts of a backup that is being restored, as records of a snapshot.
    var backupPartRecords: [SnapshotRecord] {
        guard let stage = stagedBackup else { return [] }
        return stage.parts.map { part in
            var message = part.message
            message.sinceSeconds = stage.sinceSeconds
            return .backupPart(message)
        }
    }

    mutating func restore(_ message: MessageBackupPart) {
        if stagedBackup == nil { stagedBackup = StagedBackup(sinceSeconds: message.sinceSeconds) }
        stagedBackup?.parts.append(BackupPart(message))
    }
}

extension RemovedKeys {
    init(_ messages: [MessageRemovedKey]) {
        self.init()
        for message in messages { record(message.name, atSeconds: message.seconds) }
    }

    var messages: [MessageRemovedKey] {
        seconds.sorted { $0.key < $1.key }.map { name, seconds in
            var message = MessageRemovedKey()
            message.name = name
            message.seconds = seconds
            return message
        }
    }
}
