package import Inventory

/// One of several guests that claim an address as their own.
package struct AddressClaimant {
    let guest: GuestID
    let evidence: Publication.Evidence
    /// The index of the command that brought the guest this address.
    let order: UInt64
    /// Whether the guest runs, is stopped or was destroyed.
    let presence: Presence

    /// Makes a claimant from a guest's host claim; `nil` for an alias or service claim.
    init?(_ claim: StampedClaim, of guest: GuestID) {
        guard let evidence = claim.evidence else { return nil }
        self.guest = guest
        self.evidence = evidence
        order = claim.addressOrder
        presence = claim.presence
    }

    /// A guest that has the address, with or without a name for it.
    package init(
        _ guest: GuestID, evidence: Publication.Evidence, order: UInt64, presence: Presence
    ) {
        self.guest = guest
        self.evidence = evidence
        self.order = order
        self.presence = presence
    }

    /// The guest that gets the address; `nil` if none may have it.
    ///
    /// An address that the operator has set is that guest's. A guest without an uplink is a copy,
    /// and does not count, if one with an uplink has had the address for as long.
    ///
    /// A lease ends the right of guests that do not run. Running guests come before stopped ones,
    /// which must have lost the address, and then plugged-in interfaces before unplugged ones.
    /// Among the rest the first holder keeps it, so that no tenant can take another's record by
    /// using its address. If several guests appeared with it at once, those with the same MAC
    /// address are clones, and the lowest VMID gets it; else the only one that has it in its
    /// configuration. If there is none, it is a floating address.
    package static func owner(among rivals: [AddressClaimant]) -> GuestID? {
        let assigned = rivals.filter { $0.evidence.isAssigned && $0.presence != .gone }
        if let first = first(of: assigned) { return first }
        let connected = rivals.filter { $0.evidence.hasUplink == true && $0.presence != .gone }
        let since = connected.map(\.order).min()
        let originals = rivals.filter { rival in
            rival.evidence.hasUplink != false || since.map { rival.order < $0 } ?? true
        }
        let lessees = originals.filter { $0.evidence.isLeased && $0.presence != .gone }
        let rivals = originals.filter { rival in !lessees.contains(where: rival.yields) }
        guard let best = rivals.map(\.strength).min(by: { $0 < $1 }) else { return nil }
        let strongest = rivals.filter { $0.strength == best }
        let first = strongest.map(\.order).min()
        let together = strongest.filter { $0.order == first }
        if isClone(together) { return together.map(\.guest).min() }
        return onlyOne(of: together)
    }

    /// Whether this guest loses the address to one with a DHCP lease for it: this one is not
    /// running, and the lessee is running or got the address later.
    private func yields(to lessee: AddressClaimant) -> Bool {
        !evidence.isRunning && (lessee.evidence.isRunning || lessee.order > order)
    }

    /// The sort key in an address conflict; the lowest wins. A claim with weak evidence loses even
    /// to a stopped guest's.
    private var strength: (Int, Presence, Int) {
        let isWeak = evidence.isWeak || presence == .gone
        return (isWeak ? 1 : 0, presence, evidence.isPluggedIn ? 0 : 1)
    }

    /// Whether all rivals have the same known MAC address.
    private static func isClone(_ rivals: [AddressClaimant]) -> Bool {
        let macs = Set(rivals.map(\.evidence.mac))
        return macs.count == 1 && macs.first != .some(nil)
    }

    /// The guest that claimed the address earliest; the lowest ID breaks a tie.
    private static func first(of rivals: [AddressClaimant]) -> GuestID? {
        rivals.min { ($0.order, $0.guest) < ($1.order, $1.guest) }?.guest
    }

    /// The earliest claimant; in a tie, the only one configured with the address, or else `nil`.
    private static func onlyOne(of rivals: [AddressClaimant]) -> GuestID? {
        let first = rivals.map(\.order).min()
        let together = rivals.filter { $0.order == first }
        if together.count == 1 { return together[0].guest }
        let configured = together.filter(\.evidence.isConfigured)
        return configured.count == 1 ? configured[0].guest : nil
    }
}
