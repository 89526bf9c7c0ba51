import Inventory

/// When update keys were removed. Whoever removed a key has ended the trust in its secret, so the
/// restore of an earlier backup must not bring it back.
struct RemovedKeys: Sendable {
    /// How many keys are remembered; one more evicts the one that was removed first.
    static let limit = 1_024

    /// The time of each key's last removal, in seconds since 1970, by its name.
    private(set) var seconds: [String: UInt64] = [:]

    mutating func record(_ name: String, atSeconds time: UInt64) {
        seconds[name] = max(time, seconds[name] ?? 0)
        guard seconds.count > Self.limit,
            let oldest = seconds.min(by: { ($0.value, $0.key) < ($1.value, $1.key) })
        else { return }
        seconds[oldest.key] = nil
    }

    mutating func merge(_ other: RemovedKeys) {
        for (name, time) in other.seconds.sorted(by: { $0.key < $1.key }) {
            record(name, atSeconds: time)
        }
    }

    /// The names of a backup's keys that a running cluster has removed since, sorted. A key of the
    /// same name that a new cluster had before its first restore was another key.
    static func names(of backup: ReplicatedState, in present: ReplicatedState) -> [String] {
        guard backup.markingCluster == present.markingCluster else { return [] }
        // Before level 9 no removal was recorded, but a cluster knows its own past. Its id proves
        // nothing: a reinstalled host founds an empty cluster with the same one.
        let isOwnBackup =
            !backup.rules.tracksRestores && backup.index <= present.index
            && backup.members.keys.contains {
                present.members[$0] != nil || present.formerMembers.contains($0)
            }
        return backup.updateKeys.keys.sorted().filter { name in
            let isRecorded = present.removedKeys.seconds[name].map { $0 >= backup.clockSeconds }
            return present.updateKeys[name] == nil && (isOwnBackup || isRecorded == true)
        }
    }
}
