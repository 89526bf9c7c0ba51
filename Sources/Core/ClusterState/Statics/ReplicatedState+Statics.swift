package import Inventory
package import Records
package import Zones

// MARK: - Queries

extension ReplicatedState {
    /// The index of the last command that changed static records.
    package var staticVersion: UInt64 { staticIndex.version }

    /// Who added a static set, when and why; `nil` if there is no such set.
    package func staticNote(of key: RecordSetKey) -> StaticNote? { staticNote(of: StaticKey(key)) }

    /// Who added a static set in a given zone, when and why; `nil` if there is no such set.
    package func staticNote(of staticKey: StaticKey) -> StaticNote? { staticIndex.notes[staticKey] }

    /// The static sets in one zone, in no particular order.
    package func staticSets(in apex: DomainName) -> [RecordSet] {
        zones.statics.owners(below: [apex]).filter { zones.apex(of: $0) == apex }
            .flatMap(zones.statics.sets)
            + (zones.statics.cuts[apex] ?? [:]).values
    }

    /// The static sets at and below the name of a zone that is still to come, which the zone would
    /// have from the start. In no particular order.
    package func staticSets(movingTo apex: DomainName) -> [RecordSet] {
        let isInParentZone = { (name: DomainName) in
            !rules.replay.separatesZones || zones.apex(of: name) == zones.apex(of: apex)
        }
        return zones.statics.owners(below: [apex]).flatMap(zones.statics.sets).filter { set in
            let key = set.key
            // DS records stay with the delegation, in the zone around.
            let isDelegationSigner =
                rules.replay.separatesZones && key == RecordSetKey(owner: apex, type: .ds)
            return !isDelegationSigner && isInParentZone(key.owner)
        }
    }

    /// The guests that would lose a name if these sets changed, sorted.
    ///
    /// - Parameter zone: the zone that all sets are given in; `nil` for the zone that each name
    ///   belongs to.
    package func displacedGuests(
        by changes: ZoneAudit.Changes, in zone: DomainName? = nil
    ) -> [GuestID] {
        var guests: Set<GuestID> = []
        var cuts: Set<DomainName> = []
        for (key, set) in changes
        where set != nil && zones.place(of: key, in: zone).outer == nil {
            guests.formUnion(zones.occupants(of: key.owner, losingTo: key.type))
            // NS records at the apex of a zone delegate nothing, whether the zone is new or not.
            let isApex = key.owner == zone || zones.zones[key.owner] != nil
            if key.type == .dname || key.type == .ns && !isApex,
                zones.statics.sets[key] == nil
            {
                cuts.insert(key.owner)
            }
        }
        return guests.union(zones.occupants(below: cuts)).sorted()
    }

    /// The guests that would lose a name to a new static zone, sorted.
    package func displacedGuests(byZone apex: DomainName) -> [GuestID] {
        zones.zones[apex] == nil ? zones.occupants(ofZone: apex).sorted() : []
    }

    /// The record sets that an import changes.
    ///
    /// - Parameter sets: all static sets that the zone is to have.
    package func difference(of sets: [RecordSet], in apex: DomainName) -> ZoneAudit.Changes {
        var changes: ZoneAudit.Changes = [:]
        let isNew = zones.zones[apex] == nil
        for set in isNew ? staticSets(movingTo: apex) : staticSets(in: apex) {
            changes[set.key] = .some(nil)
        }
        for set in sets {
            if zones.statics[zones.place(of: set.key, in: apex)] == set {
                changes[set.key] = nil
            } else {
                changes[set.key] = .some(set)
            }
        }
        return changes
    }
}

// MARK: - Commands

extension ReplicatedState {
    /// Puts or removes static sets.
    mutating func apply(_ edit: RecordEdit, by node: NodeID?) -> Outcome {
        if let zone = edit.zone, rules.replay.separatesZones, zones.zones[zone] == nil {
            return .refused(.unknownZone(zone))
        }
        for change in edit.changes {
            let staticKey = zones.place(of: change.key, in: edit.zone)
            if let refusal = preconditionRefusal(of: change, at: staticKey) {
                return .refused(refusal)
            }
        }
        let changes = Dictionary(
            edit.changes.map { ($0.key, $0.set) }, uniquingKeysWith: { $1 })
        guard changes.count == edit.changes.count else {
            return .refused(.unusableRecord(.duplicateSet))
        }
        let scope = ZoneAudit.Scope(zone: edit.zone)
        if let refusal = refusal(of: changes, scope, takesNames: edit.takesNames) {
            return .refused(refusal)
        }
        var lost: [DynamicRecordStep] = []
        for removal in edit.keyed {
            let steps = removal.steps(in: self)
            if steps.isEmpty { return .refused(.changedSince(.updateKey(removal.keyName))) }
            lost += steps
        }
        applySideEffects(lost.map(EditStep.keyed), by: node)
        let sideEffects = EditPlan(following: changes, in: edit.zone, isImport: edit.isImport, self)
            .steps
        if edit.isImport, let apex = edit.zone {
            recordZoneChange(
                changes, in: apex, leaving: zones.statics.zones[apex], followed: sideEffects)
        }
        applySideEffects(sideEffects, by: node)
        for change in edit.changes {
            let staticKey = zones.place(of: change.key, in: edit.zone)
            setStatic(change.set, at: staticKey, comment: change.comment, by: node)
        }
        return .done
    }

