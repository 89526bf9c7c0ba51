import Inventory

/// What shows that another guest is a copy of this one, and what that guest can get from it.
struct GuestRemains: Hashable, Sendable {
    var incarnation = ""
    /// Its name in Proxmox.
    var name: String?
    /// The MAC addresses in its configuration, sorted.
    var macs: [MACAddress] = []
    /// The addresses at which it may have claims, sorted.
    var addresses: [ScopedAddress] = []
    var overrides = GuestOverrides()
    /// The comment with which it is hidden; `nil` if it is shown.
    var hiding: String?

    var isEdited: Bool { !overrides.isEmpty || hiding != nil }

    /// Whether a guest has this one's name and one of its MAC addresses. Anybody can give a guest
    /// those, so that proves nothing.
    func resembles(_ guest: Guest) -> Bool {
        name != nil && guest.name == name && !guest.isTemplate
            && guest.configuredMACs.contains(where: macs.contains)
    }
}

extension GuestRemains {
    init(_ entry: GuestEntry) {
        // Its copy may have got its lease.
        let ended = entry.guest.interfaces.flatMap { nic in
            nic.ended.map { ScopedAddress($0.found.address.address, in: nic.routingDomain) }
        }
        let addresses = entry.usedAddresses.union(ended).filter { !$0.address.isLinkLocal }.sorted()
        self.init(
            incarnation: entry.guest.id.incarnation, name: entry.guest.name,
            macs: entry.guest.configuredMACs.sorted(),
            addresses: Array(addresses.prefix(GuestHistory.countLimit)),
            overrides: entry.guest.overrides, hiding: entry.hiding?.comment)
    }
}

extension Guest {
    var configuredMACs: [MACAddress] { interfaces.filter { !$0.isOtherNIC }.compactMap(\.mac) }
}

extension ReplicatedState {
    /// Whether a guest has anything that another one would get by taking its place.
    func hasBelongings(_ id: GuestID, _ remains: GuestRemains) -> Bool {
        remains.isEdited || !settings.ipamServers.isEmpty || !claims(of: id, remains).isEmpty
    }

    /// The claims for a guest, with those that have ended only because the guest has.
    func claims(of id: GuestID, _ remains: GuestRemains) -> [Claim] {
        remains.addresses.compactMap(claimToPass).filter { claim in
            guard claim.site == id.site else { return false }
            guard let named = claim.guest, named.matchedVMID != id.vmid else { return true }
            if let vmid = named.vmid { return vmid == id.vmid }
            return named.name.map(Guest.label) == remains.name.map(Guest.label)
        }
    }

    /// The claim on an address, or one that has ended there with its guest and can begin again.
    func claimToPass(on address: ScopedAddress) -> Claim? {
        if let active = claim(on: address) { return active }
        guard let ended = endedClaim(on: address), ended.followsGuest, !ended.isReleased,
            claim(of: ended.key, in: ended.pool) == nil
        else { return nil }
        return ended
    }
}
