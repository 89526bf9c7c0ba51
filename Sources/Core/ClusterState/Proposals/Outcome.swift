/// The outcome of one command.
package enum Outcome: Hashable, Sendable {
    /// It was carried out.
    case done
    /// It changed nothing, for a reason that the caller has to know.
    case refused(Refusal)
    /// The claim that was granted, kept, confirmed or released.
    case claimed(Claim)
    /// The settings are in force, or pending, as this version. `heldNames` is how many published
    /// names they would remove; 0 for settings in force.
    case settings(version: UInt64, heldNames: UInt64)
    /// The node may join, in the place of the given one if there is one.
    case admitted(replacing: NodeID?)
    /// This many reports were left out, since the proposer may not report these guests or hosts.
    case dropped(reports: UInt32)

    /// Why nothing was changed, if so.
    package var refusal: Refusal? {
        guard case .refused(let refusal) = self else { return nil }
        return refusal
    }
}

/// Why a command changed nothing.
package struct Refusal: Hashable, Sendable {
    /// The numbers are stored in snapshots: none may ever change its meaning.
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

    package let reason: Reason
    /// Who or what stands in the way: a key, a guest, a node, an address; at most 300 octets.
    package let detail: String

    package init(_ reason: Reason, _ detail: String = "") {
        self.reason = reason
        self.detail = detail.cut(toOctets: Self.detailLimitOctets)
    }

    private static let detailLimitOctets = 300
}

extension Refusal: CustomStringConvertible {
    package var description: String {
        Self.rewordings.reduce(wording) { $0.replacing($1.stored, with: $1.shown) }
    }

    /// Details are part of the replicated state, so those of earlier levels keep their words.
    private static let rewordings: [(stored: String, shown: String)] = [
        ("octets in", "bytes in"), (" octets", " bytes"), ("hardware address", "MAC address"),
        (" stands twice", " is given twice"),
        ("needs a MAC address and an", "the strategy eui64 needs a MAC address as key, and an"),
    ]

    private var wording: String {
        switch reason {
        case .settingsUnusable: "settings: \(detail)"
        case .settingsConflict: "the settings have changed in the meantime, to version \(detail)"
        case .nothingPending: "no settings of version \(detail) are waiting for approval"
        case .networkChanged: "network \(detail) was added, changed or removed in the meantime"
        case .deposed: "another node became the leader in term \(detail); try again"
        case .notLeader: "only the leader may do that"
        case .levelUnsupported:
            "this needs a newer pipam on every member (\(detail) is too old); upgrade all hosts"
        case .levelNotHigher: "the cluster is at level \(detail) already"
        case .nameHeld:
            "member \(detail) has that name; pipamctl cluster replace lets the new one take it"
        case .alreadyMember: "\(detail) is a member already"
        case .unknownMember: "\(detail) is not a member"
        case .formerMember:
            "node \(detail) was removed from the cluster; empty its data_dir, and the host joins "
                + "as a new member"
        case .tooMany: "too many \(detail)"
        case .held: "held by \(detail)"
        case .inUse: "in use by guest \(detail)"
        case .excluded: "\(detail) is never given out"
        case .outsideRange: "\(detail) is outside the range"
        case .subnetFull: "no address of \(detail) is free"
        case .unknownSubnet: "\(detail) is not one of the subnets in the settings"
        case .noClaim: "\(detail) holds no address there"
        case .otherGrant: "the claim was granted by command \(detail)"
        case .unusableClaim, .unusableRecord: detail
        case .nameOfGuest: "guests would lose names: \(detail)"
        case .recordsExist: "there are records already: \(detail)"
        case .recordsChanged: "the records have changed in the meantime, to version \(detail)"
        case .unknownZone: "there is no zone \(detail), or it has no records of your own"
        case .recordsFull: "there can be at most \(detail) record sets"
        case .nothingToUndo:
            "there is no import, addition or removal of \(detail) to undo"
        case .importLost: "the import took too long and was dropped; start it again"
        case .noSuchZone: "there is no zone \(detail)"
        case .notSigned: "\(detail) is not signed"
        case .signingChanged: "the signing has changed in the meantime, to version \(detail)"
        case .unusableSigning: "signing: \(detail)"
        case .secretGood: "secret \(detail) is still good"
        case .unknownSecret: "there is no secret \(detail)"
        case .unusableSecret: "no member could open secret \(detail)"
        case .unknownGuest: "there is no guest \(detail)"
        case .unusableEdit, .addressTaken, .nameTaken, .heldByOther: detail
        case .noEntry: "there is no entry for \(detail)"
        case .changedSince: "\(detail) has changed since"
        case .heldSince: "\(detail) by now"
        case .ownRecords: "this cluster has records of its own, such as \(detail)"
        case .ownZone: "this cluster has a zone of its own, \(detail)"
        case .otherKeys: "\(detail) is signed with other keys"
        case .backupLost: "the restore took too long, or another one began meanwhile"
        case .unusableBackup: "the backup cannot be used: \(detail)"
        case .allocationLost: "the IPAM server took too long, so the claim was given up; try again"
        case .noRecord: "there is no record \(detail)"
        case .unknownKey: "there is no key \(detail)"
        case .keyExists: "there is a key \(detail) already"
        case .beyondRights, .outsideZone: detail
        case .nameInUse: "\(detail) is in use"
        case .nameMissing: "there is nothing at \(detail)"
        case .claimsFull: "no more than \(detail) addresses can be claimed"
        }
    }
}
