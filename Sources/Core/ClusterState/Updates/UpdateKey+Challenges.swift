package import Inventory
package import Records
package import Zones

// Traefik follows the CNAME records from `_acme-challenge.NAME`, and writes its TXT record where
// they end. The host that receives an update checks this, so that it holds at every level.

extension UpdateKey {
    /// Whether the key's client has a reason to add a record of this type at the name. Removing
    /// needs none, since an alias may be gone by then.
    package func mayAdd(_ type: RecordType, at name: DomainName, in zones: ZoneSet) -> Bool {
        guard client == "traefik", type == .txt, !name.isOfChallenge else { return true }
        // The CNAME record may be in a zone of another server.
        if subtrees.contains(name), zones.apex(of: name) != name { return true }
        return zones.isTargetOfChallenge(name)
    }

    /// Refuses an update that adds a record which `mayAdd` forbids.
    package func refusal(ofAdditionsIn update: ZoneUpdate, in zones: ZoneSet) -> Refusal? {
        let keys = Set(update.steps.filter { $0.kind == .add }.map(\.key)).sorted()
        return keys.first { !mayAdd($0.type, at: $0.owner, in: zones) }
            .map { .beyondRights(.nameNotGranted($0.owner, type: $0.type)) }
    }
}
