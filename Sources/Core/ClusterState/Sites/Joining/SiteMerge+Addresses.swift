import Inventory
import Records
import Zones

// MARK: - Claims

extension SiteMerge {
    mutating func addClaims() {
        for former in own.claims.sorted(by: { $0.slot < $1.slot }) {
            let claim = placed(former)
            if let obstacle = obstacle(to: claim) {
                collide(.claim(former), obstacle)
            } else if let equal = joint.claim(on: claim.scopedAddress) {
                joint.claimStore.active.put(equal.merging(claim))
            } else {
                joint.claimStore.grant(claim, joint.claimContext)
            }
        }
        for var reservation in own.reservations.sorted(by: { $0.slot < $1.slot }) {
            reservation.pool = placement.placed(reservation.pool)
            joint.claimStore.reservations.put(reservation)
        }
        let ended = own.claimStore.ended.claims.values.sorted { $0.slot < $1.slot }.map(placed)
        joint.claimStore.recordEnded(
            ended.filter {
                joint.claim(on: $0.scopedAddress) == nil
                    && joint.endedClaim(on: $0.scopedAddress) == nil
                    && joint.endedClaim(of: $0.key, in: $0.pool) == nil
            }, joint.claimContext)
        addAllocations()
    }

    /// What another IPAM server than the joint one has made is left there.
    private mutating func addAllocations() {
        for former in own.allocations
        where own.settings.ipamServers[former.server]?.address
            == joint.settings.ipamServers[former.server]?.address
            || joint.settings.ipamServers[former.server] == nil
        {
            var allocation = Allocation(
                number: former.number, server: former.server, pool: placement.placed(former.pool),
                key: former.key.qualified(by: site), sinceSeconds: former.sinceSeconds)
            allocation.created = former.created
            allocation.isBeingRemoved = former.isBeingRemoved
            joint.claimStore.allocations.put(allocation)
        }
    }

    /// The claim in its new routing domain, with its user as the other sites know that one.
    private func placed(_ former: Claim) -> Claim {
        var claim = former
        claim.pool = placement.placed(former.pool)
        claim.key = former.key.qualified(by: site)
        claim.requestingUser = former.requestingUser.map(site.qualifying)
        return claim
    }

    private func obstacle(to claim: Claim) -> String? {
        let address = claim.scopedAddress
        if let other = before.claim(on: address) {
            guard other.key != claim.key else {
                return isForOtherGuest(other, than: claim)
                    ? "\(address) is claimed with that key for another guest" : nil
            }
            return "\(address) is claimed for \(other.holder)"
        }
        if let other = before.claim(of: claim.key, in: claim.pool) {
            return "that key has \(other.address)"
        }
        if let entry = before.manualEntry(at: address), !entry.fits(claim) {
            return "\(address) has an entry for \(entry.owner)"
        }
        return otherUser(of: address) { guest in
            claim.key.mac.map(guest.configuredMACs.contains) ?? false
                || guest.isNamed(claim.guest?.name ?? claim.key.text)
        }
    }

    /// Whether two equal claims name different guests, or each site has a guest at their address.
    private func isForOtherGuest(_ other: Claim, than claim: Claim) -> Bool {
        guard other.site != site else { return false }
        if let theirs = other.guest, let ours = claim.guest,
            theirs.vmid != nil || ours.vmid != nil || theirs.name != ours.name
        {
            return true
        }
        return Set(joint.guests(using: claim.scopedAddress).map(\.site))
            .isSuperset(of: [site, other.site])
    }

    /// A host or guest of another site that has an address and is not meant, as a clause. If a
    /// guest of this site has it too, no change in pipam would help.
    private func otherUser(of address: ScopedAddress, isMeant: (Guest) -> Bool) -> String? {
        let guests = joint.addressTable.guests(at: address)
        guard !guests.contains(where: { $0.id.site == site || isMeant($0) }) else { return nil }
        return guests.first.map { "\($0.label) has \(address)" }
    }
}

