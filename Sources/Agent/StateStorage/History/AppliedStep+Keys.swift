import ClusterState
import Control
import Records
import Zones

extension AppliedStep {
    /// The command, if it is a dynamic update.
    var update: ZoneUpdate? {
        if case .keyed(.update(let update)) = command.body { update } else { nil }
    }

    /// The changes of an update's records that are kept but not published.
    func items(_ origin: HistoryItem.Origin, _ update: ZoneUpdate) -> [HistoryItem] {
        let former = context.covered
        return Set(former.keys).union(covered.keys).filter { former[$0] != covered[$0] }.sorted()
            .map { key in
                HistoryItem(
                    origin, .init(.unpublishedRecordSet, key: "\(key.type)"),
                    "\(key.owner) \(key.type)", from: former[key] ?? [],
                    to: covered[key] ?? [], zone: "\(update.zone)", name: "\(key.owner)")
            }
    }
}

extension ZoneUpdate {
    /// The record sets that the update's TSIG key holds at the updated names, but that are not
    /// published because another owner has the name; as text.
    func coveredSets(in state: ReplicatedState) -> [RecordSetKey: [String]] {
        var sets: [RecordSetKey: [String]] = [:]
        for case (let set, let cover?) in Set(steps.map(\.key.owner)).flatMap(state.zones.keyedSets)
        where set.keyName == keyName && !isPassing(set.records.key, in: state) {
            sets[set.records.key] = set.records.presentations.map { "\($0), covered by \(cover)" }
        }
        return sets
    }

    /// Whether the record set is an ACME challenge. The history omits those, since they are gone in
    /// a minute.
    func isPassing(_ key: RecordSetKey, in state: ReplicatedState) -> Bool {
        key.type == .txt && (key.owner.isOfChallenge || state.updateKeys[keyName]?.types == [.txt])
    }
}
