package import Inventory
import Records
import Zones

extension EditPlan {
    init(_ edit: EntryEdit, in state: ReplicatedState) throws(Refusal) {
        self.init(state)
        try checkUnchanged(since: edit)
        guard
            state.entries.all.count + edit.changes.count(where: { $0.former == nil })
                <= ManualEntry.limit
        else {
            throw .tooMany(.entries)
        }
        let left = removeMovingEntries(of: edit)
        for change in edit.changes {
            let former = change.former.flatMap { state.editableEntry(at: $0, becoming: change.new) }
            if let address = change.former, former == nil { throw .noEntry(address) }
            if let new = change.new { try validate(new, after: former, edit, left: left) }
            if let former, !left.contains(former.address) { remove(former) }
            guard let new = change.new else { continue }
            try validateAliases(of: new, after: former, replaces: edit.replaces)
            if state.rules.replay.keepsEntryRecords, let key = new.recordKey,
                state.zones.statics.sets[key] == nil
            {
                renamedFrom[key] = former?.recordKey
            }
            // An entry waits for its record through edits, but for one that only clears its name.
            let keepsFormerName =
                !new.aliases.isEmpty
                || state.rules.replay.guardsEntryMoves && former?.name == nil && new != former
            add(new, formerName: keepsFormerName ? change.former.flatMap(state.storedName) : nil)
            if state.rules.replay.keepsEntryRecords, let former, new.changesOnlyDetails(of: former)
            {
                cancelAddedPTR(of: new)
            }
        }
        for new in edit.records {
            setData((recordSet(new.key)?.data ?? []) + new.data, at: new.key)
        }
        if let refusal = state.refusal(of: records, ZoneAudit.Scope(), takesNames: edit.replaces) {
            throw refusal
        }
    }

    /// Removes the entries that leave their addresses first, so that other entries of the same edit
    /// can take those. Returns the vacated addresses.
    private mutating func removeMovingEntries(of edit: EntryEdit) -> Set<ScopedAddress> {
        guard state.rules.replay.guardsEntryMoves, edit.changes.count > 1 else { return [] }
        let moving = edit.changes.filter { $0.former != $0.new?.address }
            .compactMap { $0.former.flatMap(state.manualEntry) }
        for entry in moving { remove(entry) }
        return Set(moving.map(\.address))
    }

    /// Throws if another edit got in between since this one was planned.
    private func checkUnchanged(since edit: EntryEdit) throws(Refusal) {
        guard let expected = edit.expectedChecksum else { return }
        if expected != edit.checksum(in: state),
            let address = edit.changes.compactMap(\.former).first
        {
            throw .changedSince(.entry(address))
        }
        // The same request may have reached two hosts, and each has found an address.
        if edit.claim != nil, let new = edit.changes.first?.new,
            let pool = state.claim(on: new.address)?.pool,
            let other = state.manualEntries(in: pool).filter(new.isSameDevice).map(\.address).min()
        {
            throw .changedSince(.entry(other))
        }
    }

    /// Throws unless the entry can have its address and name. If the edit `replaces`, clears the
    /// record that holds the name.
    ///
    /// - Parameter left: the addresses whose entries move in the same edit.
    private mutating func validate(
        _ new: ManualEntry, after former: ManualEntry?, _ edit: EntryEdit, left: Set<ScopedAddress>
    ) throws(Refusal) {
        let takesVacatedAddress = left.contains(new.address) && entries[new.address] == .some(nil)
        guard new.note.utf8.count <= ManualEntry.noteLimitOctets,
            entries[new.address] == nil || takesVacatedAddress
        else { throw .unusableEdit(.duplicateOrLongEntry(new.address)) }
        let use =
            takesVacatedAddress
            ? state.blockingUse(forSuccessor: new)
            : state.blockingUse(for: new, after: former, claim: edit.claim)
        if let use {
            throw .addressTaken(.address(new.address, use: use))
        }
        guard let key = new.recordKey, key != former?.recordKey else { return }
        if former?.aliases.contains(key.owner) != true,
            let refusal = state.refusal(ofName: key.owner, of: new.address)
        {
            guard refusal.reason == .heldByOther, edit.replaces else { throw refusal }
            removeRecordSet(key)
        }
        if let taken = records[key] ?? nil, !taken.data.contains(new.address.address.octets) {
            throw .unusableEdit(.duplicateName(key.owner))
        }
    }

