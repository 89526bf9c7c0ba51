package import Inventory
package import Records
package import Zones

/// A change that the operator asks for. It is made as a whole or not at all.
package enum Edit: Hashable, Sendable {
    case guest(GuestEdit)
    case move(GuestMove)
    case entries(EntryEdit)
    /// Take back the revision of this order.
    case undo(order: UInt64)
    /// These guests of a restored backup will not come back.
    case forget([GuestID])
    case mute([Muting])
    case resolver(ResolverEdit)

    /// Whether applying the edit to `state` would change anything. Throws if it would be refused;
    /// an undo is only checked when it is applied.
    package func changesAnything(in state: ReplicatedState) throws(Refusal) -> Bool {
        switch self {
        case .guest(let edit): try EditPlan(edit, in: state).changesAnything
        case .move(let move): try !move.steps(in: state).isEmpty
        case .entries(let edit):
            try EditPlan(edit, in: state).changesAnything || !edit.networks.isEmpty
        case .undo(let order): state.revision(order: order)?.isUndone != true
        case .forget(let ids): !ids.isEmpty
        case .mute(let mutings): try !Muting.steps(mutings, in: state).isEmpty
        case .resolver(let edit): try !edit.steps(in: state.resolvers).isEmpty
        }
    }
}

/// Replaces what the operator has set for a guest.
package struct GuestEdit: Hashable, Sendable {
    package let guest: GuestID
    /// The guest's overrides as the caller saw them before the edit.
    package let former: GuestOverrides
    package let new: GuestOverrides
    /// Whether to take names and addresses from their current holders, instead of refusing.
    package let replaces: Bool

    package init(
        _ guest: GuestID, from former: GuestOverrides, to new: GuestOverrides,
        replaces: Bool = false
    ) {
        self.guest = guest
        self.replaces = replaces
        self.former = former
        self.new = new
    }
}

/// Adds, changes and removes entries, with their records.
package struct EntryEdit: Hashable, Sendable {
    /// The change of one entry.
    package struct Change: Hashable, Sendable {
        /// The entry's address before the change; `nil` for a new entry.
        package let former: ScopedAddress?
        /// The entry after the change; `nil` to remove it.
        package let new: ManualEntry?

        package init(from former: ScopedAddress?, to new: ManualEntry?) {
            self.former = former
            self.new = new
        }
    }

    /// The changes to make. At most one leaves each address, and at most one gets it.
    package let changes: [Change]
    /// Whether to take names from guests and other addresses, instead of refusing the edit.
    package let replaces: Bool
    /// The key of a claim that found the address of a new entry, and ends with this edit.
    package let claim: ClaimKey?
    /// A checksum of the entries that the changes were planned against. The edit is refused if they
    /// have changed since.
    var expectedChecksum: UInt32?
    /// Data that are added to own record sets, for an import's names that belong to no entry. Their
    /// TTLs are ignored.
    package var records: [RecordSet] = []
    /// The changes of networks that record an import's DHCP pools. From level 9 on.
    package var networks: [NetworkChange] = []

    package init(_ changes: [Change], replaces: Bool = false, claim: ClaimKey? = nil) {
        self.changes = changes
        self.replaces = replaces
        self.claim = claim
    }

    /// The edit on condition that its entries are still as they are in `state`.
    package func expecting(_ state: ReplicatedState) -> EntryEdit {
        var edit = self
        edit.expectedChecksum = checksum(in: state)
        return edit
    }

    func checksum(in state: ReplicatedState) -> UInt32 {
        let entries = changes.compactMap { $0.former.flatMap(state.editableEntry) }
        return Checksum.crc32(entries.flatMap { Wire.encode($0.message) }[...])
    }
}

