import Inventory
package import Records

// Sightings: a running guest is seen with another address than before. The brake neither holds nor
// counts what follows: the guest's names change, and the former address loses its PTR record.

extension ZoneSet {
    /// Exempts from the brake the pending changes caused by guests seen with other addresses, and
    /// adds the held PTR changes that follow. `open` has the pending changes, keyed by zone.
    mutating func markSightings(in open: inout [DomainName: [HeldSet]]) {
        var pointers: Set<RecordSetKey> = []
        for apex in Array(open.keys) {
            let sets = (open.removeValue(forKey: apex) ?? []).map { judged($0, in: apex) }
            for set in sets {
                if set.current == nil { origins.additions.insert(set.key) }
                guard set.isSighting else { continue }
                origins.sightings.insert(set.key)
                pointers.formUnion(self.pointers(leftBy: set))
            }
            open[apex] = sets
        }
        guard !pointers.isEmpty else { return }
        for apex in Array(open.keys) {
            let sets = open.removeValue(forKey: apex) ?? []
            open[apex] = sets.map { set in
                pointers.remove(set.key) == nil ? set : exemptFromBrake(set)
            }
        }
        for key in pointers.sorted() {
            guard let apex = apex(of: key.owner), let held = brakes[apex]?.held[key] else {
                continue
            }
            open[apex, default: []].append(exemptFromBrake(held))
        }
    }

    /// Returns the change as exempt from the brake, and records that for the providers' brakes.
    private mutating func exemptFromBrake(_ set: HeldSet) -> HeldSet {
        origins.sightings.insert(set.key)
        return set.asSighting
    }

    /// The PTR records of the addresses that a name loses, if they point to this name.
    func pointers(leftBy set: HeldSet) -> [RecordSetKey] {
        guard set.key.type != .ptr, let current = set.current else { return [] }
        let staying = Set(set.wanted?.data ?? [])
        return current.data.filter { !staying.contains($0) }.compactMap { data in
            guard let owner = IPAddress(octets: data).flatMap({ pointerOwner(of: $0) }) else {
                return nil
            }
            let key = RecordSetKey(owner: owner, type: .ptr)
            return self.set(key)?.data == [set.key.owner.wire] ? key : nil
        }
    }
}

// MARK: - One set

extension ZoneSet {
    /// Marks a change as exempt from the brake if, for example, a guest's observed address explains
    /// it. Otherwise remembers the data seen so far, so that it cannot exempt the change later.
    private func judged(_ set: HeldSet, in apex: DomainName) -> HeldSet {
        if followsEnding(set) { return set.asSighting }
        // A router often names a new guest before pipam does.
        if set.current.map(isKeyed) == true { return set.asSighting }
        guard let current = set.current, current.data != set.wanted?.data,
            set.key.type != .cname
        else { return set }
        let former = brakes[apex]?.held[set.key]
        let known = Set(former?.known ?? [])
        let isFromSettings = former?.isFromSettings ?? false
        let seen = seenData(at: set.key).intersection(set.wanted?.data ?? [])
        let isSighting =
            set.key.type == .ptr
            ? isPointerSighting(set, seen: seen.subtracting(known))
            : isAddressSighting(set, seen: seen.subtracting(known))
                || set.wanted == nil && !isFromSettings && hasMovedElsewhere(set.key)
        guard !isSighting else { return set.asSighting }
        return HeldSet(
            key: set.key, current: set.current, wanted: set.wanted,
            known: known.union(seen).sorted { $0.lexicographicallyPrecedes($1) }
                .suffix(Self.recordLimit), isFromSettings: isFromSettings)
    }

    /// Whether an A or AAAA change is explained by observation: the guest is seen using a new
    /// address, or gave up one after it was seen with a later one.
    ///
    /// - Parameter seen: addresses that are wanted and that a running guest has under the name.
    private func isAddressSighting(_ set: HeldSet, seen: Set<[UInt8]>) -> Bool {
        guard let wanted = set.wanted else { return false }
        let gained = seen.subtracting(set.current?.data ?? [])
        if gained.contains(where: isFresh) { return true }
        let lost = Set(set.current?.data ?? []).subtracting(wanted.data)
        if lost.isEmpty { return gained.count == set.growth }
        return lost.allSatisfy { guestChanges.isOutdated($0, at: set.key.owner) }
    }

