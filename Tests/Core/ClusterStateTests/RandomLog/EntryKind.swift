import ClusterState

/// Every kind of entry that a log can have.
///
/// No switch over these kinds or over commands has a `default`. So a new command does not compile
/// until it has a kind here, and that kind has a generator in `RandomLog`.
enum EntryKind: Hashable {
    case log(Log)
    case members(Members)
    case settings(Settings)
    case sightings(Sightings)
    case publishing(Publishing)
    case claims(Claims)
    case zones(Zones)
    case edits(Edits)
    case keys(Keys)

    /// What changes the state without being a new command.
    enum Log: CaseIterable { case join, promote, replace, leave, soleMember, repetition }

    enum Members: CaseIterable {
        case found, report, requestJoin, allowReplacement, raiseLevel, keepSecret, shareSecret
        case advance, turnClockBack, addSite, changeSite
    }

    enum Settings: CaseIterable {
        case configure, settle, changeNetwork, stageBackup, restoreBackup, adopt
    }

    enum Sightings: CaseIterable {
        case guests, hosts, gone, sdnPublishing, sdn, links, devices, resolver
    }

    enum Publishing: CaseIterable {
        case recordWrites, markPending, approve, releaseZones, releaseProvider, pause, keepMarks
        case forgetProvider, markGuestsPending, recordGuests
    }

    enum Claims: CaseIterable {
        case claim, confirm, release, withdraw, provision, reserve, freeKey, freeAddress
        case beginAllocation, keepAllocation, endAllocation, forgetAllocation
    }

    enum Zones: CaseIterable {
        case editRecords, stageRecords, importZone, removeZone, reverseZone, restoreState
        case sign, publish, unsign, settleTransfers
    }

    enum Edits: CaseIterable {
        case guest, hide, move, entries, undo, forget, mute, watch, unwatch, dismissStep
    }

    enum Keys: CaseIterable { case add, setRights, remove, reseal, replaceSecret, update }

    static let all: [EntryKind] = [
        Log.allCases.map(log), Members.allCases.map(members), Settings.allCases.map(settings),
        Sightings.allCases.map(sightings), Publishing.allCases.map(publishing),
        Claims.allCases.map(claims), Zones.allCases.map(zones), Edits.allCases.map(edits),
        Keys.allCases.map(keys),
    ].flatMap(\.self)
}

extension Command.Body {
    var kind: EntryKind {
        switch self {
        case .found: .members(.found)
        case .reportMember: .members(.report)
        case .requestJoin: .members(.requestJoin)
        case .allowReplacement: .members(.allowReplacement)
        case .raiseLevel: .members(.raiseLevel)
        case .keepSecret: .members(.keepSecret)
        case .shareSecret: .members(.shareSecret)
        case .advance: .members(.advance)
        case .turnClockBack: .members(.turnClockBack)
        case .addSite: .members(.addSite)
        case .changeSite: .members(.changeSite)
        case .configure: .settings(.configure)
        case .settleSettings: .settings(.settle)
        case .changeNetwork: .settings(.changeNetwork)
        case .stageBackup: .settings(.stageBackup)
        case .restoreBackup: .settings(.restoreBackup)
        case .adopt: .settings(.adopt)
        case .reportGuests: .sightings(.guests)
        case .reportHosts: .sightings(.hosts)
        case .reportGone: .sightings(.gone)
        case .reportSDN: .sightings(.sdnPublishing)
        case .changeSDN: .sightings(.sdn)
        case .reportLinks: .sightings(.links)
        case .reportDevices: .sightings(.devices)
        case .reportResolver: .sightings(.resolver)
        case .recordWrites: .publishing(.recordWrites)
        case .markPending: .publishing(.markPending)
        case .approve: .publishing(.approve)
        case .releaseBrake(.zones): .publishing(.releaseZones)
        case .releaseBrake(.provider): .publishing(.releaseProvider)
        case .pausePublishing: .publishing(.pause)
        case .keepMarks: .publishing(.keepMarks)
        case .forgetProvider: .publishing(.forgetProvider)
        case .markGuestsPending: .publishing(.markGuestsPending)
        case .recordGuests: .publishing(.recordGuests)
        case .claim: .claims(.claim)
        case .settleClaim(let settlement): .claims(settlement.kind)
        case .provisionRecord: .claims(.provision)
        case .reserveAddress: .claims(.reserve)
        case .freeAddress(let end): .claims(end.kind)
        case .allocate(let step): .claims(step.kind)
        case .editRecords: .zones(.editRecords)
        case .stageRecords: .zones(.stageRecords)
        case .importZone: .zones(.importZone)
        case .removeZone: .zones(.removeZone)
        case .reverseZone: .zones(.reverseZone)
        case .restoreState: .zones(.restoreState)
        case .signZone: .zones(.sign)
        case .publishZone: .zones(.publish)
        case .unsignZone: .zones(.unsign)
        case .settleTransfers: .zones(.settleTransfers)
        case .hideGuest: .edits(.hide)
        case .edit(let edit): .edits(edit.kind)
        case .keyed(let change): .keys(change.kind)
        }
    }
}

extension ClaimAction {
    fileprivate var kind: EntryKind.Claims {
        switch action {
        case .confirm: .confirm
        case .release: .release
        case .withdraw: .withdraw
        }
    }
}

extension ReservationRemoval {
    fileprivate var kind: EntryKind.Claims {
        switch subject {
        case .key: .freeKey
        case .address: .freeAddress
        }
    }
}

extension AllocationStep {
    fileprivate var kind: EntryKind.Claims {
        switch self {
        case .begin: .beginAllocation
        case .keep: .keepAllocation
        case .end: .endAllocation
        case .forget: .forgetAllocation
        }
    }
}

extension Edit {
    fileprivate var kind: EntryKind.Edits {
        switch self {
        case .guest: .guest
        case .move: .move
        case .entries: .entries
        case .undo: .undo
        case .forget: .forget
        case .mute: .mute
        case .resolver(.watch): .watch
        case .resolver(.unwatch): .unwatch
        case .resolver(.dismissStep): .dismissStep
        }
    }
}

extension UpdateKeyChange {
    fileprivate var kind: EntryKind.Keys {
        switch self {
        case .add: .add
        case .setRights: .setRights
        case .remove: .remove
        case .reseal: .reseal
        case .replaceSecret: .replaceSecret
        case .update: .update
        }
    }
}
