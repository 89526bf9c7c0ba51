package import Inventory
import Records
import Zones

// An edit of an entry's record is an edit of the entry. An entry whose record is removed keeps
// pointing to it, so it has its name again when an import is undone.

/// An entry whose A or AAAA record gets another address.
package struct EntryMove: Sendable {
    package let entry: ManualEntry
    package let target: ScopedAddress

    /// The moves that changes of own records stand for: those that replace exactly one address of a
    /// set. Sorted by address.
    static func all(in changes: ZoneAudit.Changes, _ state: ReplicatedState) -> [EntryMove] {
        changes.flatMap { key, set -> [EntryMove] in
            let entries = state.entries.named(key.owner).filter { $0.recordKey == key }
            guard !entries.isEmpty else { return [] }
            let before = Set(state.zones.statics.sets[key]?.data ?? [])
            let after = Set(set?.data ?? [])
            let lost = before.subtracting(after)
            let gained = after.subtracting(before)
            guard gained.count == 1, let address = gained.first.flatMap({ IPAddress(octets: $0) }),
                address.isUsable
            else { return [] }
            return entries.filter { lost == [$0.address.address.octets] }.map {
                EntryMove(entry: $0, target: ScopedAddress(address, in: $0.address.routingDomain))
            }
        }.sorted { $0.entry.address < $1.entry.address }
    }

    /// Why the entry cannot move with its record, as a phrase that follows the target address in a
    /// message; `nil` if it can.
    package func blockingReason(in state: ReplicatedState) -> String? {
        blockingUses(in: state).first?.phrase ?? observedConflict(in: state)
    }

    /// Why the hosts' observations rule out the target address, as a phrase; `nil` if they do not.
    fileprivate func observedConflict(in state: ReplicatedState) -> String? {
        guard state.rules.replay.guardsEntryMoves else { return nil }
        if let prefix = state.networks.observedNetwork(withBoundary: target) {
            return "is the network or broadcast address of \(prefix)"
        }
        let seen = state.deviceStore.devices.at(target).map(\.mac)
        guard let own = entry.mac, let other = seen.first, !seen.contains(own) else { return nil }
        return "belongs to the device \(other)"
    }

    /// The uses that keep the entry from its new address. Other names may lead there too.
    fileprivate func blockingUses(in state: ReplicatedState) -> [AddressUse] {
        var moved = entry
        moved.address = target
        return state.addressTable.blockingUses(
            of: target, for: .entry(moved, former: entry.address)
        )
        .filter { !$0.isStaticRecord }
    }
}

extension RecordEdit {
    /// The entries whose records this edit gives another address.
    package func moves(in state: ReplicatedState) -> [EntryMove] {
        guard zone == nil else { return [] }
        return EntryMove.all(in: changes.reduce(into: [:]) { $0[$1.key] = .some($1.set) }, state)
    }
}

extension EditPlan {
    /// Plans how entries, aliases and PTR records follow changes to static records. The plan does
    /// not include the given changes themselves.
    ///
    /// - Parameter isImport: they are undone by making them backwards, so entries keep their
    ///   stamps.
    init(
        following given: ZoneAudit.Changes, in zone: DomainName?, isImport: Bool = true,
        _ state: ReplicatedState
    ) {
        self.init(state)
        guard state.rules.replay.keepsEntriesWhole, !state.entries.all.isEmpty else { return }
        let changes = given.filter { state.zones.place(of: $0.key, in: zone).outer == nil }
        records = changes
        let moves = EntryMove.all(in: changes, state)
        let moving = Set(moves.map(\.entry.address))
        let names = newNames(in: changes)
        let affected = changes.keys.flatMap { key in
            state.entries.named(key.owner).filter { $0.recordKey == key }
        }
        for entry in affected.sorted(by: { $0.address < $1.address }) {
            let others = names[entry.address.address.octets] ?? []
            let isRenamed = others.count == 1 && !moving.contains(entry.address)
            handleAddressRecordChange(of: entry, newName: isRenamed ? others.first : nil)
        }
        let wanted = moves.filter { isImport || $0.observedConflict(in: state) == nil }
        addMoves(feasibleMoves(wanted), restamping: !isImport)
        for key in changes.keys.filter({ !isImport && $0.type == .ptr }).inCanonicalOrder {
            handlePTRChange(key)
        }
        for key in changes.keys { records[key] = nil }
    }