    /// The PTR record of an address changes because another guest is seen to have the address, or
    /// because the guest that it names has a later one.
    ///
    /// - Parameter seen: names that are wanted and whose guest is seen to have the address.
    private func isPointerSighting(_ set: HeldSet, seen: Set<[UInt8]>) -> Bool {
        guard let address = address(ofPointer: set.key.owner) else { return false }
        if guestChanges.fresh.contains(address), !seen.isSubset(of: set.current?.data ?? []) {
            return true
        }
        let names = (set.current?.data ?? []).compactMap { DomainName(wire: $0) }
        return names.contains { guestChanges.isOutdated(address.octets, at: $0) }
    }

    /// A name loses its last address of one type because its guest has a new one: either of the
    /// other type, where there was none, or of the same type, but the guest that had it until now
    /// was not read since. An address that more than two guests claim looks like a mistake.
    private func hasMovedElsewhere(_ key: RecordSetKey) -> Bool {
        let other = RecordSetKey(owner: key.owner, type: key.type == .a ? .aaaa : .a)
        if set(other) == nil, let wanted = forwardSets(of: key.owner)[other.type],
            seenData(at: other).intersection(wanted.data).contains(where: isFresh)
        {
            return true
        }
        guard let holder = index.holder(of: key.owner) else { return false }
        return index.claims(of: holder.guest).contains { claim in
            guard claim.claim.name == key.owner, let address = claim.hostAddress,
                address.address.recordType == key.type, claim.evidence?.isSeen ?? false
            else { return false }
            return guestChanges.fresh.contains(address.address)
                && Set(index.places(of: address).map(\.guest)).count == 2
        }
    }

    /// Whether a guest was newly seen with this address, or gave it up, since the last commit.
    private func isFresh(_ octets: [UInt8]) -> Bool {
        IPAddress(octets: octets).map(guestChanges.fresh.contains) ?? false
    }

    /// The data that a set gets from addresses seen on running guests: these addresses, or in a PTR
    /// set the guests' names.
    private func seenData(at key: RecordSetKey) -> Set<[UInt8]> {
        guard let address = address(ofPointer: key.owner) else {
            return index.guests(claiming: key.owner).reduce(into: []) { data, guest in
                let claims = index.claims(of: guest)
                let own = GuestChanges.seenAddresses(of: claims)
                for claim in claims where claim.claim.name == key.owner {
                    guard let address = claim.claim.address?.address, own.contains(address) else {
                        continue
                    }
                    data.insert(address.octets)
                }
            }
        }
        return index.routingDomains.reduce(into: []) { data, domain in
            let scoped = ScopedAddress(address, in: domain)
            for claim in index.places(of: scoped).compactMap(index.claim)
            where claim.evidence?.isSeen ?? false {
                data.insert(claim.claim.name.wire)
            }
        }
    }
}

/// Why record sets changed, as far as the brake at a provider has to know.
package struct ChangeOrigins: Sendable {
    /// The changed sets that are exempt from a provider's brake: guests were seen with other
    /// addresses, addresses ended, the operator approved, or a dynamic update made them.
    var sightings: Set<RecordSetKey> = []
    /// Sets that did not exist before.
    var additions: Set<RecordSetKey> = []

    /// Whether a set's change is exempt from a provider's brake. `nil` for a set that did not exist
    /// before: if a provider still has it, the change that removed it here decides.
    package func isSighting(_ key: RecordSetKey) -> Bool? {
        if sightings.contains(key) { return true }
        return additions.contains(key) ? nil : false
    }
}

extension HeldSet {
    /// How many records the set would gain; negative if it would lose some.
    fileprivate var growth: Int { (wanted?.data.count ?? 0) - (current?.data.count ?? 0) }
}
