package import Inventory
import Records
import Zones

// Undoing an import, addition or removal of a zone. What was changed since then is kept.

extension ReplicatedState {
    /// The version of the last import, addition or removal of a zone, if it can be undone.
    package func undoableVersion(of apex: DomainName) -> UInt64? {
        staticIndex.zoneChanges[apex]?.version
    }

    /// Whether the last import, addition or removal of a zone was itself an undo.
    package func isUndone(_ apex: DomainName) -> Bool {
        staticIndex.zoneChanges[apex]?.isUndo ?? false
    }

    /// What undoing a zone's last import, addition or removal would do; `nil` if there is none.
    ///
    /// - Parameter takesNames: guests that have the names by now lose them.
    package func zoneUndoPlan(of apex: DomainName, takesNames: Bool) -> ZoneUndoPlan? {
        staticIndex.zoneChanges[apex].map { record in
            zoneUndoPlan(
                record, of: apex, takesNames: takesNames, isLater: { $1.version > record.version },
                isNewcomer: { order, _ in order > record.version + orderOffset })
        }
    }

    /// Whether the set at a place was written after a change of its zone.
    typealias IsEditedLater = (StaticKey, StaticNote) -> Bool

    /// Whether a guest, which got a name by the command of this order, did so after the change.
    typealias IsAcquiredLater = (UInt64, GuestID) -> Bool

    func zoneUndoPlan(
        _ record: ZoneChangeRecord, of apex: DomainName, takesNames: Bool, isLater: IsEditedLater,
        isNewcomer: IsAcquiredLater
    ) -> ZoneUndoPlan {
        var plan = ZoneUndoPlan(
            apex: apex, version: record.version, seconds: record.seconds, isRedo: record.isUndo,
            formerSets: record.formerSets)
        planStaticZone(record, &plan, isLater)
        // The zone around keeps a copy of the delegation: a difference there is no edit of this
        // zone.
        let copied = plan.scope.newApex == nil ? [] : delegation(of: apex, as: plan.zone)
        for key in copied { plan.changes[key] = .some(nil) }
        for former in record.formerSets {
            // The set may be in another zone now, since zones came or went.
            let staticKey = zones.place(of: former.key, in: apex)
            let isEdited =
                staticIndex.notes[staticKey].map { isLater(staticKey, $0) } ?? !former.wasRemoved
            guard !isEdited || copied.contains(former.key) else {
                plan.kept.append(.init(key: former.key, reason: .edited))
                continue
            }
            let isSame = zones.statics[staticKey] == former.set
            plan.changes[former.key] = isSame ? nil : .some(former.set)
        }
        plan.scope.allowsOutsideZones = rules.replay.undoesZoneChangesWhole
        if !takesNames { dropChangesAtGuestNames(&plan, isNewcomer) }
        if rules.replay.undoesZoneChangesWhole { dropBlockedMoves(&plan) }
        dropConflictingChanges(&plan)
        let sideEffects = record.sideEffects.map(\.reversed)
        if plan.kept.isEmpty, sideEffects.allSatisfy(canUndo) { plan.sideEffects = sideEffects }
        planLeases(record, &plan)
        plan.kept.sort { $0.key < $1.key }
        return plan
    }

    /// Plans to take imported DHCP leases back from their update key. The static reverse records
    /// that they replaced return, unless something else is in their place by now.
    private func planLeases(_ record: ZoneChangeRecord, _ plan: inout ZoneUndoPlan) {
        let steps = record.leases.map(\.reversed).filter { step in
            guard case .record(let staticKey, let expected, _) = step else { return true }
            let alias = zones.statics.sets[RecordSetKey(owner: staticKey.key.owner, type: .cname)]
            if self.record(at: staticKey) == expected, alias == nil,
                zones.holds(staticKey.key.owner)
            {
                return true
            }
            plan.kept.append(.init(key: staticKey.key, reason: .edited))
            return false
        }
        plan.leases = DynamicRecordUndo(steps, in: self)
    }

