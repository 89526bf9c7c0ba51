package import Inventory

/// Learns a VM's addresses from the frames on one port, verifies them with ARP and neighbour
/// solicitations, and decides what the port's socket should capture and send. It reads no clock:
/// callers pass the time.
package struct PortAddressTracker: Sendable {
    /// How long DHCP replies are captured after the port is opened (`first`), and after each DHCP
    /// message from the guest (`later`).
    private static let replyWindow = (first: Duration.seconds(300), later: Duration.seconds(10))
    private static let sampleInterval = Duration.seconds(10)
    /// How long an address that boot firmware requested is not taken for the operating system's.
    private static let firmwareIgnorePeriod = Duration.seconds(120)
    /// An ARP request for an address that the guest has just probed might make it drop the address.
    private static let pauseAfterProbe = Duration.seconds(10)

    private let openedAt: ContinuousClock.Instant
    private var leases = PortLeases()
    private var checks: [IPv4LivenessCheck] = []
    /// Held back until ARP shows whether the guest still has its published address.
    private var delayedLease: (heard: HeardAddress, isRenewal: Bool)?
    private var table: HeardAddressTable
    private var ipv6: PortIPv6
    /// The state of each check between a published address and competing ones, keyed by the guest's
    /// own VLAN tag. It is kept after the agent withdraws the request (`AddressChangeCheck`), so
    /// that an agent restart does not repeat finished checks.
    private var detectors: [VLANID?: AddressChangeDetector] = [:]
    private var tagsWithChangeCheck: Set<VLANID?> = []
    private var arpResults: [VLANID?: ARPCheckResult] = [:]
    /// The guest's last request to DHCP servers in each VLAN.
    private var dhcpRequests: [VLANID?: LeaseRequest] = [:]
    private var firmwareAddress: (address: IPAddress, until: ContinuousClock.Instant)?
    private var arpProbes: [(address: IPAddress, until: ContinuousClock.Instant)] = []
    private var sampledSources: [IPAddress] = []
    /// How many more packets to sample, to confirm an address that was seen in an ARP reply.
    private var pendingSamples = 0
    private var nextSample: ContinuousClock.Instant
    private var replyCaptureEnd: ContinuousClock.Instant
    /// The time of the last `advance`.
    private var now: ContinuousClock.Instant

    package init(of mac: MACAddress, at now: ContinuousClock.Instant) {
        table = HeardAddressTable(of: mac)
        ipv6 = PortIPv6(at: now)
        openedAt = now
        nextSample = now
        replyCaptureEnd = now + Self.replyWindow.first
        self.now = now
    }

    /// The addresses learned on this port and the results of their checks, for the agent.
    package var heard: HeardPort {
        var port = HeardPort(addresses: table.addresses)
        port.arpResults = arpResults.values.sorted { ($0.seconds, $0.new) < ($1.seconds, $1.new) }
        let active = activeDetectors
        port.unconfirmedChanges = active.compactMap { $0.unconfirmedChange(at: now) }
            .sorted { $0.old < $1.old }
        port.missing = active.filter { $0.missingSince(at: now) != nil }.compactMap(\.check.old)
            .sorted()
        port.leases = leases.leases + ipv6.leases.leases
        port.lacksDHCPAnswer = leases.unansweredFrom.map { now >= $0 } ?? false
        for check in checks { port.checks[check.request.address] = check.progress }
        for address in leases.ended { port.checks[address] = .leaseRunOut }
        for (address, progress) in ipv6.results { port.checks[address] = progress }
        return port
    }

    /// Whether a new lease is held back for an ARP check, which takes less than half a second.
    package var delaysNewLease: Bool { delayedLease != nil }

    private var activeDetectors: [AddressChangeDetector] {
        tagsWithChangeCheck.compactMap { detectors[$0] }
    }

    /// Whether the socket should capture DHCP replies to the guest.
    package func wantsDHCPReplies(at now: ContinuousClock.Instant) -> Bool {
        now < replyCaptureEnd || activeDetectors.contains(where: \.check.awaitsDHCPAck)
    }

    /// Whether the socket should sample the guest's next IPv4 packet for its source address.
    package func wantsSample(at now: ContinuousClock.Instant) -> Bool {
        needsSamples && now >= nextSample
    }

    private var needsSamples: Bool {
        pendingSamples > 0 || activeDetectors.contains(where: \.wantsSamples)
            || !table.addresses.contains { $0.address.isIPv4 && $0.hasStrongEvidence }
    }

    /// The next deadline at which `advance` has to be called; `nil` if there is none.
    package func nextDeadline(after now: ContinuousClock.Instant) -> ContinuousClock.Instant? {
        var times = [replyCaptureEnd, needsSamples ? nextSample : nil, leases.unansweredFrom]
        times += checks.map(\.nextStep) + activeDetectors.flatMap(\.deadlines) + ipv6.deadlines
        if !tagsWithChangeCheck.isEmpty || !checks.isEmpty { times += arpProbes.map(\.until) }
        return times.compactMap(\.self).filter { $0 > now }.min()
    }

    // MARK: Checks

    /// Replaces the checks that the agent requests on this port. Repeated ones keep their state.
    package mutating func setChecks(_ requested: PortChecks) {
        ipv6.setChecks(requested.livenessChecks.filter { $0.address.isIPv6 }, at: now)
        let ipv4 = requested.livenessChecks.filter { $0.address.isIPv4 }
        checks = ipv4.prefix(HeardAddress.limit).map { request in
            var check =
                checks.first { $0.request.address == request.address }
                ?? IPv4LivenessCheck(
                    request, lastSeen: table.lastSeen[request.address]?.moment.instant)
            check.request = request
            return check
        }
        setChecks(requested.changeChecks)
    }

    private mutating func setChecks(_ changeChecks: [AddressChangeCheck]) {
        tagsWithChangeCheck = Set(changeChecks.prefix(HeardAddress.limit).map(\.tag))
        for check in changeChecks.prefix(HeardAddress.limit) {
            if let detector = detectors[check.tag], detector.check.old == check.old {
                detectors[check.tag]?.update(to: check)
            } else {
                detectors[check.tag] = AddressChangeDetector(
                    check, oldLastSeen: check.old.flatMap { table.lastSeen[$0] })
            }
        }
        // Drop unfinished detectors that are no longer requested: their state would be stale by the
        // next request.
        detectors = detectors.filter { tag, detector in
            tagsWithChangeCheck.contains(tag) || detector.query == nil && !detector.wantsSamples
        }
    }

    /// Forgets all IPv6 state, because the port has moved to another bridge or VLAN.
    package mutating func forgetIPv6(at now: ContinuousClock.Instant) {
        ipv6 = PortIPv6(at: now)
        table.remove { $0.address.isIPv6 }
    }

    /// Removes and returns the neighbour solicitations that `advance` has found due.
    package mutating func drainSolicitations() -> [NeighbourSolicitation] {
        defer { ipv6.solicitations = [] }
        return ipv6.solicitations
    }

    /// Advances all address checks, and returns the ARP requests to send. Call it after recording
    /// frames and at `nextDeadline`.
    package mutating func advance(to now: Moment) -> [ARPRequest] {
        self.now = now.instant
        arpProbes.removeAll { $0.until <= now.instant }
        var requests = advanceChecks(to: now)
        for tag in tagsWithChangeCheck where !delaysNewLease {
            guard var detector = detectors[tag] else { continue }
            let isProbed = { [arpProbes] address in
                arpProbes.contains { $0.address == address }
            }
            requests += detector.advance(to: now, heard: table.lastSeen, isProbed: isProbed)
            if let (result, outdated) = detector.finishQuery(
                at: table.nextTimestamp(at: now), heard: table.lastSeen)
            {
                arpResults[tag] = result
                table.remove { outdated.contains($0.address) }
                requests += detector.advance(to: now, heard: table.lastSeen, isProbed: isProbed)
            }
            if let since = detector.missingSince(at: now.instant), let old = detector.check.old {
                table.remove(
                    on: tag, quietSince: since,
                    but: detector.unconfirmedChange(at: now.instant)?.new ?? old)
            }
            detectors[tag] = detector
        }
        let tags = Set(table.addresses.map(\.tag)).union(tagsWithChangeCheck)
        arpResults = arpResults.filter { tags.contains($0.key) }
        detectors = detectors.filter { tags.contains($0.key) }
        return requests
            + ipv6.advance(
                to: now.instant, beside: checks.first?.request, isProbing: !arpProbes.isEmpty,
                list: &table)
    }

    private mutating func advanceChecks(to now: Moment) -> [ARPRequest] {
        var requests: [ARPRequest] = []
        for (index, request) in checks.map(\.request).enumerated() {
            let renewal = request.isLeased ? leases.lastMessage(about: request.address) : nil
            let isProbed = arpProbes.contains { $0.address == request.address }
            requests += checks[index].advance(
                to: now.instant, since: renewal ?? openedAt, isProbed: isProbed)
        }
        if !checks.contains(where: \.delaysNewLease) { applyDelayedLease(at: now) }
        return requests
    }

    // MARK: Frames

    /// Records what a frame shows of the guest's addresses. `tag` is its VLAN tag on the port.
    package mutating func record(
        _ frame: PortFrame, tag: VLANID? = nil, isBroadcast: Bool = false, at now: Moment
    ) {
        if tag == nil || frame != .linkLocalProbe {
            ipv6.rescheduleChecks(after: frame, isBroadcast: isBroadcast, at: now.instant) {
                [table] in
                tag == nil && table.lastSeen[$0] == nil
            }
        }
        let heard = { (address: IPAddress, evidence: HeardAddress.Evidence) in
            HeardAddress(address, evidence: evidence, sinceSeconds: now.seconds, tag: tag)
        }
        switch frame {
        case .arpRequest(let sender): recordARPSender(heard(sender, .request), at: now)
        case .gratuitousARP(let address): recordARPSender(heard(address, .announcement), at: now)
        case .arpRequestFromOtherMAC(let sender, let mac):
            var other = heard(sender, .request)
            other.otherMAC = mac
            recordUse(other, at: now)
        case .arpReply(let sender, let replyTarget, let isFromOtherMAC):
            let isAnswer = record(replyFor: sender, to: replyTarget, tag: tag, at: now.instant)
            guard !isAnswer, !isFromOtherMAC, replyTarget != ARPRequest.dummySender else { return }
            if !table.hasStrongEvidence(sender) { pendingSamples = 2 }
            recordUse(heard(sender, .reply), at: now)
        case .arpProbe(let address):
            arpProbes = arpProbes.filter { $0.address != address }.suffix(
                HeardAddress.limit - 1)
            arpProbes.append((address, now.instant + Self.pauseAfterProbe))
            detectors[tag]?.forget(address)
        case .packetSource(let address): recordSample(heard(address, .traffic), at: now)
        case .neighbourDiscovery(let address):
            if tag == nil { ipv6.recordNeighbourDiscovery(address, in: &table, at: now) }
        case .linkLocalProbe: break
        case .dhcpv6(let message):
            guard tag == nil else { return }
            replyCaptureEnd = max(replyCaptureEnd, now.instant + Self.replyWindow.later)
            ipv6.record(message, in: &table, at: now)
        case .dhcpNak(let transaction, let server):
            // The request stays open, since another server may still grant it.
            let address = dhcpRequests[tag]?.address(refusedIn: transaction, by: server)
            if let address { endLease(of: address, in: tag) }
        case .dhcpOther, .dhcpDiscover, .dhcpRapidCommitDiscover, .dhcpRequest, .dhcpRelease,
            .dhcpAck,
            .dhcpDecline:
            recordDHCP(frame, tag: tag, at: now)
        }
    }

    /// Postpones the next packet sample, after one whose source no guest can have.
    package mutating func skipSample(at now: ContinuousClock.Instant) {
        nextSample = max(nextSample, now + Self.sampleInterval)
    }

    /// Passes an ARP reply to the running checks. Returns whether it answers one of their requests.
    private mutating func record(
        replyFor address: IPAddress, to replyTarget: IPAddress, tag: VLANID?,
        at now: ContinuousClock.Instant
    ) -> Bool {
        var isAnswer = detectors[tag]?.record(replyFor: address, to: replyTarget) ?? false
        for index in checks.indices where checks[index].request.tag == tag {
            if checks[index].record(replyFor: address, to: replyTarget, at: now) { isAnswer = true }
        }
        leases.resetDiscoverCount(in: tag)
        return ipv6.record(replyFor: address, to: replyTarget) || isAnswer
    }

    private mutating func recordDHCP(_ frame: PortFrame, tag: VLANID?, at now: Moment) {
        if case .dhcpAck(let address, let transaction, let prefixLength, let seconds) = frame {
            guard let request = dhcpRequests[tag], request.transaction == transaction,
                (request.address ?? address) == address
            else { return }
            dhcpRequests[tag] = nil
            let granted = HeardAddress(
                address, evidence: .grant, prefixLength: prefixLength, sinceSeconds: now.seconds,
                tag: tag)
            return recordLease(granted, for: seconds, isRenewal: request.isRenewal, at: now)
        }
        replyCaptureEnd = max(replyCaptureEnd, now.instant + Self.replyWindow.later)
        dhcpRequests[tag] = nil
        if dhcpRequests.count >= HeardAddress.limit { dhcpRequests = [:] }
        switch frame {
        case .dhcpDiscover: recordDiscover(in: tag, at: now.instant)
        case .dhcpRapidCommitDiscover(let transaction):
            dhcpRequests[tag] = LeaseRequest(address: nil, transaction: transaction)
            recordDiscover(in: tag, at: now.instant)
        case .dhcpRelease(let address):
            detectors[tag]?.forget(address)
            leases.release(address, at: now.instant)
        case .dhcpDecline(let address): endLease(of: address, in: tag)
        case .dhcpRequest(let address, _, _, true, _):
            firmwareAddress = (address, now.instant + Self.firmwareIgnorePeriod)
        case .dhcpRequest(let address, let transaction, let isRenewal, false, let server):
            firmwareAddress = nil
            dhcpRequests[tag] = LeaseRequest(
                address: address, transaction: transaction, isRenewal: isRenewal, server: server)
            leases.stopCountingDiscovers(in: tag)
            guard isRenewal else { return }
            let renewed = HeardAddress(
                address, evidence: .lease, sinceSeconds: now.seconds, tag: tag)
            recordLease(renewed, isRenewal: true, at: now)
        default: break
        }
    }

    /// Ends what was heard of a lease (RFC 2131 section 3.1). An address that the guest uses in
    /// another VLAN, or without a lease, stays.
    private mutating func endLease(of address: IPAddress, in tag: VLANID?) {
        if delayedLease?.heard.address == address, delayedLease?.heard.tag == tag {
            delayedLease = nil
        }
        let known = table.addresses.first { $0.address == address }
        if let known, known.tag != tag || known.evidence < .lease { return }
        detectors[tag]?.forget(address)
        table.remove { $0.address == address }
        leases.end(address)
    }

    private mutating func recordDiscover(in tag: VLANID?, at now: ContinuousClock.Instant) {
        guard leases.recordDiscover(in: tag, at: now) else { return }
        for index in checks.indices where checks[index].request.tag == tag {
            checks[index].scheduleQuickQuery(at: now)
        }
    }

    private mutating func recordARPSender(_ heard: HeardAddress, at now: Moment) {
        // Using a requested address implies a lease: the DHCPACK may have passed before the socket
        // began to capture replies.
        if let request = dhcpRequests[heard.tag], request.address == heard.address,
            !request.isRenewal
        {
            dhcpRequests[heard.tag]?.isRenewal = true
            var leased = heard
            leased.evidence = .lease
            recordLease(leased, isRenewal: false, at: now)
        } else if !isFirmwareAddress(heard.address, now) {
            recordUse(heard, at: now)
        }
    }

    private mutating func recordSample(_ heard: HeardAddress, at now: Moment) {
        guard now.instant >= nextSample else { return }
        nextSample = now.instant + Self.sampleInterval
        pendingSamples = max(0, pendingSamples - 1)
        let isConfirmed =
            sampledSources.contains(heard.address) || table.hasStrongEvidence(heard.address)
            || detectors[heard.tag]?.check.old == heard.address
        sampledSources = sampledSources.suffix(HeardAddress.limit - 1) + [heard.address]
        if isConfirmed, !isFirmwareAddress(heard.address, now) { recordUse(heard, at: now) }
    }

    private func isFirmwareAddress(_ address: IPAddress, _ now: Moment) -> Bool {
        firmwareAddress.map { $0.address == address && now.instant < $0.until } ?? false
    }

    /// Records a DHCP lease. If it could displace published addresses, it is held back until ARP
    /// shows whether the guest still has them.
    private mutating func recordLease(
        _ heard: HeardAddress, for seconds: UInt32? = nil, isRenewal: Bool, at now: Moment
    ) {
        let lease = Lease(
            heard.address, lengthSeconds: seconds, isGranted: heard.evidence == .grant)
        leases.record(lease, isRenewal: isRenewal, at: now.instant)
        leases.stopCountingDiscovers(in: heard.tag)
        if let held = delayedLease, held.heard.address == heard.address {
            if heard.evidence > held.heard.evidence { delayedLease?.heard = heard }
            return
        }
        applyDelayedLease(at: now)
        delayedLease = (heard, isRenewal)
        let isKnown =
            isRenewal
            && table.addresses.contains { $0.address == heard.address && $0.evidence >= .lease }
        for (index, request) in checks.map(\.request).enumerated()
        where !isKnown && request.tag == heard.tag && request.address != heard.address
            && !checks[index].delaysNewLease
        {
            checks[index].scheduleQuickQuery(at: now.instant)
        }
        if !checks.contains(where: \.delaysNewLease) { applyDelayedLease(at: now) }
    }

    /// Applies the held lease. Unless it is a renewal, it replaces the IPv4 addresses and the
    /// detector of its VLAN. Addresses that have just answered ARP are kept.
    private mutating func applyDelayedLease(at now: Moment) {
        guard let (heard, isRenewal) = delayedLease.take() else { return }
        if !isRenewal {
            detectors[heard.tag] = nil
            arpResults[heard.tag] = nil
            sampledSources = []
        }
        let alive = checks.filter { $0.progress == .answered }.map(\.request.address).filter {
            $0 != heard.address
        }
        table.removeDisplaced(by: heard, isRenewal: isRenewal, sparing: alive, at: now.instant)
        recordUse(heard, at: now)
    }

    private mutating func recordUse(_ heard: HeardAddress, at now: Moment) {
        let seen = table.add(heard, at: now)
        detectors[heard.tag]?.recordUse(heard.address, seen)
        if heard.otherMAC == nil { leases.resetDiscoverCount(in: heard.tag) }
        leases.clearEnded(heard.address)
        for index in checks.indices where checks[index].request.address == heard.address {
            checks[index].recordUse(at: now.instant)
        }
    }
}
