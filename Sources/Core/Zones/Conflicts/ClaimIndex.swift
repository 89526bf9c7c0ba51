package import Inventory

/// Whether the guest runs, as far as it decides who gets a disputed name or address; the best
/// first.
package enum Presence: Hashable, Sendable, Comparable {
    /// The guest runs, or was stopped less than `GuestHistory.restartSeconds` ago.
    case running
    /// The guest is stopped, or its state is unknown.
    case stopped
    /// The guest was proven to be destroyed.
    case gone
}

/// A claim, and since when the guest has made it.
package struct StampedClaim: Hashable, Sendable {
    package let claim: Publication.Claim
    /// The index of the command that brought the guest this name.
    package let nameOrder: UInt64
    /// The order of the command by which the guest got the address, which tells in a conflict who
    /// had it first; 0 without an address.
    package let addressOrder: UInt64
    /// Whether the guest runs, is stopped or was destroyed.
    package let presence: Presence
    /// The operator has set the name for this guest.
    package let isAssigned: Bool
    /// The name is that of a stopped guest at another site, whose running copy this guest is.
    package var isBorrowed = false

    package init(
        _ claim: Publication.Claim, nameOrder: UInt64, addressOrder: UInt64,
        presence: Presence = .running, isAssigned: Bool = false
    ) {
        self.claim = claim
        self.nameOrder = nameOrder
        self.addressOrder = addressOrder
        self.presence = presence
        self.isAssigned = isAssigned
    }
}

/// Refers to a claim on an address: the guest, and the claim's index among that guest's.
struct ClaimPlace: Hashable, Sendable, Comparable {
    let guest: GuestID
    let position: Int

    static func < (left: Self, right: Self) -> Bool {
        (left.guest, left.position) < (right.guest, right.position)
    }
}

/// The claims of all guests, found by guest, by name and by address; and who gets a name or address
/// that several claim, as the last commit decided.
struct ClaimIndex: Sendable {
    private var claims: [GuestID: [StampedClaim]] = [:]
    private var claimants: [DomainName: [NameClaimant]] = [:]
    /// The names in `claimants`, counted by their parents.
    private var parents = ParentCounts()
    /// Claims to an address under a guest's own name. Those of one guest are together, in order.
    private var places: [ScopedAddress: [ClaimPlace]] = [:]
    /// Who has a name that several guests claim.
    private var holders: [DomainName: NameClaimant] = [:]
    /// Who has an address that several guests claim; a value of `nil` if none may have it.
    private var owners: [ScopedAddress: GuestID?] = [:]
    /// Every routing domain that was ever claimed in, `global` first.
    private(set) var routingDomains: [RoutingDomain] = [.global]
    /// How many claims were visited since this was last set to 0: tests measure a commit by it.
    var visitCount = 0

    func claims(of guest: GuestID) -> [StampedClaim] { claims[guest] ?? [] }

    /// Who claims a name, in any way, in no particular order.
    func claimants(of name: DomainName) -> [NameClaimant] { claimants[name] ?? [] }

    /// Who claims a name, in any way.
    func guests(claiming name: DomainName) -> Set<GuestID> { Set(claimants(of: name).map(\.guest)) }

    /// The claims of guests to an address as their own.
    func places(of address: ScopedAddress) -> [ClaimPlace] { places[address] ?? [] }

    func claim(at place: ClaimPlace) -> StampedClaim? { claims[place.guest]?[place.position] }

    /// How many guests claim anything.
    var guestCount: Int { claims.count }

    /// Every name that is claimed.
    var names: some Collection<DomainName> { claimants.keys }

    /// Every address that is claimed.
    var addresses: some Collection<ScopedAddress> { places.keys }

    /// Whether a name below a domain is claimed.
    func hasNames(below domain: DomainName) -> Bool { parents.hasNames(below: domain) }

    /// The claimed addresses that lie in some networks, in whichever routing domain.
    func addresses(in networks: [CIDR]) -> Set<IPAddress> {
        guard !networks.isEmpty else { return [] }
        var found: Set<IPAddress> = []
        for scoped in places.keys where networks.contains(where: { $0.contains(scoped.address) }) {
            found.insert(scoped.address)
        }
        return found
    }

    /// The guests that claim an address in a network as their own.
    func guests(claimingAddressesIn pool: ClaimPool) -> Set<GuestID> {
        var found: Set<GuestID> = []
        for (address, places) in places where pool.contains(address) {
            for place in places { found.insert(place.guest) }
        }
        return found
    }

    /// Whether an address is claimed in any routing domain.
    func isClaimed(_ address: IPAddress) -> Bool {
        routingDomains.contains { places[ScopedAddress(address, in: $0)] != nil }
    }

