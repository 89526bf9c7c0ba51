import ClusterState
import Control
import Inventory
import Records
import Zones

/// The state that edits can change without affecting the zones or the active settings: the rights
/// of update keys, their unpublished record sets, and settings that wait for approval.
struct UnpublishedState: Sendable {
    /// The rights and the waiting settings in words, keyed by the subject of their history item.
    private var settings: [String: (topic: HistoryValues.Topic, words: [String])] = [:]
    /// The record sets of all update keys, keyed by owner name.
    private let sets: [DomainName: [KeyedSet]]
    /// The keys' record sets that were removed or added. Such a set may be published both before
    /// and after, if another owner has it too.
    private var changes: [(set: KeyedSet, isNew: Bool, isPublished: Bool)] = []

    /// The state after a command.
    init(_ state: ReplicatedState, since former: Self) {
        self.init(state)
        for (one, other, isNew) in [(former.sets, sets, false), (sets, former.sets, true)] {
            for name in one.filter({ other[$0.key] != $0.value }).keys.sorted() {
                for set in one[name] ?? [] where other[name]?.contains(set) != true {
                    changes.append((set, isNew, state.zones.set(set.records.key) == set.records))
                }
            }
        }
    }

    init(_ state: ReplicatedState) {
        sets = state.zones.provisioned.keyed.byName
        for key in state.updateKeys.values {
            let places = key.subtrees.map(\.description) + key.networks.map(\.description)
            let rights = (key.types.map(\.description) + ["in"] + places).joined(separator: " ")
            let hashes = key.allowsHashLabels ? " with its _dw-p names" : ""
            settings["key \(key.name)"] = (.updateKey, [rights, "for \(key.client)\(hashes)"])
        }
        for (key, new, old) in state.pendingSettings?.settings.withAddedNetworksMerged.differences(
            from: state.configuredSettings.withAddedNetworksMerged) ?? []
        {
            let subject = new == nil ? "removal of \(key)" : key
            settings["\(subject) (waits for approval)"] = (.waitingSetting, [new ?? old ?? ""])
        }
    }

    /// The differences from an earlier moment, without the record sets that are `listed` anyway.
    func items(_ origin: HistoryItem.Origin, since former: Self, besides listed: Set<RecordSetKey>)
        -> [HistoryItem]
    {
        let changed = Set(settings.keys).union(former.settings.keys).filter {
            settings[$0]?.words != former.settings[$0]?.words
        }
        var items = changed.sorted().map { subject in
            let (before, after) = (former.settings[subject], settings[subject])
            return HistoryItem(
                origin, .init((after ?? before)?.topic ?? .setting), subject,
                from: before?.words ?? [], to: after?.words ?? [])
        }
        for (set, isNew, isPublished) in changes where !listed.contains(set.records.key) {
            let remark = isPublished ? "of key \(set.keyName)" : "not published"
            let key = set.records.key
            let data = set.records.presentations.map { "\($0), \(remark)" }
            items.append(
                HistoryItem(
                    origin,
                    .init(isPublished ? .recordSet : .unpublishedRecordSet, key: "\(key.type)"),
                    "\(key.owner) \(key.type)",
                    from: isNew ? [] : data, to: isNew ? data : [],
                    name: "\(key.owner)"))
        }
        return items
    }
}
