package import Inventory
import Zones

/// One guest takes the place of another: it gets its names, edits and claims, and its objects at
/// IPAM servers.
package struct GuestMove: Hashable, Sendable {
    package let source: GuestID
    package let target: GuestID
    /// When the source ended, if it is one of `destroyedGuests`. Later guests may have its id.
    let destroyedAtSeconds: UInt64?
    /// As a step of an edit: the addresses whose claims follow.
    var claims: [ScopedAddress] = []
    /// As a step of an edit: all goes back from the target to the source.
    package internal(set) var isUndo = false

    package init(from source: GuestID, to target: GuestID, destroyedAtSeconds: UInt64? = nil) {
        self.source = source
        self.target = target
        self.destroyedAtSeconds = destroyedAtSeconds
    }

    /// Whether the source is no longer among the guests.
    package var isOfDestroyed: Bool { destroyedAtSeconds != nil }

    /// Whether a destroyed guest is the source.
    fileprivate func isFrom(_ gone: DestroyedGuest) -> Bool {
        gone.id == source && (destroyedAtSeconds ?? gone.goneAtSeconds) == gone.goneAtSeconds
    }

    /// The guest that gives its place up, and the one that takes it.
    package var giver: GuestID { isUndo ? target : source }
    package var taker: GuestID { isUndo ? source : target }

    var reversed: GuestMove {
        var reversed = self
        reversed.isUndo.toggle()
        return reversed
    }
}

// MARK: - Planning

extension ReplicatedState {
    /// The move from the guest with a VMID; `nil` if none is known. If a new guest has the VMID
    /// of a destroyed one, that one is meant where the target is its copy or has its name.
    package func move(from vmid: VMID, to target: Guest) -> GuestMove? {
        let present = guest(numbered: vmid).flatMap { $0.guest.id == target.id ? nil : $0.guest }
        let all = destroyedGuests.filter { $0.vmid == vmid }
        let original = all.last {
            $0.remains?.resembles(target) == true || $0.successor(in: self)?.guest == target.id
        }
        if let present, original == nil || present.name == target.name {
            return GuestMove(from: present.id, to: target.id)
        }
        return (original ?? all.last).map {
            GuestMove(from: $0.id, to: target.id, destroyedAtSeconds: $0.goneAtSeconds)
        }
    }

    /// Whether a move would unpublish a running guest that has nothing to do with the target, as
    /// after a wrong VMID.
    package func isFromStranger(_ move: GuestMove) -> Bool {
        guard !move.isOfDestroyed, let source = guests[move.source],
            let target = guests[move.target],
            fate(of: source) == .running, source.movedTo != move.target
        else { return false }
        return source.guest.name != target.guest.name
            && !source.guest.configuredMACs.contains(where: target.guest.configuredMACs.contains)
            && !source.nameStamps.keys.contains { target.nameStamps[$0] != nil }
    }
}

extension GuestMove {
    /// The steps of the move; empty if it was made already. Where both guests have a name, a link
    /// or addresses from the operator, the target keeps its own.
    func steps(in state: ReplicatedState) throws(Refusal) -> [EditStep] {
        guard let entry = state.guests[target], entry.goneAtSeconds == nil else {
            throw .unknownGuest(vmid: target.vmid)
        }
        guard let remains = try remains(in: state) else { return [] }
        let own = entry.guest.overrides
        var new = own
        new.name = own.name ?? remains.overrides.name
        new.link = own.link ?? remains.overrides.link
        new.addresses = own.addresses.isEmpty ? remains.overrides.addresses : own.addresses
        new.aliases += remains.overrides.aliases.filter { !own.aliases.contains($0) }
        guard new.aliases.count <= GuestOverrides.limit else { throw .tooMany(.overrides) }
        var move = self
        // A guest's claim may be on an address at which it was never seen.
        let named = state.claims.filter { $0.guest?.vmid == source.vmid }
        let isOwn = !isOfDestroyed || state.guest(numbered: source.vmid) == nil
        move.claims = Set(
            (state.claims(of: source, remains) + (isOwn ? named : [])).map(\.scopedAddress)
        )
        .sorted()
        var steps = [EditStep.move(move)]
        if isOfDestroyed {
            // Somebody else may have got its names and addresses since.
            let edit = GuestEdit(target, from: own, to: new)
            steps += try EditPlan(edit, in: state).steps
        } else {
            steps.append(.overrides(source, from: remains.overrides, to: GuestOverrides()))
            steps.append(.hiding(source, from: remains.hiding, to: nil))
            steps.append(.overrides(target, from: own, to: new))
        }
        let hiding = entry.hiding?.comment
        steps.append(.hiding(target, from: hiding, to: hiding ?? remains.hiding))
        return steps.filter { !$0.changesNothing }
    }

    /// What the source has to give; `nil` if it has moved already.
    private func remains(in state: ReplicatedState) throws(Refusal) -> GuestRemains? {
        guard isOfDestroyed else {
            guard let entry = state.guests[source], source != target else {
                throw .unknownGuest(vmid: source.vmid)
            }
            return entry.movedTo == target ? nil : GuestRemains(entry)
        }
        guard let gone = state.destroyedGuests.last(where: isFrom) else {
            throw .unknownGuest(vmid: source.vmid)
        }
        guard !gone.isMoved else { return nil }
        var remains = gone.remains ?? GuestRemains()
        remains.overrides.aliases = aliases(of: gone, in: state)
        return remains
    }

