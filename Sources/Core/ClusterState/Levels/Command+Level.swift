import Inventory
import Records
import Zones

extension Command.Body {
    /// The lowest level whose members can read the command. An earlier member would stop at it, so
    /// it is refused before it gets into the log. Fields that `DerivationRules.readable` leaves out
    /// do not count.
    package var level: UInt32 {
        switch self {
        case .reportMember(let report): report.name == nil ? Level.v010 : Level.v080
        case .found, .configure, .settleSettings, .reportGuests, .reportHosts, .reportGone,
            .advance, .recordWrites, .markPending, .reportSDN, .approve, .releaseBrake,
            .pausePublishing, .requestJoin, .allowReplacement, .raiseLevel,
            .removeZone, .signZone, .publishZone, .unsignZone, .keepSecret,
            .shareSecret:
            Level.v010
        case .reverseZone, .markGuestsPending, .recordGuests, .reportLinks, .hideGuest,
            .restoreState, .keepMarks, .forgetProvider, .provisionRecord, .reserveAddress,
            .freeAddress, .allocate:
            Level.v020
        case .stageBackup, .restoreBackup, .turnClockBack: Level.v030
        case .changeSDN: Level.v040
        case .reportDevices(let report): report.level
        case .reportResolver: Level.v060
        case .settleTransfers(let verdicts, _): verdicts.lineages.isEmpty ? Level.v080 : Level.v090
        case .changeNetwork(let change): change.new?.level ?? Level.v040
        case .claim(let request): request.level
        case .settleClaim(let settlement): settlement.key.level
        case .stageRecords(_, let sets): sets.level
        case .editRecords(let edit):
            max(edit.keyed.isEmpty ? Level.v010 : Level.v050, edit.changes.compactMap(\.set).level)
        case .importZone(let zoneImport): max(zoneImport.level, zoneImport.sets.level)
        case .edit(let edit): edit.level
        case .keyed(let change): change.level
        }
    }
}

extension [RecordSet] {
    /// The lowest level that supports these sets. Older name servers stop at an empty CAA value.
    fileprivate var level: UInt32 {
        contains { $0.data.contains(where: $0.key.type.isEmptyCAA) } ? Level.v060 : Level.v010
    }
}

extension DeviceReport {
    fileprivate var level: UInt32 {
        silent.isEmpty && devices.allSatisfy { $0.port == nil } ? Level.v040 : Level.v080
    }
}

extension AddedNetwork {
    fileprivate var level: UInt32 {
        network.isAmendment || network.probes != nil || replacedPrefix != nil
            ? Level.v060 : Level.v040
    }
}

extension ClaimKey {
    fileprivate var level: UInt32 {
        switch self {
        case .mac, .token: Level.v010
        case .owned: Level.v030
        case .id: Level.v040
        }
    }
}

extension ClaimRequest {
    fileprivate var level: UInt32 {
        guest != nil ? Level.v040 : max(key.level, followsGuest ? Level.v030 : Level.v010)
    }
}

extension ZoneImport {
    fileprivate var level: UInt32 {
        if leaseKey != nil {
            Level.v050
        } else if zone?.endsAtSeconds != nil {
            Level.v020
        } else {
            Level.v010
        }
    }
}

extension Edit {
    fileprivate var level: UInt32 {
        switch self {
        case .undo, .forget: Level.v040
        case .guest(let edit): edit.new.link == nil ? Level.v040 : Level.v050
        case .entries(let edit): edit.level
        case .mute: Level.v050
        case .resolver: Level.v060
        }
    }
}

extension EntryEdit {
    fileprivate var level: UInt32 {
        guard networks.isEmpty else { return Level.v090 }
        let isPlain = changes.compactMap(\.new).allSatisfy { $0.link == nil && $0.aliases.isEmpty }
        return isPlain && records.isEmpty ? Level.v040 : max(Level.v050, records.level)
    }
}

extension KeyedChange {
    fileprivate var level: UInt32 {
        switch self {
        case .add, .setRights, .remove, .reseal: Level.v040
        case .update(let update):
            max(Level.v040, update.steps.filter { $0.kind == .add }.map(\.record).level)
        case .replaceSecret: Level.v050
        }
    }
}
