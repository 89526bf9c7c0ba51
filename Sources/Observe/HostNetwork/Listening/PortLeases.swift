import Inventory

/// The leases of the guest on one port, and whether it searches for a DHCP server in vain.
struct PortLeases: Sendable {
    /// The guest's DHCPDISCOVERs in one VLAN since its last request.
    private struct Search {
        let start: ContinuousClock.Instant
        var count = 0
        /// It has used an address meanwhile, and so needs no lease.
        var hasAddress = false
    }

    /// So many searches, and so much time, show that nobody answers.
    private static let unanswered = (count: 3, length: Duration.seconds(20))

    /// Each lease with the guest's last message about it, the latest last.
    private var entries: [(lease: Lease, time: ContinuousClock.Instant)] = []
    private var searches: [VLANID?: Search] = [:]

    var leases: [Lease] { entries.map(\.lease).sorted { $0.address < $1.address } }

    /// From when on the guest's search counts as unanswered; `nil` if there is no such search.
    var unansweredFrom: ContinuousClock.Instant? {
        searches.values.filter { $0.count >= Self.unanswered.count && !$0.hasAddress }
            .map { $0.start + Self.unanswered.length }.min()
    }

    /// When the guest last got, renewed or released an address.
    func lastMessage(about address: IPAddress) -> ContinuousClock.Instant? {
        entries.first { $0.lease.address == address }?.time
    }

    /// A renewal never shortens a lease: some servers answer it with the time that is left.
    mutating func record(_ new: Lease, isRenewal: Bool, at now: ContinuousClock.Instant) {
        var lease = new
        if isRenewal, let known = entries.first(where: { $0.lease.address == new.address })?.lease {
            lease.isGranted = known.isGranted || new.isGranted
            lease.lengthSeconds =
                new.isGranted
                ? new.lengthSeconds.map { max($0, known.lengthSeconds ?? 0) } : known.lengthSeconds
        }
        entries = entries.filter { $0.lease.address != new.address }.suffix(HeardAddress.limit - 1)
        entries.append((lease, now))
    }

    mutating func release(_ address: IPAddress, at now: ContinuousClock.Instant) {
        var lease = Lease(address, isGranted: false)
        lease.isReleased = true
        record(lease, isRenewal: true, at: now)
    }

    mutating func search(in tag: VLANID?, at now: ContinuousClock.Instant) {
        guard searches[tag] != nil || searches.count < HeardAddress.limit else { return }
        searches[tag, default: Search(start: now)].count += 1
    }

    /// A server has answered.
    mutating func endSearch(in tag: VLANID?) { searches[tag] = nil }

    mutating func noteAddress(in tag: VLANID?) { searches[tag]?.hasAddress = true }
}
