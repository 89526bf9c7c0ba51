package import Inventory

/// A guest with the name and a MAC address of an earlier one, as after a restore from a backup.
package struct GuestCopy: Sendable {
    /// What has become of the earlier guest.
    package enum Fate: Sendable {
        case running, stopped, destroyed
        /// No host of its site answers.
        case silent
    }

    package let copy: Guest
    package let original: VMID
    package let fate: Fate
}

extension ReplicatedState {
    /// The copies whose owner may want `guest move`, sorted. One at the same site counts only if
    /// its original does not run, and has something to give.
    package var guestCopies: [GuestCopy] {
        guard rules.movesGuests else { return [] }
        let sharing = Set(guestIndex.sharedMACs.flatMap { guestIndex.byMAC[$0] ?? [] })
        let known = sharing.compactMap { guests[$0] }.filter { $0.movedTo == nil }.flatMap {
            entry in
            copies(of: entry.guest.id, GuestRemains(entry), fate: fate(of: entry)) {
                entry.mayBeOriginal(of: $0)
            }
        }
        let destroyed = destroyedGuests.flatMap { gone -> [GuestCopy] in
            guard let remains = gone.remains, !gone.isMoved,
                clockSeconds < gone.goneAtSeconds.adding(DestroyedGuest.successorWindowSeconds)
            else { return [] }
            return copies(of: gone.id, remains, fate: .destroyed) { $0.guest.id.vmid != gone.vmid }
        }
        return (known + destroyed).sorted { ($0.copy.id, $0.original) < ($1.copy.id, $1.original) }
    }

    func fate(of entry: GuestEntry) -> GuestCopy.Fate {
        if entry.goneAtSeconds != nil { return .destroyed }
        if entry.guest.runState == .stopped { return .stopped }
        return sites[entry.guest.id.site].attendance.silentSinceSeconds == nil ? .running : .silent
    }

    private func copies(
        of id: GuestID, _ remains: GuestRemains, fate: GuestCopy.Fate,
        where isLater: (GuestEntry) -> Bool
    ) -> [GuestCopy] {
        guests(resembling: remains).filter { entry in
            guard entry.goneAtSeconds == nil, entry.guest.runState == .running,
                entry.movedTo == nil, entry.arrival.source == nil || fate == .silent, isLater(entry)
            else { return false }
            guard entry.guest.id.site == id.site else { return true }
            guard fate == .stopped || fate == .destroyed else { return false }
            // Within a site, a destroyed guest's objects at IPAM servers pass on with its name.
            return remains.isEdited || fate == .stopped && !settings.ipamServers.isEmpty
                || claims(of: id, remains).contains { $0.guest?.vmid != nil }
        }
        .map { GuestCopy(copy: $0.guest, original: id.vmid, fate: fate) }
    }

    /// The guests with a guest's name and one of its MAC addresses, sorted; itself among them.
    func guests(resembling remains: GuestRemains) -> [GuestEntry] {
        Set(remains.macs.flatMap { guestIndex.byMAC[$0] ?? [] }).sorted().compactMap { guests[$0] }
            .filter { remains.resembles($0.guest) }
    }
}

extension GuestEntry {
    /// Whether the guest is the same machine as another one, which counts in its place.
    var isDouble: Bool {
        arrival.source != nil || movedTo != nil && (guest.runState == .stopped || isSiteAway)
    }

    /// Whether it has had its names and addresses for longer than another guest.
    fileprivate func mayBeOriginal(of other: GuestEntry) -> Bool {
        !guest.isTemplate && (firstOrder, guest.id) < (other.firstOrder, other.guest.id)
    }

    /// The order of the earliest name or address that it has, or has lost.
    private var firstOrder: UInt64 {
        let stamps = [nameStamps.values.map(\.order), addressStamps.values.map(\.order)]
        return (stamps.joined() + history.lostNames.values.map(\.stamp.order)).min() ?? .max
    }

    /// Whether it runs in the place of a guest at another site: as its copy, in the same network.
    func standsIn(for original: GuestEntry, at name: DomainName) -> Bool {
        guard guest.runState == .running, GuestRemains(original).resembles(guest),
            borrowedNames.contains(name)
                || guest.interfaces.contains(where: original.guest.sharesNetwork)
        else { return false }
        guard original.goneAtSeconds == nil else { return true }
        guard original.guest.runState == .stopped else { return false }
        // An original that only restarts beside its copy keeps the name.
        guard let stop = original.recentStopSeconds, !borrowedNames.contains(name) else {
            return true
        }
        return (history.startedSeconds ?? 0) >= stop || original.guest.lock == Arrival.lock
    }
}

extension Guest {
    /// Whether its NIC with another one's MAC address is in the same network as that one.
    fileprivate func sharesNetwork(with other: GuestInterface) -> Bool {
        guard other.hasUplink != false else { return false }
        let addresses = other.addresses.map(\.address).filter { !$0.address.isLinkLocal }
        return interfaces.filter { $0.mac == other.mac && $0.routingDomain == other.routingDomain }
            // The copy may have got its lease.
            .flatMap { $0.addresses + $0.ended.map(\.found) }.contains { own in
                addresses.contains {
                    own.address.network.contains($0.address)
                        || $0.network.contains(own.address.address)
                }
            }
    }
}
