import ClusterState
import ForeignZones
import Inventory
import Records
import Zones

extension ZoneList.Bounds {
    /// The bounds of a provider's list. Without a list it gets every reverse zone.
    init(of provider: String, in state: borrowing ReplicatedState) {
        let view = state.settings.providers[provider]?.view
        let listed = view?.zones ?? []
        var kept = Set(listed.isEmpty ? [.inAddrArpa, .ip6Arpa] : listed.filter(\.isReverse))
        for zone in (state.providers[provider]?.zones ?? [:]).keys
        where state.mayHoldOurRecords(zone, at: provider) {
            if let name = DomainName(zone) { kept.insert(name) }
        }
        let withheld = state.zones.zones.keys.filter { view?.holds($0) == false }
        self.init(kept: kept, withheld: Set(withheld))
    }
}
