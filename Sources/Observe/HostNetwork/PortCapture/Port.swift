import CNetlink
import Glibc
import Inventory
import Threads

/// The packet socket on one VM's tap interface, with rate limits on the work a guest can cause.
final class Port {
    /// The most frames read per second. The rest stay in the socket's buffer, and the kernel drops
    /// frames when that is full.
    private static let framesPerSecond = 50
    /// How many changes may be reported in a row before the rate limit applies.
    private static let reportBurstLimit = 10

    let tap: PortListeners.Tap
    let vmid: UInt32
    let socket: Int32
    private let epollDescriptor: Int32
    private var tracker: PortAddressTracker
    /// The address checks that the agent has requested for this guest, on any of its ports.
    var portChecks = PortChecks()
    /// What was last reported to the agent.
    private(set) var reported = HeardPort()
    private(set) var nextDeadline: ContinuousClock.Instant?
    private var budget: ReportBudget
    private var rateWindow: (end: ContinuousClock.Instant, frames: Int)
    private var isInEpollSet = true
    private var samplesPackets = true
    private var capturesDHCPReplies = true
    /// The bridge and VLAN that the port was last in.
    private var link: LinkPrefix.Link?

    /// Opens the packet socket; `nil` if the link has gone meanwhile.
    init?(
        _ tap: PortListeners.Tap, of vmid: UInt32, in set: Int32,
        at now: ContinuousClock.Instant
    ) throws(HostNetworkError) {
        let steps = PortFilter(for: tap.mac, samples: true).instructions
        let socket = pipam_port_open(tap.index, steps, UInt16(steps.count))
        guard socket != -ENODEV else { return nil }
        guard socket >= 0 else { throw .failed("packet socket", socket) }
        let status = pipam_ports_watch(set, socket, true)
        guard status == 0 else {
            close(socket)
            throw .failed("epoll_ctl", status)
        }
        self.tap = tap
        self.vmid = vmid
        self.socket = socket
        self.epollDescriptor = set
        tracker = PortAddressTracker(of: tap.mac, at: now)
        nextDeadline = tracker.nextDeadline(after: now)
        budget = ReportBudget(burst: Self.reportBurstLimit, at: now)
        rateWindow = (now, 0)
    }

    /// Whether a new lease is held back for an ARP check. If so, `nextDeadline` must not be
    /// delayed.
    var delaysNewLease: Bool { tracker.delaysNewLease }

    /// Reads and records the queued frames, up to the rate limit. Calls `arp` with each ARP frame
    /// and its VLAN tag.
    func read(
        into buffer: inout [UInt8], at now: ContinuousClock.Instant,
        arp: (ARPFrame, VLANID?) -> Void
    ) {
        if now >= rateWindow.end { rateWindow = (now + .seconds(1), 0) }
        while rateWindow.frames < Self.framesPerSecond {
            var isOutgoing = false
            var tag = UInt16(0)
            let count = pipam_port_receive(socket, &buffer, buffer.count, &isOutgoing, &tag)
            guard count != -EAGAIN else { return }
            // Errors count towards the limit but do not close the socket: a port that is down
            // returns an error, and works again once it is up.
            rateWindow.frames += 1
            if count > 0, !isOutgoing, let frame = ARPFrame(buffer[..<count]) {
                arp(frame, VLANID(Int(tag)))
            }
            guard count > 0,
                let frame = PortFrame(buffer[..<count], isOutgoing: isOutgoing, of: tap.mac)
            else {
                if count == PortFilter.sampleOctets { tracker.skipSample(at: now) }
                continue
            }
            tracker.record(
                frame, tag: VLANID(Int(tag)), isBroadcast: buffer[0] == 0xFF,
                at: Moment(now, seconds: WallClock.nowSeconds()))
            updateCaptureFilter(at: now)
        }
    }

    /// Records the port's bridge and VLAN, and returns whether they changed. A move updates
    /// `reported` at once, so that the agent does not attribute addresses from the previous link to
    /// the new one.
    func attach(_ attachment: Attachment?, at now: ContinuousClock.Instant) -> Bool {
        guard let new = attachment?.link else { return false }
        defer { link = new }
        guard link != nil, link != new else { return false }
        tracker.forgetIPv6(at: now)
        reported = tracker.heard
        nextDeadline = now
        return true
    }

    /// Advances the address checks, sends the ARP requests and neighbour solicitations that are
    /// due, and sets `nextDeadline`. Returns whether `reported` changed.
    func advance(at now: ContinuousClock.Instant) -> Bool {
        tracker.setChecks(portChecks[tap.key])
        for request in tracker.advance(to: Moment(now, seconds: WallClock.nowSeconds())) {
            send(request.frame)
        }
        for solicitation in tracker.drainSolicitations() { send(solicitation.frame) }
        updateCaptureFilter(at: now)
        let mayRead = now >= rateWindow.end || rateWindow.frames < Self.framesPerSecond
        if mayRead != isInEpollSet, pipam_ports_watch(epollDescriptor, socket, mayRead) == 0 {
            isInEpollSet = mayRead
        }
        let heard = tracker.heard
        let isReported = heard != reported && now >= budget.next
        if isReported {
            reported = heard
            budget.spend(at: now)
        }
        nextDeadline = [
            tracker.nextDeadline(after: now), isInEpollSet ? nil : rateWindow.end,
            heard == reported ? nil : budget.next,
        ].compactMap(\.self).min()
        return isReported
    }

    /// Sends a request to the guest from the tap's own MAC address. Errors are ignored: the request
    /// then goes unanswered, which by itself decides nothing.
    private func send(_ encode: (_ port: MACAddress, _ guest: MACAddress) -> [UInt8]) {
        var octets = [UInt8](repeating: 0, count: 6)
        guard pipam_port_address(socket, &octets) == 0, let own = MACAddress(octets: octets[...])
        else { return }
        let frame = encode(own, tap.mac)
        _ = Glibc.send(socket, frame, frame.count, 0)
    }

    /// Turns the capture of DHCP replies and of packet samples on or off, as currently needed.
    private func updateCaptureFilter(at now: ContinuousClock.Instant) {
        if tracker.wantsDHCPReplies(at: now) != capturesDHCPReplies,
            pipam_port_hear_outgoing(socket, !capturesDHCPReplies) == 0
        {
            capturesDHCPReplies.toggle()
        }
        guard tracker.wantsSample(at: now) != samplesPackets else { return }
        let steps = PortFilter(for: tap.mac, samples: !samplesPackets).instructions
        if pipam_port_filter(socket, steps, UInt16(steps.count)) == 0 { samplesPackets.toggle() }
    }
}