    /// The names whose A or AAAA records gain an address, except entries' names; keyed by the
    /// address's bytes.
    private func newNames(in changes: ZoneAudit.Changes) -> [[UInt8]: [DomainName]] {
        var names: [[UInt8]: [DomainName]] = [:]
        for (key, set) in changes where [.a, .aaaa].contains(key.type) && !key.owner.isWildcard {
            if state.entries.named(key.owner).contains(where: { $0.recordKey == key }) { continue }
            for data in Set(set?.data ?? []).subtracting(state.zones.statics.sets[key]?.data ?? [])
            {
                names[data, default: []].append(key.owner)
            }
        }
        return names
    }

    /// Reacts to an entry's A or AAAA record gaining or losing its address: adds the PTR record,
    /// renames the entry to `newName`, or removes the PTR record.
    private mutating func handleAddressRecordChange(of entry: ManualEntry, newName: DomainName?) {
        let hadName = state.manualEntry(at: entry.address)?.name != nil
        let data = entry.recordKey.flatMap(recordSet)?.data ?? []
        guard hadName != data.contains(entry.address.address.octets) else { return }
        if !hadName {
            addPTR(of: entry)
        } else if let newName {
            retarget(entry, to: newName)
        } else {
            for pointer in ptrKeys(of: entry) { setData([], at: pointer) }
        }
    }

    /// Reacts to an edit of an entry's PTR record. If the new target is an unused name in our
    /// zones, it becomes the entry's second name. Any other target leaves the entry unchanged.
    private mutating func handlePTRChange(_ key: RecordSetKey) {
        let pointed = IPAddress(reverseName: key.owner, by: state.rules)
        guard let address = pointed.map({ ScopedAddress($0) }),
            entries[address] == nil, let entry = state.manualEntry(at: address),
            let former = entry.reverseName ?? entry.name,
            state.zones.statics.sets[key]?.data == [former.wire],
            let data = recordSet(key)?.data, data.count == 1, let name = DomainName(wire: data[0]),
            case .success = GivenName.read("\(name)"), state.zones.leadsNowhere(name),
            isFree(name, for: entry, as: address.address.recordType)
        else { return }
        guard state.rules.replay.guardsEntryMoves else { return rename(entry, to: name) }
        var named = state.entries.all[address] ?? entry
        named.reverseName = name
        entries[address] = named
        addReverseName(of: named)
    }

    /// The moves whose target is free, or is left by an entry that moves too.
    func feasibleMoves(_ moves: [EntryMove]) -> [EntryMove] {
        let leaving = Set(moves.map(\.entry.address))
        var byTarget = Dictionary(grouping: moves, by: \.target)
        var blocked = moves.filter { move in
            byTarget[move.target]?.count != 1
                || state.entries.all[move.target] != nil && !leaving.contains(move.target)
                || move.blockingUses(in: state).contains { $0.entry == nil }
        }
        while let move = blocked.popLast() {
            byTarget[move.target] = nil
            blocked += byTarget.removeValue(forKey: move.entry.address) ?? []
        }
        return moves.filter { byTarget[$0.target] != nil }
    }

    /// Adds the moves to the plan. With `restamping`, the entries hold their addresses as of now.
    private mutating func addMoves(_ moves: [EntryMove], restamping: Bool) {
        // A second name moves along, unless the same change says where it leads.
        let named = moves.filter { move in
            state.rules.replay.keepsEntryRecords
                && state.manualEntry(at: move.entry.address)?.reverseNameKey.map {
                    records[$0] == nil
                }
                    == true
        }
        for move in named { removeRecord(move.entry.reverseNameKey, of: move.entry) }
        let withSecondName = Set(named.map(\.target))
        for move in moves { entries[move.entry.address] = .some(nil) }
        for move in moves {
            var entry = move.entry
            entry.address = move.target
            if restamping {
                entry.sinceSeconds = state.clockSeconds
                entry.order = state.order
            }
            entries[move.target] = entry
            if withSecondName.contains(move.target) { addReverseName(of: entry) }
            addPTR(of: entry)
        }
    }
}
