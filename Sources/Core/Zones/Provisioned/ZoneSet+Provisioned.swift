package import Inventory
package import Records

// Records for provisioned hosts. Static records and those of guests take precedence.

extension ZoneSet {
    /// Adds or replaces a provisioned set; `nil` removes it. Takes effect at `commit`.
    ///
    /// - Parameter isRequested: Foreman asked for it, and the brake lets it through as if the
    ///   operator had; else it follows from a guest that was seen.
    package mutating func setProvisioned(
        _ records: [[UInt8]]?, at key: RecordSetKey, isRequested: Bool
    ) {
        guard provisioned[key] != records else { return }
        if isRequested { markOwnSetTouched(key) }
        provisioned.replace(key, with: records)
        touched.names.insert(key.owner)
        if let address = address(ofPointer: key.owner) { touched.addresses.insert(address) }
    }

    /// Updates the last-write time of a TSIG key's record set, if it has one. No zone changes.
    package mutating func renew(_ key: RecordSetKey, of keyName: String, atSeconds now: UInt64) {
        guard var set = provisioned.keyed[key].first(where: { $0.keyName == keyName }) else {
            return
        }
        set.writtenSeconds = now
        set.isImported = false
        provisioned.keyed.replace(key, of: keyName, with: set)
    }

    /// Sets the last-write time of dynamic updates' sets to `now` where it is missing or later.
    package mutating func dateKeyedSets(atSeconds now: UInt64) {
        for var set in provisioned.keyed.all where (set.writtenSeconds ?? .max) > now {
            set.writtenSeconds = now
            provisioned.keyed.replace(set.records.key, of: set.keyName, with: set)
        }
    }

    /// Sets the provisioned records from a snapshot, before `restore`.
    package mutating func adopt(_ provisioned: ProvisionedRecords) {
        self.provisioned = provisioned
        reindexAddresses()
    }

    /// Why no set can be made for a host at a name; `nil` if one can.
    package func provisioningObstacle(at name: DomainName, to type: RecordType) -> Withholding? {
        if fixed.names.contains(name) { return .reserved(name) }
        if isTaken(name, from: type) { return .staticName(name) }
        return division(above: name).map { .delegated(name, at: $0) }
    }

    /// The provisioned set; `nil` if there is none, or its name is reserved, taken or delegated.
    func provisionedSet(_ key: RecordSetKey) -> RecordSet? {
        guard !provisioned.isEmpty, let data = provisioned[key],
            provisioningObstacle(at: key.owner, to: key.type) == nil
        else { return nil }
        return RecordSet(
            owner: key.owner, type: key.type, ttlSeconds: settings.times.guest, data: data)
    }

    /// Adds the provisioned sets of a name to its other sets, unless those exclude them.
    func addProvisioned(at name: DomainName, to sets: inout [RecordType: RecordSet]) {
        guard !provisioned.isEmpty else { return }
        // A host can be provisioned again before its destroyed guest is forgotten.
        let isLeft = index.holder(of: name)?.presence == .gone
        for type in provisioned.types(at: name) {
            let key = RecordSetKey(owner: name, type: type)
            guard let set = provisionedSet(key) else { continue }
            if isLeft {
                for other in RecordType.published
                where other == type || key.excludes(RecordSetKey(owner: name, type: other)) {
                    if !isOwn(RecordSetKey(owner: name, type: other)) { sets[other] = nil }
                }
            }
            let isExcluded = sets.keys.contains { other in
                other == type || key.excludes(RecordSetKey(owner: name, type: other))
            }
            if !isExcluded { sets[type] = set }
        }
    }

    /// The PTR set of an address without a static one: that of the guest that has the address, else
    /// the provisioned one, which also replaces that of a destroyed guest.
    func pointer(_ key: RecordSetKey, of address: IPAddress) -> RecordSet? {
        let isFree = obstacle(at: key.owner, to: .ptr) == nil
        guard isFree, let guests = pointerSet(of: address, owner: key.owner) else {
            return provisionedSet(key) ?? uncoveredSet(key)?.records
        }
        let isLeft = index.claims(of: guests.guest).first?.presence == .gone
        return isLeft ? provisionedSet(key) ?? guests.set : guests.set
    }

    /// A set as the name servers answer with it: in a signed zone that is what was signed last.
    package func servedSet(_ key: RecordSetKey) -> RecordSet? {
        guard let apex = apex(of: key.owner) else { return nil }
        return isServedSigned(apex) ? signed[apex]?.sets[key] : zones[apex]?.set(key)
    }

    /// The names that a guest claims as its own, with an address for each.
    package func hostClaims(of guest: GuestID) -> [(name: DomainName, address: IPAddress)] {
        index.claims(of: guest).compactMap { claim in
            guard let address = claim.hostAddress else { return nil }
            return (claim.claim.name, address.address)
        }
    }
}
