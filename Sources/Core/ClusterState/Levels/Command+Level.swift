import Inventory
import Records
import Zones

extension Command.Body {
    /// The lowest level whose members can read the command. An earlier member would stop at it, so
    /// it is refused before it gets into the log. Fields that `DerivationRules.readable` leaves out
    /// do not count.
    package var level: UInt32 {
        switch self {
        case .found, .configure, .settleSettings, .reportGuests, .reportHosts, .reportGone,
            .advance, .recordWrites, .markPending, .reportSDN, .approve, .releaseBrake,
            .pausePublishing, .reportMember, .requestJoin, .allowReplacement, .raiseLevel,
            .removeZone, .signZone, .publishZone, .unsignZone, .keepSecret,
            .shareSecret:
            1
        case .reverseZone, .markGuestsPending, .recordGuests, .reportLinks, .hideGuest,
            .restoreState, .keepMarks, .forgetProvider, .provisionRecord, .reserveAddress,
            .freeAddress, .allocate:
            2
        case .stageBackup, .restoreBackup, .turnClockBack: 3
        case .changeSDN, .reportDevices: 4
        case .reportResolver: 6
        case .changeNetwork(let change): change.new?.level ?? 4
        case .claim(let request): request.level
        case .settleClaim(let settlement): settlement.key.level
        case .stageRecords(_, let sets): sets.level
        case .editRecords(let edit):
            max(edit.keyed.isEmpty ? 1 : 5, edit.changes.compactMap(\.set).level)
        case .importZone(let zoneImport): max(zoneImport.level, zoneImport.sets.level)
        case .edit(let edit): edit.level
        case .keyed(let change): change.level
        }
    }
}

extension [RecordSet] {
    /// An earlier name server would stop at a CAA record without a value.
    fileprivate var level: UInt32 {
        contains { $0.data.contains(where: $0.key.type.isEmptyCAA) } ? 6 : 1
    }
}

extension AddedNetwork {
    fileprivate var level: UInt32 {
        network.isAmendment || network.probes != nil || replacedPrefix != nil ? 6 : 4
    }
}

extension ClaimKey {
    fileprivate var level: UInt32 {
        switch self {
        case .mac, .token: 1
        case .owned: 3
        case .id: 4
        }
    }
}

extension ClaimRequest {
    fileprivate var level: UInt32 { guest != nil ? 4 : max(key.level, followsGuest ? 3 : 1) }
}

extension ZoneImport {
    fileprivate var level: UInt32 {
        if leaseKey != nil { 5 } else if zone?.endsAtSeconds != nil { 2 } else { 1 }
    }
}

extension Edit {
    fileprivate var level: UInt32 {
        switch self {
        case .undo, .forget: 4
        case .guest(let edit): edit.new.link == nil ? 4 : 5
        case .entries(let edit): edit.level
        case .mute: 5
        case .resolver: 6
        }
    }
}

extension EntryEdit {
    fileprivate var level: UInt32 {
        let isPlain = changes.compactMap(\.new).allSatisfy { $0.link == nil && $0.aliases.isEmpty }
        return isPlain && records.isEmpty ? 4 : max(5, records.level)
    }
}

extension KeyedChange {
    fileprivate var level: UInt32 {
        switch self {
        case .add, .setRights, .remove, .reseal: 4
        case .update(let update):
            max(4, update.steps.filter { $0.kind == .add }.map(\.record).level)
        case .replaceSecret: 5
        }
    }
}
