import Inventory
import Records
import Zones

/// Collects the steps of an edit. Nothing changes before all of them are known to be possible.
struct EditPlan {
    let state: ReplicatedState
    /// The own record sets that change; a value of `nil` removes one.
    var records: ZoneAudit.Changes = [:]
    /// The entries that change, keyed by address; a value of `nil` removes one.
    var entries: [ScopedAddress: ManualEntry?] = [:]
    /// For each renamed record set, its former key, from which it inherits its comment and TTL.
    var renamedFrom: [RecordSetKey: RecordSetKey] = [:]
    /// The new overrides of the guests that the edit changes.
    var overrides: [GuestID: GuestOverrides] = [:]

    init(_ state: ReplicatedState) {
        self.state = state
    }

    /// Whether there is a step; quicker than making them all.
    var changesAnything: Bool {
        entries.contains { !step(at: $0.key, to: $0.value).changesNothing } || !steps.isEmpty
    }

    private func step(at address: ScopedAddress, to entry: ManualEntry?) -> EditStep {
        .entry(address, from: state.entries.all[address], to: entry)
    }

    /// The steps, in an order that is the same on every node.
    var steps: [EditStep] {
        let entrySteps = entries.keys.sorted().map { step(at: $0, to: entries[$0] ?? nil) }
        let guestSteps = overrides.sorted { $0.key < $1.key }.map { id, new in
            EditStep.overrides(id, from: state.guests[id]?.guest.overrides ?? new, to: new)
        }
        let recordSteps = Array(records.keys).inCanonicalOrder.map { key in
            let set = records[key] ?? nil
            let former = state.record(at: StaticKey(key))
            let comment = state.staticNote(of: renamedFrom[key] ?? key)?.comment ?? ""
            return EditStep.record(
                StaticKey(key), from: former,
                to: set.map { EditStep.Record(set: $0, comment: comment) })
        }
        return (entrySteps + guestSteps + recordSteps).filter { !$0.changesNothing }
    }

    /// A static record set as it will be once the plan is applied.
    func recordSet(_ key: RecordSetKey) -> RecordSet? {
        records[key] ?? state.zones.statics.sets[key]
    }

    /// Plans to replace a static record set's data. Empty data removes the set.
    mutating func setData(_ data: [[UInt8]], at key: RecordSetKey) {
        let ttlSource = state.rules.replay.keepsEntryRecords ? renamedFrom[key] ?? key : key
        let ttl =
            state.zones.statics.sets[ttlSource]?.ttlSeconds ?? state.settings.zones.times.fixed
        let new =
            data.isEmpty
            ? nil : RecordSet(owner: key.owner, type: key.type, ttlSeconds: ttl, data: data)
        records[key] = new == state.zones.statics.sets[key] ? nil : .some(new)
    }

    /// Removes an entry with its A or AAAA record, its aliases, and the PTR record of its name.
    mutating func remove(_ entry: ManualEntry) {
        entries[entry.address] = .some(nil)
        removeAliases(of: entry)
        if state.rules.replay.keepsEntriesWhole, let stored = state.entries.all[entry.address] {
            for ptr in ptrKeys(of: stored) { setData([], at: ptr) }
        }
        for key in [entry.recordKey, entry.reverseNameKey] { removeRecord(key, of: entry) }
    }

    /// Takes the entry's address out of one of its names, with the PTR record of that name.
    mutating func removeRecord(_ key: RecordSetKey?, of entry: ManualEntry) {
        guard let key else { return }
        setData((recordSet(key)?.data ?? []).filter { $0 != entry.address.address.octets }, at: key)
        if let ptr = ptrKey(of: entry), recordSet(ptr)?.data == [key.owner.wire] {
            setData([], at: ptr)
        }
    }

    /// An alias stays if the device's entry for another address has it too.
    private mutating func removeAliases(of entry: ManualEntry) {
        guard !entry.aliases.isEmpty, let name = state.entries.all[entry.address]?.name else {
            return
        }
        let others = state.entries.named(name).compactMap { entries[$0.address] ?? $0 }
        for alias in entry.aliases where !others.contains(where: { $0.aliases.contains(alias) }) {
            let key = RecordSetKey(owner: alias, type: .cname)
            if recordSet(key)?.data == [name.wire] { setData([], at: key) }
        }
    }

