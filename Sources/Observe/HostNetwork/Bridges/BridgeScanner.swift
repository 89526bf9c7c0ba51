import Bridging
import Inventory

/// Runs the ARP scans that the agent orders, one at a time and rate-limited. Checks that the sender
/// is the host's own address in the targets' network, unless the requests go to single MAC
/// addresses on a guest's port. Only one thread may use it.
final class BridgeScanner {
    private struct Running {
        let order: BridgeOrders.Scan
        let socket: ARPSocket
        /// The targets that are yet to be asked.
        var rest: ArraySlice<BridgeOrders.Scan.Target>
        var answers: Set<BridgeSighting> = []
    }

    /// The pause between ARP requests, which gives about 100 a second.
    private static let pause = Duration.milliseconds(10)
    /// How long the last request may take to be answered. Linux as a proxy waits up to 0.8 s.
    private static let timeout = Duration.seconds(1)
    /// How long after a scan its answers may still wait in the sockets of `BridgeListeners`.
    private static let afterglow = Duration.seconds(3)
    private static let answerLimit = 4 * BridgeOrders.Scan.targetLimit

    private var running: Running?
    private var last: (order: BridgeOrders.Scan, turn: ContinuousClock.Instant)?
    /// When `turn` has something to do; `nil` if no scan is under way.
    private(set) var nextTurn: ContinuousClock.Instant?
    /// The replies or the error of the last finished scan.
    private(set) var result: ScanAnswers?

    /// The sender of a scan that is under way, or has just ended.
    func sender(at now: ContinuousClock.Instant) -> IPAddress? {
        last.flatMap { now < $0.turn + Self.afterglow ? $0.order.sender : nil }
    }

    /// Begins or continues the scan that is ordered. Returns whether it has just ended.
    func turn(_ order: BridgeOrders.Scan?, on host: HostModel, at now: ContinuousClock.Instant)
        -> Bool
    {
        guard let order else {
            running = nil
            nextTurn = nil
            return false
        }
        do throws(HostNetworkError) {
            if order.number != last?.order.number {
                last = (order, now)
                nextTurn = now
                running = try Self.begin(order, on: host)
            }
            guard let due = nextTurn, now >= due else { return false }
            last = (order, now)
            guard try !proceed(at: now) else { return false }
            result = ScanAnswers(
                number: order.number, answers: Array(running?.answers ?? []), problem: "")
        } catch {
            result = ScanAnswers(number: order.number, answers: [], problem: "\(error)")
        }
        running = nil
        nextTurn = nil
        return true
    }

    private static func begin(_ order: BridgeOrders.Scan, on host: HostModel)
        throws(HostNetworkError) -> Running
    {
        if let port = host.table[order.link]?.guestPort {
            guard order.targets.allSatisfy({ $0.mac != nil }),
                let socket = try ARPSocket(port.index, isPort: true)
            else { throw .failed(call: order.link, reason: "a guest's port gets no broadcast") }
            return Running(order: order, socket: socket, rest: order.targets[...])
        }
        let isOwn = host.ownAddresses[order.link]?.contains { own in
            own.address == order.sender
                && order.targets.allSatisfy { own.network.contains($0.address) }
        }
        guard isOwn ?? false, let link = host.table[order.link],
            let socket = try ARPSocket(link.index)
        else { throw .failed(call: order.link, reason: "it has no address in the network to scan") }
        return Running(order: order, socket: socket, rest: order.targets[...])
    }

    /// Reads answers, and sends the next request. Returns `false` if there is none left.
    private func proceed(at now: ContinuousClock.Instant) throws(HostNetworkError) -> Bool {
        guard var scan = running.take() else { return false }
        defer { running = scan }
        let order = scan.order
        let socket = scan.socket
        let add = { (frame: ARPFrame) in
            guard order.targets.contains(where: { $0.address == frame.sender }),
                scan.answers.count < Self.answerLimit
            else { return }
            scan.answers.insert(BridgeSighting(frame.sender, mac: frame.mac, isReply: true))
        }
        if socket.isPort {
            socket.readFromGuest(upTo: Self.answerLimit, add)
        } else {
            socket.read(upTo: Self.answerLimit) { frame, wasTagged in
                if !wasTagged, frame.asker == order.sender { add(frame) }
            }
        }
        guard let target = scan.rest.popFirst() else { return false }
        if target.address != order.sender {
            let tag = socket.isPort ? target.tag : nil
            let request = ARPRequest(sender: order.sender, target: target.address, tag: tag)
            try socket.ask(request, of: target.mac)
        }
        nextTurn = now + (scan.rest.isEmpty ? Self.timeout : Self.pause)
        return true
    }
}
