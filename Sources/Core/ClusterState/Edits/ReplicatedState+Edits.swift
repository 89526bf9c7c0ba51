package import Inventory
import Problems
import Records
import Zones

extension ReplicatedState {
    mutating func apply(_ edit: Edit, of command: Command, by node: NodeID?) -> CommandResult {
        do throws(Refusal) {
            switch edit {
            case .guest(let edit): lastSteps = try EditPlan(edit, in: self).steps
            case .entries(let edit) where !edit.networks.isEmpty:
                return try apply(importing: edit, of: command, by: node)
            case .entries(let edit):
                lastSteps = try EditPlan(edit, in: self).steps
                removeTemporaryClaim(of: edit)
            case .move(let move): lastSteps = try move.steps(in: self)
            case .mute(let mutings): lastSteps = try Muting.steps(mutings, in: self)
            case .resolver(let edit): lastSteps = try edit.steps(in: resolvers)
            case .undo(let order): return try undo(order, by: node)
            case .forget(let ids):
                for id in ids where isForgettable(id) { remove(id) }
                zones.followOperator()
            }
        } catch {
            return (.refused(error), [])
        }
        if !lastSteps.isEmpty { recordRevision(of: lastSteps, command) }
        return (.done, applySteps(lastSteps, by: node))
    }

    /// Imports entries and changes networks, as one revision.
    private mutating func apply(importing edit: EntryEdit, of command: Command, by node: NodeID?)
        throws(Refusal) -> CommandResult
    {
        let steps = try EditPlan(edit, in: self).steps
        let result = apply(edit.networks, with: steps, by: node)
        guard result.outcome.refusal == nil else { return result }
        lastSteps = steps + edit.networks.map(EditStep.network)
        recordRevision(of: lastSteps, command)
        return result
    }

    /// Changes networks, and applies validated steps unless that is refused.
    mutating func apply(
        _ networks: [NetworkChange], with steps: [EditStep], undoing revision: Revision? = nil,
        by node: NodeID?
    ) -> CommandResult {
        let result = apply(networks, undoing: revision)
        guard result.outcome.refusal == nil else { return result }
        return (.done, result.changes + applySteps(steps, by: node))
    }

    /// Whether a guest is missing after a restore, or its host is gone and cannot say what became
    /// of it.
    package func isForgettable(_ id: GuestID) -> Bool {
        guard let entry = guests[id] else { return false }
        let host = entry.guest.host
        return entry.isMissing || member(on: host) == nil && !hosts.contains { $0.id == host }
    }

    /// Removes the temporary claim that found the address for the edit's new entry.
    private mutating func removeTemporaryClaim(of edit: EntryEdit) {
        let claim = edit.changes.first?.new.flatMap { self.claim(on: $0.address) }
        if let claim, claim.key == edit.claim { claimStore.active.remove(claim.slot) }
    }

    /// Applies validated edit steps and updates the zones, bypassing the mass-change brake.
    mutating func applySteps(_ steps: [EditStep], by node: NodeID?) -> [ZoneChange] {
        applyWithoutCommit(steps, by: node)
        let changes = commitZones()
        exemptFromProviderBrakes(changes)
        return changes
    }

    /// Applies and records the entry changes that a command causes, before it updates the zones.
    mutating func applySideEffects(_ steps: [EditStep], by node: NodeID?) {
        applyWithoutCommit(steps, by: node)
        lastSteps += steps
    }

    /// Remembers the addresses that entries leave, until an entry has them again.
    private mutating func recordVacatedAddresses(after steps: [EditStep]) {
        for case .entry(let address, nil, let new?) in steps where !new.isNote {
            guard let ended = endedClaim(on: address),
                ended.key == VacatedAddress(address: address).key
            else { continue }
            claimStore.ended.remove(ended.slot)
        }
        claimStore.recordEnded(
            VacatedAddress.all(after: steps).compactMap { $0.endedClaim(in: self) }, claimContext)
    }

    /// Applies edit steps to the state, without committing the zones.
    private mutating func applyWithoutCommit(_ steps: [EditStep], by node: NodeID?) {
        if rules.replay.guardsEntryMoves { recordVacatedAddresses(after: steps) }
        for step in steps {
            switch step {
            case .record(let key, _, let new):
                setStatic(new?.set, at: key, comment: new?.comment ?? "", by: node)
            case .entry(let address, _, let new):
                entries.put(new, at: address)
                // A guest there may share the entry's name.
                markPendingForIPAM(guests(using: address))
                markPendingForIPAM(usersOf: [address])
            case .overrides(let id, _, let new):
                guard var entry = guests[id] else {
                    editDestroyed(id) { $0.overrides = new }
                    continue
                }
                let aliases = Set(entry.assignedAliases(in: self))
                entry.update(entry.reported, new)
                for name in aliases.symmetricDifference(entry.assignedAliases(in: self)) {
                    markEdited(at: name)
                }
                // Whether its new name is taken remains to be seen.
                entry.isHostNameTaken = false
                deriveClaims(entry, atSeconds: clockSeconds)
                zones.followOperator()
                markPendingForIPAM([id])
            case .move(let move): apply(move)
            case .hiding(let id, _, let comment) where guests[id] == nil:
                editDestroyed(id) { $0.hiding = comment }
            case .hiding(let id, _, let comment):
                _ = apply(GuestHiding(id, isHidden: comment != nil, comment: comment ?? ""))
            case .muting(let muting): mutes[muting.key] = muting.isMuted
            case .resolver(let edit): resolvers.apply(edit)
            case .rights(_, let new): setRights(new)
            case .keyed(let step):
                // The same update is no repeat once its records are gone.
                recentUpdates = []
                zones.setKeyed(step.new, at: step.key, of: step.keyName)
            case .network, .zone: preconditionFailure("\(step.subject) has a command of its own")
            }
        }
    }

    /// Flags the pending writes of these changes as sightings, which the providers' mass-change
    /// brakes let through: the operator has asked for them.
    private mutating func exemptFromProviderBrakes(_ changes: [ZoneChange]) {
        let keys = changes.flatMap { change -> [RecordSetKey] in
            switch change {
            case .updated(let difference), .drafted(let difference):
                difference.removed + difference.changed.map(\.key)
            case .signed, .replaced, .removed: []
            }
        }
        for name in providers.keys {
            for key in keys where providers[name]?.pending[key] == index {
                providers[name]?.markPending(key, since: index, isSighting: true)
            }
        }
    }
}
