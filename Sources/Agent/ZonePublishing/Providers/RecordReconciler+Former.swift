import ClusterState
import ForeignZones
import Planning
import Records
import StateStorage

// Our records in domains and networks that we no longer have.

extension RecordReconciler {
    /// Our sets that are left from an earlier domain or network, and that nothing is about to
    /// remove.
    func leftSets(in reading: Reading<RecordSetKey, RecordSet>, _ work: Work) async
        -> Set<RecordSetKey>
    {
        let unwanted = reading.intactSets.map(\.key).filter { key in
            let marked = key.markedKey ?? key
            return !work.keys.contains(marked)
                && work.formerDomains.redirectedName(of: key.owner) == nil
        }
        guard !unwanted.isEmpty else { return [] }
        let name = provider.name
        return await stateStore.read { state in
            Set(unwanted.filter { !state.isInUse($0.owner, at: name) })
        }
    }

    /// Those of these zones that have records of ours, or cannot be seen to have none.
    func zonesWithOurRecords(among zones: Set<String>) async -> Set<String> {
        var found: Set<String> = []
        for zone in zones.sorted() {
            do {
                let reading = try await provider.read(zone, places: nil)
                // A zone that shows nothing at all is hidden from us.
                if reading.entries.isEmpty || !reading.intactSets.isEmpty { found.insert(zone) }
            } catch {
                if !error.isZoneMissing { found.insert(zone) }
            }
        }
        return found
    }
}

extension Reading<RecordSetKey, RecordSet> {
    /// Our sets that nobody has changed.
    fileprivate var intactSets: [RecordSet] {
        entries.values.compactMap { $0.ownership == .ours(isIntact: true) ? $0.content : nil }
    }
}
