import AgentStatus
import ClusterState
import Inventory
import Planning
import Records
import StateStorage
import Zones

extension RecordReconciler {
    /// Other people's names in a zone of the provider that also lie in one of ours, by our zone. A
    /// resolver that forwards that one to us gets other answers for them, or none.
    func foreignNames(
        in zone: String, _ reading: Reading<RecordSetKey, RecordSet>, _ survey: Survey<RecordSetKey>
    ) async -> [DomainName: ForeignNames] {
        guard let theirs = DomainName(zone) else { return [:] }
        let apexes = await stateStore.read { Set($0.zones.zones.keys) }
        let ours = { (name: DomainName) in name.selfAndAncestors.first(where: apexes.contains) }
        let entries = reading.entries.filter { key, entry in
            if case .ours = entry.ownership { return false }
            return key.isLookedUp(apex: ours(key.owner))
        }
        let differing = await stateStore.read { state in
            entries.filter { key, entry in
                guard let set = state.zones.set(key) else { return true }
                return entry.content.map { $0.data != set.data } ?? false
            }
        }
        let inner = survey.innerZones.compactMap { DomainName($0) }.filter {
            $0.isAtOrBelow(theirs) && !apexes.contains($0)
        }
        var names: [DomainName: Set<DomainName>] = [:]
        for name in differing.keys.map(\.owner) + inner {
            if let apex = ours(name) { names[apex, default: []].insert(name) }
        }
        return names.mapValues(ForeignNames.init)
    }
}

extension RecordSetKey {
    /// What only name servers and validators ask for. BIND notes its signing in type 65534.
    private static let machinery: Set<RecordType> = [
        .soa, .ds, .rrsig, .nsec, .dnskey, .nsec3, .nsec3param, .cds, .cdnskey,
        RecordType(rawValue: 65_534),
    ]

    /// Whether clients would miss this set, if it lies in our zone `apex`.
    fileprivate func isLookedUp(apex: DomainName?) -> Bool {
        guard let apex, !Self.machinery.contains(type) else { return false }
        let isMark = owner.labels.first.map { $0.elementsEqual("_pipam".utf8) } ?? false
        return !isMark && !(type == .ns && owner == apex)
    }
}
