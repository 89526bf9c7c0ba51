package import Inventory

/// Learns a VM's addresses from the frames on one port, checks contested ones by ARP, and decides
/// what the port's socket should pass and send. It has no clock: times are arguments.
package struct PortMemory: Sendable {
    /// How long DHCP answers are heard: after the port was opened, and after a message of the
    /// guest.
    private static let answerLength = (first: Duration.seconds(300), later: Duration.seconds(10))
    private static let samplePause = Duration.seconds(10)
    /// How long the address that firmware got is not taken for the system's.
    private static let firmwareLength = Duration.seconds(120)
    /// How long a guest is not asked for an address that it checks itself.
    private static let probeLength = Duration.seconds(10)

    private var list: HeardList
    /// The trials, keyed by the guest's own VLAN tag. A trial outlasts its contest, so that nothing
    /// settled is asked again when the agent restarts.
    private var trials: [VLANID?: AddressTrial] = [:]
    private var contested: Set<VLANID?> = []
    private var questions: [VLANID?: AddressQuestion] = [:]
    /// The guest's last request to DHCP servers in each VLAN.
    private var asked: [VLANID?: (address: IPAddress?, transaction: UInt32, isRenewal: Bool)] = [:]
    private var firmware: (address: IPAddress, until: ContinuousClock.Instant)?
    private var probes: [(address: IPAddress, until: ContinuousClock.Instant)] = []
    /// The sources of the latest samples.
    private var sampled: [IPAddress] = []
    /// How many samples an ARP reply has asked for.
    private var pendingSamples = 0
    private var nextSample: ContinuousClock.Instant
    private var answersEnd: ContinuousClock.Instant
    /// The time of the last `advance`.
    private var now: ContinuousClock.Instant

    package init(of mac: MACAddress, at now: ContinuousClock.Instant) {
        list = HeardList(of: mac)
        (nextSample, answersEnd, self.now) = (now, now + Self.answerLength.first, now)
    }

    /// The addresses learned on this port and the results of their checks, for the agent.
    package var heard: HeardPort {
        var port = HeardPort(addresses: list.addresses)
        port.questions = questions.values.sorted { ($0.seconds, $0.new) < ($1.seconds, $1.new) }
        port.doubts = open.compactMap { $0.doubt(at: now) }.sorted { $0.old < $1.old }
        port.missing = open.filter { $0.missingSince(at: now) != nil }.compactMap(\.contest.old)
            .sorted()
        return port
    }

    private var open: [AddressTrial] { contested.compactMap { trials[$0] } }

    /// Whether the socket should capture DHCP replies to the guest.
    package func wantsAnswers(at now: ContinuousClock.Instant) -> Bool {
        now < answersEnd || open.contains(where: \.contest.awaitsGrant)
    }

    /// Whether the socket should sample the guest's next IPv4 packet for its source address.
    package func wantsSample(at now: ContinuousClock.Instant) -> Bool {
        needsSamples && now >= nextSample
    }

    private var needsSamples: Bool {
        pendingSamples > 0 || open.contains(where: \.wantsSamples)
            || !list.addresses.contains { $0.address.bitWidth == 32 && $0.isFirm }
    }

    /// The next deadline at which `advance` has to be called; `nil` if there is none.
    package func nextChange(after now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        let probed = contested.isEmpty ? [] : probes.map(\.until)
        return
            ([answersEnd] + (needsSamples ? [nextSample] : []) + probed + open.flatMap(\.changes))
            .filter { $0 > now }.min()
    }

    // MARK: Contests

    /// Replaces the contests: the published addresses to check against others heard on the port.
    package mutating func hold(_ contests: [AddressContest]) {
        contested = Set(contests.prefix(HeardAddress.limit).map(\.tag))
        for contest in contests.prefix(HeardAddress.limit) {
            if let trial = trials[contest.tag], trial.contest.old == contest.old {
                trials[contest.tag]?.update(to: contest)
            } else {
                trials[contest.tag] = AddressTrial(
                    contest, oldSign: contest.old.flatMap { list.hearings[$0] })
            }
        }
        // What was under way for a contest that has ended would be out of date at the next one.
        trials = trials.filter { tag, trial in
            contested.contains(tag) || trial.inquiry == nil && !trial.wantsSamples
        }
    }

    /// Advances the checks of contested addresses, and returns the ARP requests to send. Call it
    /// after frames and at `nextChange`.
    package mutating func advance(to now: Moment) -> [ARPRequest] {
        self.now = now.instant
        probes.removeAll { $0.until <= now.instant }
        var requests: [ARPRequest] = []
        for tag in contested {
            guard var trial = trials[tag] else { continue }
            let isProbed = { [probes] address in probes.contains { $0.address == address } }
            requests += trial.advance(to: now, heard: list.hearings, isProbed: isProbed)
            if let (question, outdated) = trial.conclude(
                at: list.next(at: now), heard: list.hearings)
            {
                questions[tag] = question
                list.remove { outdated.contains($0.address) }
                requests += trial.advance(to: now, heard: list.hearings, isProbed: isProbed)
            }
            if let since = trial.missingSince(at: now.instant), let old = trial.contest.old {
                list.remove(
                    on: tag, quietSince: since, but: trial.doubt(at: now.instant)?.new ?? old)
            }
            trials[tag] = trial
        }
        let tags = Set(list.addresses.map(\.tag)).union(contested)
        questions = questions.filter { tags.contains($0.key) }
        trials = trials.filter { tags.contains($0.key) }
        return requests
    }

    // MARK: Frames

    /// Records what a frame shows of the guest's addresses. `tag` is its VLAN tag on the port.
    package mutating func record(_ frame: PortFrame, tag: VLANID? = nil, at now: Moment) {
        let heard = { (address: IPAddress, evidence: HeardAddress.Evidence) in
            HeardAddress(address, evidence: evidence, sinceSeconds: now.seconds, tag: tag)
        }
        switch frame {
        case .request(let sender): use(heard(sender, .request), at: now)
        case .announcement(let address): use(heard(address, .announcement), at: now)
        case .otherRequest(let sender, let mac):
            var other = heard(sender, .request)
            other.otherMAC = mac
            hear(other, at: now)
        case .reply(let sender, let asker, let isFromOtherMAC):
            let isAnswer = trials[tag]?.record(replyFor: sender, to: asker) ?? false
            guard !isAnswer, !isFromOtherMAC, asker != ARPRequest.dummySender else { return }
            if !list.isFirm(sender) { pendingSamples = 2 }
            hear(heard(sender, .reply), at: now)
        case .probe(let address):
            probes = probes.filter { $0.address != address }.suffix(HeardAddress.limit - 1)
            probes.append((address, now.instant + Self.probeLength))
            trials[tag]?.forget(address)
        case .source(let address): sample(heard(address, .traffic), at: now)
        case .discovery(let address): if tag == nil { hear(heard(address, .request), at: now) }
        case .leaseSearch, .rapidSearch, .leaseRequest, .leaseEnd, .leaseGrant:
            recordDHCP(frame, tag: tag, at: now)
        }
    }

    /// Postpones the next packet sample, after one whose source no guest can have.
    package mutating func skipSample(at now: ContinuousClock.Instant) {
        nextSample = max(nextSample, now + Self.samplePause)
    }

    private mutating func recordDHCP(_ frame: PortFrame, tag: VLANID?, at now: Moment) {
        if case .leaseGrant(let address, let transaction, let prefixLength) = frame {
            guard let request = asked[tag], request.transaction == transaction,
                request.address ?? address == address
            else { return }
            asked[tag] = nil
            let granted = HeardAddress(
                address, evidence: .grant, prefixLength: prefixLength, sinceSeconds: now.seconds,
                tag: tag)
            return lease(granted, isRenewal: request.isRenewal, at: now)
        }
        answersEnd = max(answersEnd, now.instant + Self.answerLength.later)
        asked[tag] = nil
        if asked.count >= HeardAddress.limit { asked = [:] }
        switch frame {
        case .rapidSearch(let transaction): asked[tag] = (nil, transaction, false)
        case .leaseEnd(let address): trials[tag]?.forget(address)
        case .leaseRequest(let address, _, _, true):
            firmware = (address, now.instant + Self.firmwareLength)
        case .leaseRequest(let address, let transaction, let isRenewal, false):
            (firmware, asked[tag]) = (nil, (address, transaction, isRenewal))
            guard isRenewal else { return }
            let renewed = HeardAddress(
                address, evidence: .lease, sinceSeconds: now.seconds, tag: tag)
            lease(renewed, isRenewal: true, at: now)
        default: break
        }
    }

    /// The guest sends ARP from an address.
    private mutating func use(_ heard: HeardAddress, at now: Moment) {
        // The answer to a request may have passed before answers were heard.
        if let request = asked[heard.tag], request.address == heard.address, !request.isRenewal {
            asked[heard.tag]?.isRenewal = true
            var leased = heard
            leased.evidence = .lease
            lease(leased, isRenewal: false, at: now)
        } else if !isFirmwares(heard.address, now) {
            hear(heard, at: now)
        }
    }

    private mutating func sample(_ heard: HeardAddress, at now: Moment) {
        guard now.instant >= nextSample else { return }
        (nextSample, pendingSamples) = (now.instant + Self.samplePause, max(0, pendingSamples - 1))
        let isConfirmed =
            sampled.contains(heard.address) || list.isFirm(heard.address)
            || trials[heard.tag]?.contest.old == heard.address
        sampled = sampled.suffix(HeardAddress.limit - 1) + [heard.address]
        if isConfirmed, !isFirmwares(heard.address, now) { hear(heard, at: now) }
    }

    private func isFirmwares(_ address: IPAddress, _ now: Moment) -> Bool {
        firmware.map { $0.address == address && now.instant < $0.until } ?? false
    }

    /// A new lease outdates all that was heard and asked in its VLAN.
    private mutating func lease(_ heard: HeardAddress, isRenewal: Bool, at now: Moment) {
        if !isRenewal { (trials[heard.tag], questions[heard.tag], sampled) = (nil, nil, []) }
        list.makeWay(for: heard, isRenewal: isRenewal, at: now.instant)
        hear(heard, at: now)
    }

    private mutating func hear(_ heard: HeardAddress, at now: Moment) {
        let hearing = list.add(heard, at: now)
        trials[heard.tag]?.hear(heard.address, hearing)
    }
}
