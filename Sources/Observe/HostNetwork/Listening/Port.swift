import CNetlink
import Glibc
import Inventory
import Threads

/// The packet socket on one VM's tap interface, with rate limits on the work a guest can cause.
final class Port {
    /// Further frames of one second stay in the kernel, which drops them when its buffer is full.
    private static let framesPerSecond = 50
    /// So many changes are reported at once.
    private static let burst = 10

    let tap: PortListeners.Tap
    let vmid: UInt32
    let socket: Int32
    private let set: Int32
    private var memory: PortMemory
    /// The guest's contests and checks, including those of its other ports.
    var orders = PortOrders()
    /// What was last reported to the agent.
    private(set) var reported = HeardPort()
    private(set) var nextTurn: ContinuousClock.Instant?
    private var budget: ReportBudget
    private var second: (end: ContinuousClock.Instant, frames: Int)
    private var isWatched = true
    private var samples = true
    private var hearsAnswers = true
    /// The bridge and VLAN that the port was last in.
    private var link: LinkPrefix.Link?

    /// Opens the packet socket; `nil` if the link has gone meanwhile.
    init?(
        _ tap: PortListeners.Tap, of vmid: UInt32, in set: Int32,
        at now: ContinuousClock.Instant
    ) throws(HostNetworkError) {
        let steps = PortFilter(for: tap.mac, samples: true).steps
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
        self.set = set
        memory = PortMemory(of: tap.mac, at: now)
        nextTurn = memory.nextChange(after: now)
        budget = ReportBudget(burst: Self.burst, at: now)
        second = (now, 0)
    }

    /// A new lease waits for a check, so that `nextTurn` is urgent.
    var holdsLease: Bool { memory.holdsLease }

    /// Reads the frames that wait. Passes on the ARP frames of the VM's own NIC, with their tags.
    func read(
        into buffer: inout [UInt8], at now: ContinuousClock.Instant,
        arp: (ARPFrame, VLANID?) -> Void
    ) {
        if now >= second.end { second = (now + .seconds(1), 0) }
        while second.frames < Self.framesPerSecond {
            var isOutgoing = false
            var tag = UInt16(0)
            let count = pipam_port_receive(socket, &buffer, buffer.count, &isOutgoing, &tag)
            guard count != -EAGAIN else { return }
            // An error counts too: a port that is down gives one, and works once it is up.
            second.frames += 1
            guard count > 0,
                let frame = PortFrame(buffer[..<count], isOutgoing: isOutgoing, of: tap.mac)
            else {
                if count == PortFilter.sampleOctets { memory.skipSample(at: now) }
                continue
            }
            if let own = ARPFrame(buffer[..<count]), own.mac == tap.mac {
                arp(own, VLANID(Int(tag)))
            }
            memory.record(
                frame, tag: VLANID(Int(tag)), isBroadcast: buffer[0] == 0xFF,
                at: Moment(now, seconds: WallClock.nowSeconds()))
            adjust(at: now)
        }
    }

    /// Notes where the port is. Returns whether it has moved, which changes `reported` at once: the
    /// agent must not take what was heard on the former link for news of this one.
    func attach(_ attachment: Attachment?, at now: ContinuousClock.Instant) -> Bool {
        guard let new = attachment?.link else { return false }
        defer { link = new }
        guard link != nil, link != new else { return false }
        memory.noteMove(at: now)
        reported = memory.heard
        nextTurn = now
        return true
    }

    /// Advances the contests and checks, and sends the questions that are due. Returns whether
    /// there is news to report.
    func review(at now: ContinuousClock.Instant) -> Bool {
        memory.hold(orders[tap.key])
        for request in memory.advance(to: Moment(now, seconds: WallClock.nowSeconds())) {
            send(request.frame)
        }
        for solicitation in memory.drainSolicitations() { send(solicitation.frame) }
        adjust(at: now)
        let mayRead = now >= second.end || second.frames < Self.framesPerSecond
        if mayRead != isWatched, pipam_ports_watch(set, socket, mayRead) == 0 {
            isWatched = mayRead
        }
        let heard = memory.heard
        let isReported = heard != reported && now >= budget.next
        if isReported {
            reported = heard
            budget.spend(at: now)
        }
        nextTurn = [
            memory.nextChange(after: now), isWatched ? nil : second.end,
            heard == reported ? nil : budget.next,
        ].compactMap(\.self).min()
        return isReported
    }

    /// Sends a question. One that cannot be sent stays unanswered, which alone decides nothing.
    private func send(_ encode: (_ port: MACAddress, _ guest: MACAddress) -> [UInt8]) {
        var octets = [UInt8](repeating: 0, count: 6)
        guard pipam_port_address(socket, &octets) == 0, let own = MACAddress(octets: octets[...])
        else { return }
        let frame = encode(own, tap.mac)
        _ = Glibc.send(socket, frame, frame.count, 0)
    }

    /// Lets the socket pass what is needed now, and no more.
    private func adjust(at now: ContinuousClock.Instant) {
        if memory.wantsAnswers(at: now) != hearsAnswers,
            pipam_port_hear_outgoing(socket, !hearsAnswers) == 0
        {
            hearsAnswers.toggle()
        }
        guard memory.wantsSample(at: now) != samples else { return }
        let steps = PortFilter(for: tap.mac, samples: !samples).steps
        if pipam_port_filter(socket, steps, UInt16(steps.count)) == 0 { samples.toggle() }
    }
}
