import ClusterState
import Inventory
import Zones

extension ReplicatedState {
    /// Carries out a command that an old release may have written.
    mutating func replay(_ command: Command, by node: NodeID) -> CommandResult {
        let isOld = level < Migration.level
        let result =
            refusal(of: command, by: node) == nil
            ? replayAdmitted(command, by: node) : execute(command, by: node)
        if level < Migration.level, replay == nil { replay = ReplayRules(level: level) }
        // In the state that the old release had, any command may have changed any zone, and serials
        // must not go back.
        if isOld || replay != nil && !command.body.isAllowedWhilePaused {
            zones.skipSerials(atSeconds: clockSeconds)
        }
        return result
    }

    private mutating func replayAdmitted(_ command: Command, by node: NodeID) -> CommandResult {
        switch command.body {
        case .restoreBackup(let number, let parts)
        where min(level, stagedLevel ?? level) < Migration.level:
            return restoreOldBackup(number, parts: parts)
        case .raiseLevel(let new) where level < Migration.level:
            lift(to: min(new, Migration.level))
            return new > level ? execute(command, by: node) : (.done, [])
        case .publishZone(let publication) where replay != nil:
            // The proposer is gone, or has its own outcome.
            try? zones.impose(publication)
            return (.done, [])
        default:
            return execute(level < 4 ? command.takingNames : command, by: node)
        }
    }

    /// Continues from a backup of an old release, as a member of 0.8.0 or earlier has asked for.
    private mutating func restoreOldBackup(_ number: UInt64, parts: UInt32) -> CommandResult {
        do {
            var backup = try readStagedBackup(number, parts: parts, by: Migration.snapshotReader())
            guard backup.level <= level else { return (.refused(.backupLost), []) }
            let target = min(level, Migration.level)
            if backup.level < target { backup.lift(to: target) }
            let result = restore(from: backup)
            if result.outcome.refusal == nil { replay = ReplayRules(level: level) }
            return result
        } catch {
            return (.refused(error), [])
        }
    }
}

extension Command {
    /// The command with leave to take guests' names. Before level 4, fewer guests had names, and
    /// records were checked against those before they got into the log.
    fileprivate var takingNames: Command {
        let new: Body
        switch body {
        case .editRecords(var edit):
            edit.takesNames = true
            new = .editRecords(edit)
        case .importZone(var zoneImport):
            zoneImport.takesNames = true
            new = .importZone(zoneImport)
        default: return self
        }
        return Command(new, atSeconds: timeSeconds, term: term, author: author)
    }
}

// MARK: - Raising the level

extension ReplicatedState {
    /// Raises the level of an old state, and adds what the releases in between began to store.
    mutating func lift(to new: UInt32) {
        let passed = (level + 1)...new
        replay = ReplayRules(level: new)
        _ = raiseLevel(to: new)
        if passed.contains(3) { awaitAddedNames() }
        if passed.contains(7) { inferCededNames() }
        guard passed.contains(8) else { return }
        for (_, entry) in guests.sorted(by: { $0.key < $1.key }) where entry.goneAtSeconds == nil {
            recordAddressesBehind(guest: entry.guest, after: nil)
        }
        // Secondaries have copied these zones already, and may sign them by themselves.
        transferVerdicts = TransferVerdicts(allowing: zones.zones.keys)
    }

    /// Level 3 gave names to guests that had none. At providers they wait for one approval.
    private mutating func awaitAddedNames() {
        var isAwaited = false
        for (name, ledger) in providers {
            for (zone, known) in ledger.zones where known.approvedAtSeconds != nil {
                providers[name]?.zones[zone]?.awaitsAddedNames = true
                isAwaited = true
            }
        }
        for id in guests.keys where isAwaited { guests[id]?.isNamedByUpgrade = true }
    }

    /// Level 7 began to store which of its names a guest has lost to the operator's records.
    private mutating func inferCededNames() {
        let cessions = NameReassignments(self)
        for (id, entry) in guests {
            let names = cessions.reassignedNames(of: entry).filter {
                cameLater(at: $0, than: entry)
            }
            guests[id]?.reassignedLabels = Set(names.map(ReassignedName.label))
        }
    }

    /// Whether a record or an alias is younger than the guest's claim to its name.
    private func cameLater(at name: DomainName, than entry: GuestEntry) -> Bool {
        guard let own = entry.nameStamps[name] else { return false }
        // The time goes first, since a restore gives all records a new order.
        let records = ReassignedName.keys(at: name).compactMap { staticNote(of: $0) }.map {
            ($0.seconds, $0.version + orderOffset)
        }
        let aliases = zones.guests(claiming: name).compactMap { guests[$0] }
            .filter { $0.assignedAliases(in: self).contains(name) }
            .compactMap { $0.nameStamps[name] }.map { ($0.seconds, $0.order) }
        return (records + aliases).contains { $0 > (own.seconds, own.order) }
    }
}
