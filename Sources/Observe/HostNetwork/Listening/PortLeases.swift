import Inventory

/// The leases of the guest on one port, and whether it searches for a DHCP server in vain.
struct PortLeases: Sendable {
    /// The guest's DHCPDISCOVERs in one VLAN since its last request.
    private struct Search {
        let start: ContinuousClock.Instant
        /// How many it has sent since it last used an address.
        var count = 0
        /// How many show that it has none. A guest that keeps using one needs more each time.
        var limit = 3
        /// When `count` reached `limit`.
        var reached: ContinuousClock.Instant?
    }

    /// How long a server may take to answer, and the guest when it is asked for its address.
    private static let timeouts = (server: Duration.seconds(20), guest: Duration.seconds(2))

    private struct Entry {
        let lease: Lease
        /// The last message about it.
        var time: ContinuousClock.Instant
        /// The one before that, if the last is a renewal to which no answer was heard.
        let timeBeforeRenewal: ContinuousClock.Instant?
    }

    /// The latest last.
    private var entries: [Entry] = []
    private var searches: [VLANID?: Search] = [:]

    var leases: [Lease] { entries.map(\.lease).sorted { $0.address < $1.address } }

    /// From when on the guest's search counts as unanswered; `nil` if there is no such search.
    var unansweredFrom: ContinuousClock.Instant? {
        searches.values.compactMap { search in
            search.reached.map {
                max(search.start + Self.timeouts.server, $0 + Self.timeouts.guest)
            }
        }.min()
    }

    /// When the guest last got, renewed or released an address.
    func lastMessage(about address: IPAddress) -> ContinuousClock.Instant? {
        entries.first { $0.lease.address == address }?.time
    }

    /// A renewal never shortens a lease: some servers answer it with the time that is left.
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

    /// The guest repeats its last renewal, which so has not extended the lease.
    mutating func retractRenewal(of address: IPAddress) {
        guard let index = entries.firstIndex(where: { $0.lease.address == address }) else { return }
        entries[index].time = entries[index].timeBeforeRenewal ?? entries[index].time
    }

    mutating func forget(_ address: IPAddress) { entries.removeAll { $0.lease.address == address } }

    mutating func release(_ address: IPAddress, at now: ContinuousClock.Instant) {
        var lease = Lease(address, isGranted: false)
        lease.isReleased = true
        record(lease, isRenewal: true, at: now)
    }

    /// Counts a DHCPDISCOVER. Returns whether it is time to ask the guest if it has an address.
    mutating func search(in tag: VLANID?, at now: ContinuousClock.Instant) -> Bool {
        guard searches[tag] != nil || searches.count < HeardAddress.limit else { return false }
        var search = searches[tag] ?? Search(start: now)
        search.count += 1
        if search.count == search.limit { search.reached = now }
        searches[tag] = search
        return search.count == search.limit
    }

    /// A server has answered.
    mutating func endSearch(in tag: VLANID?) { searches[tag] = nil }

    /// The guest has used an address, and so needs no lease.
    mutating func noteAddress(in tag: VLANID?) {
        guard let search = searches[tag] else { return }
        searches[tag] = Search(
            start: search.start, limit: search.limit * (search.reached == nil ? 1 : 4))
    }
}
