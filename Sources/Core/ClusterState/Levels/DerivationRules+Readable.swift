package import Inventory
package import Zones

/// Leaves out what the members of a level cannot read, since they stop at a field that they do not
/// know. The state store does so for each command. Whoever reports links, guests, the SDN or
/// settings does so before comparing them with the state, and so proposes the rest once the level
/// has risen.
extension DerivationRules {
    /// The command without the optional fields that members at this level cannot decode.
    package func readable(_ body: Command.Body) -> Command.Body {
        switch body {
        case .editRecords(let edit) where !keepsZoneChanges:
            return .editRecords(RecordEdit(edit.changes, takesNames: edit.takesNames))
        case .keyed(.setRights(let key, _)) where !unifiesEdits:
            return .keyed(.setRights(key))
        case .edit(.entries(var edit)) where !unifiesEdits:
            edit.expected = nil
            return .edit(.entries(edit))
        case .freeAddress(let end) where !remembersEndedReservations:
            return .freeAddress(ReservationEnd(end.subject, in: end.pool))
        case .publishZone(var publication) where !storesCacheTimes:
            publication.caches = nil
            return .publishZone(publication)
        default:
            return body
        }
    }

    /// The author of a command, membership change or forwarded request; `nil` if this level does
    /// not store authors.
    package func readable<Author>(author: Author?) -> Author? { keepsHistory ? author : nil }

    /// A host's links as this level stores them.
    package func readable(_ links: HostLinks) -> HostLinks {
        var links = links
        links.exceedsLimit = false
        if !tracesLinks {
            links.furtherAddresses = []
            for index in links.links.indices { links.links[index].forwarding = nil }
        }
        if !checksIPv6 { links.prefixes = links.prefixes.mapValues { $0.map(\.atLevelFive) } }
        if !endsAddresses { links.prefixes = [:] }
        if !knowsUplinks {
            links.hearing = .unknown
            for index in links.links.indices { links.links[index].vlans = [] }
        }
        guard !sharesAddressTable else { return links }
        let plain = links.links.map {
            HostLink(name: $0.name, kind: $0.kind, master: $0.master, below: $0.below)
        }
        return HostLinks(node: links.node, links: plain, hasPendingChanges: links.hasPendingChanges)
    }

    /// A guest's report as this level stores it.
    package func readable(_ report: GuestReport) -> GuestReport {
        guard !reportsNextAddresses else { return report }
        var report = report.atLevelSeven
        guard !followsMoves else { return report }
        guard !endsAddresses else { return report.atLevelFive }
        guard !weighsEvidence else { return report.atLevelFive.atLevelFour }
        report = report.atLevelFive.atLevelFour.atLevelThree
        guard !believesEvidence else { return report }
        report.guest = report.guest.judgedByNames
        for index in report.guest.interfaces.indices {
            report.guest.interfaces[index].gateways = []
            report.guest.interfaces[index].heard = []
            report.guest.interfaces[index].addresses.removeAll { $0.origin == .heard }
            guard !keepsAttachments else { continue }
            report.guest.interfaces[index].attachment = nil
            report.guest.interfaces[index].addresses.removeAll { $0.origin == .neighbour }
        }
        return report
    }

    /// The SDN's vnets and subnets as this level stores them.
    func readable(_ layout: SDNLayout) -> SDNLayout {
        var layout = layout
        layout.exceedsLimit = false
        guard !ignoresOrphanedSDNEntries else { return layout }
        let vnets = layout.vnets.mapValues { SDNLayout.VNet(zone: $0.zone, vlan: $0.vlan) }
        return SDNLayout(vnets: vnets, subnets: layout.subnets)
    }

    /// A static zone as this level stores it: at level 1, without its own SOA TTL.
    package func readable(_ zone: StaticZone) -> StaticZone {
        guard !keepsAuthorityTTL, let times = zone.times, let ttl = times.ttl else { return zone }
        var readable = zone
        readable.times?.negative = min(times.negative, ttl)
        readable.times?.ttl = nil
        return readable
    }

    /// The settings as this level stores them.
    package func readable(_ settings: ClusterSettings) -> ClusterSettings {
        var readable = publishesAddedZones ? settings : settings.withoutZoneChoices
        if !selectsGuests {
            readable.naming.filter = GuestFilter()
            for index in settings.naming.mappings.indices {
                readable.naming.mappings[index].filter = GuestFilter()
            }
        }
        if !hasNamingOptions {
            readable.naming.inheritsIPv4Names = nil
            readable.naming.usesHostNames = false
            for index in settings.naming.mappings.indices {
                readable.naming.mappings[index].serviceRecords = [:]
            }
        }
        if !sharesAddressTable { readable.networks = [] }
        if !tracksPendingGuests { readable.ipamServers = [:] }
        if !givesViews {
            readable.providers = readable.providers.filter { $0.value.view == nil }
        }
        if !namesClasslessZones { readable.classlessZones = [] }
        readable.reverseNetworks.removeAll { network in
            ReverseZone.isTooWide(network, by: self) && !ReverseZone.isTooWide(network)
        }
        return readable
    }
}
