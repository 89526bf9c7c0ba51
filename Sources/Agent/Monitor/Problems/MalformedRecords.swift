import ClusterState
import Inventory
import Problems
import Records
import Zones

/// Notices about stored records that BIND refuses, which versions up to 0.7.0 accepted.
struct MalformedRecords {
    let state: ReplicatedState

    /// One record with a fault.
    private struct Found {
        let key: RecordSetKey
        let text: String
        let fault: RecordFault
        let zone: DomainName
        /// What `record remove` needs to find it.
        let options: [String]

        var item: String { "\(zone) \(key) \(text) \(options.joined(separator: " "))" }
    }

    var notices: [Problem] {
        let zones = state.zones
        var all: [Found] = []
        for set in zones.statics.setsBesidesAddresses { all += found(in: set) }
        for (outer, sets) in zones.statics.cuts {
            for set in sets.values { all += found(in: set, outer: outer) }
        }
        for keyed in zones.provisioned.keyed.byName.values.joined() {
            all += found(in: keyed.records, keyName: keyed.keyName)
        }
        let sorted = all.map { (item: $0.item, found: $0) }.sorted { $0.item < $1.item }
        return state.mutes.bounded(sorted, .recordMalformed, { notice($0.found) }, item: \.item)
    }

    /// The faulty records of a set; none if it is in no zone, and so in no transfer.
    ///
    /// - Parameter outer: the zone that has the set as part of a delegation.
    /// - Parameter keyName: the update key that wrote the set.
    private func found(in set: RecordSet, outer: DomainName? = nil, keyName: String? = nil)
        -> [Found]
    {
        // Most sets are addresses and names, which no version has stored with a fault.
        guard !set.key.type.isForProviders else { return [] }
        let faults = set.faults
        guard !faults.isEmpty, let zone = outer ?? state.zones.apex(of: set.key.owner) else {
            return []
        }
        let options = keyName.map { ["--key", $0] } ?? outer.map { ["--zone", "\($0)"] } ?? []
        return faults.map {
            Found(key: set.key, text: $0.text, fault: $0.fault, zone: zone, options: options)
        }
    }

    private func notice(_ found: Found) -> Problem {
        .recordMalformed(
            found.key, data: found.text, fault: found.fault, in: found.zone, options: found.options)
    }
}
