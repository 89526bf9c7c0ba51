import Inventory

/// Checks whether a guest still has an IPv4 address. Once the `AddressCheck` is due, it sends ARP
/// requests with exponential backoff until the guest answers or is seen using the address.
struct LivenessCheck: Sendable {
    /// How long a DHCP client may take to drop its former address.
    private static let settlingLength = Duration.milliseconds(250)

    var order: AddressCheck
    private(set) var progress: AddressCheck.Progress?
    /// When the address was last heard, or answered.
    private var lastSign: ContinuousClock.Instant?
    private var inquiry: Inquiry?
    private var pause = GrowingPause()
    private var nextAttempt: ContinuousClock.Instant?
    /// When `advance` has something to do; `nil` if never.
    private(set) var nextStep: ContinuousClock.Instant?

    init(_ order: AddressCheck, lastSign: ContinuousClock.Instant?) {
        self.order = order
        self.lastSign = lastSign
    }

    /// Whether the guest's new DHCP lease of another address is held back until this inquiry ends.
    var holdsLease: Bool { inquiry?.pace == .quick }

    /// Schedules one quick ARP round, to learn whether a guest that is requesting or receiving a
    /// DHCP lease keeps this address.
    mutating func askOnce(at now: ContinuousClock.Instant) {
        progress = nil
        begin(.quick, at: now + Self.settlingLength)
    }

    mutating func hear(at now: ContinuousClock.Instant) {
        guard !holdsLease else { return }
        lastSign = now
        inquiry = nil
        nextAttempt = nil
        pause = GrowingPause()
        if progress != nil { progress = .answered }
    }

    /// Records an ARP reply. Returns whether it answers a request of the running inquiry.
    mutating func record(
        replyFor address: IPAddress, to asker: IPAddress, at now: ContinuousClock.Instant
    ) -> Bool {
        let isAnswer = inquiry?.record(replyFor: address, to: asker) ?? false
        if address == order.address { hear(at: now) }
        return isAnswer
    }

    /// Starts, continues or ends an inquiry, and returns the ARP requests to send now.
    ///
    /// - Parameter start: the instant from which `order.delaySeconds` counts.
    /// - Parameter isProbed: whether the guest has just probed the address for conflicts. A request
    ///   might then make it drop the address.
    mutating func advance(
        to now: ContinuousClock.Instant, since start: ContinuousClock.Instant, isProbed: Bool
    ) -> [ARPRequest] {
        if isProbed {
            inquiry = nil
        } else if inquiry == nil, let due = due(since: start), now >= due {
            if progress != .silent { progress = .asked }
            begin(.thorough, at: now)
        }
        let requests = inquiry?.advance(to: now) ?? []
        if let asked = inquiry, asked.isOver {
            inquiry = nil
            if asked.pace == .thorough {
                progress = .silent
                nextAttempt = now + pause.next()
            } else if asked.didAnswerLast(order.address), !asked.isProxy {
                progress = .answered
                lastSign = now
            }
        }
        nextStep = inquiry?.nextStep ?? due(since: start)
        return requests
    }

    private func due(since start: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        guard let due = order.delaySeconds.map({ start + .seconds($0) }) else { return nil }
        if let lastSign, !order.isOfLease || lastSign >= due { return nil }
        return max(due, nextAttempt ?? due)
    }

    private mutating func begin(_ pace: Inquiry.Pace, at start: ContinuousClock.Instant) {
        let networks = [order.network].compactMap(\.self)
        inquiry = Inquiry(for: [order.address], in: networks, tag: order.tag, pace: pace, at: start)
    }
}