extension ClaimKey {
    fileprivate func qualified(by site: SiteID) -> ClaimKey {
        guard case .owned(let text, let user) = self else { return self }
        return .owned(text, by: site.qualifying(user))
    }
}

extension Claim {
    /// One claim for two with the same key and address. It lasts as long as either.
    fileprivate func merging(_ other: Claim) -> Claim {
        let rank = { (claim: Claim) in
            (claim.expiresAtSeconds ?? .max, claim.followsGuest ? 0 : 1)
        }
        var claim = rank(other) > rank(self) ? other : self
        claim.pool = pool
        // It must not go with the site that has come later.
        claim.site = site
        claim.guest = guest
        return claim
    }
}

// MARK: - Entries

extension SiteMerge {
    /// Adds the entries without their records.
    mutating func addEntries() {
        for former in own.manualEntries.sorted(by: { $0.address < $1.address }) {
            var entry = former
            entry.address = placement.placed(former.address)
            entry.name = former.name.map(moves.moved)
            entry.aliases = former.aliases.map(moves.moved).sorted()
            entry.reverseName = former.reverseName.map(moves.moved)
            entry.order = joint.order
            if let obstacle = obstacle(to: entry) {
                collide(.entry(former), obstacle)
                continue
            }
            for name in [former.name, former.reverseName].compactMap(\.self) + former.aliases
            where successors[name] == nil {
                successors[name] = moves.moved(name)
            }
            if isNameOfOtherSite(entry) { entry.name = nil }
            let merged = before.manualEntry(at: entry.address)?.merging(entry) ?? entry
            guard merged.note.utf8.count <= ManualEntry.noteLimitOctets else {
                collide(
                    .entry(former), "\(entry.address) has a note, and both are too long for one")
                continue
            }
            joint.entries.put(merged, at: merged.address)
        }
    }

    /// Whether the entry only repeats the name and address of another site's guest or host. Its
    /// record would keep that name from following its owner.
    private func isNameOfOtherSite(_ entry: ManualEntry) -> Bool {
        guard let key = entry.recordKey, before.zones.statics.sets[key] == nil else { return false }
        return before.zones.set(key)?.data.contains(entry.address.address.octets) ?? false
    }

    private func obstacle(to entry: ManualEntry) -> String? {
        guard !entry.isNote else { return nil }
        let address = entry.address
        if let other = before.manualEntry(at: address), !other.isNote,
            !other.isSameDevice(as: entry)
        {
            return "\(address) has an entry for \(other.owner)"
        }
        if let claim = before.claim(on: address), !entry.fits(claim),
            own.claim(on: address)?.key != claim.key
        {
            return "\(address) is claimed for \(claim.holder)"
        }
        return otherUser(of: address) { joint.matches(entry, $0) }
    }
}

extension ManualEntry {
    /// Whom the entry is for, in words.
    fileprivate var owner: String { name?.undotted ?? mac?.description ?? "a note" }

    /// Whether the entry and a claim on its address may be for the same machine.
    fileprivate func fits(_ claim: Claim) -> Bool {
        isNote || mac != nil && mac == claim.key.mac
            || name?.firstLabelText == Guest.label(of: claim.guest?.name ?? claim.key.text)
    }

    /// One entry with all that two for the same device say.
    fileprivate func merging(_ other: ManualEntry) -> ManualEntry {
        var entry = self
        entry.name = name ?? other.name
        entry.mac = mac ?? other.mac
        entry.link = link ?? other.link
        entry.reverseName = reverseName ?? other.reverseName
        entry.aliases = Set(aliases + other.aliases).sorted()
        let further = [other.note, other.link == entry.link ? nil : other.link].compactMap(\.self)
        entry.note = ([note] + further.filter { !note.contains($0) }).filter { !$0.isEmpty }
            .joined(separator: "; ")
        return entry
    }
}