    /// Adds an entry with its records. A PTR record of a guest or of the operator's stays.
    ///
    /// - Parameter formerName: the name that it keeps pointing to if it has none, since that record
    ///   was removed or leads elsewhere.
    mutating func add(_ new: ManualEntry, formerName: DomainName? = nil) {
        var entry = new
        entry.name = new.name ?? formerName
        if (new.aliases + [new.name]).contains(new.reverseName) { entry.reverseName = nil }
        entry.aliases = entry.name == nil ? [] : Set(entry.aliases).sorted()
        let present = state.entries.all[entry.address]
        entry.sinceSeconds = present?.sinceSeconds ?? state.clockSeconds
        entry.order = present?.order ?? state.order
        entries[entry.address] = entry
        addReverseName(of: entry)
        guard let key = entry.recordKey else { return }
        for alias in entry.aliases {
            setData([key.owner.wire], at: RecordSetKey(owner: alias, type: .cname))
        }
        guard new.name != nil else { return }
        setData((recordSet(key)?.data ?? []) + [entry.address.address.octets], at: key)
        addPTR(of: entry)
    }

    mutating func addReverseName(of entry: ManualEntry) {
        guard let key = entry.reverseNameKey else { return }
        setData((recordSet(key)?.data ?? []) + [entry.address.address.octets], at: key)
        addPTR(of: entry, to: key.owner)
    }

    /// Adds a PTR record for the entry's address, unless it has one or is in no reverse zone.
    ///
    /// - Parameter target: `nil` for the entry's name.
    mutating func addPTR(of entry: ManualEntry, to target: DomainName? = nil) {
        guard let name = target ?? entry.name, let ptr = ptrKey(of: entry),
            recordSet(ptr) == nil,
            state.zones.occupants(of: ptr.owner).isEmpty
        else { return }
        setData([name.wire], at: ptr)
    }

    /// Takes back the PTR record that the plan would add for a stored entry which has none.
    mutating func cancelAddedPTR(of entry: ManualEntry) {
        guard state.entries.all[entry.address] != nil, let ptr = ptrKey(of: entry),
            state.zones.statics.sets[ptr] == nil
        else { return }
        records[ptr] = nil
    }

    /// The PTR records that give an entry's address its name, also outside the zones.
    func ptrKeys(of entry: ManualEntry) -> [RecordSetKey] {
        guard let name = entry.name else { return [] }
        return state.zones.statics.addresses[entry.address].filter {
            $0.type == .ptr && recordSet($0)?.data == [name.wire]
        }
    }

    /// Removes an own record set. Entries that have it as their name stay without one.
    mutating func removeRecordSet(_ key: RecordSetKey) {
        let addresses = (recordSet(key)?.data ?? []).compactMap { IPAddress(octets: $0) }
        for address in addresses.map({ ScopedAddress($0) }) where entries[address] == nil {
            guard var entry = state.editableEntry(at: address), entry.recordKey == key else {
                continue
            }
            remove(entry)
            entry.name = nil
            if state.entries.all[address] != nil { add(entry) }
        }
        setData([], at: key)
    }

    /// The key of the entry's PTR record; `nil` if the address lies in no reverse zone of ours.
    private func ptrKey(of entry: ManualEntry) -> RecordSetKey? {
        guard entry.address.routingDomain == .global else { return nil }
        let address = entry.address.address
        let plain = DomainName(reverseOf: address)
        let owner =
            state.zones.pointerOwner(of: address) ?? state.zones.apex(of: plain).map { _ in plain }
        return owner.map { RecordSetKey(owner: $0, type: .ptr) }
    }
}

extension ReplicatedState {
    func record(at key: StaticKey) -> EditStep.Record? {
        zones.statics[key].map {
            EditStep.Record(set: $0, comment: staticIndex.notes[key]?.comment ?? "")
        }
    }
}
