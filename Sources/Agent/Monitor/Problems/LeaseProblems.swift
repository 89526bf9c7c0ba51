import ClusterState
import Control
import Inventory
import Problems
import Records
import Zones

/// Notices about addresses from dynamic updates that the operator's records contradict, or
/// guests if another pipam wrote them.
struct LeaseProblems {
    let state: ReplicatedState

    var notices: [Problem] {
        let zones = state.zones
        let covered = zones.provisioned.keyed.byName.values.joined().filter { keyed in
            let key = keyed.records.key
            guard key.type == .a || key.type == .aaaa else { return false }
            guard let own = cover(of: key) else { return taker(of: keyed) != nil }
            let answered =
                own.key == key ? own.data : zones.addresses(behind: key.owner)?.map(\.octets)
            return zones.holds(key.owner) && !Set(answered ?? []).isSuperset(of: keyed.records.data)
        }
        .sorted { ($0.records.key, $0.keyName) < ($1.records.key, $1.keyName) }
        return state.mutes.bounded(covered, .updateCovered, notice) {
            "\($0.keyName) \($0.records.key)"
        }
    }

    /// The operator's A, AAAA or CNAME records that hide a dynamic update's addresses, preferably
    /// of the same type. Any of them hides both IP versions.
    private func cover(of key: RecordSetKey) -> RecordSet? {
        [key.type, .a, .aaaa, .cname].compactMap {
            state.zones.statics.sets[RecordSetKey(owner: key.owner, type: $0)]
        }.first
    }

    /// The guest whose name hides other addresses that another pipam wrote. What a DHCP server
    /// writes for a guest's name is usually about that very guest.
    private func taker(of keyed: KeyedSet) -> GuestID? {
        let key = keyed.records.key
        guard state.updateKeys[keyed.keyName]?.client == UpdateClient.pipam.rawValue,
            let hidden = state.zones.keyedSets(at: key.owner).first(where: { $0.set == keyed }),
            case .guest(let guest) = hidden.cover
        else { return nil }
        let answered = state.zones.addresses(behind: key.owner)?.map(\.octets) ?? []
        return Set(answered).isSuperset(of: keyed.records.data) ? nil : guest
    }

    private func notice(_ keyed: KeyedSet) -> Problem {
        let key = keyed.records.key
        if cover(of: key) == nil, let guest = taker(of: keyed) {
            return .updateCovered(
                key, in: state.zones.apex(of: key.owner) ?? .root, updateKey: keyed.keyName,
                written: keyed.records.presentations.first ?? "", by: guest.vmid)
        }
        let own = state.zones.statics.sets(at: key.owner)
        let answered = cover(of: key)?.presentations ?? []
        let written = keyed.records.presentations.first { !answered.contains($0) }
        return .updateCovered(
            key, in: state.zones.apex(of: key.owner) ?? .root, updateKey: keyed.keyName,
            data: (written ?? "", answered.first ?? ""),
            ownTypes: own.map(\.key.type).filter { [.a, .aaaa, .cname].contains($0) },
            isImportedLease: own.contains(where: \.isLeaseMark))
    }
}
