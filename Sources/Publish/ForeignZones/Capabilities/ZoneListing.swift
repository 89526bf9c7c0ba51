package import Inventory

/// A provider that writes forward names only into the zones that it is told of.
package protocol ZoneListing: Actor {
    /// The zones that the provider may write to in addition to those in its settings.
    var addedZones: Set<DomainName> { get set }
}

extension ZoneListing {
    /// Sets `addedZones` from outside the actor.
    package func list(added zones: Set<DomainName>) { addedZones = zones }
}

/// A provider that proposes another list of zones, if the server's zones are not those of ours.
package protocol ZoneProposing: ZoneListing {
    /// What a proposed list must not change.
    var listBounds: ZoneList.Bounds { get set }
}

extension ZoneProposing {
    /// Sets `listBounds` from outside the actor.
    package func propose(within bounds: ZoneList.Bounds) { listBounds = bounds }
}