/// One object that an operator's edit changed, with its values before and after.
package enum EditStep: Hashable, Sendable {
    /// A record set of the operator's, with its comment.
    package struct Record: Hashable, Sendable {
        package let set: RecordSet
        package let comment: String
    }

    case record(StaticKey, from: Record?, to: Record?)
    case entry(ScopedAddress, from: ManualEntry?, to: ManualEntry?)
    case overrides(GuestID, from: GuestOverrides, to: GuestOverrides)
    /// The texts are the comments of the hiding; `nil` for a guest that is shown.
    case hiding(GuestID, from: String?, to: String?)
    case move(GuestMove)
    case muting(Muting)
    case resolver(ResolverEdit)
    case network(NetworkChange)
    /// An import, addition or removal of a zone, which `ZoneChangeRecord` has.
    case zone(DomainName)
    /// What a key for dynamic updates may write. The keys have no secrets.
    case rights(from: UpdateKey, to: UpdateKey)
    case keyed(DynamicRecordStep)

    var reversed: EditStep {
        switch self {
        case .record(let key, let from, let to): .record(key, from: to, to: from)
        case .entry(let address, let from, let to): .entry(address, from: to, to: from)
        case .overrides(let id, let from, let to): .overrides(id, from: to, to: from)
        case .hiding(let id, let from, let to): .hiding(id, from: to, to: from)
        case .move(let move): .move(move.reversed)
        case .muting(let muting): .muting(muting.reversed)
        case .resolver(let edit): .resolver(edit.reversed)
        case .network(let change): .network(NetworkChange(from: change.new, to: change.former))
        case .rights(let from, let to): .rights(from: to, to: from)
        case .keyed(let step): .keyed(step.reversed)
        case .zone: self
        }
    }

    var changesNothing: Bool {
        switch self {
        case .zone: false
        default: self == reversed
        }
    }

    /// What the step changes.
    var subject: Refusal.Subject {
        switch self {
        case .record(let place, _, _): .record(place)
        case .entry(let address, _, _): .entry(address)
        case .overrides(let id, _, _), .hiding(let id, _, _): .guest(vmid: id.vmid)
        case .move(let move): .guest(vmid: move.target.vmid)
        case .muting(let muting): .problem("\(muting.key)")
        case .resolver(let edit): .resolver(edit.subject)
        case .network(let change): .network(change.name)
        case .rights(let key, _): .updateKey(key.name)
        case .keyed(let step): .updateKey(step.keyName)
        case .zone(let apex): .zone(apex)
        }
    }
}

/// A recent change of the operator's, kept for `undo`.
package struct Revision: Hashable, Sendable {
    /// Identifies the revision uniquely, also after a restore; see `ReplicatedState.order`.
    package let order: UInt64
    /// Its entry in the log, as the history names it; `nil` if it is from a restored backup.
    package internal(set) var index: UInt64?
    /// When it was made, in seconds since 1970.
    package let seconds: UInt64
    /// Who made it, see `CommandAuthor.person`.
    package let person: String
    /// What was asked for, in the words of the control API.
    package let request: String
    /// What it changed; empty for a final change.
    package let steps: [EditStep]
    package internal(set) var isUndone = false
    /// The order of the command that last undid it.
    var undoneOrder: UInt64?
    /// What a change of a zone replaced, so that it can be undone after later ones.
    var zoneChange: ZoneChangeRecord?
    /// For a change of a network, the hosts' domain before its approval.
    var hostDomain: DomainName?
    /// The same person's latest request after it that left no revision and cannot be undone, such
    /// as a claim. Revisions of their own would let a day's claims push out all edits.
    package internal(set) var laterIrreversibleRequest: String?

    /// The change cannot be undone. It is kept so that `undo` does not reach past it.
    package var isIrreversible: Bool { steps.isEmpty }

    /// The most revisions that are kept for undo.
    static let countLimit = 200
    /// The most steps in all kept revisions together; the latest revision is always kept.
    static let stepLimit = 100_000
    /// The most bytes in the `zoneChange` of all kept revisions together.
    static let zoneChangeLimitOctets = 4 << 20
}

extension CommandAuthor {
    /// The person behind a command, the same on every host and with or without `sudo`.
    package var person: String {
        let user = login ?? user
        return user.name.isEmpty ? "\(user.number)" : user.name
    }
}
