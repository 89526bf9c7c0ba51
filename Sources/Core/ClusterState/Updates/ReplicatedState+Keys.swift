import Inventory
import Records
import Zones

extension ReplicatedState {
    mutating func apply(_ change: UpdateKeyChange) -> Outcome {
        let name = change.keyName
        switch (change, updateKeys[name]) {
        case (.add, .some): return .refused(.keyExists(name: name))
        case (.add(let key), nil):
            guard updateKeys.count < UpdateKey.limit else {
                return .refused(.tooMany(.keys))
            }
            updateKeys[name] = key
        case (_, nil): return .refused(.unknownKey(name: name))
        case (.setRights(let key, let former), let present?):
            if let former, former != present.rights {
                return .refused(.changedSince(.updateKey(name)))
            }
            setRights(key)
        case (.remove, .some):
            removeKey(name)
            if rules.tracksRestores { removedKeys.record(name, atSeconds: clockSeconds) }
        case (.reseal(_, let former, let sealed), let key?):
            if key.sealedSecret == former { updateKeys[name]?.sealedSecret = sealed }
        case (.replaceSecret(_, let sealed), .some):
            updateKeys[name]?.sealedSecret = sealed
        case (.update(let update), let key?):
            if let refusal = apply(update, with: key) { return .refused(refusal) }
            keySuccessSeconds[name] = clockSeconds
        }
        return .done
    }

    /// Tells the zones which update keys belong to ACME clients, whose TXT records are challenges.
    mutating func updateACMEKeys() {
        zones.setACMEKeys(Set(updateKeys.values.filter(\.isOfACMEClient).map(\.name)))
    }

    /// Replaces a key's rights, and removes the sets that its client could not remove any more.
    mutating func setRights(_ rights: UpdateKey) {
        var key = rights
        key.sealedSecret = updateKeys[key.name]?.sealedSecret ?? []
        updateKeys[key.name] = key
        removeSets(key.forbiddenSets(in: zones))
    }

    /// Takes the keys out of a backup that the running cluster has removed since, with their sets.
    package mutating func dropKeys(removedIn present: ReplicatedState) {
        for name in RemovedKeys.names(of: self, in: present) { removeKey(name) }
    }

    private mutating func removeKey(_ name: String) {
        updateKeys[name] = nil
        keySuccessSeconds[name] = nil
        removeSets(zones.provisioned.keyed.all.filter { $0.keyName == name })
    }

    private mutating func removeSets(_ sets: [KeyedSet]) {
        recentUpdates = []
        for set in sets { zones.setKeyed(nil, at: set.records.key, of: set.keyName) }
    }

    /// Carries the running cluster's update keys and their records over into a restored state,
    /// since clients may be using them.
    mutating func carryOverKeys(from running: ReplicatedState) {
        recentUpdates = []
        updateKeys.merge(running.updateKeys) { $1 }
        if markingCluster == running.markingCluster { removedKeys.merge(running.removedKeys) }
        for name in running.updateKeys.keys {
            keySuccessSeconds[name] = running.keySuccessSeconds[name]
        }
        for set in running.zones.provisioned.keyed.all {
            zones.setKeyed(set, at: set.records.key, of: set.keyName)
        }
    }
}
