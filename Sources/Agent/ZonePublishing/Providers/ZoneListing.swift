import ClusterState
import DynamicUpdate
import ForeignZones
import Inventory
import PowerDNS
import Records
import Webhook
import Zones

/// A provider that writes forward names only into the zones that it is told of.
protocol ZoneListing: Actor {
    /// The zones that the provider may write to in addition to those in its settings.
    var addedZones: Set<DomainName> { get set }
}

extension ZoneListing {
    /// Sets `addedZones` from outside the actor.
    func list(added zones: Set<DomainName>) { addedZones = zones }
}

/// A provider that proposes another list of zones, if the server's zones are not those of ours.
protocol ZoneProposing: ZoneListing {
    /// What a proposed list must not change.
    var listBounds: ZoneList.Bounds { get set }
}

extension ZoneProposing {
    /// Sets `listBounds` from outside the actor.
    func propose(within bounds: ZoneList.Bounds) { listBounds = bounds }
}

extension PowerDNSProvider: ZoneProposing {}

extension DynamicUpdateProvider: ZoneProposing {}

extension WebhookProvider: ZoneListing {}

extension ZoneList.Bounds {
    /// The bounds of a provider's list. Without a list it gets every reverse zone.
    init(of provider: String, in state: borrowing ReplicatedState) {
        let view = state.settings.providers[provider]?.view
        let listed = view?.zones ?? []
        var kept = Set(listed.isEmpty ? [.inAddrArpa, .ip6Arpa] : listed.filter(\.isReverse))
        for zone in (state.providers[provider]?.zones ?? [:]).keys
        where state.concernsOurZones(zone, at: provider) {
            if let name = DomainName(zone) { kept.insert(name) }
        }
        let withheld = state.zones.zones.keys.filter { view?.holds($0) == false }
        self.init(kept: kept, withheld: Set(withheld))
    }
}
