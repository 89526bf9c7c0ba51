import Inventory

/// Sends a guest ARP requests for some addresses, by default at 0, 5 and 10 s, and records which
/// ones answer. Each round uses a dummy sender address first, then repeats unanswered requests from
/// the subnet's network address: guests with reverse path filtering answer only one of the two.
struct ARPQuery: Sendable {
    /// How often and how fast the guest is asked.
    struct Timing: Equatable {
        let rounds: Int
        /// `retryDelay` is the wait before a round's unanswered requests are repeated.
        /// `finalTimeout` is the wait for replies after the final round.
        let retryDelay, finalTimeout: Duration

        static let thorough = Timing(
            rounds: 3, retryDelay: .milliseconds(500), finalTimeout: .seconds(1))
        /// A single round, short enough that a new DHCP lease can be held back until it ends.
        static let quick = Timing(
            rounds: 1, retryDelay: .milliseconds(50), finalTimeout: .milliseconds(100))
    }

    private static let guestPollInterval = Duration.milliseconds(4_500)

    /// The addresses that the guest is asked for.
    let targets: [IPAddress]
    let start: ContinuousClock.Instant
    let timing: Timing
    /// When `advance` has something to do.
    private(set) var nextStep: ContinuousClock.Instant
    private let networks: [CIDR]
    private let tag: VLANID?
    /// Up to two more addresses of the subnet, queried to detect proxy ARP. A guest that answers
    /// for both almost certainly answers for every address.
    private let proxyDetectionTargets: [IPAddress]
    /// The addresses that answered, for each round that has begun.
    private var answers: [Set<IPAddress>] = []
    private var steps = 0

    /// Starts a query. The prefix lengths of `networks` must be known, not guessed: requests are
    /// sent from the network address, which with a wrong prefix may belong to a device.
    init(
        for targets: [IPAddress], in networks: [CIDR], tag: VLANID?, timing: Timing = .thorough,
        at now: ContinuousClock.Instant
    ) {
        self.targets = targets
        self.tag = tag
        self.timing = timing
        start = now
        nextStep = now
        self.networks = networks.filter { network in
            (8...30).contains(network.prefixLength) && !targets.contains(network.network)
        }
        // A quick query has no control addresses, since one of them might be the address that the
        // guest has just leased and is probing for conflicts.
        let own = self.networks.first {
            timing == .thorough && $0.prefixLength < 30 && targets.contains(where: $0.contains)
        }
        proxyDetectionTargets = (own.map(Self.proxyDetectionTargets) ?? []).filter {
            !targets.contains($0)
        }
    }

    private static func proxyDetectionTargets(in network: CIDR) -> [IPAddress] {
        let space = AddressSpace(ScopedAddress(network.network))
        let size = network.numbers.upperBound - network.numbers.lowerBound + 1
        return [3, 5].map { space.address(network.numbers.lowerBound + size * $0 / 7) }
    }

    /// Whether all rounds have been sent and the wait for the last replies has ended.
    var isFinished: Bool { steps > 2 * timing.rounds }

    /// Takes the next step if it is due, and returns the ARP requests to send now.
    mutating func advance(to now: ContinuousClock.Instant) -> [ARPRequest] {
        guard now >= nextStep, !isFinished else { return [] }
        steps += 1
        guard !isFinished else { return [] }
        let all = targets + proxyDetectionTargets + [ARPRequest.proxyDetectionTarget]
        guard steps.isMultiple(of: 2) else {
            answers.append([])
            nextStep = now + timing.retryDelay
            return all.map { ARPRequest(sender: ARPRequest.dummySender, target: $0, tag: tag) }
        }
        nextStep =
            now + (answers.count == timing.rounds ? timing.finalTimeout : Self.guestPollInterval)
        return all.filter { !didAnswerLast($0) }.compactMap { target in
            let network =
                target == ARPRequest.proxyDetectionTarget ? targets.first ?? target : target
            return networks.first { $0.contains(network) }
                .map { ARPRequest(sender: $0.network, target: target, tag: tag) }
        }
    }

    /// Records an ARP reply. Returns whether it went to a sender address that this query uses.
    mutating func record(replyFor address: IPAddress, to replyTarget: IPAddress) -> Bool {
        guard
            replyTarget == ARPRequest.dummySender
                || networks.contains(where: { $0.network == replyTarget })
        else { return false }
        if (targets + proxyDetectionTargets + [ARPRequest.proxyDetectionTarget]).contains(address),
            !answers.isEmpty
        {
            answers[answers.count - 1].insert(address)
        }
        return true
    }

    /// The guest answers for addresses that it does not have.
    var isProxy: Bool {
        didEverAnswer(ARPRequest.proxyDetectionTarget)
            || proxyDetectionTargets.count == 2 && proxyDetectionTargets.allSatisfy(didEverAnswer)
    }

    func didAlwaysAnswer(_ address: IPAddress) -> Bool {
        answers.allSatisfy { $0.contains(address) }
    }

    func didEverAnswer(_ address: IPAddress) -> Bool { answers.contains { $0.contains(address) } }

    func didAnswerLast(_ address: IPAddress) -> Bool { answers.last?.contains(address) ?? false }
}

/// The pauses between repeated queries, which double up to an hour.
package struct ProbeBackoff: Sendable {
    static let maximumDelay = Duration.seconds(3_600)

    private var delay = Duration.seconds(8)

    package init() {}

    /// Whether no pause returned so far was longer than 64 s.
    var isShort: Bool { delay <= .seconds(128) }

    package mutating func next() -> Duration {
        defer { delay = min(delay * 2, Self.maximumDelay) }
        return delay
    }
}
