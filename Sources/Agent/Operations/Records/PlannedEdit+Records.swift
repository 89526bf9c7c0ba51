import ClusterState
import Control
import Inventory
import Records
import StateStorage
import Zones

extension PlannedEdit<RecordChangeAnswer> {
    /// Plans a change of static records that `review` describes.
    ///
    /// - Parameter remarks: remarks besides the findings of the review.
    /// - Parameter lines: the line of a file at which each record set begins.
    /// - Parameter zone: set if the change is one that `zone undo` knows.
    /// - Parameter leases: what it does to records of a key.
    init(
        _ command: Command.Body?, _ review: StaticReview, remarks: [RecordRemark] = [],
        lines: [RecordSetKey: Int] = [:], zone: DomainName? = nil, leases: [DynamicRecordStep] = []
    ) {
        self.init(command: command) { result, state in
            let outcome = RecordChangeAnswer.Outcome(rawValue: result.outcome.rawValue) ?? .done
            var answer = review.answer(outcome, index: result.index, remarks: remarks) { lines[$0] }
            if command != nil { answer.add(leases) }
            let listed = Set(answer.differences.map { [$0.name, $0.type] })
            let consequences = result.items.prefix(EditAnswer.listed).filter {
                $0.kind != .record || !listed.contains([$0.name ?? "", $0.values?.key ?? ""])
            }
            answer.consequences =
                consequences.isEmpty ? nil : consequences.map(EditAnswer.Change.init)
            if let zone, outcome == .done {
                answer.canUndo = state.undoableVersion(of: zone).map {
                    $0 == result.index && !state.isUndone(zone)
                }
            }
            return answer
        }
    }

    /// Plans a change of single records. Throws if it is not possible.
    init(_ edit: RecordEdit, in apex: DomainName, isDryRun: Bool, _ state: ReplicatedState)
        throws(ControlError)
    {
        let changes = edit.changes.reduce(into: ZoneAudit.Changes()) { $0[$1.key] = .some($1.set) }
        let review = StaticReview(changes, in: apex, scope: .init(zone: edit.zone), state)
        if let error = review.errors.first {
            // Not a conflict, since programs know this refusal by its status 400.
            if review.errors.count == 1, case .aliasNotAlone = error.kind {
                throw .invalid(
                    error.description,
                    remedy: commandHint(
                        "use --replace to remove your records of the name that are in the way"))
            }
            throw .invalid(error.description, remedy: error.advice ?? "correct the record")
        }
        for change in edit.changes { try Self.check(change, in: edit.zone, state) }
        let changesComment = edit.changes.contains { change in
            let note = state.staticNote(of: state.zones.place(of: change.key, in: edit.zone))
            return change.set != nil && (note?.comment ?? "") != change.comment
        }
        let remarks = edit.takesNames ? [] : edit.changes.compactMap { RecordRemark($0.set, state) }
        if review.isEmpty && !changesComment || !remarks.isEmpty {
            self.init(nil, review, remarks: remarks)
            return
        }
        try review.requireUsableNames(state)
        let known =
            review.warnings(replace: edit.takesNames)
            + edit.moves(in: state).compactMap { $0.warning(in: state) }
        let takesNames = try review.takesNames(replace: edit.takesNames, isDryRun: isDryRun)
        self.init(
            .editRecords(RecordEdit(edit.changes, takesNames: takesNames, in: edit.zone)), review)
        let displaced = state.displacedGuests(by: changes, in: edit.zone)
        warnings = { state in
            known
                + displaced.compactMap { id in
                    CededNameAnswer(state.missingName(of: id), of: id, in: state).map {
                        "guest \(id) gives its name up" + commandHint("; \($0.offer(to: id.vmid))")
                    }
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

extension EntryMove {
    /// A warning that the entry cannot follow its record to the new address; `nil` if it can.
    fileprivate func warning(in state: ReplicatedState) -> String? {
        blockingReason(in: state).map {
            "\(target) \($0), so the entry stays at \(entry.address), and has its name again "
                + "when the record leads back there"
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
