import Inventory
import Records
import Zones

extension ReplicatedState {
    mutating func apply(_ change: KeyedChange) -> Outcome {
        guard rules.acceptsUpdates else {
            return .refused(.levelUnsupported(.level(level)))
        }
        let name = change.keyName
        switch (change, updateKeys[name]) {
        case (.add, .some): return .refused(.keyExists(name: name))
        case (.add(let key), nil):
            guard updateKeys.count < UpdateKey.limit else {
                return .refused(.tooMany(.keys))
            }
            updateKeys[name] = key
        case (_, nil): return .refused(.unknownKey(name: name))
        case (.setRights(var key), let former?):
            key.sealedSecret = former.sealedSecret
            updateKeys[name] = key
            // It could not remove these any more.
            removeSets(of: name) { set, apex in !key.mayWrite(set.type, at: set.owner, in: apex) }
        case (.remove, .some):
            updateKeys[name] = nil
            removeSets(of: name) { _, _ in true }
        case (.reseal(_, let former, let sealed), let key?):
            if key.sealedSecret == former { updateKeys[name]?.sealedSecret = sealed }
        case (.update(let update), let key?):
            return apply(update, with: key).map(Outcome.refused) ?? .done
        }
        return .done
    }

    private mutating func removeSets(
        of name: String, where isLost: (RecordSetKey, _ apex: DomainName) -> Bool
    ) {
        recentUpdates = []
        for key in zones.provisioned.keyed.all.filter({ $0.keyName == name }).map(\.records.key)
        where isLost(key, zones.apex(of: key.owner) ?? .root) {
            zones.setKeyed(nil, at: key, of: name)
        }
    }

    /// After a restore, the new cluster's keys stay, with their records: clients may use them.
    mutating func keepKeys(of present: ReplicatedState) {
        recentUpdates = []
        updateKeys.merge(present.updateKeys) { $1 }
        for set in present.zones.provisioned.keyed.all {
            zones.setKeyed(set, at: set.records.key, of: set.keyName)
        }
    }
}
