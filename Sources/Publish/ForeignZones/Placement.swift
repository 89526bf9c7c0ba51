package import Inventory
package import Planning
package import Records

/// Decides into which zone of a server a record set goes. Pure.
///
/// The server answers a name from the longest of its zones that holds it, so records are written
/// only there. Forward names go only into zones that the operator listed; names of addresses into
/// any reverse zone that the server has.
package struct Placement: Sendable {
    /// Whether zones that the server lacks are created.
    package enum Creation: Hashable, Sendable {
        /// The server's interface cannot create zones.
        case impossible
        /// The operator did not allow it.
        case forbidden
        /// They are created unless the server has a zone above or below them.
        case allowed
    }

    /// The zone that a record set is written to, or why there is none.
    package enum Place: Hashable, Sendable {
        /// Into a zone that the server has.
        case zone(DomainName)
        /// Into a zone that is created with its first entry.
        case newZone(DomainName)
        /// Nowhere, for this reason.
        case nowhere(String)
    }

    /// What the server is called in messages: "PowerDNS".
    private let server: String
    /// The zones that the server has.
    private let present: Set<DomainName>
    private let list: ZoneList
    /// The zones that the operator configured.
    private var listed: Set<DomainName> { list.forward }
    /// Zones of the server that hold some of the names, and are not listed.
    private var unlisted: Set<DomainName> = []
    private let creatable: Set<DomainName>
    private let creation: Creation
    /// Places that were found before, by the parent of the owner's name.
    private var byParent: [DomainName: Place] = [:]

    /// Creates a placement from the server's zones (`present`) and the operator's (`list`).
    /// `server` names the server in messages.
    package init(
        server: String, present: Set<DomainName>, list: ZoneList, creation: Creation
    ) {
        self.server = server
        self.present = present
        self.list = list
        self.creation = creation
        let missing = creation == .allowed ? list.forward.subtracting(present) : []
        // A new zone would hide names that a zone above it holds. Servers that have it, but not an
        // existing zone below it, would deny the names of that one.
        let lonely = missing.filter { zone in
            Self.longest(in: present, holding: zone) == nil
                && !present.contains { $0.isAtOrBelow(zone) }
        }
        // Of two missing zones, one within the other, only the outer one is created.
        creatable = lonely.filter { zone in
            zone.parent.flatMap { Self.longest(in: lonely, holding: $0) } == nil
        }
    }

    /// Finds the zone for a record set. The result is cached for names with the same parent.
    package mutating func place(of key: RecordSetKey) -> Place {
        guard RecordType.published.contains(key.type) else {
            return .nowhere("records of type \(key.type) are not written to \(server)")
        }
        // An apex can be in another zone than the names beside it.
        if present.contains(key.owner) || listed.contains(key.owner) { return find(key.owner) }
        guard let parent = key.owner.parent else { return find(key.owner) }
        if let known = byParent[parent] { return known }
        let place = find(key.owner)
        byParent[parent] = place
        return place
    }

    /// Enters the zone of each set into a survey, and the listed zones that cannot be written.
    /// Returns the zones that get sets: those of the server, and those to be created.
    package mutating func place(
        _ keys: some Sequence<RecordSetKey>, in survey: inout Survey<RecordSetKey>
    ) -> (used: Set<DomainName>, created: Set<DomainName>) {
        var zones: Set<DomainName> = []
        for key in keys {
            switch place(of: key) {
            case .zone(let zone), .newZone(let zone):
                zones.insert(zone)
                survey.destinations[key] = "\(zone)"
            case .nowhere(let reason): survey.withoutZone[key] = reason
            }
        }
        for zone in listed {
            survey.zones["\(zone)"] = obstacle(to: zone).map { .init(obstacle: $0) }
        }
        if !unlisted.isEmpty || listed.contains(where: { home(of: $0) != $0 }) {
            survey.proposedZones = list.proposal(adding: unlisted, replacing: home)
        }
        let inner = present.subtracting(zones).subtracting(listed).filter {
            Self.longest(in: listed, holding: $0) != nil
        }
        survey.innerZones = Set(inner.map(\.description))
        return (zones.intersection(present), zones.subtracting(present))
    }

    /// Why a listed zone cannot be written; `nil` if it is there or can be created.
    package func obstacle(to zone: DomainName) -> ProviderError? {
        guard !present.contains(zone), !creatable.contains(zone) else { return nil }
        var error = missing(zone)
        error.isZoneMissing = true
        return error
    }

    /// The server's zone that holds the names of a listed one; that zone itself if there is none,
    /// or if it may not be proposed.
    private func home(of zone: DomainName) -> DomainName {
        Self.longest(in: present, holding: zone).flatMap { list.mayPropose($0) ? $0 : nil } ?? zone
    }

    /// The remedy that lists the server's zones in place of ours, and these beside them.
    private func listing(_ added: Set<DomainName> = []) -> String {
        list.remedy(proposing: list.proposal(adding: added, replacing: home))
    }

    private mutating func find(_ owner: DomainName) -> Place {
        let deepest = Self.longest(in: present, holding: owner)
        if owner.isReverse {
            if let deepest { return .zone(deepest) }
            if let new = Self.longest(in: creatable, holding: owner) { return .newZone(new) }
            return .nowhere(
                "\(server) has no reverse zone for \(owner.parent ?? owner) or a name above it; "
                    + "create one there")
        }
        guard let wanted = Self.longest(in: listed, holding: owner) else {
            let reason = "none of the zones that \(server) gets contains the name"
            guard let deepest, list.mayPropose(deepest) else {
                return .nowhere("\(reason); create its zone there")
            }
            unlisted.insert(deepest)
            return .nowhere("\(reason); \(listing([deepest]))")
        }
        if let deepest, deepest == wanted { return .zone(wanted) }
        if let deepest, deepest.isAtOrBelow(wanted) {
            unlisted.insert(deepest)
            return .nowhere(
                "\(server) has the zone \(deepest), which hides the name in \(wanted); "
                    + listing([deepest]))
        }
        if deepest == nil, let new = Self.longest(in: creatable, holding: owner) {
            return .newZone(new)
        }
        return .nowhere(missing(wanted).description)
    }

    /// The error for a configured zone that the server lacks.
    private func missing(_ zone: DomainName) -> ProviderError {
        if home(of: zone) != zone {
            return ProviderError(
                "\(server) has no zone \(zone), only the parent zone \(home(of: zone))",
                remedy: "\(listing()), or create \(zone) there")
        }
        if let parent = Self.longest(in: present, holding: zone), parent != .root {
            return ProviderError(
                "\(server) has no zone \(zone), only the parent zone \(parent), which also holds a "
                    + "domain that the list of zones leaves out",
                remedy: "create \(zone) there, or to write that domain too, "
                    + list.remedy(adding: parent))
        }
        if let below = present.filter({ $0.isAtOrBelow(zone) }).min() {
            return ProviderError(
                "\(server) has no zone \(zone), only \(below) below it",
                remedy: "create \(zone) there with a delegation, or "
                    + list.remedy(
                        listing: list.proposal(adding: []) { $0 == zone ? below : home(of: $0) }))
        }
        let permission = creation == .forbidden ? ", or allow zones to be created" : ""
        return ProviderError(
            "\(server) has no zone \(zone)", remedy: "create it there\(permission)")
    }

    private static func longest(
        in zones: Set<DomainName>, holding name: DomainName
    ) -> DomainName? {
        name.selfAndAncestors.first(where: zones.contains)
    }
}
