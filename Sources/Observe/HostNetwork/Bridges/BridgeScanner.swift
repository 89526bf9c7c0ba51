import Bridging
import Inventory

/// Runs the ARP scans that the agent requests, one at a time and rate-limited. Checks that the
/// sender is the host's own address in the targets' network, unless the requests go to single MAC
/// addresses on a guest's port. Only one thread may use it.
final class BridgeScanner {
    private struct ActiveScan {
        let request: BridgeRequest.Scan
        let socket: ARPSocket
        var remainingTargets: ArraySlice<BridgeRequest.Scan.Target>
        var answers: Set<BridgeSighting> = []
    }

    /// The pause between ARP requests, which gives about 100 a second.
    private static let requestInterval = Duration.milliseconds(10)
    /// How long the last request may take to be answered. Linux as a proxy waits up to 0.8 s.
    private static let timeout = Duration.seconds(1)
    /// How long after a scan its answers may still wait in the sockets of `BridgeListeners`.
    private static let lateReplyWindow = Duration.seconds(3)
    private static let answerLimit = 4 * BridgeRequest.Scan.targetLimit

    private var activeScan: ActiveScan?
    private var lastScan: (request: BridgeRequest.Scan, activeAt: ContinuousClock.Instant)?
    /// When `advance` has something to do; `nil` if no scan is under way.
    private(set) var nextDeadline: ContinuousClock.Instant?
    /// The replies or the error of the last finished scan.
    private(set) var result: ARPScanResult?

    /// The sender of a scan that is under way, or has just ended.
    func sender(at now: ContinuousClock.Instant) -> IPAddress? {
        lastScan.flatMap { now < $0.activeAt + Self.lateReplyWindow ? $0.request.sender : nil }
    }

    /// Begins or continues the scan that is requested. Returns whether it has just ended.
    func advance(
        _ request: BridgeRequest.Scan?, on host: HostModel, at now: ContinuousClock.Instant
    )
        -> Bool
    {
        guard let request else {
            activeScan = nil
            nextDeadline = nil
            return false
        }
        do throws(HostNetworkError) {
            if request.id != lastScan?.request.id {
                lastScan = (request, now)
                nextDeadline = now
                activeScan = try Self.begin(request, on: host)
            }
            guard let due = nextDeadline, now >= due else { return false }
            lastScan = (request, now)
            guard try !sendNextRequest(at: now) else { return false }
            result = ARPScanResult(
                id: request.id, answers: Array(activeScan?.answers ?? []), problem: "")
        } catch {
            result = ARPScanResult(id: request.id, answers: [], problem: "\(error)")
        }
        activeScan = nil
        nextDeadline = nil
        return true
    }

    private static func begin(_ request: BridgeRequest.Scan, on host: HostModel)
        throws(HostNetworkError) -> ActiveScan
    {
        if let port = host.table[request.link]?.guestPort {
            guard request.targets.allSatisfy({ $0.mac != nil }),
                let socket = try ARPSocket(port.index, isPort: true)
            else { throw .failed(call: request.link, reason: "a guest's port gets no broadcast") }
            return ActiveScan(
                request: request, socket: socket, remainingTargets: request.targets[...])
        }
        let isOwn = host.ownAddresses[request.link]?.contains { own in
            own.address == request.sender
                && request.targets.allSatisfy { own.network.contains($0.address) }
        }
        guard isOwn ?? false, let link = host.table[request.link],
            let socket = try ARPSocket(link.index)
        else {
            throw .failed(call: request.link, reason: "it has no address in the network to scan")
        }
        return ActiveScan(request: request, socket: socket, remainingTargets: request.targets[...])
    }

    /// Reads answers, and sends the next request. Returns `false` if there is none left.
    private func sendNextRequest(at now: ContinuousClock.Instant) throws(HostNetworkError) -> Bool {
        guard var scan = activeScan.take() else { return false }
        defer { activeScan = scan }
        let request = scan.request
        let socket = scan.socket
        let add = { (frame: ARPFrame) in
            guard request.targets.contains(where: { $0.address == frame.sender }),
                scan.answers.count < Self.answerLimit
            else { return }
            scan.answers.insert(BridgeSighting(frame.sender, mac: frame.mac, isReply: true))
        }
        if socket.isPort {
            socket.readFromGuest(upTo: Self.answerLimit, add)
        } else {
            socket.read(upTo: Self.answerLimit) { frame, wasTagged in
                if !wasTagged, frame.replyTarget == request.sender { add(frame) }
            }
        }
        guard let target = scan.remainingTargets.popFirst() else { return false }
        if target.address != request.sender {
            let tag = socket.isPort ? target.tag : nil
            let arp = ARPRequest(sender: request.sender, target: target.address, tag: tag)
            try socket.sendRequest(arp, of: target.mac)
        }
        nextDeadline = now + (scan.remainingTargets.isEmpty ? Self.timeout : Self.requestInterval)
        return true
    }
}
