import Inventory

/// The IPv6 part of `PortAddressTracker`: learns a VM's untagged addresses from neighbour discovery
/// and DHCPv6, and checks those that the agent names. It has no clock.
struct PortIPv6: Sendable {
    private var checks: [IPv6LivenessCheck] = []
    private(set) var leases = PortLeases()
    /// The guest's last message to DHCPv6 servers, until one answers it.
    private var request: DHCPv6Message?
    /// When the port was opened, or the guest's NIC last came up.
    private var startedAt: ContinuousClock.Instant
    /// When the guest's operating system last sent something.
    private var lastActivity: ContinuousClock.Instant?
    /// An ARP check of the guest's IPv4 address. A reply shows that the guest is up, so that an
    /// unanswered solicitation means that the IPv6 address is gone.
    private var controlProbe: ARPQuery?
    /// Whether a test that the guest is up was attempted since the last check's solicitation.
    private var hasSentControlProbe = false
    /// The solicitations that are due.
    var solicitations: [NeighbourSolicitation] = []

    init(at now: ContinuousClock.Instant) { startedAt = now }

    /// The addresses that are silent, or whose lease has run out.
    var results: [(address: IPAddress, progress: LivenessCheckRequest.Progress)] {
        checks.compactMap { check in check.progress.map { (check.request.address, $0) } }
    }

    /// The deadlines at which `advance` has something to do.
    var deadlines: [ContinuousClock.Instant?] {
        checks.flatMap(\.deadlines) + [
            controlProbe?.isFinished == false ? controlProbe?.nextStep : nil
        ]
    }

    mutating func setChecks(_ requested: [LivenessCheckRequest], at now: ContinuousClock.Instant) {
        checks = requested.prefix(HeardAddress.limit).map { request in
            var check =
                checks.first { $0.request.address == request.address }
                ?? IPv6LivenessCheck(request, at: now)
            check.request = request
            return check
        }
    }

    /// Advances the checks, and removes silent and expired addresses from `list`. Returns the ARP
    /// requests to send.
    ///
    /// - Parameter ipv4: a published IPv4 address that the guest may be asked for.
    /// - Parameter isProbing: the guest has just sent an ARP probe, which shows that it is up.
    mutating func advance(
        to now: ContinuousClock.Instant, beside ipv4: LivenessCheckRequest?, isProbing: Bool,
        list: inout HeardAddressTable
    ) -> [ARPRequest] {
        if isProbing {
            lastActivity = now
            controlProbe = nil
        }
        for index in checks.indices {
            let address = checks[index].request.address
            let start = max(startedAt, leases.lastMessage(about: address) ?? startedAt)
            if checks[index].advance(to: now, since: start, lastActivity: lastActivity) {
                solicitations.append(NeighbourSolicitation(target: address))
                hasSentControlProbe = false
            }
        }
        for (address, progress) in results {
            list.remove { $0.address == address }
            if progress == .leaseRunOut { leases.forget(address) }
        }
        if !hasSentControlProbe,
            checks.contains(where: { $0.needsControlProbe(at: now, lastActivity: lastActivity) })
        {
            sendControlProbe(ipv4, among: list, at: now)
        }
        return controlProbe?.advance(to: now) ?? []
    }

    /// Tests whether the guest is up, with ARP for its IPv4 address. Without one, it solicits the
    /// most recently heard IPv6 address that is not itself being checked.
    private mutating func sendControlProbe(
        _ ipv4: LivenessCheckRequest?, among list: HeardAddressTable,
        at now: ContinuousClock.Instant
    ) {
        hasSentControlProbe = true
        guard let ipv4 else {
            let other = list.lastSeen.filter { address, _ in
                address.isIPv6 && !checks.contains { $0.request.address == address }
            }.max { $0.value.sequence < $1.value.sequence }
            if let other { solicitations.append(NeighbourSolicitation(target: other.key)) }
            return
        }
        controlProbe = ARPQuery(
            for: [ipv4.address], in: [ipv4.network].compactMap(\.self), tag: ipv4.tag,
            timing: .quick,
            at: now)
    }

    // MARK: Frames

    /// Returns whether an ARP reply answers a request of ours.
    mutating func record(replyFor address: IPAddress, to replyTarget: IPAddress) -> Bool {
        controlProbe?.record(replyFor: address, to: replyTarget) ?? false
    }

    /// Lets the checks run again if a frame shows that the guest is up or its addresses are
    /// changing.
    ///
    /// - Parameter isNew: returns true for an address that was not heard on this port before.
    mutating func rescheduleChecks(
        after frame: PortFrame, isBroadcast: Bool, at now: ContinuousClock.Instant,
        isNew: (IPAddress) -> Bool
    ) {
        if frame == .linkLocalProbe { startedAt = now }
        guard !checks.isEmpty else { return }
        if frame.isFromGuestOS { lastActivity = now }
        let isChange = frame.showsChange(isNew: isNew)
        for index in checks.indices {
            if frame == .linkLocalProbe { checks[index].resetForBoot(at: now) }
            if isChange { checks[index].resetBackoff(at: now) }
            if frame.isFromGuestOS {
                checks[index].recordTraffic(isBroadcast: isBroadcast, at: now)
            }
        }
    }

