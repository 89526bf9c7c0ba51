import Inventory

/// Sends a guest ARP requests for some addresses at 0, 5 and 10 s, and notes which ones answer. In
/// each round it asks from a dummy address, and where that stays unanswered, from the network's
/// own: guests that check the sender's route answer only one of them.
struct Inquiry: Sendable {
    /// How often and how fast the guest is asked.
    struct Pace: Equatable {
        let rounds: Int
        /// The pauses after the first half of a round, and for the last answers.
        let half, last: Duration

        static let thorough = Pace(rounds: 3, half: .milliseconds(500), last: .seconds(1))
        /// One round, for which a new lease can wait.
        static let quick = Pace(rounds: 1, half: .milliseconds(50), last: .milliseconds(100))
    }

    private static let roundPause = Duration.milliseconds(4_500)

    /// The addresses that the guest is asked for.
    let targets: [IPAddress]
    let start: ContinuousClock.Instant
    let pace: Pace
    /// When `advance` has something to do.
    private(set) var nextStep: ContinuousClock.Instant
    private let networks: [CIDR]
    private let tag: VLANID?
    /// Two addresses of the network that hardly one guest has both of, unless it answers for all.
    private let controls: [IPAddress]
    /// The addresses that answered, for each round that has begun.
    private var answers: [Set<IPAddress>] = []
    private var steps = 0

    /// Starts an inquiry. `networks` need certain prefixes, or their first address may be in use.
    init(
        for targets: [IPAddress], in networks: [CIDR], tag: VLANID?, pace: Pace = .thorough,
        at now: ContinuousClock.Instant
    ) {
        self.targets = targets
        self.tag = tag
        self.pace = pace
        start = now
        nextStep = now
        self.networks = networks.filter { network in
            (8...30).contains(network.prefixLength) && !targets.contains(network.network)
        }
        // A control may be the address that the guest has just leased, and is checking.
        let own = self.networks.first {
            pace == .thorough && $0.prefixLength < 30 && targets.contains(where: $0.contains)
        }
        controls = (own.map(Self.controls) ?? []).filter { !targets.contains($0) }
    }

    private static func controls(in network: CIDR) -> [IPAddress] {
        let space = AddressSpace(ScopedAddress(network.network))
        let size = network.numbers.upperBound - network.numbers.lowerBound + 1
        return [3, 5].map { space.address(network.numbers.lowerBound + size * $0 / 7) }
    }

    /// The last answers have had their time.
    var isOver: Bool { steps > 2 * pace.rounds }

    /// Returns what has to be sent now.
    mutating func advance(to now: ContinuousClock.Instant) -> [ARPRequest] {
        guard now >= nextStep, !isOver else { return [] }
        steps += 1
        guard !isOver else { return [] }
        let all = targets + controls + [ARPRequest.farTarget]
        guard steps.isMultiple(of: 2) else {
            answers.append([])
            nextStep = now + pace.half
            return all.map { ARPRequest(sender: ARPRequest.dummySender, target: $0, tag: tag) }
        }
        nextStep = now + (answers.count == pace.rounds ? pace.last : Self.roundPause)
        return all.filter { !didAnswerLast($0) }.compactMap { target in
            let network = target == ARPRequest.farTarget ? targets.first ?? target : target
            return networks.first { $0.contains(network) }
                .map { ARPRequest(sender: $0.network, target: target, tag: tag) }
        }
    }

    /// Notes an ARP reply. Returns whether it went to one of our senders.
    mutating func record(replyFor address: IPAddress, to asker: IPAddress) -> Bool {
        guard asker == ARPRequest.dummySender || networks.contains(where: { $0.network == asker })
        else { return false }
        if (targets + controls + [ARPRequest.farTarget]).contains(address), !answers.isEmpty {
            answers[answers.count - 1].insert(address)
        }
        return true
    }

    /// The guest answers for addresses that it does not have.
    var isProxy: Bool {
        didEverAnswer(ARPRequest.farTarget)
            || controls.count == 2 && controls.allSatisfy(didEverAnswer)
    }

    func didAlwaysAnswer(_ address: IPAddress) -> Bool {
        answers.allSatisfy { $0.contains(address) }
    }

    func didEverAnswer(_ address: IPAddress) -> Bool { answers.contains { $0.contains(address) } }

    func didAnswerLast(_ address: IPAddress) -> Bool { answers.last?.contains(address) ?? false }
}

/// The pauses between repeated inquiries, which double up to an hour.
struct GrowingPause: Sendable {
    static let longest = Duration.seconds(3_600)

    private var length = Duration.seconds(8)

    /// The pauses so far were about a minute at most.
    var isShort: Bool { length <= .seconds(128) }

    mutating func next() -> Duration {
        defer { length = min(length * 2, Self.longest) }
        return length
    }
}
