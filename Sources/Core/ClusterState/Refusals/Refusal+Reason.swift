extension Refusal {
    /// The kind of a refusal. The numbers are stored in snapshots: none may change its meaning.
    package enum Reason: UInt32, Hashable, Sendable, CaseIterable {
        // Settings.
        case settingsUnusable = 1
        case settingsConflict = 2
        case nothingPending = 3
        case networkChanged = 400
        // Leaders and levels.
        case deposed = 4
        case notLeader = 5
        case levelUnsupported = 6
        case levelNotHigher = 7
        // Members.
        case nameHeld = 8
        case alreadyMember = 9
        case unknownMember = 10
        case tooMany = 11
        case formerMember = 12
        // Sites.
        case unknownSite = 900
        case unusableSite = 901
        // Claims.
        case held = 20
        case inUse = 21
        case excluded = 22
        case outsideRange = 23
        case subnetFull = 24
        case unknownSubnet = 25
        case noClaim = 26
        case otherGrant = 27
        case unusableClaim = 28
        case claimsFull = 29
        // Static records.
        case nameOfGuest = 40
        case recordsExist = 41
        case recordsChanged = 42
        case unusableRecord = 43
        case unknownZone = 44
        case recordsFull = 45
        case importLost = 46
        case nothingToUndo = 47
        // Signing.
        case noSuchZone = 50
        case notSigned = 51
        case signingChanged = 52
        case unusableSigning = 53
        // Secrets.
        case secretGood = 60
        case unknownSecret = 61
        case unusableSecret = 62
        // Guests.
        case unknownGuest = 240
        // Edits.
        case unusableEdit = 410
        case noEntry = 411
        case addressTaken = 412
        case nameTaken = 413
        case heldByOther = 414
        case changedSince = 415
        case heldSince = 416
        // Restores.
        case ownRecords = 241
        case ownZone = 242
        case otherKeys = 243
        case backupLost = 244
        case unusableBackup = 245
        // Hosts that are provisioned.
        case noRecord = 220
        // Dynamic updates.
        case unknownKey = 420
        case keyExists = 421
        case beyondRights = 422
        case outsideZone = 423
        case nameInUse = 424
        case nameMissing = 425
        // Addresses that IPAM servers make.
        case allocationLost = 340
    }

    /// The kind of refusal. Unlike the case, it is the same after a snapshot, so decide by this.
    package var reason: Reason {
        switch self {
        case .settingsUnusable: .settingsUnusable
        case .settingsConflict: .settingsConflict
        case .nothingPending: .nothingPending
        case .networkChanged: .networkChanged
        case .deposed: .deposed
        case .notLeader: .notLeader
        case .levelUnsupported: .levelUnsupported
        case .levelNotHigher: .levelNotHigher
        case .nameHeld: .nameHeld
        case .alreadyMember: .alreadyMember
        case .unknownMember: .unknownMember
        case .tooMany: .tooMany
        case .formerMember: .formerMember
        case .unknownSite: .unknownSite
        case .unusableSite: .unusableSite
        case .held: .held
        case .inUse: .inUse
        case .excluded: .excluded
        case .outsideRange: .outsideRange
        case .subnetFull: .subnetFull
        case .unknownSubnet: .unknownSubnet
        case .noClaim: .noClaim
        case .otherGrant: .otherGrant
        case .unusableClaim: .unusableClaim
        case .claimsFull: .claimsFull
        case .nameOfGuest: .nameOfGuest
        case .recordsExist: .recordsExist
        case .recordsChanged: .recordsChanged
        case .unusableRecord: .unusableRecord
        case .unknownZone: .unknownZone
        case .recordsFull: .recordsFull
        case .importLost: .importLost
        case .nothingToUndo: .nothingToUndo
        case .noSuchZone: .noSuchZone
        case .notSigned: .notSigned
        case .signingChanged: .signingChanged
        case .unusableSigning: .unusableSigning
        case .secretGood: .secretGood
        case .unknownSecret: .unknownSecret
        case .unusableSecret: .unusableSecret
        case .unknownGuest: .unknownGuest
        case .unusableEdit: .unusableEdit
        case .noEntry: .noEntry
        case .addressTaken: .addressTaken
        case .nameTaken: .nameTaken
        case .heldByOther: .heldByOther
        case .changedSince: .changedSince
        case .heldSince: .heldSince
        case .ownRecords: .ownRecords
        case .ownZone: .ownZone
        case .otherKeys: .otherKeys
        case .backupLost: .backupLost
        case .unusableBackup: .unusableBackup
        case .noRecord: .noRecord
        case .unknownKey: .unknownKey
        case .keyExists: .keyExists
        case .beyondRights: .beyondRights
        case .outsideZone: .outsideZone
        case .nameInUse: .nameInUse
        case .nameMissing: .nameMissing
        case .allocationLost: .allocationLost
        case .restored(let reason): reason
        }
    }
}
