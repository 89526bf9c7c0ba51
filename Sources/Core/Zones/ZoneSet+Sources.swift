package import Inventory
package import Records

// Where a record set comes from: guests, the operator or the settings. Some providers get the
// records of some guests only.

extension ZoneSet {
    /// Whether a set follows from the settings, as the address of a name server does.
    package func isFixed(_ key: RecordSetKey) -> Bool {
        fixed.sets[key] != nil && statics.sets[key] == nil
    }

    /// What remains of a static set without the records that the zone has anyway: name servers and
    /// hosts' addresses follow from the settings, and change with them. `nil` if nothing remains.
    package func remainder(of set: RecordSet) -> RecordSet? {
        let unknown = DomainName.serverPlaceholder(in: set.key.owner).wire
        guard let own = fixed.sets[set.key], own.data != [unknown], !isStaticZone(set.key.owner)
        else { return set }
        let rest = set.data.filter { !own.data.contains($0) }
        // Other addresses replace a host's; name servers are added.
        guard set.key.type == .ns || rest.isEmpty else { return set }
        return set.replacing(rest)
    }

    /// The guests whose claims a set follows from, each with the data of its claim; `nil` for a set
    /// that is no guest's.
    package func sources(of key: RecordSetKey) -> [(guest: GuestID, data: [UInt8])]? {
        guard !isOwn(key) else { return nil }
        if let address = address(ofPointer: key.owner) {
            guard let (guest, set) = pointerSet(of: address, owner: key.owner) else { return [] }
            return set.data.map { (guest, $0) }
        }
        return index.guests(claiming: key.owner).sorted().flatMap { guest in
            index.claims(of: guest).lazy.map(\.claim)
                .filter { $0.name == key.owner && $0.recordType == key.type }
                .compactMap { claim in
                    (claim.address?.address.octets ?? claim.target?.wire).map { (guest, $0) }
                }
        }
    }

    /// The guests' claims to a name, or to the PTR record that is at it.
    package func claims(at name: DomainName) -> [(guest: GuestID, claim: Publication.Claim)] {
        var found: [(guest: GuestID, claim: Publication.Claim)] = []
        for guest in index.claimants(of: name).map(\.guest) {
            for stamped in index.claims(of: guest) where stamped.claim.name == name {
                found.append((guest, stamped.claim))
            }
        }
        guard let address = address(ofPointer: name) else { return found }
        for place in index.routingDomains.flatMap({ index.places(of: .init(address, in: $0)) }) {
            guard let claim = index.claim(at: place)?.claim, case .host(_, _, true, _) = claim
            else {
                continue
            }
            found.append((place.guest, claim))
        }
        return found
    }

    /// What a guest's alias points at; `nil` for everything else.
    package func aliasTarget(of key: RecordSetKey) -> DomainName? {
        guard key.type == .cname, !isOwn(key), let holder = index.holder(of: key.owner) else {
            return nil
        }
        return index.claims(of: holder.guest).first { $0.claim.name == key.owner }?.claim.target
    }

    /// The aliases that guests have for a name.
    package func aliases(of name: DomainName) -> [RecordSetKey] {
        index.guests(claiming: name).sorted().flatMap { guest in
            index.claims(of: guest).filter { $0.claim.target == name }
                .map { RecordSetKey(owner: $0.claim.name, type: .cname) }
        }
    }

    /// Every record set in which a guest's claims may appear.
    package func keys(claimedBy guest: GuestID) -> [RecordSetKey] {
        Set(
            index.claims(of: guest).flatMap { stamped -> [RecordSetKey] in
                let claim = stamped.claim
                let key = RecordSetKey(owner: claim.name, type: claim.recordType)
                let pointer = claim.address.flatMap { pointerOwner(of: $0.address) }
                return [key] + (pointer.map { [RecordSetKey(owner: $0, type: .ptr)] } ?? [])
            }
        ).sorted()
    }
}
