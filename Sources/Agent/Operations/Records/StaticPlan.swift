import ClusterState
import Control
import Inventory
import Records
import Zones

/// A requested change of static records, given the state at `index`.
struct StaticPlan: Sendable {
    let edit: RecordEdit
    let review: StaticReview
    let index: UInt64
    /// Remarks besides the findings of the review.
    let remarks: [RecordRemark]
    /// The outcome if no command is needed; otherwise `nil`.
    let outcome: RecordChangeAnswer.Outcome?
    /// The request names no version, so the plan may be made again after somebody else's change.
    let mayRepeat: Bool

    /// Throws if the change is not possible.
    init(
        _ edit: RecordEdit, in apex: DomainName, isDryRun: Bool, mayRepeat: Bool,
        _ state: ReplicatedState
    ) throws(ControlError) {
        self.edit = edit
        self.mayRepeat = mayRepeat
        index = state.index
        let changes = edit.changes.reduce(into: ZoneAudit.Changes()) { $0[$1.key] = .some($1.set) }
        review = StaticReview(changes, in: apex, scope: .init(zone: edit.zone), state)
        if let error = review.errors.first {
            // Not a conflict, since programs know this refusal by its status 400.
            if review.errors.count == 1, case .aliasNotAlone = error.kind {
                throw .invalid(
                    error.description,
                    remedy: "use --replace to remove your records of the name that are in the way")
            }
            throw .invalid(error.description, remedy: error.advice ?? "correct the record")
        }
        for change in edit.changes { try Self.check(change, in: edit.zone, state) }
        let changesComment = edit.changes.contains { change in
            let note = state.staticNote(of: state.zones.place(of: change.key, in: edit.zone))
            return change.set != nil && note?.comment ?? "" != change.comment
        }
        remarks = edit.takesNames ? [] : edit.changes.compactMap { RecordRemark($0.set, state) }
        if review.isEmpty && !changesComment || !remarks.isEmpty {
            outcome = .unchanged
        } else if isDryRun {
            outcome = .shown
        } else {
            outcome = nil
            guard edit.takesNames || review.guests.isEmpty else {
                throw .heldByGuests(review)
            }
        }
    }

    /// Checks the requested version or absence, even if nothing would change.
    private static func check(
        _ change: RecordEdit.Change, in zone: DomainName?, _ state: ReplicatedState
    ) throws(ControlError) {
        let version = state.staticNote(of: state.zones.place(of: change.key, in: zone))?.version
        switch change.expectation {
        case .any: break
        case .absent:
            if version != nil {
                throw ControlError(Refusal.recordsExist(.recordSet(change.key)))
            }
        case .version(let expected):
            guard version == expected else {
                throw ControlError(Refusal.recordsChanged(version: version ?? 0))
            }
        }
    }
}

extension RecordRemark {
    /// Warns that a guest publishes the record already; `nil` if none does.
    fileprivate init?(_ set: RecordSet?, _ state: ReplicatedState) {
        guard let set, let guest = state.zones.guest(saying: set) else { return nil }
        self.init(
            .warning, "\(set.key): guest \(guest.vmid) has this already, and it stays the guest's")
    }
}

extension RecordFinding {
    /// The remedy, if there is only one.
    var advice: String? {
        switch kind {
        case .aliasNotAlone: "keep the CNAME or the other records of the name"
        case .aliasAtApex: "write the addresses of the name that it points to, as A and AAAA"
        default: nil
        }
    }
}

extension Refusal {
    /// Somebody else changed the records first.
    var isRace: Bool { reason == .recordsExist || reason == .recordsChanged }
}
