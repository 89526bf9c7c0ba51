package import Inventory

/// Learns a VM's addresses from the frames on one port, verifies them with ARP and neighbour
/// solicitations, and decides what the port's socket should capture and send. It reads no clock:
/// callers pass the time.
package struct PortMemory: Sendable {
    /// How long DHCP replies are captured after the port is opened (`first`), and after each DHCP
    /// message from the guest (`later`).
    private static let answerLength = (first: Duration.seconds(300), later: Duration.seconds(10))
    private static let samplePause = Duration.seconds(10)
    /// How long an address requested by network boot firmware is ignored, so that it is not
    /// mistaken for the operating system's.
    private static let firmwareIgnorePeriod = Duration.seconds(120)
    /// How long no ARP request is sent for an address after the guest has probed it for conflicts.
    /// The guest might otherwise drop the address.
    private static let pauseAfterProbe = Duration.seconds(10)

    private let openedAt: ContinuousClock.Instant
    private var leases = PortLeases()
    private var checks: [LivenessCheck] = []
    /// A new lease that is held back until ARP shows whether the guest still has its published
    /// address.
    private var heldLease: (heard: HeardAddress, isRenewal: Bool)?
    private var list: HeardList
    private var ipv6: PortIPv6
    /// The state of each check between a published address and competing ones, keyed by the guest's
    /// own VLAN tag. It is kept after the agent withdraws the request (`AddressChangeCheck`), so
    /// that an agent restart does not repeat finished checks.
    private var trials: [VLANID?: AddressChangeDetector] = [:]
    private var tagsWithChangeCheck: Set<VLANID?> = []
    private var arpResults: [VLANID?: ARPCheckResult] = [:]
    /// The guest's last request to DHCP servers in each VLAN.
    private var asked: [VLANID?: LeaseRequest] = [:]
    private var firmware: (address: IPAddress, until: ContinuousClock.Instant)?
    private var probes: [(address: IPAddress, until: ContinuousClock.Instant)] = []
    /// The source addresses of the most recently sampled IPv4 packets.
    private var sampled: [IPAddress] = []
    /// How many more packets to sample, to confirm an address that was seen in an ARP reply.
    private var pendingSamples = 0
    private var nextSample: ContinuousClock.Instant
    private var replyCaptureEnd: ContinuousClock.Instant
    /// The time of the last `advance`.
    private var now: ContinuousClock.Instant

    package init(of mac: MACAddress, at now: ContinuousClock.Instant) {
        list = HeardList(of: mac)
        ipv6 = PortIPv6(at: now)
        openedAt = now
        nextSample = now
        replyCaptureEnd = now + Self.answerLength.first
        self.now = now
    }

    /// The addresses learned on this port and the results of their checks, for the agent.
    package var heard: HeardPort {
        var port = HeardPort(addresses: list.addresses)
        port.arpResults = arpResults.values.sorted { ($0.seconds, $0.new) < ($1.seconds, $1.new) }
        port.unconfirmedChanges = open.compactMap { $0.unconfirmedChange(at: now) }.sorted {
            $0.old < $1.old
        }
        port.missing = open.filter { $0.missingSince(at: now) != nil }.compactMap(\.check.old)
            .sorted()
        port.leases = leases.leases + ipv6.leases.leases
        port.lacksDHCPAnswer = leases.unansweredFrom.map { now >= $0 } ?? false
        for check in checks { port.checks[check.order.address] = check.progress }
        for address in leases.ended { port.checks[address] = .leaseRunOut }
        for (address, progress) in ipv6.results { port.checks[address] = progress }
        return port
    }

    /// Whether a new lease is held back for an ARP check, which takes less than half a second.
    package var holdsLease: Bool { heldLease != nil }

    private var open: [AddressChangeDetector] { tagsWithChangeCheck.compactMap { trials[$0] } }

    /// Whether the socket should capture DHCP replies to the guest.
    package func wantsDHCPReplies(at now: ContinuousClock.Instant) -> Bool {
        now < replyCaptureEnd || open.contains(where: \.check.awaitsDHCPAck)
    }

    /// Whether the socket should sample the guest's next IPv4 packet for its source address.
    package func wantsSample(at now: ContinuousClock.Instant) -> Bool {
        needsSamples && now >= nextSample
    }

    private var needsSamples: Bool {
        pendingSamples > 0 || open.contains(where: \.wantsSamples)
            || !list.addresses.contains { $0.address.isIPv4 && $0.hasStrongEvidence }
    }

    /// The next deadline at which `advance` has to be called; `nil` if there is none.
    package func nextChange(after now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        var times = [replyCaptureEnd, needsSamples ? nextSample : nil, leases.unansweredFrom]
        times += checks.map(\.nextStep) + open.flatMap(\.changes) + ipv6.changes
        if !tagsWithChangeCheck.isEmpty || !checks.isEmpty { times += probes.map(\.until) }
        return times.compactMap(\.self).filter { $0 > now }.min()
    }

    // MARK: Contests and checks

    /// Replaces the checks that the agent requests on this port. Those that remain keep their
    /// state.
    package mutating func hold(_ orders: PortOrders) {
        ipv6.hold(orders.checks.filter { $0.address.isIPv6 }, at: now)
        let ipv4 = orders.checks.filter { $0.address.isIPv4 }
        checks = ipv4.prefix(HeardAddress.limit).map { order in
            var check =
                checks.first { $0.order.address == order.address }
                ?? LivenessCheck(order, lastSign: list.hearings[order.address]?.moment.instant)
            check.order = order
            return check
        }
        hold(orders.changeChecks)
    }

    private mutating func hold(_ changeChecks: [AddressChangeCheck]) {
        tagsWithChangeCheck = Set(changeChecks.prefix(HeardAddress.limit).map(\.tag))
        for check in changeChecks.prefix(HeardAddress.limit) {
            if let trial = trials[check.tag], trial.check.old == check.old {
                trials[check.tag]?.update(to: check)
            } else {
                trials[check.tag] = AddressChangeDetector(
                    check, oldSign: check.old.flatMap { list.hearings[$0] })
            }
        }
        // Drop unfinished trials that are no longer requested: their state would be stale by the
        // next request.
        trials = trials.filter { tag, trial in
            tagsWithChangeCheck.contains(tag) || trial.inquiry == nil && !trial.wantsSamples
        }
    }

    /// Forgets all IPv6 state, because the port has moved to another bridge or VLAN.
    package mutating func forgetIPv6(at now: ContinuousClock.Instant) {
        ipv6 = PortIPv6(at: now)
        list.remove { $0.address.isIPv6 }
    }

    /// Removes and returns the neighbour solicitations that `advance` has found due.
    package mutating func drainSolicitations() -> [NeighbourSolicitation] {
        defer { ipv6.solicitations = [] }
        return ipv6.solicitations
    }

    /// Advances all address checks, and returns the ARP requests to send. Call it after recording
    /// frames and at `nextChange`.
    package mutating func advance(to now: Moment) -> [ARPRequest] {
        self.now = now.instant
        probes.removeAll { $0.until <= now.instant }
        var requests = advanceChecks(to: now)
        for tag in tagsWithChangeCheck where !holdsLease {
            guard var trial = trials[tag] else { continue }
            let isProbed = { [probes] address in probes.contains { $0.address == address } }
            requests += trial.advance(to: now, heard: list.hearings, isProbed: isProbed)
            if let (result, outdated) = trial.conclude(
                at: list.next(at: now), heard: list.hearings)
            {
                arpResults[tag] = result
                list.remove { outdated.contains($0.address) }
                requests += trial.advance(to: now, heard: list.hearings, isProbed: isProbed)
            }
            if let since = trial.missingSince(at: now.instant), let old = trial.check.old {
                list.remove(
                    on: tag, quietSince: since,
                    but: trial.unconfirmedChange(at: now.instant)?.new ?? old)
            }
            trials[tag] = trial
        }
        let tags = Set(list.addresses.map(\.tag)).union(tagsWithChangeCheck)
        arpResults = arpResults.filter { tags.contains($0.key) }
        trials = trials.filter { tags.contains($0.key) }
        return requests
            + ipv6.advance(
                to: now.instant, beside: checks.first?.order, isProbing: !probes.isEmpty,
                list: &list)
    }

    private mutating func advanceChecks(to now: Moment) -> [ARPRequest] {
        var requests: [ARPRequest] = []
        for (index, order) in checks.map(\.order).enumerated() {
            let renewal = order.isOfLease ? leases.lastMessage(about: order.address) : nil
            let isProbed = probes.contains { $0.address == order.address }
            requests += checks[index].advance(
                to: now.instant, since: renewal ?? openedAt, isProbed: isProbed)
        }
        if !checks.contains(where: \.holdsLease) { acceptLease(at: now) }
        return requests
    }

    // MARK: Frames

    /// Records what a frame shows of the guest's addresses. `tag` is its VLAN tag on the port.
    package mutating func record(
        _ frame: PortFrame, tag: VLANID? = nil, isBroadcast: Bool = false, at now: Moment
    ) {
        if tag == nil || frame != .linkLocalProbe {
            ipv6.react(to: frame, isBroadcast: isBroadcast, at: now.instant) { [list] in
                tag == nil && list.hearings[$0] == nil
            }
        }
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
            let isAnswer = record(replyFor: sender, to: asker, tag: tag, at: now.instant)
            guard !isAnswer, !isFromOtherMAC, asker != ARPRequest.dummySender else { return }
            if !list.hasStrongEvidence(sender) { pendingSamples = 2 }
            hear(heard(sender, .reply), at: now)
        case .probe(let address):
            probes = probes.filter { $0.address != address }.suffix(HeardAddress.limit - 1)
            probes.append((address, now.instant + Self.pauseAfterProbe))
            trials[tag]?.forget(address)
        case .source(let address): sample(heard(address, .traffic), at: now)
        case .discovery(let address): if tag == nil { ipv6.discover(address, in: &list, at: now) }
        case .linkLocalProbe: break
        case .dhcpv6(let message):
            guard tag == nil else { return }
            replyCaptureEnd = max(replyCaptureEnd, now.instant + Self.answerLength.later)
            ipv6.record(message, in: &list, at: now)
        case .leaseRefusal(let transaction, let server):
            // The request stays open, since another server may still grant it.
            let address = asked[tag]?.address(refusedIn: transaction, by: server)
            if let address { endLease(of: address, in: tag) }
        case .leaseSearch, .serverSearch, .rapidSearch, .leaseRequest, .leaseEnd, .leaseGrant,
            .leaseDecline:
            recordDHCP(frame, tag: tag, at: now)
        }
    }

    /// Postpones the next packet sample, after one whose source no guest can have.
    package mutating func skipSample(at now: ContinuousClock.Instant) {
        nextSample = max(nextSample, now + Self.samplePause)
    }

    /// Passes an ARP reply to the running checks. Returns whether it answers one of their requests.
    private mutating func record(
        replyFor address: IPAddress, to asker: IPAddress, tag: VLANID?,
        at now: ContinuousClock.Instant
    ) -> Bool {
        var isAnswer = trials[tag]?.record(replyFor: address, to: asker) ?? false
        for index in checks.indices where checks[index].order.tag == tag {
            if checks[index].record(replyFor: address, to: asker, at: now) { isAnswer = true }
        }
        leases.resetDiscoverCount(in: tag)
        return ipv6.record(replyFor: address, to: asker) || isAnswer
    }

    private mutating func recordDHCP(_ frame: PortFrame, tag: VLANID?, at now: Moment) {
        if case .leaseGrant(let address, let transaction, let prefixLength, let seconds) = frame {
            guard let request = asked[tag], request.transaction == transaction,
                (request.address ?? address) == address
            else { return }
            asked[tag] = nil
            let granted = HeardAddress(
                address, evidence: .grant, prefixLength: prefixLength, sinceSeconds: now.seconds,
                tag: tag)
            return lease(granted, for: seconds, isRenewal: request.isRenewal, at: now)
        }
        replyCaptureEnd = max(replyCaptureEnd, now.instant + Self.answerLength.later)
        asked[tag] = nil
        if asked.count >= HeardAddress.limit { asked = [:] }
        switch frame {
        case .serverSearch: search(in: tag, at: now.instant)
        case .rapidSearch(let transaction):
            asked[tag] = LeaseRequest(address: nil, transaction: transaction)
            search(in: tag, at: now.instant)
        case .leaseEnd(let address):
            trials[tag]?.forget(address)
            leases.release(address, at: now.instant)
        case .leaseDecline(let address): endLease(of: address, in: tag)
        case .leaseRequest(let address, _, _, true, _):
            firmware = (address, now.instant + Self.firmwareIgnorePeriod)
        case .leaseRequest(let address, let transaction, let isRenewal, false, let server):
            firmware = nil
            asked[tag] = LeaseRequest(
                address: address, transaction: transaction, isRenewal: isRenewal, server: server)
            leases.endSearch(in: tag)
            guard isRenewal else { return }
            let renewed = HeardAddress(
                address, evidence: .lease, sinceSeconds: now.seconds, tag: tag)
            lease(renewed, isRenewal: true, at: now)
        default: break
        }
    }

    /// Ends what was heard of a lease (RFC 2131 section 3.1). An address that the guest uses in
    /// another VLAN, or without a lease, stays.
    private mutating func endLease(of address: IPAddress, in tag: VLANID?) {
        if heldLease?.heard.address == address, heldLease?.heard.tag == tag { heldLease = nil }
        let known = list.addresses.first { $0.address == address }
        if let known, known.tag != tag || known.evidence < .lease { return }
        trials[tag]?.forget(address)
        list.remove { $0.address == address }
        leases.end(address)
    }

    private mutating func search(in tag: VLANID?, at now: ContinuousClock.Instant) {
        guard leases.search(in: tag, at: now) else { return }
        for index in checks.indices where checks[index].order.tag == tag {
            checks[index].askOnce(at: now)
        }
    }

    /// Records the sender address of an ARP request or announcement from the guest.
    private mutating func use(_ heard: HeardAddress, at now: Moment) {
        // Using a requested address implies a lease: the DHCPACK may have passed before the socket
        // began to capture replies.
        if let request = asked[heard.tag], request.address == heard.address, !request.isRenewal {
            asked[heard.tag]?.isRenewal = true
            var leased = heard
            leased.evidence = .lease
            lease(leased, isRenewal: false, at: now)
        } else if !isFirmwareAddress(heard.address, now) {
            hear(heard, at: now)
        }
    }

    private mutating func sample(_ heard: HeardAddress, at now: Moment) {
        guard now.instant >= nextSample else { return }
        nextSample = now.instant + Self.samplePause
        pendingSamples = max(0, pendingSamples - 1)
        let isConfirmed =
            sampled.contains(heard.address) || list.hasStrongEvidence(heard.address)
            || trials[heard.tag]?.check.old == heard.address
        sampled = sampled.suffix(HeardAddress.limit - 1) + [heard.address]
        if isConfirmed, !isFirmwareAddress(heard.address, now) { hear(heard, at: now) }
    }

    private func isFirmwareAddress(_ address: IPAddress, _ now: Moment) -> Bool {
        firmware.map { $0.address == address && now.instant < $0.until } ?? false
    }

    /// Records a DHCP lease. If it could displace published addresses, it is held back until ARP
    /// shows whether the guest still has them.
    private mutating func lease(
        _ heard: HeardAddress, for seconds: UInt32? = nil, isRenewal: Bool, at now: Moment
    ) {
        let lease = Lease(
            heard.address, lengthSeconds: seconds, isGranted: heard.evidence == .grant)
        leases.record(lease, isRenewal: isRenewal, at: now.instant)
        leases.endSearch(in: heard.tag)
        if let held = heldLease, held.heard.address == heard.address {
            if heard.evidence > held.heard.evidence { heldLease?.heard = heard }
            return
        }
        acceptLease(at: now)
        heldLease = (heard, isRenewal)
        let isKnown =
            isRenewal
            && list.addresses.contains { $0.address == heard.address && $0.evidence >= .lease }
        for (index, order) in checks.map(\.order).enumerated()
        where !isKnown && order.tag == heard.tag && order.address != heard.address
            && !checks[index].holdsLease
        {
            checks[index].askOnce(at: now.instant)
        }
        if !checks.contains(where: \.holdsLease) { acceptLease(at: now) }
    }

    /// Applies the held lease. Unless it is a renewal, it replaces the IPv4 addresses and the trial
    /// of its VLAN. Addresses that have just answered ARP are kept.
    private mutating func acceptLease(at now: Moment) {
        guard let (heard, isRenewal) = heldLease.take() else { return }
        if !isRenewal {
            trials[heard.tag] = nil
            arpResults[heard.tag] = nil
            sampled = []
        }
        let alive = checks.filter { $0.progress == .answered }.map(\.order.address).filter {
            $0 != heard.address
        }
        list.removeDisplaced(by: heard, isRenewal: isRenewal, sparing: alive, at: now.instant)
        hear(heard, at: now)
    }

    private mutating func hear(_ heard: HeardAddress, at now: Moment) {
        let hearing = list.add(heard, at: now)
        trials[heard.tag]?.hear(heard.address, hearing)
        if heard.otherMAC == nil { leases.resetDiscoverCount(in: heard.tag) }
        leases.revive(heard.address)
        for index in checks.indices where checks[index].order.address == heard.address {
            checks[index].hear(at: now.instant)
        }
    }
}
