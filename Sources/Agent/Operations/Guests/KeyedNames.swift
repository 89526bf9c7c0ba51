import ClusterState
import Inventory
import Records
import StateStorage
import Zones

extension GuestEntry {
    /// A warning for each record, written with an update key, that still resolves a guest that
    /// pipam no longer publishes: at its former names, with its addresses, or at their reverse
    /// names.
    func keyWarnings(formerNames: [DomainName], in zones: ZoneSet) -> [String] {
        let names =
            formerNames
            + usedAddresses.flatMap { zones.provisioned.keyed.addresses[$0].map(\.owner) }
            + usedAddresses.compactMap { zones.pointerOwner(of: $0.address) }
        return Set(names).sorted().flatMap(zones.keyedSets).compactMap { set, cover in
            let key = set.records.key
            let data = set.records.presentations.joined(separator: ", ")
            guard cover == nil, RecordType.published.contains(key.type) else { return nil }
            return "\(key) still answers with \(data), which the key \(set.keyName) wrote"
                + commandHint(
                    """
                    ; pipamctl record remove \(key.owner) --key \(set.keyName) removes it until \
                    that client writes it again
                    """
                )
        }
    }
}
