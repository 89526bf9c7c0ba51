import AgentStatus
import ClusterState
import Inventory
import Planning
import Records
import StateStorage
import Zones

// A PTR record must not name a host whose name leads to another machine at the provider.

extension RecordReconciler {
    /// Remembers which of the compared names lead elsewhere.
    ///
    /// - Parameter foreign: other people's addresses of the other family.
    func noteAstray(
        among keys: Set<RecordSetKey>, _ plan: RecordPlan,
        _ reading: Reading<RecordSetKey, RecordSet>, _ foreign: [RecordSetKey: ForeignAddresses]
    ) async {
        astray = astray.filter { !keys.contains($0.key) }
        for conflict in plan.conflicts where [.a, .aaaa].contains(conflict.key.type) {
            let key = conflict.key
            var found = conflict.found?.content?.data
            if let alias = reading.entries[RecordSetKey(owner: key.owner, type: .cname)]?.content {
                let target = RecordSetKey(owner: alias.hostName, type: key.type)
                let own = await stateStore.read { $0.zones.set(target) }
                found = (reading.entries[target]?.content ?? own)?.data ?? []
            }
            guard let wanted = conflict.wanted, found != nil || foreign[key] != nil else {
                continue
            }
            astray[key] = Set(wanted.data).subtracting(found ?? [])
        }
    }

    /// The PTR sets among these that must wait for their names, each with the reason. One that the
    /// provider has already stays.
    func heldPointers(
        among keys: Set<RecordSetKey>, _ reading: Reading<RecordSetKey, RecordSet>, _ work: Work
    ) async -> [RecordSetKey: String] {
        guard !astray.isEmpty else { return [:] }
        let sets = keys.filter { $0.type == .ptr }.compactMap { work.wanted[$0] }.filter {
            reading.entries[$0.key]?.content?.data != $0.data
        }
        return await stateStore.read { [astray] state in
            var held: [RecordSetKey: String] = [:]
            for set in sets {
                let owner = set.key.owner
                guard
                    let address = state.zones.address(ofPointer: owner)
                        ?? IPAddress(reverseName: owner)
                else { continue }
                let name = RecordSetKey(owner: set.hostName, type: address.isIPv4 ? .a : .aaaa)
                guard astray[name]?.contains(address.octets) == true else { continue }
                held[set.key] =
                    "its name \(name.owner) does not lead to \(address) there; it is written once "
                    + "that conflict is resolved"
            }
            return held
        }
    }
}