    private func preconditionRefusal(of change: RecordEdit.Change, at staticKey: StaticKey)
        -> Refusal?
    {
        let version = staticIndex.notes[staticKey]?.version
        switch change.expectation {
        case .absent where version != nil: return .recordsExist(.recordSet(change.key))
        case .version(let expected) where version != expected:
            return .recordsChanged(version: version ?? 0)
        case .any, .absent, .version: break
        }
        guard change.comment.utf8.count <= StaticNote.commentLimitOctets else {
            return .unusableRecord(.commentTooLong)
        }
        return nil
    }

    /// Why changes cannot be made; `nil` if they can.
    func refusal(
        of changes: ZoneAudit.Changes, _ scope: ZoneAudit.Scope, takesNames: Bool
    ) -> Refusal? {
        let audit = ZoneAudit(changes, in: zones, scope: scope)
        if let error = audit.errors().first {
            return .unusableRecord(.finding(error))
        }
        let growth = changes.reduce(0) { sum, change in
            let former = zones.statics[zones.place(of: change.key, in: scope.zone)]
            return sum + (change.value == nil ? 0 : 1) - (former == nil ? 0 : 1)
        }
        guard zones.statics.count + growth <= StaticIndex.setLimit else {
            return .recordsFull(limit: StaticIndex.setLimit)
        }
        guard !takesNames else { return nil }
        var guests = displacedGuests(by: changes, in: scope.zone)
        if let newApex = scope.newApex { guests += displacedGuests(byZone: newApex) }
        return guests.isEmpty ? nil : .nameOfGuest(.guests(vmids: Set(guests).sorted().map(\.vmid)))
    }

    /// Puts a set in its place, or removes the one that is there.
    mutating func setStatic(
        _ set: RecordSet?, at staticKey: StaticKey, comment: String = "", by node: NodeID?
    ) {
        let former = zones.statics[staticKey]
        guard former != set || (staticIndex.notes[staticKey]?.comment ?? "") != comment else {
            return
        }
        let note = StaticNote(
            comment: comment, node: node, seconds: clockSeconds, version: index)
        staticIndex.put(set == nil ? nil : note, at: staticKey)
        staticIndex.version = index
        zones.setStatic(set, at: staticKey)
        if ReassignedName.recordTypes.contains(staticKey.key.type) {
            markEdited(at: staticKey.key.owner)
        }
    }

    /// Stores a part of an import.
    mutating func stage(_ sets: [RecordSet], as number: UInt64) -> Outcome {
        while staticIndex.stagedImports[number] == nil,
            staticIndex.stagedImports.count >= StagedImport.countLimit
        {
            let oldest = staticIndex.stagedImports.min {
                ($0.value.sinceSeconds, $0.key) < ($1.value.sinceSeconds, $1.key)
            }
            if let oldest { staticIndex.stagedImports[oldest.key] = nil }
        }
        var stage =
            staticIndex.stagedImports.removeValue(forKey: number)
            ?? StagedImport(sinceSeconds: clockSeconds)
        stage.octets += sets.reduce(0) { sum, set in
            sum + set.key.owner.wire.count + set.data.reduce(0) { $0 + $1.count + 8 }
        }
        guard stage.octets <= StagedImport.octetsLimit,
            stage.sets.count + sets.count <= StaticIndex.setLimit
        else { return .refused(.recordsFull(limit: StaticIndex.setLimit)) }
        stage.sets += sets
        staticIndex.stagedImports[number] = stage
        return .done
    }

    /// Replaces the static sets of a zone by those of an import.
    mutating func apply(_ zoneImport: ZoneImport, by node: NodeID?) -> CommandResult {
        var sets = zoneImport.sets
        if let number = zoneImport.stage {
            guard let stage = staticIndex.stagedImports.removeValue(forKey: number) else {
                return (.refused(.importLost), [])
            }
            sets = stage.sets + sets
        }
        if let base = zoneImport.base, base < staticIndex.version {
            return (.refused(.recordsChanged(version: staticIndex.version)), [])
        }
        let apex = zoneImport.apex
        guard apex != .root || !rules.replay.separatesZones else {
            return (.refused(.unusableRecord(.rootZone)), [])
        }
        let isNew = zones.zones[apex] == nil
        guard !isNew || zoneImport.zone != nil else {
            return (.refused(.unknownZone(apex)), [])
        }
        guard sets.allSatisfy({ $0.key.owner.isAtOrBelow(apex) }),
            Set(sets.map(\.key)).count == sets.count
        else {
            return (.refused(.unusableRecord(.setsOutside(apex))), [])
        }
        return apply(zoneImport, sets, by: node)
    }