    /// Decides whether the undo adds, removes, changes or keeps the static zone itself.
    private func planStaticZone(
        _ record: ZoneChangeRecord, _ plan: inout ZoneUndoPlan, _ isLater: IsEditedLater
    ) {
        let apex = plan.apex
        let present = zones.statics.zones[plan.apex]
        plan.zone = present == record.newZone ? record.formerZone : present
        // A zone whose end has passed would be removed again at once.
        if let end = plan.zone?.endsAtSeconds, end <= leaderClockSeconds {
            plan.zone?.endsAtSeconds = nil
        }
        plan.scope.zone = apex
        if present != nil, plan.zone == nil {
            let isInUse = staticSets(in: apex).contains { set in
                let staticKey = zones.place(of: set.key, in: apex)
                return staticIndex.notes[staticKey].map { isLater(staticKey, $0) } ?? false
            }
            if isInUse {
                plan.zone = present
                let key = RecordSetKey(owner: apex, type: .soa)
                plan.kept.append(.init(key: key, reason: .zoneInUse))
            } else if zones.isStaticZone(apex) {
                plan.scope.formerApex = apex
            }
        } else if plan.zone != nil, zones.zones[apex] == nil {
            plan.scope.newApex = apex
        }
        plan.changesZone = plan.zone != present
    }

    /// The delegation records that the parent zone has for a zone about to be created, and of which
    /// the parent keeps a copy.
    private func delegation(of apex: DomainName, as zone: StaticZone?) -> Set<RecordSetKey> {
        var trial = zones
        trial.setStaticZone(zone, at: apex)
        return Set(trial.staticMoves(under: resolvedSettings).filter(\.isCopy).map(\.source.key))
    }

    /// Whether a step that takes back what followed finds its entry or record as it was left, and
    /// puts no record at a name that somebody else has got.
    private func canUndo(_ step: EditStep) -> Bool {
        switch step {
        case .entry(let address, let expected, _): entries.all[address] == expected
        case .record(let staticKey, let expected, let former):
            record(at: staticKey) == expected
                && (former == nil || expected != nil
                    || zones.occupants(of: staticKey.key.owner).isEmpty
                        && zones.staticSets(at: staticKey.key.owner).isEmpty)
        default: false
        }
    }

    /// Keeps the records that would lead an entry's name to an address which the entry cannot have.
    private func dropBlockedMoves(_ plan: inout ZoneUndoPlan) {
        let moves = EntryMove.all(in: plan.changes, self)
        let possible = Set(EditPlan(self).feasibleMoves(moves).map(\.entry.address))
        for move in moves where !possible.contains(move.entry.address) {
            guard let key = move.entry.recordKey, let obstacle = move.blockingReason(in: self)
            else {
                continue
            }
            plan.changes[key] = nil
            plan.kept.append(
                .init(key: key, reason: .addressTaken(move.target, obstacle: obstacle)))
        }
    }

    private func dropChangesAtGuestNames(_ plan: inout ZoneUndoPlan, _ isNewcomer: IsAcquiredLater)
    {
        for (key, set) in plan.changes where set != nil {
            let displaced = displacedGuests(by: [key: set], in: plan.scope.zone)
            let laterGuest = displaced.first { id in
                guard rules.replay.undoesZoneChangesWhole,
                    let order = guests[id]?.nameStamps[key.owner]?.order
                else { return true }
                return isNewcomer(order, id)
            }
            guard let guest = laterGuest else {
                if !displaced.isEmpty { plan.takesNamesBack = true }
                continue
            }
            plan.changes[key] = nil
            plan.kept.append(.init(key: key, reason: .ofGuest(guest.vmid)))
        }
    }

    /// Drops the changes that cannot exist beside records that were given since.
    private func dropConflictingChanges(_ plan: inout ZoneUndoPlan) {
        while !plan.changes.isEmpty {
            let errors = ZoneAudit(plan.changes, in: zones, scope: plan.scope).errors()
            let names = Set(errors.map(\.key.owner))
            let excluded = plan.changes.keys.filter { names.contains($0.owner) }
            guard !excluded.isEmpty else { return }
            for key in excluded {
                plan.changes[key] = nil
                plan.kept.append(.init(key: key, reason: .excluded))
            }
        }
    }
}

// MARK: - Commands