    /// Validates an entry's new aliases, and clears the records in their way if `replaces` is set.
    /// The entry's former records must already be removed from the plan.
    private mutating func validateAliases(
        of new: ManualEntry, after former: ManualEntry?, replaces: Bool
    )
        throws(Refusal)
    {
        guard let name = new.name, !new.aliases.isEmpty else { return }
        guard new.aliases.count <= ManualEntry.aliasLimit else { throw .tooMany(.aliases) }
        if new.aliases.contains(name) { throw .unusableEdit(.duplicateName(name)) }
        for alias in new.aliases where former?.aliases.contains(alias) != true {
            if let refusal = state.refusal(ofAlias: alias) { throw refusal }
            let key = RecordSetKey(owner: alias, type: .cname)
            guard recordSet(key)?.data != [name.wire] else { continue }
            if case .some(.some) = records[key] { throw .unusableEdit(.duplicateName(alias)) }
            for other in state.zones.staticSets(at: alias).map(\.key) where recordSet(other) != nil
            {
                // A CNAME record that led to the entry already becomes its alias.
                let isOwn = other == key && recordSet(key)?.data.first == former?.name?.wire
                guard replaces || isOwn else { throw .heldByOther(.staticRecord(other)) }
                removeRecordSet(other)
            }
        }
    }
}

extension ReplicatedState {
    /// Why an entry cannot have its address; `nil` if it can. A note can be put on any address, and
    /// an existing entry keeps its address whoever else has come to use it.
    ///
    /// - Parameter claim: the key of the claim that found the address.
    package func blockingUse(
        for new: ManualEntry, after former: ManualEntry?, claim: ClaimKey? = nil
    ) -> AddressUse? {
        let isInPlace = former?.address == new.address
        if isInPlace, new.isNote || former?.isNote == false { return nil }
        let uses = addressTable.blockingUses(
            of: new.address, for: .entry(new, former: former?.address, claim: claim))
        return former == nil && new.isNote ? uses.first { $0.entry != nil } : uses.first
    }

    /// Why an entry cannot have its address once the entry that is there has left.
    package func blockingUse(forSuccessor new: ManualEntry) -> AddressUse? {
        blockingUse(for: new, after: ManualEntry(new.address))
    }

    /// Why no entry can have an alias; `nil` if only own records or a guest may be in the way.
    package func refusal(ofAlias alias: DomainName) -> Refusal? {
        guard zones.holds(alias) else { return .unusableEdit(.outsideZones(alias)) }
        if alias.isWildcard, let base = alias.parent,
            zones.zones[base] != nil || settings.naming.mapping(holding: base)?.domain == base
        {
            return .unusableEdit(.zoneWildcard(alias))
        }
        return reservedOrDelegatedRefusal(at: alias, to: .cname)
    }

    /// Why an entry cannot have a name; `nil` if it can, or if only a guest has it.
    package func refusal(ofName name: DomainName, of address: ScopedAddress) -> Refusal? {
        guard zones.apex(of: name) != nil else {
            return .unusableEdit(.outsideZones(name))
        }
        let statics = zones.staticSets(at: name).filter {
            $0.key.type == .cname || $0.key.type == address.address.recordType
        }
        if let set = statics.first {
            guard set.key.type == .cname || !set.data.contains(address.address.octets) else {
                return nil
            }
            return .nameTaken(.otherData(set))
        }
        return reservedOrDelegatedRefusal(at: name, to: address.address.recordType)
    }

    /// A refusal if the name is that of a host or zone, or is delegated; otherwise `nil`.
    private func reservedOrDelegatedRefusal(at name: DomainName, to type: RecordType) -> Refusal? {
        switch zones.obstacle(at: name, to: type) {
        case .reserved?: return .nameTaken(.hostOrZone(name))
        case .delegated(_, let cut)?:
            return .unusableEdit(.delegated(name, cut: cut))
        default: return nil
        }
    }
}
