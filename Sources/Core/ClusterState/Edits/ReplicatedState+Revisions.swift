import Inventory
import Records
import Zones

// MARK: - Keeping revisions

extension ReplicatedState {
    func revision(order: UInt64) -> Revision? { revisions.last { $0.order == order } }

    /// The steps that another command of the operator's is about to make.
    func steps(of body: Command.Body) -> [EditStep] {
        guard rules.acceptsEdits else { return [] }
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
        default: return []
        }
    }

    /// Called after the command has made its steps.
    mutating func keepRevision(of steps: [EditStep], _ command: Command) {
        if case .reverseZone(let reversal) = command.body { followReversal(of: reversal.apex) }
        let steps = steps.filter { step in
            guard case .zone(let apex) = step else { return !step.changesNothing }
            return reversibleVersion(of: apex) == index
        }
        guard !steps.isEmpty else { return }
        revisions.append(
            Revision(
                order: order, index: index, seconds: clockSeconds,
                person: command.author?.person ?? "", request: command.author?.request ?? "",
                steps: steps))
        var count = revisions.reduce(0) { $0 + $1.steps.count }
        while revisions.count > Revision.countLimit || count > Revision.stepLimit,
            revisions.count > 1
        {
            count -= revisions.removeFirst().steps.count
        }
    }

    /// `zone undo` takes back the same change, and makes it again.
    private mutating func followReversal(of apex: DomainName) {
        guard let place = revisions.lastIndex(where: { $0.steps == [.zone(apex)] }) else { return }
        revisions[place].isUndone = isUndone(apex)
    }
}

// MARK: - Undoing

extension ReplicatedState {
    /// Takes a revision back, unless it was already.
    mutating func undo(
        _ order: UInt64, by node: NodeID?
    ) throws(Refusal) -> (outcome: Outcome, changes: [ZoneChange]) {
        guard let place = revisions.lastIndex(where: { $0.order == order }) else {
            throw .unusableEdit(.revisionExpired)
        }
        let revision = revisions[place]
        guard !revision.isUndone else { return (.done, []) }
        let steps = revision.steps.map(\.reversed)
        for step in steps {
            guard isAsLeft(step, by: revision) else { throw .changedSince(step.subject) }
        }
        try checkHolders(of: steps, since: order)
        let result: (outcome: Outcome, changes: [ZoneChange]) =
            switch steps.first {
            case .network(let change)?: apply(change, isApproved: true)
            case .zone(let apex)?: apply(ZoneReversal(apex), by: node)
            default: (.done, carryOut(steps, by: node))
            }
        guard result.outcome.refusal == nil else { return result }
        (revisions[place].isUndone, lastSteps) = (true, steps)
        return (.done, result.changes)
    }

    /// What a step begins with is how the thing is now.
    private func isAsLeft(_ step: EditStep, by revision: Revision) -> Bool {
        switch step {
        case .record(let place, let present, _): record(at: place) == present
        case .entry(let address, let present, _): entries.all[address] == present
        case .overrides(let id, let present, _): guests[id]?.guest.overrides == present
        case .hiding(let id, let present, _):
            guests[id].map { $0.hiding?.comment == present } ?? false
        case .network(let change):
            givenSettings.addedNetworks.first { $0.name == change.name } == change.former
        case .zone(let apex):
            revisions.last { $0.steps == [step] }?.order == revision.order && !isUndone(apex)
                && reversal(of: apex, takesNames: false)?.kept.isEmpty ?? false
        }
    }

    /// Throws if somebody has got a name or an address since, which the steps would give back.
    private func checkHolders(of steps: [EditStep], since order: UInt64) throws(Refusal) {
        var changes: [DomainName?: ZoneAudit.Changes] = [:]
        for step in steps {
            let (names, addresses) = regained(by: step)
            for address in addresses.sorted() {
                guard let use = addressTable.newcomer(at: address, since: order) else { continue }
                throw .heldSince(.address(address, use: use))
            }
            for name in names.sorted() {
                guard let holder = newcomer(at: name, since: order, besides: step) else { continue }
                throw .heldSince(.name(name, of: holder))
            }
            if case .record(let place, _, let new) = step {
                changes[place.outer, default: [:]][place.key] = .some(new?.set)
            }
        }
        for (zone, sets) in changes.sorted(by: { $0.key ?? .root < $1.key ?? .root }) {
            let isGone = sets.contains { $0.value != nil && zones.apex(of: $0.key.owner) == nil }
            if isGone { throw .changedSince(.zoneOfRecords) }
            if let refusal = objection(to: sets, ZoneAudit.Scope(zone: zone), takesNames: true) {
                throw refusal
            }
        }
    }

    /// The names and addresses that somebody gets by a step.
    private func regained(by step: EditStep) -> (Set<DomainName>, Set<ScopedAddress>) {
        switch step {
        case .record(let place, nil, let new?):
            let isAddress = [.a, .aaaa].contains(place.key.type)
            let addresses = new.set.data.compactMap { isAddress ? IPAddress(octets: $0) : nil }
            let isGuests = RecordType.published.contains(place.key.type)
            return (isGuests ? [place.key.owner] : [], Set(addresses.map { ScopedAddress($0) }))
        case .entry(let address, nil, let new?) where !new.isNote || guests(using: address).isEmpty:
            return ([], [address])
        case .overrides(let id, _, let new):
            return regained(by: id) { $0.set($0.reported, new) }
        case .hiding(let id, _, nil): return regained(by: id) { $0.hiding = nil }
        default: return ([], [])
        }
    }

    private func regained(
        by id: GuestID, _ change: (inout GuestEntry) -> Void
    ) -> (Set<DomainName>, Set<ScopedAddress>) {
        guard let present = guests[id] else { return ([], []) }
        var entry = present
        change(&entry)
        let claims = entry.publication(under: settings.naming, rules).claims
        return (
            Set(claims.map(\.name)).subtracting(present.nameStamps.keys),
            entry.assignedAddresses.subtracting(present.usedAddresses)
        )
    }

    /// Who has got a name since a command of this order.
    private func newcomer(at name: DomainName, since order: UInt64, besides step: EditStep)
        -> Refusal.Subject?
    {
        let guest = zones.occupants(of: name).sorted().first { id in
            guests[id].map { $0.goneAtSeconds == nil && $0.nameStamps[name]?.order ?? 0 > order }
                ?? false
        }
        if let guest { return .guest(vmid: guest.vmid) }
        if case .record = step { return nil }
        let isNew = zones.staticSets(at: name).contains { set in
            RecordType.published.contains(set.key.type)
                && (staticIndex.notes[StaticKey(set.key)]?.version ?? 0) + orderOffset > order
        }
        return isNew ? .someRecord : nil
    }
}
