import Inventory

/// A guest's message to DHCP servers that one of them may answer with DHCPACK.
struct LeaseRequest: Sendable {
    /// The address that it asks for; `nil` for any.
    let address: IPAddress?
    let transaction: UInt32
    var isRenewal = false
    /// The identifier of the server that it is meant for; `nil` for any.
    var server: UInt64?

    /// The address that a DHCPNAK refuses; `nil` if that answers another request, or comes from a
    /// server whose offer the guest has not taken.
    func address(refusedIn transaction: UInt32, by sender: UInt64?) -> IPAddress? {
        transaction == self.transaction && (server == nil || sender == nil || server == sender)
            ? address : nil
    }
}

/// Tracks the guest's DHCP leases on one port, and whether its DHCPDISCOVERs go unanswered.
struct PortLeases: Sendable {
    /// The guest's DHCPDISCOVERs in one VLAN since its last request.
    private struct DiscoverCount {
        let start: ContinuousClock.Instant
        /// The number of DHCPDISCOVERs since the guest last used an address.
        var count = 0
        /// The count at which the guest is assumed to have no address. It is quadrupled each time
        /// the guest then uses one after all.
        var limit = 3
        var limitReachedAt: ContinuousClock.Instant?
    }

    /// How long to wait for a DHCP server's answer, and for the guest's ARP reply.
    private static let timeouts = (server: Duration.seconds(20), guest: Duration.seconds(2))

    private struct Entry {
        let lease: Lease
        /// When the lease was last obtained, renewed or released.
        var time: ContinuousClock.Instant
        /// The previous value of `time`, if the last message is a renewal with no captured reply.
        let timeBeforeRenewal: ContinuousClock.Instant?
    }

    /// The leases, with the most recently recorded one last.
    private var entries: [Entry] = []
    private var discoverCounts: [VLANID?: DiscoverCount] = [:]
    /// The addresses whose lease was refused or declined, and that the guest has not used since.
    private(set) var ended: [IPAddress] = []

    var leases: [Lease] { entries.map(\.lease).sorted { $0.address < $1.address } }

    /// When the guest's DHCPDISCOVERs start to count as unanswered; `nil` if it has sent too few.
    var unansweredFrom: ContinuousClock.Instant? {
        discoverCounts.values.compactMap { search in
            search.limitReachedAt.map {
                max(search.start + Self.timeouts.server, $0 + Self.timeouts.guest)
            }
        }.min()
    }

    /// When the guest last got, renewed or released an address.
    func lastMessage(about address: IPAddress) -> ContinuousClock.Instant? {
        entries.first { $0.lease.address == address }?.time
    }

    /// Adds or updates a lease. A renewal never shortens the lease time, since some servers answer
    /// it with the remaining time.
    mutating func record(_ new: Lease, isRenewal: Bool, at now: ContinuousClock.Instant) {
        var lease = new
        let before = isRenewal && !new.isGranted ? lastMessage(about: new.address) : nil
        if isRenewal, let known = entries.first(where: { $0.lease.address == new.address })?.lease {
            lease.isGranted = known.isGranted || new.isGranted
            lease.lengthSeconds =
                new.isGranted
                ? new.lengthSeconds.map { max($0, known.lengthSeconds ?? 0) } : known.lengthSeconds
        }
        entries = entries.filter { $0.lease.address != new.address }.suffix(HeardAddress.limit - 1)
        entries.append(Entry(lease: lease, time: now, timeBeforeRenewal: before))
    }

    /// Undoes the last renewal: the guest is retransmitting it, so it did not extend the lease.
    mutating func retractRenewal(of address: IPAddress) {
        guard let index = entries.firstIndex(where: { $0.lease.address == address }) else { return }
        entries[index].time = entries[index].timeBeforeRenewal ?? entries[index].time
    }

    mutating func forget(_ address: IPAddress) { entries.removeAll { $0.lease.address == address } }

    /// Forgets a lease, and remembers that it has ended.
    mutating func end(_ address: IPAddress) {
        forget(address)
        ended = ended.filter { $0 != address }.suffix(HeardAddress.limit - 1) + [address]
    }

    /// Records that the guest uses an address, whatever has become of its lease.
    mutating func clearEnded(_ address: IPAddress) { ended.removeAll { $0 == address } }

    mutating func release(_ address: IPAddress, at now: ContinuousClock.Instant) {
        var lease = Lease(address, isGranted: false)
        lease.isReleased = true
        record(lease, isRenewal: true, at: now)
    }

    /// Counts a DHCPDISCOVER. Returns whether it is time to ask the guest if it has an address.
    mutating func recordDiscover(in tag: VLANID?, at now: ContinuousClock.Instant) -> Bool {
        guard discoverCounts[tag] != nil || discoverCounts.count < HeardAddress.limit else {
            return false
        }
        var search = discoverCounts[tag] ?? DiscoverCount(start: now)
        search.count += 1
        if search.count == search.limit { search.limitReachedAt = now }
        discoverCounts[tag] = search
        return search.count == search.limit
    }

    /// Stops counting DHCPDISCOVERs in a VLAN, because a server has answered.
    mutating func stopCountingDiscovers(in tag: VLANID?) { discoverCounts[tag] = nil }

    /// Resets the count of DHCPDISCOVERs, because the guest has used an address and needs no lease.
    mutating func resetDiscoverCount(in tag: VLANID?) {
        guard let search = discoverCounts[tag] else { return }
        discoverCounts[tag] = DiscoverCount(
            start: search.start, limit: search.limit * (search.limitReachedAt == nil ? 1 : 4))
    }
}