    mutating func replace(of guest: GuestID, with new: [StampedClaim]) {
        let former = claims[guest] ?? []
        for name in Set(former.map(\.claim.name)) {
            claimants.remove(under: name) { $0.guest == guest }
            if claimants[name] == nil { parents.add(-1, for: name) }
        }
        for address in Set(former.compactMap(\.hostAddress)) {
            places.remove(under: address) { $0.guest == guest }
        }
        claims[guest] = new.isEmpty ? nil : new
        for claimant in NameClaimant.all(of: guest, with: new) {
            if claimants[claimant.name] == nil { parents.add(1, for: claimant.name) }
            claimants[claimant.name, default: []].append(claimant)
        }
        for (position, claim) in new.enumerated() {
            guard let address = claim.hostAddress else { continue }
            places[address, default: []].append(ClaimPlace(guest: guest, position: position))
            addRoutingDomain(address.routingDomain)
        }
    }

    /// Adds a routing domain to `routingDomains`, unless it is there already.
    private mutating func addRoutingDomain(_ domain: RoutingDomain) {
        guard !routingDomains.contains(domain) else { return }
        routingDomains = [.global] + (routingDomains.dropFirst() + [domain]).sorted()
    }
}

// MARK: - Who has what

extension ClaimIndex {
    /// The guest that has a disputed name, or the only one that claims it.
    func holder(of name: DomainName) -> NameClaimant? {
        guard let rivals = claimants[name] else { return nil }
        return rivals.count == 1 ? rivals[0] : holders[name]
    }

    /// Why a guest that claims an address as its own cannot have it; `nil` if it can.
    func objection(to guest: GuestID, having address: ScopedAddress) -> Withholding? {
        guard places(of: address).count > 1, let owner = owners[address] else { return nil }
        guard let owner else { return .seenOnSeveralGuests }
        return owner == guest ? nil : .addressHeld(by: owner)
    }

    /// Decides which of the guests that claim a name gets it, and stores the result.
    mutating func award(_ name: DomainName) {
        guard let rivals = claimants[name], rivals.count > 1 else {
            if !holders.isEmpty { holders[name] = nil }
            return
        }
        visitCount += rivals.count
        holders[name] = NameClaimant.holder(among: rivals) { holdsTargets($0) }
    }

    /// Who will have a name after the next commit.
    func nextHolder(of name: DomainName) -> NameClaimant? {
        NameClaimant.holder(among: claimants(of: name)) { holdsTargets($0) }
    }

    /// The rivals whose alias points at a name that the same guest holds. Alias claims on that
    /// target are ignored, or two names could depend on each other.
    private func holdsTargets(_ rivals: [NameClaimant]) -> [NameClaimant] {
        var holders: [DomainName: NameClaimant?] = [:]
        return rivals.filter { rival in
            guard let target = rival.target else { return false }
            let holder =
                holders[target]
                ?? NameClaimant.holder(among: claimants(of: target).filter { !$0.isAliasOnly }) {
                    _ in []
                }
            holders[target] = .some(holder)
            return holder?.guest == rival.guest && !(holder?.isService ?? true)
        }
    }

    /// The `disputedNames` as of the last commit, which costs nothing for the other names.
    var awardedNames: [DomainName] { Array(holders.keys) }

    /// The same for `disputedAddresses`.
    var awardedAddresses: [ScopedAddress] { Array(owners.keys) }

    /// Names that several guests claim.
    var disputedNames: [DomainName] { claimants.filter { $0.value.count > 1 }.map(\.key) }

    /// Addresses that several claims are made to.
    var disputedAddresses: [ScopedAddress] { places.filter { $0.value.count > 1 }.map(\.key) }

    /// Forgets all decisions about disputed names and addresses.
    mutating func clearAwards() {
        holders = [:]
        owners = [:]
    }

    /// Records who has an address that several guests claim; `nil` if nobody may.
    mutating func setOwner(_ owner: GuestID?, of address: ScopedAddress) {
        owners[address] = .some(owner)
    }

    /// Forgets a decision, since no more than one guest claims the address.
    mutating func clearOwner(of address: ScopedAddress) {
        if !owners.isEmpty { owners.removeValue(forKey: address) }
    }
}

extension StampedClaim {
    /// The address, if it is claimed as the guest's own.
    var hostAddress: ScopedAddress? {
        guard case .host(_, let address, _, _) = claim else { return nil }
        return address
    }

    /// What supports a claim to an address as the guest's own.
    var evidence: Publication.Evidence? {
        guard case .host(_, _, _, let evidence) = claim else { return nil }
        return evidence
    }
}

extension Publication.Claim {
    /// The name is a service's, which several guests may share.
    var isService: Bool {
        guard case .service = self else { return false }
        return true
    }
}

extension Dictionary {
    /// Removes elements from a list, and the list itself once it is empty.
    fileprivate mutating func remove<Item>(
        under key: Key, where isGone: (Item) -> Bool
    ) where Value == [Item] {
        self[key]?.removeAll(where: isGone)
        if self[key]?.isEmpty ?? false { self[key] = nil }
    }
}
