import DynamicUpdate
import Inventory
import PowerDNS
import Webhook

/// A provider that writes forward names only into the zones that it is told of.
protocol ZoneListing: Actor {
    /// The zones beside those of its settings.
    var addedZones: Set<DomainName> { get set }
}

extension ZoneListing {
    func list(added zones: Set<DomainName>) { addedZones = zones }
}

extension PowerDNSProvider: ZoneListing {}

extension DynamicUpdateProvider: ZoneListing {}

extension WebhookProvider: ZoneListing {}