    private mutating func apply(
        _ zoneImport: ZoneImport, _ sets: [RecordSet], by node: NodeID?
    ) -> CommandResult {
        let apex = zoneImport.apex
        let isNew = zones.zones[zoneImport.apex] == nil
        var handover: ImportedLeases.Handover?
        do throws(Refusal) {
            if let key = zoneImport.leaseKey {
                handover = try ImportedLeases(sets, in: apex, self).handover(to: key)
            }
        } catch {
            return (.refused(error), [])
        }
        let changes = difference(of: handover?.rest ?? sets, in: apex)
        let scope = ZoneAudit.Scope(
            zone: rules.replay.separatesZones ? apex : nil, newApex: isNew ? apex : nil)
        if let refusal = refusal(of: changes, scope, takesNames: zoneImport.takesNames) {
            return (.refused(refusal), [])
        }
        return (.done, writeImport(zoneImport, changes, leases: handover?.steps ?? [], by: node))
    }

    private mutating func writeImport(
        _ zoneImport: ZoneImport, _ changes: ZoneAudit.Changes, leases: [EditStep], by node: NodeID?
    ) -> [ZoneChange] {
        let apex = zoneImport.apex
        let former = zones.statics.zones[apex]
        var zone = zoneImport.zone ?? former
        // A zone file does not say when the zone ends.
        if zone?.endsAtSeconds == nil { zone?.endsAtSeconds = former?.endsAtSeconds }
        let sideEffects = EditPlan(following: changes, in: apex, self).steps
        recordZoneChange(changes, in: apex, leaving: zone, followed: sideEffects, leases: leases)
        applySideEffects(sideEffects + leases, by: node)
        if zone != former {
            staticIndex.version = index
            zones.setStaticZone(zone, at: apex, serial: zoneImport.serial)
            reassignStaticsToZones()
        }
        for (key, set) in changes {
            let staticKey = zones.place(of: key, in: apex)
            let comment = set == nil ? "" : staticIndex.notes[staticKey]?.comment ?? ""
            setStatic(set, at: staticKey, comment: comment, by: node)
        }
        return zone == former ? commitZones() : rebuildZones()
    }

    /// Removes the static sets of a zone, and the zone itself if it is static.
    mutating func apply(_ removal: ZoneRemoval, by node: NodeID?) -> CommandResult {
        if let base = removal.base, base < staticIndex.version {
            return (.refused(.recordsChanged(version: staticIndex.version)), [])
        }
        let sets = staticSets(in: removal.apex)
        let isStatic = zones.statics.zones[removal.apex] != nil
        guard isStatic || !sets.isEmpty else {
            return (.refused(.unknownZone(removal.apex)), [])
        }
        guard removal.withRecords || sets.isEmpty else {
            return (.refused(.recordsExist(.recordSets(count: sets.count, zone: removal.apex))), [])
        }
        let removals = sets.reduce(into: ZoneAudit.Changes()) { $0[$1.key] = .some(nil) }
        let sideEffects = EditPlan(following: removals, in: removal.apex, self).steps
        recordZoneChange(removals, in: removal.apex, leaving: nil, followed: sideEffects)
        applySideEffects(sideEffects, by: node)
        for key in removals.keys {
            setStatic(nil, at: zones.place(of: key, in: removal.apex), by: node)
        }
        guard isStatic else { return (.done, commitZones()) }
        staticIndex.version = index
        zones.setStaticZone(nil, at: removal.apex)
        reassignStaticsToZones()
        return (.done, rebuildZones())
    }

    /// Updates the zones after claims or static sets have changed.
    mutating func commitZones() -> [ZoneChange] {
        updateSubstituteNames()
        processChangedAddresses()
        let changes = zones.commit(atSeconds: clockSeconds)
        markPending(changes)
        return changes
    }

    /// Moves static sets to the zones that they belong to when zones come or go. Called before the
    /// zones are built again.
    mutating func reassignStaticsToZones() { reassignStaticsToZones(under: resolvedSettings) }

    /// Moves static sets to the zones that they belong to under the given zone settings.
    mutating func reassignStaticsToZones(under resolved: ZoneSettings) {
        let moves = zones.staticMoves(under: resolved)
        for move in moves {
            guard let note = staticIndex.notes[move.source] else { continue }
            if !move.isCopy { staticIndex.put(nil, at: move.source) }
            if let target = move.target { staticIndex.put(note, at: target) }
            zones.moveSet(move)
        }
    }

    /// The zones' settings in force.
    var resolvedSettings: ZoneSettings {
        guard let resolved = try? settings.resolvedZones(by: rules) else {
            preconditionFailure("settings in force make zones")
        }
        return resolved
    }

    /// Builds the zones again, since one came or went.
    mutating func rebuildZones() -> [ZoneChange] {
        let resolved = resolvedSettings
        let before = zones.zones
        let changes = zones.configure(
            resolved, hosts: hostNames(under: settings), isOperators: true,
            deriving: rebuildExtent, atSeconds: clockSeconds)
        markPending(changes, since: before)
        return changes
    }
}
