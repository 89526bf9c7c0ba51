package import Inventory
import Zones

// MARK: - Keeping revisions

extension ReplicatedState {
    func revision(order: UInt64) -> Revision? { revisions.last { $0.order == order } }

    /// The steps that a command other than `edit` is about to make, to be recorded for undo.
    func undoableSteps(of body: Command.Body) -> [EditStep] {
        switch body {
        case .editRecords(let edit) where edit.isImport: return edit.zone.map { [.zone($0)] } ?? []
        case .editRecords(let edit):
            return edit.changes.map { change in
                let place = zones.place(of: change.key, in: edit.zone)
                let new = change.set.map { EditStep.Record(set: $0, comment: change.comment) }
                return .record(place, from: record(at: place), to: new)
            }
        case .hideGuest(let hiding):
            let comment = hiding.comment.cut(toOctets: StaticNote.commentLimitOctets)
            let former = guests[hiding.guest]?.hiding?.comment
            return [.hiding(hiding.guest, from: former, to: hiding.isHidden ? comment : nil)]
        case .changeNetwork(let change): return [.network(change)]
        case .importZone(let zoneImport): return [.zone(zoneImport.apex)]
        case .removeZone(let removal): return [.zone(removal.apex)]
        case .keyed(.setRights(let key, _)):
            guard let former = updateKeys[key.name] else { return [] }
            return [.rights(from: former.rights, to: key.rights)]
                + key.forbiddenSets(in: zones).map { .keyed(DynamicRecordStep($0)) }
        default: return []
        }
    }

    /// Records a command's steps as a revision for undo, after they were applied. Drops the oldest
    /// revisions beyond the limits.
    mutating func recordRevision(of steps: [EditStep], _ command: Command) {
        if case .reverseZone(let reversal) = command.body { recordZoneUndo(of: reversal.apex) }
        if blocksUndo(command) { recordLaterRequest(of: command.author) }
        let isIrreversible = isIrreversible(command.body, steps)
        let steps = steps.filter { step in
            guard case .zone(let apex) = step else { return !step.changesNothing }
            return undoableVersion(of: apex) == index
        }
        guard !steps.isEmpty || isIrreversible else { return }
        revisions.append(
            Revision(
                order: order, index: index, seconds: clockSeconds,
                person: command.author?.person ?? "", request: command.author?.request ?? "",
                steps: steps))
        if case .network? = steps.first { revisions[revisions.count - 1].hostDomain = hostDomain }
        if case .zone(let apex)? = steps.first { attachZoneChange(of: apex) }
        var count = revisions.reduce(0) { $0 + $1.steps.count }
        while revisions.count > Revision.countLimit || count > Revision.stepLimit,
            revisions.count > 1
        {
            count -= revisions.removeFirst().steps.count
        }
    }

    /// Whether an edit that was just made cannot be undone.
    private func isIrreversible(_ body: Command.Body, _ steps: [EditStep]) -> Bool {
        switch (body, steps.first) {
        case (.keyed(.add), _), (.keyed(.remove), _), (.edit(.forget), _): true
        case (.keyed(.replaceSecret), _): true
        // The change was too large to keep.
        case (_, .zone(let apex)?): undoableVersion(of: apex) == nil
        default: false
        }
    }

    /// Whether a command that leaves no revision keeps `undo` from the edit before it. Approvals
    /// only complete that edit, and the edits of a restored backup have no number to be undone by.
    private func blocksUndo(_ command: Command) -> Bool {
        switch command.body {
        case .claim, .settleClaim, .allocate(.keep), .freeAddress, .configure, .pausePublishing,
            .signZone, .unsignZone, .allowReplacement, .forgetProvider:
            return true
        case .settleSettings:
            let last = revisions.last { $0.person == command.author?.person }
            if case .network? = last?.steps.first { return false }
            return true
        default: return false
        }
    }

    /// Notes on a person's latest revision that they have since made a request that has no undo.
    mutating func recordLaterRequest(of author: CommandAuthor?) {
        guard let author,
            let place = revisions.lastIndex(where: { $0.person == author.person })
        else { return }
        revisions[place].laterIrreversibleRequest = author.request
    }

    /// Attaches a zone's undo data to the latest revision, and drops undo data over the size limit.
    private mutating func attachZoneChange(of apex: DomainName) {
        revisions[revisions.count - 1].zoneChange = staticIndex.zoneChanges[apex]
        var room = Revision.zoneChangeLimitOctets
        for place in revisions.indices.reversed() {
            let octets = revisions[place].zoneChange?.octets ?? 0
            if octets > room { revisions[place].zoneChange = nil } else { room -= octets }
        }
    }

    /// Marks the revision that `zone undo` has undone or made again.
    private mutating func recordZoneUndo(of apex: DomainName) {
        let places = revisions.indices.filter { revisions[$0].steps == [.zone(apex)] }
        // The zone's last change is the one that was made, undone or made again most recently.
        let moment = { (revision: Revision) in revision.undoneOrder ?? revision.order }
        let latest = places.reversed().max { moment(revisions[$0]) < moment(revisions[$1]) }
        if let latest { markRevision(at: latest, isUndone: isUndone(apex)) }
    }

    private mutating func markRevision(at place: Int, isUndone: Bool) {
        revisions[place].isUndone = isUndone
        if isUndone { revisions[place].undoneOrder = order }
    }
}

// MARK: - Undoing

extension ReplicatedState {
    /// The names written with an update key that undoing a revision would leave alone, sorted.
    package func dynamicNamesKept(undoing revision: Revision) -> [DomainName] {
        switch revision.isUndone ? nil : try? UndoPlan(revision, in: self) {
        case .steps(let undo)?: undo.keptNames.sorted()
        case .zone(let plan)?: plan.keptLeases
        default: []
        }
    }

    /// Takes a revision back, unless it was already.
    mutating func undo(_ order: UInt64, by node: NodeID?) throws(Refusal) -> CommandResult {
        guard let place = revisions.lastIndex(where: { $0.order == order && !$0.isIrreversible })
        else {
            throw .unusableEdit(.revisionExpired)
        }
        let revision = revisions[place]
        guard !revision.isUndone else { return (.done, []) }
        let result: CommandResult =
            switch try UndoPlan(revision, in: self) {
            case .steps(let undo): (.done, applySteps(undo.steps, by: node))
            case .imported(let undo, let networks):
                apply(networks, with: undo.steps, undoing: revision, by: node)
            case .network(let change): undo(revision, by: change)
            case .withdrawal(let change): withdrawPending(by: change)
            case .zone(let plan): apply(plan, takesNames: false, by: node)
            }
        guard result.outcome.refusal == nil else { return result }
        markRevision(at: place, isUndone: true)
        lastSteps = revision.steps.map(\.reversed) + lastSteps
        return (.done, result.changes)
    }

    /// Undoes a change of a network. Hosts that the change moved out of their domain return to it.
    private mutating func undo(_ revision: Revision, by change: NetworkChange) -> CommandResult {
        let present = hostDomain
        if let former = revision.hostDomain, change.new?.names == .inDomain(former) {
            hostDomain = former
        }
        let result = apply([change], undoing: revision)
        if result.outcome.refusal != nil { hostDomain = present }
        return result
    }
}