    mutating func recordNeighbourDiscovery(
        _ address: IPAddress, in list: inout HeardAddressTable, at now: Moment
    ) {
        // Using a requested address implies a lease. The Reply may have passed before the socket
        // began to capture replies, and a Reply to Confirm does not list the address.
        let isRequested =
            request?.kind == .request && request?.addresses.map(\.address).contains(address) == true
        if isRequested, leases.lastMessage(about: address) == nil {
            leases.record(Lease(address, isGranted: false), isRenewal: false, at: now.instant)
        }
        let isLeased = leases.leases.contains { $0.address == address && !$0.isReleased }
        recordUse(address, isLeased ? .lease : .request, in: &list, at: now)
    }

    /// Records a DHCPv6 message. A reply counts only if it answers the guest's own message.
    mutating func record(_ message: DHCPv6Message, in list: inout HeardAddressTable, at now: Moment)
    {
        guard message.kind != .reply else { return recordReply(message, in: &list, at: now) }
        request = message
        for address in message.addresses.map(\.address) {
            switch message.kind {
            case .renewal:
                leases.record(Lease(address, isGranted: false), isRenewal: true, at: now.instant)
                recordUse(address, .lease, in: &list, at: now)
            case .repeatedRenewal: leases.retractRenewal(of: address)
            case .release: leases.release(address, at: now.instant)
            case .decline: withdraw(address, from: &list)
            case .solicit, .request, .reply: break
            }
        }
    }

    private mutating func recordReply(
        _ reply: DHCPv6Message, in list: inout HeardAddressTable, at now: Moment
    ) {
        guard let asked = request, asked.transaction == reply.transaction,
            asked.kind != .release, asked.kind != .decline
        else { return }
        request = nil
        let isRenewal = asked.kind == .renewal || asked.kind == .repeatedRenewal
        let succeeded = reply.addresses.filter { $0.isPreferred && $0.validSeconds > 0 }
            .map { AddressKind(of: $0.address) }
        let granted = reply.addresses.filter {
            $0.validSeconds > 0
                && ($0.isPreferred || !succeeded.contains(AddressKind(of: $0.address)))
        }
        // A new lease replaces earlier leases of the same kind (global or unique local).
        let outdated = list.addresses.filter {
            !isRenewal && $0.isIPv6Lease && succeeded.contains(AddressKind(of: $0.address))
        }
        for address in outdated.map(\.address) + reply.addresses.map(\.address)
        where !granted.contains(where: { $0.address == address }) {
            withdraw(address, from: &list)
        }
        for given in granted {
            let length = given.validSeconds == .max ? nil : given.validSeconds
            leases.record(
                Lease(given.address, lengthSeconds: length, isGranted: true), isRenewal: isRenewal,
                at: now.instant)
            recordUse(given.address, .grant, in: &list, at: now)
        }
    }

    private mutating func withdraw(_ address: IPAddress, from list: inout HeardAddressTable) {
        leases.forget(address)
        list.remove { $0.address == address }
        for index in checks.indices where checks[index].request.address == address {
            checks[index].endLease()
        }
    }

    private mutating func recordUse(
        _ address: IPAddress, _ evidence: HeardAddress.Evidence, in list: inout HeardAddressTable,
        at now: Moment
    ) {
        let heard = HeardAddress(
            address, evidence: evidence, prefixLength: evidence >= .lease ? 128 : nil,
            sinceSeconds: now.seconds)
        _ = list.add(heard, at: now)
        for index in checks.indices where checks[index].request.address == address {
            checks[index].recordUse()
        }
    }
}

extension PortFrame {
    /// Whether the frame comes from the guest's operating system, not its firmware or a DHCP
    /// server.
    fileprivate var isFromGuestOS: Bool {
        switch self {
        case .dhcpAck, .dhcpNak, .dhcpDecline, .dhcpOther,
            .dhcpRequest(_, _, _, isFirmware: true, _):
            false
        case .dhcpv6(let message): message.kind != .reply
        default: true
        }
    }

    /// Whether the frame shows the guest getting or renewing a lease, or taking another address.
    fileprivate func showsChange(isNew: (IPAddress) -> Bool) -> Bool {
        switch self {
        case .dhcpAck, .dhcpRequest(_, _, _, isFirmware: false, _), .arpProbe: true
        case .dhcpv6(let message): message.kind != .solicit
        case .arpRequest(let address), .gratuitousARP(let address),
            .neighbourDiscovery(let address):
            isNew(address)
        default: false
        }
    }
}
