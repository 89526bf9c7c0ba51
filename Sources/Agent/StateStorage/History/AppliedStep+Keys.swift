import ClusterState
import Control
import Inventory
import Records
import Zones

extension AppliedStep {
    /// The records of an update that are kept but not published.
    func items(_ origin: HistoryItem.Origin, _ update: ZoneUpdate) -> [HistoryItem] {
        covered.map { set, cover in
            HistoryItem(
                origin, .record, "\(set.key.owner) \(set.key.type)",
                to: set.presentations.map { "\($0), covered by \(cover)" },
                zone: "\(update.zone)", name: "\(set.key.owner)")
        }
    }
}

extension ZoneUpdate {
    /// The sets that it added to and that are covered.
    func coveredSets(in zones: ZoneSet) -> [(set: RecordSet, cover: Cover)] {
        Set(steps.filter { $0.kind == .add }.map(\.key)).sorted().compactMap { key in
            let own = zones.keyedSets(at: key.owner).first {
                $0.set.keyName == keyName && $0.set.records.key == key
            }
            guard let own, let cover = own.cover else { return nil }
            return (set: own.set.records, cover: cover)
        }
    }

    /// The set is a challenge for a certificate, which is gone in a minute.
    func isPassing(_ key: RecordSetKey, in state: ReplicatedState) -> Bool {
        key.type == .txt && (key.owner.isOfChallenge || state.updateKeys[keyName]?.types == [.txt])
    }
}
