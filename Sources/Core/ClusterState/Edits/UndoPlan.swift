import Inventory
import Records
import Zones

/// How a revision is undone. That is possible if the objects that it changed are unchanged since,
/// and nobody has taken their former names or addresses.
enum UndoPlan {
    case steps(DynamicRecordUndo)
    /// An import that has also changed networks.
    case imported(DynamicRecordUndo, [NetworkChange])
    case network(NetworkChange)
    /// The change of a network that never came into force; this one leads back from it.
    case withdrawal(NetworkChange)
    case zone(ZoneUndoPlan)

    init(_ revision: Revision, in state: ReplicatedState) throws(Refusal) {
        self = try UndoCheck(revision, in: state).plan()
    }
}

/// Compares a revision with what has happened since.
struct UndoCheck {
    let revision: Revision
    private let state: ReplicatedState
    /// The orders of the later revisions that were undone, and of the commands that undid them.
    private let undoOrders: Set<UInt64>
    /// What later revisions have changed, unless they were undone.
    private let changedLater: Set<Refusal.Subject>

    init(_ revision: Revision, in state: ReplicatedState) {
        self.revision = revision
        self.state = state
        let later = state.revisions.filter { $0.order > revision.order }
        undoOrders = Set(
            later.filter(\.isUndone).flatMap { undone in
                undone.undoneOrder.map { [undone.order, $0] } ?? []
            })
        changedLater = Set(later.filter { !$0.isUndone }.flatMap(\.steps).map(\.subject))
    }

    /// Whether a name or address that `holder` got by the command of this order is newer than the
    /// revision. One that was only put back by undoing a later revision is not.
    func isNew(_ order: UInt64?, for holder: Refusal.Subject) -> Bool {
        guard let order, order > revision.order else { return false }
        return !undoOrders.contains(order) || changedLater.contains(holder)
    }

    func isNew(_ key: StaticKey, _ note: StaticNote?) -> Bool {
        isNew((note?.version ?? 0) + state.orderOffset, for: .record(key))
    }

    fileprivate func plan() throws(Refusal) -> UndoPlan {
        let steps = revision.steps.map(\.reversed)
        let networks = steps.compactMap { if case .network(let one) = $0 { one } else { nil } }
        if case .network(let change)? = steps.first, networks.count == 1 { return try plan(change) }
        if case .zone(let apex)? = steps.first {
            guard let plan = zoneUndoPlan(of: apex) else { throw .changedSince(.zone(apex)) }
            return .zone(plan)
        }
        if let step = steps.first(where: { !isUnchangedSince($0) }) {
            throw .changedSince(step.subject)
        }
        let mutings = steps.compactMap { if case .muting(let muting) = $0 { muting } else { nil } }
        if !mutings.isEmpty { _ = try Muting.steps(mutings, in: state) }
        for case .resolver(let edit) in steps { _ = try edit.steps(in: state.resolvers) }
        let others = steps.filter { if case .network = $0 { false } else { true } }
        let undo = DynamicRecordUndo(others, in: state)
        if undo.steps.isEmpty, let step = undo.firstBlockedStep {
            let isGone = state.updateKeys[step.keyName] == nil
            throw isGone
                ? .unknownKey(name: step.keyName) : .changedSince(.record(StaticKey(step.key)))
        }
        if let refusal = state.quotaRefusal(of: undo.steps) { throw refusal }
        // What a move gives back is still its target's.
        if case .move? = steps.first { return .steps(undo) }
        try checkForNewHolders(of: undo.steps)
        return networks.isEmpty ? .steps(undo) : .imported(undo, networks)
    }

    private func plan(_ change: NetworkChange) throws(Refusal) -> UndoPlan {
        // An amendment may have got a name or another prefix since.
        let found = change.former.flatMap { $0.network.isAmendment ? $0.originalPool : nil }
        let present =
            state.configuredSettings.addedNetwork(changedBy: change)
            ?? state.configuredSettings.addedNetworks.first { $0.originalPool == found }
        if present == change.former { return .network(change) }
        guard present == change.new,
            !changedLater.contains(.network(change.name))
        else { throw .changedSince(.network(change.name)) }
        return .withdrawal(change)
    }

    /// The plan that undoes the revision's zone change; `nil` if anything it did has changed since.
    private func zoneUndoPlan(of apex: DomainName) -> ZoneUndoPlan? {
        let isLast = state.revisions.last { $0.steps == revision.steps }?.order == revision.order
        if isLast, !state.isUndone(apex),
            let plan = state.zoneUndoPlan(of: apex, takesNames: false),
            plan.kept.isEmpty
        {
            return plan
        }
        guard let record = revision.zoneChange, !changedLater.contains(.zone(apex)),
            state.zones.statics.zones[apex] == record.newZone
        else { return nil }
        let plan = state.zoneUndoPlan(
            record, of: apex, takesNames: false, isLater: isNew,
            isNewcomer: { isNew($0, for: .guest(vmid: $1.vmid)) })
        return plan.kept.isEmpty ? plan : nil
    }

