package import Inventory
package import Records
package import Zones

/// What an import, addition or removal of a zone changed. It is kept until the next such change of
/// the zone, so that it can be undone. Undoing is such a change too, so that it can be redone.
struct ZoneChangeRecord: Hashable, Sendable {
    /// One set as it was before.
    struct FormerSet: Hashable, Sendable {
        /// Stored out of line, since most sets of an import are new, and have none.
        private indirect enum Content: Hashable {
            case stored(RecordSet?, comment: String)
        }

        let key: RecordSetKey
        /// The change removed the set; otherwise it put one in its place.
        let wasRemoved: Bool
        private let content: Content?

        init(key: RecordSetKey, set: RecordSet?, comment: String, wasRemoved: Bool) {
            self.key = key
            self.wasRemoved = wasRemoved
            content = set == nil && comment.isEmpty ? nil : .stored(set, comment: comment)
        }

        /// The set before the change; `nil` if there was none.
        var set: RecordSet? {
            if case .stored(let set, _)? = content { set } else { nil }
        }

        var comment: String {
            if case .stored(_, let comment)? = content { comment } else { "" }
        }
    }

    /// The static zone before the change; `nil` if there was none.
    let formerZone: StaticZone?
    /// The static zone after the change; `nil` if there was none.
    let newZone: StaticZone?
    /// The sets that were changed.
    var formerSets: [FormerSet] = []
    /// The steps that gave leases to a key.
    var leases: [EditStep] = []
    /// The steps by which entries and their PTR records followed. From level 8 on.
    var sideEffects: [EditStep] = []
    /// The index of the command that made the change.
    var version: UInt64
    /// When it was made, in seconds since 1970.
    let seconds: UInt64
    /// Whether this change undid another one.
    var isUndo = false

    /// How many zones have a change that can be undone.
    static let countLimit = 16
    /// The most octets of all these changes together.
    static let octetsLimit = 64 << 20
    /// The usual size of a step in `leases` or `sideEffects`.
    private static let stepOctets = 200

    /// About how many octets it takes.
    var octets: Int {
        formerSets.reduce((leases.count + sideEffects.count) * Self.stepOctets) { sum, former in
            let data = former.set?.data.reduce(0) { $0 + $1.count + 8 } ?? 0
            return sum + 2 * former.key.owner.wire.count + former.comment.utf8.count + data
        }
    }
}

extension Revision {
    /// Whether the change added a zone, and changed no records.
    package var addsEmptyZone: Bool {
        zoneChange.map { $0.formerZone == nil && $0.formerSets.isEmpty && $0.leases.isEmpty }
            ?? false
    }
}

/// What undoing a change of a zone would do as things are now.
package struct ZoneUndoPlan: Sendable {
    package let apex: DomainName
    /// The version of the change that is undone.
    package let version: UInt64
    /// When the change to be undone was made, in seconds since 1970.
    package let seconds: UInt64
    /// Whether the change to be undone was itself an undo, so that this plan is a redo.
    package let isRedo: Bool
    /// The sets before that change, with their comments.
    let formerSets: [ZoneChangeRecord.FormerSet]
    /// The set that there would be again at each key; `nil` for none.
    package internal(set) var changes: ZoneAudit.Changes = [:]
    /// What stays as it is though the change concerned it, sorted by name and type.
    package internal(set) var kept: [Kept] = []
    /// The static zone that there would be again; `nil` for none.
    package internal(set) var zone: StaticZone?
    /// The zone is added, is removed or gets other values.
    package internal(set) var changesZone = false
    /// The zones that the changes are made in.
    package internal(set) var scope = ZoneAudit.Scope()
    /// The steps that undo the handover of imported DHCP leases to an update key.
    var leases = DynamicRecordUndo()
    /// The steps that take back what followed from the change; empty if that has changed since.
    var sideEffects: [EditStep] = []
    /// Guests lose names that they got only through the change.
    package internal(set) var takesNamesBack = false

    /// Whether the undo would change nothing.
    package var isEmpty: Bool { changes.isEmpty && !changesZone && leases.steps.isEmpty }
    /// The undo's changes to records that belong to update keys.
    package var keyedSteps: [DynamicRecordStep] { leases.steps.keyed }
    /// The names of leases that stay as their key has them, sorted.
    package var keptLeases: [DomainName] { leases.keptNames.sorted() }

    /// The set that there was before the change; `nil` if there was none.
    package func formerSet(at key: RecordSetKey) -> RecordSet? {
        formerSets.first { $0.key == key }?.set
    }

    /// A record set that stays as it is.
    package struct Kept: Hashable, Sendable {
        package let key: RecordSetKey
        package let reason: Reason

        /// Why the undo leaves a record set as it is.
        package enum Reason: Hashable, Sendable {
            /// Somebody changed it since.
            case edited
            /// The former set cannot exist beside records that were added since.
            case excluded
            /// A guest has the name by now.
            case ofGuest(VMID)
            /// It is an entry's record, and this is why the entry cannot have its former address.
            case addressTaken(ScopedAddress, obstacle: String)
            /// The zone itself has records that were given since.
            case zoneInUse
        }
    }
}

extension ZoneUndoPlan.Kept: CustomStringConvertible {
    /// Names the set and says what becomes of it.
    package var description: String {
        switch reason {
        case .edited: "\(key): not undone, since it was changed later"
        case .excluded: "\(key): not undone, since records added later do not allow it"
        case .ofGuest(let vmid): "\(key): kept by guest \(vmid), which has the name now"
        case .addressTaken(let address, let obstacle):
            "\(key): not undone, since \(address) \(obstacle)"
        case .zoneInUse: "\(key.owner) stays, since records were given in it meanwhile"
        }
    }
}
