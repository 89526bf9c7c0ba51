import Inventory

/// A bounded list of the addresses heard on one port, each with its strongest evidence and the time
/// it was last heard.
struct HeardAddressTable: Sendable {
    /// How long an address must be idle before a lease renewal for another address removes it.
    private static let idleBeforeDisplacement = Duration.seconds(300)
    /// How long an address must be idle before one with equal evidence from another VLAN or MAC
    /// address evicts it. A firewall VM may have more VLANs, and a bridging VM more devices behind
    /// it, than the list can hold.
    private static let idleBeforeEviction = Duration.seconds(3_600)

    private let mac: MACAddress
    /// The addresses heard, sorted, at most `HeardAddress.limit`.
    private(set) var addresses: [HeardAddress] = []
    private(set) var lastSeen: [IPAddress: LastSeen] = [:]
    /// The leased addresses that were most recently displaced by another lease.
    private var displacedLeases: [IPAddress] = []
    private var sequence: UInt64 = 0

    init(of mac: MACAddress) {
        self.mac = mac
    }

    func hasStrongEvidence(_ address: IPAddress) -> Bool {
        addresses.contains { $0.address == address && $0.hasStrongEvidence }
    }

    /// Returns a timestamp with the next sequence number, which orders frames read at the same
    /// time.
    mutating func nextTimestamp(at now: Moment) -> LastSeen {
        sequence += 1
        return LastSeen(moment: now, sequence: sequence)
    }

    /// Adds an address if there is room, or improves its evidence.
    mutating func add(_ new: HeardAddress, at now: Moment) -> LastSeen {
        var seen = nextTimestamp(at: now)
        var best = new
        var isAnnounced = new.evidence == .announcement
        if let place = addresses.firstIndex(where: { $0.address == new.address }) {
            let known = addresses.remove(at: place)
            if known.weight >= new.weight { best = known }
            let isLeasedAnew = known.evidence < .lease && new.evidence >= .lease
            best.sinceSeconds = isLeasedAnew ? new.sinceSeconds : known.sinceSeconds
            best.prefixLength = new.prefixLength ?? known.prefixLength
            isAnnounced = isAnnounced || known.isAnnounced
        } else if !makeRoom(for: new, now.instant) {
            return seen
        }
        best.isAnnounced = isAnnounced
        seen.isFromOtherMAC = best.otherMAC != nil
        addresses = (addresses + [best]).sorted { $0.address < $1.address }
        lastSeen[new.address] = seen
        return seen
    }

    /// Removes the NIC's IPv4 addresses that a lease displaces in its VLAN, except those in
    /// `alive`. A new lease displaces all of them, while a renewal keeps those in recent use.
    /// Renewing an already known lease also keeps other leases, since the guest may run two DHCP
    /// clients.
    mutating func removeDisplaced(
        by lease: HeardAddress, isRenewal: Bool, sparing alive: [IPAddress],
        at now: ContinuousClock.Instant
    ) {
        let leased = addresses.filter { $0.evidence >= .lease && !$0.isIPv6Lease }.map(\.address)
        let isKnown = (leased + displacedLeases).contains(lease.address)
        remove { [lastSeen] other in
            guard other.address.isIPv4, other.tag == lease.tag, other.otherMAC == nil,
                !alive.contains(other.address)
            else {
                return false
            }
            let isQuiet =
                now - (lastSeen[other.address]?.moment.instant ?? now) > Self.idleBeforeDisplacement
            return !isRenewal
                || other.address != lease.address && (other.evidence >= .lease ? !isKnown : isQuiet)
        }
        displacedLeases = (displacedLeases + leased.filter { lastSeen[$0] == nil }).suffix(
            HeardAddress.limit)
    }

    /// Removes a VLAN's IPv4 addresses that were not heard since `start`, except `kept`.
    mutating func remove(
        on tag: VLANID?, quietSince start: ContinuousClock.Instant, but kept: IPAddress
    ) {
        remove { [lastSeen] other in
            other.address.isIPv4 && other.tag == tag && other.address != kept
                && (lastSeen[other.address]?.moment.instant ?? start) < start
        }
    }

    mutating func remove(where isGone: (HeardAddress) -> Bool) {
        for gone in addresses where isGone(gone) { lastSeen[gone.address] = nil }
        addresses.removeAll { lastSeen[$0.address] == nil }
    }

    /// Returns whether `new` fits. If the list is full, this evicts the entry with the weakest
    /// evidence, oldest first, but never one that is stronger than `new`.
    private mutating func makeRoom(for new: HeardAddress, _ now: ContinuousClock.Instant) -> Bool {
        let ipv6 =
            new.address.isIPv6 ? addresses.filter { $0.address.isIPv6 } : []
        let isCrowded = ipv6.count >= HeardAddress.ipv6Limit
        guard isCrowded || addresses.count >= HeardAddress.limit else { return true }
        let time = { [lastSeen] (heard: HeardAddress) in
            lastSeen[heard.address]?.moment.instant ?? now
        }
        let weaker = (isCrowded ? ipv6 : addresses).filter { other in
            guard evictionRank(other) == evictionRank(new) else {
                return evictionRank(other) < evictionRank(new)
            }
            return other.tag == new.tag && new.otherMAC == nil
                || now - time(other) > Self.idleBeforeEviction
        }
        guard
            let least = weaker.min(by: {
                (evictionRank($0), time($0)) < (evictionRank($1), time($1))
            })
        else {
            return false
        }
        remove { $0 == least }
        return true
    }

    private func evictionRank(_ heard: HeardAddress) -> Int {
        guard case .v6(let address) = heard.address else { return heard.weight }
        return heard.isIPv6Lease || address.isEUI64(of: mac) ? heard.weight : 0
    }
}
