import DynamicUpdate
import Inventory
import PowerDNS
import Webhook

/// A provider that writes forward names only into the zones that it is told of.
protocol ZoneListing: Actor {
    /// The zones that the provider may write to in addition to those in its settings.
    var addedZones: Set<DomainName> { get set }
}

extension ZoneListing {
    /// Sets `addedZones` from outside the actor.
    func list(added zones: Set<DomainName>) { addedZones = zones }
}

extension PowerDNSProvider: ZoneListing {}

extension DynamicUpdateProvider: ZoneListing {}

extension WebhookProvider: ZoneListing {}
