import Inventory

/// All claims of one guest to one name.
struct NameClaimant: Hashable, Sendable {
    let guest: GuestID
    let name: DomainName
    /// Whether the guest runs, is stopped or was destroyed.
    let presence: Presence
    /// The operator has set the name for this guest.
    let isAssigned: Bool
    /// It stands in for the stopped guest of another site that has the name.
    private let isBorrowed: Bool
    /// The index of the command that brought the guest this name.
    private(set) var order: UInt64
    /// It claims the name as its own, for one of its addresses.
    private(set) var isHost = false
    /// It answers for the name together with others.
    private(set) var isService = false
    /// What the name points at, if the guest claims it as an alias.
    private(set) var target: DomainName?
    /// At least one of the interfaces behind the claims is plugged in.
    private(set) var isPluggedIn = false
    /// Where the name came from, such as Proxmox or the notes, if it is the guest's own name.
    private(set) var origin = Publication.NameOrigin.given
    /// Whether the claim is too weak to displace an earlier one: the name is derived or reported by
    /// the guest, or has only addresses with weak evidence.
    private var isModest = true
    /// The lowest address under the name, by which a copy of the guest is recognised.
    private var address: IPAddress?
    /// Whether the NIC with that address has an uplink; `nil` if that is not known.
    private var hasUplink: Bool?
    /// The addresses for its service, if the service has the guest's own name.
    private(set) var sharedAddresses: Set<ScopedAddress> = []

    /// Whether the guest claims the name only as an alias (CNAME).
    var isAliasOnly: Bool { !isHost && !isService }

    /// The claim's priority in a tie: 0 for a guest's own name, 1 for a service, 2 for an alias.
    private var rank: Int { isHost ? 0 : isService ? 1 : 2 }

    private init(_ claim: StampedClaim, of guest: GuestID) {
        self.guest = guest
        name = claim.claim.name
        presence = claim.presence
        isAssigned = claim.isAssigned
        isBorrowed = claim.isBorrowed
        order = claim.nameOrder
    }

    /// Groups a guest's claims into one claimant for each name.
    static func all(of guest: GuestID, with claims: [StampedClaim]) -> [NameClaimant] {
        var all: [DomainName: NameClaimant] = [:]
        for claim in claims {
            all[claim.claim.name, default: NameClaimant(claim, of: guest)].add(claim)
        }
        let hosts = all.values.filter(\.isHost)
        let isReachable = hosts.isEmpty || hosts.contains(where: \.isPluggedIn)
        for name in all.keys where all[name]?.isHost == false {
            all[name]?.isPluggedIn = isReachable
        }
        for name in hosts.filter(\.isService).map(\.name) {
            all[name]?.share(claims)
        }
        return Array(all.values)
    }

    private mutating func add(_ claim: StampedClaim) {
        order = min(order, claim.nameOrder)
        switch claim.claim {
        case .host(_, let own, _, let evidence):
            if address.map({ own.address < $0 }) ?? true {
                address = own.address
                hasUplink = evidence.hasUplink
            }
            isHost = true
            isPluggedIn = isPluggedIn || evidence.isPluggedIn
            origin = evidence.nameOrigin
            let yields = evidence.nameOrigin == .derived || evidence.nameOrigin == .reported
            isModest = isModest && (yields || evidence.isWeak)
        case .service:
            isService = true
            isModest = false
        case .alias(_, let target):
            self.target = target
            isModest = false
        }
    }

    /// Collects the addresses of the guest's service claims on this name in `sharedAddresses`.
    private mutating func share(_ claims: [StampedClaim]) {
        for case .service(name, let address) in claims.lazy.map(\.claim) {
            sharedAddresses.insert(address)
        }
    }
}

// MARK: - Who has a name

extension NameClaimant {
    /// The guest that claimed the name first has it. Of claims made by one command, a guest's own
    /// name comes before a service or alias from another guest's notes.
    static func first(among rivals: [NameClaimant]) -> NameClaimant? {
        rivals.min { ($0.order, $0.rank, $0.guest) < ($1.order, $1.rank, $1.guest) }
    }

    /// A name that the operator has set is that guest's. Otherwise the first claim decides what the
    /// name is: a guest's own, a service's or an alias. Of the guests that claim it as that, a
    /// running one gets it first, then one whose interface is plugged in, then the earliest.
    /// Destroyed guests, and aliases without a target, count only if nobody else claims the name. A
    /// modest claim does not count against an earlier one, nor does that of an isolated copy or
    /// from another site.
    ///
    /// - Parameter holdingTargets: selects the guests that have the names that their aliases point
    ///   at.
    static func holder(
        among rivals: [NameClaimant], holdingTargets: ([NameClaimant]) -> [NameClaimant]
    ) -> NameClaimant? {
        let living = rivals.filter { $0.presence != .gone }
        var counted = living.isEmpty ? rivals : living
        if living.contains(where: \.isAssigned) { counted = living.filter(\.isAssigned) }
        if counted.contains(where: \.isBorrowed) { counted = counted.filter(\.isBorrowed) }
        counted = withoutCopies(atFirstSite(counted))
        if let earliest = counted.filter({ !$0.isModest }).map(\.order).min() {
            counted.removeAll { $0.isModest && $0.order >= earliest }
        }
        let aliases = counted.filter(\.isAliasOnly)
        if !aliases.isEmpty {
            let sound = counted.filter { !$0.isAliasOnly } + holdingTargets(aliases)
            if !sound.isEmpty { counted = sound }
        }
        guard let first = first(among: counted), !first.isService else {
            return first(among: counted)
        }
        return counted.filter { $0.rank == first.rank }.min { $0.strength < $1.strength }
    }

    /// Drops the guests of other sites than the first one's, unless the name is a service's.
    private static func atFirstSite(_ rivals: [NameClaimant]) -> [NameClaimant] {
        guard rivals.contains(where: { $0.guest.site != rivals[0].guest.site }),
            let first = first(among: rivals), !first.isService
        else { return rivals }
        return rivals.filter { $0.guest.site == first.guest.site }
    }

    /// Drops isolated clones: guests without an uplink, if a guest with an uplink and the same
    /// address has claimed the name for at least as long.
    private static func withoutCopies(_ rivals: [NameClaimant]) -> [NameClaimant] {
        guard rivals.contains(where: { $0.hasUplink == false }) else { return rivals }
        let since = Dictionary(
            rivals.filter { $0.hasUplink == true }.map { ($0.address, $0.order) },
            uniquingKeysWith: min)
        return rivals.filter { rival in
            rival.hasUplink != false || since[rival.address].map { rival.order < $0 } ?? true
        }
    }

    /// The sort key in a name conflict; the lowest wins.
    private var strength: (Presence, Int, UInt64, Int, GuestID) {
        (presence, isPluggedIn ? 0 : 1, order, origin == .inside ? 1 : 0, guest)
    }
}
