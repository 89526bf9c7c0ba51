package import Inventory
import Zones

/// Every use of every address. It answers three questions, and nobody else does:
///
/// - who holds an address: `entry(of:)`
/// - which conflicts there are: `conflicts`
/// - what speaks against giving an address to a requester: `blockingUse(of:for:)`
///
/// It is a class, since each copy of a state costs as much as a row of a list.
package final class AddressTable: Sendable {
    package let state: ReplicatedState

    init(state: ReplicatedState) {
        self.state = state
    }

    /// An address with its holder: the first use in the order of `UseKind`. Of several guests that
    /// is the one that gets the address, and none if it is claimed for another MAC address.
    package func entry(of address: ScopedAddress) -> AddressEntry {
        var uses = uses(of: address).filter { $0.useKind != .endedClaim }
        let isConflict = conflict(at: address, among: uses) != nil
        // A reservation stands for the claim that holds its address.
        if uses.contains(where: { $0.useKind == .reservation }) {
            uses.removeAll { $0.useKind == .claim }
        }
        let guestUses = uses.filter { $0.useKind == .guest }
        let owner = winningGuest(of: address, among: guestUses)
        let holderIndex =
            if uses.first?.useKind == .guest, !isClaimedForOtherMAC(owner, at: address) {
                owner.flatMap(uses.firstIndex)
            } else {
                uses.firstIndex { $0.useKind != .guest }
            }
        let holder = holderIndex.map { uses.remove(at: $0) }
        return AddressEntry(address: address, holder: holder, others: uses, isConflict: isConflict)
    }

    /// Whether nobody holds the address. It may still lie in a DHCP or reserved range, have been
    /// seen on the wire, or have had a former holder.
    package func hasNoHolder(_ address: ScopedAddress) -> Bool {
        uses(of: address).allSatisfy {
            !$0.useKind.countsAsUsed || $0.useKind.verdicts.automatic == .optIn
        }
    }

    /// Whether the address is a guest's own, or on any link of a host.
    package func belongsToHostOrGuest(_ address: ScopedAddress) -> Bool {
        state.hostAddresses[address] != nil || state.otherHostAddresses[address] != nil
            || !state.guests(using: address).isEmpty
    }

    /// Whether a host, a guest or something behind a guest has the address.
    package func isOnProxmox(_ address: ScopedAddress) -> Bool {
        uses(of: address).contains {
            $0.isGuestOrHost || [.furtherHostAddress, .behindGuest].contains($0.useKind)
        }
    }

    /// Whether an address is in use, ignoring sightings of this guest's own NICs at it.
    func isUsed(_ address: ScopedAddress, besidesRepliesOf guest: Guest) -> Bool {
        uses(of: address).contains { use in
            if case .behind(guest.id, _, _) = use.usedBy { return false }
            if case .device(let device) = use.usedBy {
                return !guest.interfaces.contains { $0.mac == device.mac }
            }
            return use.useKind.countsAsUsed && !use.beginsAtNextStart
                && use.guest.flatMap { state.guests[$0]?.guest }.map(isTemplate) != true
        }
    }

    /// Whether a guest keeps no address from another guest, since it is a template and never runs.
    func isTemplate(_ guest: Guest) -> Bool { guest.isTemplate }

    /// The living guest that answers at an address: its holder, else the first of those that
    /// contest it.
    package func answeringGuest(of address: ScopedAddress) -> AddressUse? {
        let entry = entry(of: address)
        let use = entry.holder ?? entry.others.first
        return use?.useKind == .guest ? use : nil
    }

    /// Whether the address is claimed or reserved for other MAC addresses than the guest's.
    func isClaimedForOtherMAC(_ guest: AddressUse?, at address: ScopedAddress) -> Bool {
        let reservedMACs = state.macAddresses(reservedFor: address)
        guard let guest, !reservedMACs.isEmpty else { return false }
        return !(guest.interface?.mac.map(reservedMACs.contains) ?? false)
    }

    /// Of living guests, the one that gets the address. Those that have a name for it come first,
    /// so that a guest which is not published takes no record away.
    func winningGuest(of address: ScopedAddress, among uses: [AddressUse]) -> AddressUse? {
        guard uses.count > 1 else { return uses.first }
        let owner =
            state.zones.namedOwner(of: state.publishedAddress(for: address))
            ?? AddressClaimant.owner(among: uses.compactMap { claimant($0, at: address) })
        return uses.first { $0.guest == owner }
    }

    /// The evidence that ranks a guest against others that use the same address.
    private func claimant(_ use: AddressUse, at address: ScopedAddress) -> AddressClaimant? {
        guard let user = GuestUse(use, at: address, in: state) else { return nil }
        let entry = user.entry
        let origins = user.observations.map(\.origin)
        let evidence = Publication.Evidence(
            mac: user.interface.mac, isRunning: entry.guest.runState == .running,
            isConfigured: origins.contains(where: \.isConfigured),
            isPluggedIn: !user.interface.isLinkDown,
            isWeak: origins == [.heard] || !user.isExclusive,
            isLeased: user.isLeased, isAssigned: origins.contains(.assigned),
            hasUplink: user.interface.hasUplink)
        return AddressClaimant(
            entry.guest.id, evidence: evidence,
            order: entry.addressStamps[state.publishedAddress(for: address)]?.order ?? .max,
            presence: entry.presence)
    }
}

/// A guest's use of an address, with what the state knows about it.
struct GuestUse {
    let use: AddressUse
    let entry: GuestEntry
    let interface: GuestInterface
    /// Each way in which the address was found on the interface.
    let observations: [GuestAddress]
    private let address: IPAddress

    /// Returns `nil` unless the use is that of a known guest's NIC.
    init?(_ use: AddressUse, at address: ScopedAddress, in state: borrowing ReplicatedState) {
        guard let id = use.guest, let entry = state.guests[id],
            let interface = entry.guest.interfaces.first(where: { $0.key == use.interface?.key })
        else { return nil }
        self.use = use
        self.entry = entry
        self.interface = interface
        self.address = address.address
        observations = interface.addresses.filter { $0.address.address == address.address }
    }

    var isRunning: Bool { entry.guest.runState == .running }
    var isLeased: Bool { interface.isLeased(address) }
    var isConfigured: Bool { interface.isConfigured(address) }
    var isAssigned: Bool { observations.contains { $0.origin == .assigned } }

    /// Whether the guest uses the address exclusively, so that it can conflict with others.
    /// Templates never run, NICs missing from the Proxmox configuration may be on internal
    /// networks, and a virtual router's address is meant to be shared.
    var isExclusive: Bool {
        !entry.guest.isTemplate && !entry.isDouble && !interface.isOtherNIC && !address.isLinkLocal
            && observations.contains { $0.deviceMAC == nil && !$0.isGivenUp }
    }

    /// Whether the guest is stopped and was only heard at the address, and the operator has set
    /// another as its own.
    var isStale: Bool {
        entry.guest.runState == .stopped && observations.allSatisfy { $0.origin == .heard }
            && interface.addresses(of: address.family).contains { $0.origin == .assigned }
    }

    /// Whether the guest is believed to answer at the address right now.
    var isActive: Bool {
        let guest = entry.guest
        return isRunning && !interface.isLinkDown
            && observations.contains {
                guest.hasInUse($0) || $0.origin == .heard
                    || $0.origin.isConfigured && !guest.hasBeenObserved
            }
    }
}
