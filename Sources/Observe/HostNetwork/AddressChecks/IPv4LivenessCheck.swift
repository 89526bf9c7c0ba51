import Inventory

/// Checks whether a guest still has an IPv4 address. Once the `LivenessCheckRequest` is due, it
/// sends ARP requests with exponential backoff until the guest answers or is seen using the
/// address.
struct IPv4LivenessCheck: Sendable {
    /// How long a DHCP client may take to drop its former address.
    private static let dhcpSwitchDelay = Duration.milliseconds(250)

    var request: LivenessCheckRequest
    private(set) var progress: LivenessCheckRequest.Progress?
    /// When the address was last heard, or answered.
    private var lastSeen: ContinuousClock.Instant?
    private var query: ARPQuery?
    private var backoff = ProbeBackoff()
    private var nextAttempt: ContinuousClock.Instant?
    /// When `advance` has something to do; `nil` if never.
    private(set) var nextStep: ContinuousClock.Instant?

    init(_ request: LivenessCheckRequest, lastSeen: ContinuousClock.Instant?) {
        self.request = request
        self.lastSeen = lastSeen
    }

    /// Whether the guest's new DHCP lease of another address is held back until this query ends.
    var delaysNewLease: Bool { query?.timing == .quick }

    /// Schedules one quick ARP round, to learn whether a guest that is requesting or receiving a
    /// DHCP lease keeps this address.
    mutating func scheduleQuickQuery(at now: ContinuousClock.Instant) {
        progress = nil
        begin(.quick, at: now + Self.dhcpSwitchDelay)
    }

    mutating func recordUse(at now: ContinuousClock.Instant) {
        guard !delaysNewLease else { return }
        lastSeen = now
        query = nil
        nextAttempt = nil
        backoff = ProbeBackoff()
        if progress != nil { progress = .answered }
    }

    /// Records an ARP reply. Returns whether it answers a request of the running query.
    mutating func record(
        replyFor address: IPAddress, to replyTarget: IPAddress, at now: ContinuousClock.Instant
    ) -> Bool {
        let isAnswer = query?.record(replyFor: address, to: replyTarget) ?? false
        if address == request.address { recordUse(at: now) }
        return isAnswer
    }

    /// Starts, continues or ends a query, and returns the ARP requests to send now.
    ///
    /// - Parameter start: the instant from which `request.delaySeconds` counts.
    /// - Parameter isProbed: whether the guest has just probed the address for conflicts. A request
    ///   might then make it drop the address.
    mutating func advance(
        to now: ContinuousClock.Instant, since start: ContinuousClock.Instant, isProbed: Bool
    ) -> [ARPRequest] {
        if isProbed {
            query = nil
        } else if query == nil, let due = due(since: start), now >= due {
            if progress != .silent { progress = .probing }
            begin(.thorough, at: now)
        }
        let requests = query?.advance(to: now) ?? []
        if let asked = query, asked.isFinished {
            query = nil
            if asked.timing == .thorough {
                progress = .silent
                nextAttempt = now + backoff.next()
            } else if asked.didAnswerLast(request.address), !asked.isProxy {
                progress = .answered
                lastSeen = now
            }
        }
        nextStep = query?.nextStep ?? due(since: start)
        return requests
    }

    private func due(since start: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        guard let due = request.delaySeconds.map({ start + .seconds($0) }) else { return nil }
        if let lastSeen, !request.isLeased || lastSeen >= due { return nil }
        return max(due, nextAttempt ?? due)
    }

    private mutating func begin(_ timing: ARPQuery.Timing, at start: ContinuousClock.Instant) {
        let networks = [request.network].compactMap(\.self)
        query = ARPQuery(
            for: [request.address], in: networks, tag: request.tag, timing: timing, at: start)
    }
}