    /// A destroyed guest's aliases that nobody else has now, also those from its notes. A short one
    /// follows its guest to another domain.
    private func aliases(of gone: DestroyedGuest, in state: ReplicatedState) -> [String] {
        let domain = gone.names.first?.parent
        let set = (gone.remains?.overrides.aliases ?? []).compactMap { text in
            let isShort = !text.trimmingPrefix("*.").contains(".")
            return isShort ? domain.flatMap { DomainName("\(text).\($0)") } : DomainName(text)
        }
        let all = Set(gone.aliases + set).sorted()
        return all.filter { state.zones.holds($0) && !state.zones.hasRecords(at: $0) }.map {
            guard let domain, ($0.isWildcard ? $0.parent : $0)?.parent == domain else {
                return $0.undotted
            }
            return String("\($0)".dropLast(".\(domain)".count))
        }
    }

    /// Whether the guests are still as this step of an undo expects them.
    func canBeUndone(in state: ReplicatedState) -> Bool {
        guard state.guests[target]?.goneAtSeconds == nil, state.guests[target] != nil,
            state.guests[target]?.movedTo == nil
        else { return false }
        guard !isOfDestroyed, let entry = state.guests[source] else {
            return state.destroyedGuests.contains { isFrom($0) && $0.isMoved }
        }
        return (entry.movedTo ?? target) == target
    }
}

// MARK: - Applying

extension ReplicatedState {
    /// Passes on what the steps for overrides and hiding do not: the right to the names, claims,
    /// and the objects at IPAM servers.
    mutating func apply(_ move: GuestMove) {
        let isSourceKnown = !move.isOfDestroyed && guests[move.source] != nil
        if isSourceKnown {
            passNames(by: move)
        } else if let place = destroyedGuests.lastIndex(where: move.isFrom) {
            destroyedGuests[place].isMoved = !move.isUndo
        }
        for address in move.claims { passClaim(on: address, by: move) }
        guard move.source != move.target, isSourceKnown || !move.isUndo else { return }
        for name in settings.ipamServers.keys.sorted() {
            ipamLedgers[name]?.pass(from: move.giver, to: move.taker, since: index)
        }
    }

    private mutating func passNames(by move: GuestMove) {
        guard var giver = guests[move.giver], var taker = guests[move.taker] else { return }
        let earlier = { (left: GuestEntry.Stamp, right: GuestEntry.Stamp) in
            left.order <= right.order ? left : right
        }
        let stamps = giver.nameStamps.merging(giver.dormantNames, uniquingKeysWith: earlier)
        taker.nameStamps.merge(stamps, uniquingKeysWith: earlier)
        taker.addressStamps.merge(giver.addressStamps, uniquingKeysWith: earlier)
        taker.update(
            taker.reported.inheritingAddresses(from: giver.reported), taker.guest.overrides)
        taker.yieldedNames.subtract(stamps.keys)
        taker.borrowedNames = []
        taker.movedTo = nil
        taker.arrival = Arrival()
        giver.nameStamps = [:]
        giver.addressStamps = [:]
        giver.history.lostNames = [:]
        giver.movedTo = move.isUndo ? nil : move.taker
        deriveClaims(giver, atSeconds: clockSeconds)
        deriveClaims(taker, atSeconds: clockSeconds)
        zones.followOperator()
    }

    private mutating func passClaim(on address: ScopedAddress, by move: GuestMove) {
        guard var claim = claimToPass(on: address), claim.site == move.giver.site else { return }
        let vmid = move.taker.vmid
        claim.site = vmid.site
        claim.guest = claim.guest.map { named in
            var new = ClaimedGuest(
                number: named.vmid.map { _ in vmid.number }, name: named.name, at: vmid.site)
            new.matchedVMID = vmid
            return new
        }
        if self.claim(on: address) == nil { claim.expiresAtSeconds = nil }
        claimStore.grant(updatedForGuests(claim), claimContext)
    }

    /// Gives the source of a move that is undone its edits back, though it was destroyed since.
    mutating func editDestroyed(_ id: GuestID, _ change: (inout GuestRemains) -> Void) {
        guard let place = destroyedGuests.lastIndex(where: { $0.id == id }),
            var remains = destroyedGuests[place].remains
        else { return }
        change(&remains)
        destroyedGuests[place].remains = remains
    }
}

extension Guest {
    /// The guest with another one's addresses on the NICs that they share, where it has none of
    /// that family yet. Its name would not be answered otherwise, until its own host has seen them.
    fileprivate func inheritingAddresses(from other: Guest) -> Guest {
        var guest = self
        for (place, nic) in interfaces.enumerated() where nic.mac != nil {
            guard let twin = other.interfaces.first(where: { $0.mac == nic.mac }),
                twin.routingDomain == nic.routingDomain
            else { continue }
            let routable = { (found: GuestAddress) in !found.address.address.isLinkLocal }
            let families = Set(nic.addresses.filter(routable).map(\.address.address.family))
            let lacking = twin.addresses.filter {
                routable($0) && !families.contains($0.address.address.family)
            }
            guard !lacking.isEmpty else { continue }
            guest.interfaces[place].addresses = (nic.addresses + lacking).sorted()
            if nic.leases.isEmpty { guest.interfaces[place].leases = twin.leases }
            guest.hasBeenObserved = hasBeenObserved || other.hasBeenObserved
            guest.addressProblem = nil
        }
        return guest
    }
}