extension ReplicatedState {
    /// Records what is about to change in a zone, so that it can be undone.
    ///
    /// - Parameter zone: the static zone after the change; `nil` for none.
    mutating func recordZoneChange(
        _ changes: ZoneAudit.Changes, in apex: DomainName, leaving zone: StaticZone?,
        followed: [EditStep], leases: [EditStep] = []
    ) {
        let former = zones.statics.zones[apex]
        guard !changes.isEmpty || zone != former || !leases.isEmpty else { return }
        var record = ZoneChangeRecord(
            formerZone: former, newZone: zone, leases: leases, version: index,
            seconds: clockSeconds)
        if rules.replay.undoesZoneChangesWhole { record.sideEffects = followed }
        let isAdded = zone != nil && zones.zones[apex] == nil
        let copied = isAdded ? delegation(of: apex, as: zone) : []
        record.formerSets = Array(copied.union(changes.keys)).inCanonicalOrder.map { key in
            let staticKey = zones.place(of: key, in: apex)
            // The zone around it has its own copy: nothing has to be given back to it.
            return ZoneChangeRecord.FormerSet(
                key: key, set: copied.contains(key) ? nil : zones.statics[staticKey],
                comment: staticIndex.notes[staticKey]?.comment ?? "",
                wasRemoved: changes[key].map { $0 == nil } ?? false)
        }
        staticIndex.store(record, of: apex)
    }

    /// Undoes what the last import, addition or removal of a zone did.
    mutating func apply(_ reversal: ZoneUndo, by node: NodeID?) -> CommandResult {
        let apex = reversal.apex
        guard let plan = self.zoneUndoPlan(of: apex, takesNames: reversal.takesNames) else {
            return (.refused(.nothingToUndo(apex)), [])
        }
        if let version = reversal.version, version != plan.version {
            return (.refused(.recordsChanged(version: staticIndex.version)), [])
        }
        return apply(plan, takesNames: reversal.takesNames, by: node)
    }

    mutating func apply(_ plan: ZoneUndoPlan, takesNames: Bool, by node: NodeID?)
        -> CommandResult
    {
        let takesNames = takesNames || plan.takesNamesBack
        if let refusal = refusal(of: plan.changes, plan.scope, takesNames: takesNames) {
            return (.refused(refusal), [])
        }
        if let refusal = quotaRefusal(of: plan.leases.steps) { return (.refused(refusal), []) }
        return (.done, applyUndo(plan, by: node))
    }

    private mutating func applyUndo(_ plan: ZoneUndoPlan, by node: NodeID?) -> [ZoneChange] {
        let apex = plan.apex
        let comments = Dictionary(
            plan.formerSets.map { ($0.key, $0.comment) }, uniquingKeysWith: { first, _ in first })
        let changesZone = plan.zone != zones.statics.zones[apex]
        // Entries that were made since the change follow it as they follow any other.
        let restored = Set(plan.sideEffects.map(\.subject))
        let sideEffects =
            plan.sideEffects
            + EditPlan(following: plan.changes, in: apex, self).steps.filter {
                !restored.contains($0.subject)
            }
        recordZoneChange(
            plan.changes, in: apex, leaving: plan.zone, followed: sideEffects,
            leases: plan.leases.steps)
        applySideEffects(sideEffects + plan.leases.steps, by: node)
        if undoableVersion(of: apex) == index {
            staticIndex.zoneChanges[apex]?.isUndo = !plan.isRedo
        }
        let isAdded = changesZone && plan.zone != nil
        if changesZone { staticIndex.version = index }
        if isAdded {
            zones.setStaticZone(plan.zone, at: apex)
            reassignStaticsToZones()
        }
        for (key, set) in plan.changes {
            let staticKey = zones.place(of: key, in: apex)
            setStatic(set, at: staticKey, comment: set == nil ? "" : comments[key] ?? "", by: node)
        }
        if changesZone, !isAdded {
            zones.setStaticZone(nil, at: apex)
            reassignStaticsToZones()
        }
        return changesZone ? rebuildZones() : commitZones()
    }
}

extension StaticIndex {
    /// Keeps a change in place of the zone's last one. The oldest changes of other zones are
    /// dropped if there are too many or they take too much room. A change that is too large by
    /// itself is not kept, nor is the one before it.
    fileprivate mutating func store(_ record: ZoneChangeRecord, of apex: DomainName) {
        zoneChanges[apex] = nil
        let octets = record.octets
        guard octets <= ZoneChangeRecord.octetsLimit else { return }
        var kept = zoneChanges.values.reduce(octets) { $0 + $1.octets }
        while zoneChanges.count >= ZoneChangeRecord.countLimit
            || kept > ZoneChangeRecord.octetsLimit
        {
            let oldest = zoneChanges.min { ($0.value.version, $0.key) < ($1.value.version, $1.key) }
            guard let oldest else { break }
            kept -= oldest.value.octets
            zoneChanges[oldest.key] = nil
        }
        zoneChanges[apex] = record
    }
}