    /// Whether the object of an undo step is still as the revision left it.
    private func isUnchangedSince(_ step: EditStep) -> Bool {
        switch step {
        case .move(let move): move.canBeUndone(in: state)
        case .overrides(let id, _, _) where isDestroyedSource(id): true
        case .hiding(let id, _, _) where isDestroyedSource(id): true
        case .record(let key, let present, _): state.record(at: key) == present
        case .entry(let address, let present, _): state.entries.all[address] == present
        case .overrides(let id, let present, _): state.guests[id]?.guest.overrides == present
        case .hiding(let id, let present, _):
            state.guests[id].map { $0.hiding?.comment == present } ?? false
        // A mute that has ended with its guest does not keep the others from being undone.
        case .muting: !changedLater.contains(step.subject)
        case .resolver: !changedLater.contains(step.subject)
        case .rights(let present, _): state.updateKeys[present.name]?.rights == present
        case .network(let change):
            state.configuredSettings.addedNetwork(changedBy: change) == change.former
        case .keyed, .zone: true
        }
    }

    /// Whether the revision has moved a guest that was destroyed since.
    private func isDestroyedSource(_ id: GuestID) -> Bool {
        guard case .move(let move)? = revision.steps.first else { return false }
        return move.source == id && state.guests[id] == nil
    }

    /// Throws if somebody has got a name or an address since, which the steps would give back.
    private func checkForNewHolders(of steps: [EditStep]) throws(Refusal) {
        var changes: [DomainName?: ZoneAudit.Changes] = [:]
        for step in steps {
            let (names, addresses) = restoredNamesAndAddresses(by: step)
            for address in addresses.sorted() {
                guard let use = state.addressTable.newHolder(at: address, since: self) else {
                    continue
                }
                throw .heldSince(.address(address, use: use))
            }
            for name in names.sorted() {
                guard let holder = newHolder(at: name, besides: step) else { continue }
                throw .heldSince(.name(name, of: holder))
            }
            if case .record(let key, _, let new) = step, !wasWithoutZone(key.key.owner) {
                changes[key.outer, default: [:]][key.key] = .some(new?.set)
            }
        }
        for (zone, sets) in changes.sorted(by: { ($0.key ?? .root) < ($1.key ?? .root) }) {
            let isGone = sets.contains {
                $0.value != nil && state.zones.apex(of: $0.key.owner) == nil
            }
            if isGone { throw .changedSince(.zoneOfRecords) }
            if let refusal = state.refusal(
                of: sets, ZoneAudit.Scope(zone: zone), takesNames: true)
            {
                throw refusal
            }
        }
    }

    /// Whether a name is in no zone, and no later edit can have caused that.
    private func wasWithoutZone(_ name: DomainName) -> Bool {
        guard state.rules.replay.keepsEntriesWhole, !state.zones.holds(name) else { return false }
        return !changedLater.contains { subject in
            switch subject {
            case .zone, .network: true
            default: false
            }
        }
    }

    /// The names and addresses that an undo step would give back to their former holder.
    private func restoredNamesAndAddresses(by step: EditStep) -> (
        Set<DomainName>, Set<ScopedAddress>
    ) {
        switch step {
        case .record(let key, nil, let new?):
            let isAddress = [.a, .aaaa].contains(key.key.type)
            let addresses = new.set.data.compactMap { isAddress ? IPAddress(octets: $0) : nil }
            let isGuestType = RecordType.published.contains(key.key.type)
            return (isGuestType ? [key.key.owner] : [], Set(addresses.map { ScopedAddress($0) }))
        case .keyed(let step) where [.a, .aaaa].contains(step.key.type):
            let data = Set(step.new?.records.data ?? []).subtracting(
                step.former?.records.data ?? [])
            return ([], Set(data.compactMap { IPAddress(octets: $0) }.map { ScopedAddress($0) }))
        case .entry(let address, nil, let new?)
        where !new.isNote || state.guests(using: address).isEmpty:
            return ([], [address])
        case .overrides(let id, _, let new):
            return restoredNamesAndAddresses(by: id) { $0.update($0.reported, new) }
        case .hiding(let id, _, nil): return restoredNamesAndAddresses(by: id) { $0.hiding = nil }
        default: return ([], [])
        }
    }

    private func restoredNamesAndAddresses(
        by id: GuestID, _ change: (inout GuestEntry) -> Void
    ) -> (Set<DomainName>, Set<ScopedAddress>) {
        guard let present = state.guests[id] else { return ([], []) }
        var entry = present
        change(&entry)
        let claims = entry.publication(under: state.settings.naming, state.rules).claims
        return (
            Set(claims.map(\.name)).subtracting(present.nameStamps.keys),
            entry.assignedAddresses.subtracting(present.usedAddresses)
        )
    }

    /// The guest or record that has taken a name since the revision, if any.
    private func newHolder(at name: DomainName, besides step: EditStep)
        -> Refusal.Subject?
    {
        let guest = state.zones.occupants(of: name).sorted().first { id in
            guard let entry = state.guests[id], entry.goneAtSeconds == nil else { return false }
            return isNew(entry.nameStamps[name]?.order, for: .guest(vmid: id.vmid))
        }
        if let guest { return .guest(vmid: guest.vmid) }
        if case .record = step { return nil }
        let isTaken = state.zones.staticSets(at: name).contains { set in
            RecordType.published.contains(set.key.type)
                && isNew(StaticKey(set.key), state.staticNote(of: set.key))
        }
        return isTaken ? .someRecord : nil
    }
}
