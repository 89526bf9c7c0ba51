import ClusterState
import HostNetwork
import Inventory
import Synchronization
import Threads

/// Sends listening and ARP scan instructions to `pipam-observer`, and buffers its results.
final class BridgeChannel: Sendable {
    private struct Values {
        var connection: ObserverConnection?
        var request = BridgeRequest()
        var sightings: [String: Set<BridgeSighting>] = [:]
        var lastScanResult: ARPScanResult?
    }

    /// Sightings on a bridge beyond this number are dropped until the earlier ones are read.
    private static let sightingLimit = 8_192
    /// Several times as long as the longest scan that can be requested.
    private static let scanTimeout = Duration.seconds(30)

    private let values = Mutex(Values())
    /// Sent when something was heard.
    let signal = Signal()
    private let scanEnded = Signal()

    /// Sets the connection to the observer and sends it the current request; `nil` on disconnect.
    func setConnection(_ connection: ObserverConnection?) {
        updateAndSend { $0.connection = connection }
    }

    /// Has the observer listen on these bridges, and on no others.
    func listen(on bridges: [String]) {
        updateAndSend { $0.request.bridges = bridges }
    }

    /// Has the observer listen on the uplinks of VLAN-aware bridges too, or stop that.
    func setCapturesAllVLANs(_ isWanted: Bool) {
        updateAndSend { $0.request.capturesAllVLANs = isWanted }
    }

    func setCapturesRouterAdvertisements(_ isWanted: Bool) {
        updateAndSend { $0.request.capturesRouterAdvertisements = isWanted }
    }

    /// Whether the observer could begin a scan at once.
    var isIdle: Bool { values.withLock { $0.connection != nil && $0.request.scan == nil } }

    /// Has the observer carry out a scan, after the one under way; `nil` if it does not.
    func scan(_ scan: BridgeRequest.Scan) async -> ARPScanResult? {
        guard values.withLock({ $0.connection != nil }) else { return nil }
        let end = ContinuousClock.now + Self.scanTimeout
        while true {
            updateAndSend { $0.request.scan = $0.request.scan ?? scan }
            if values.withLock({ $0.request.scan?.id }) == scan.id { break }
            guard ContinuousClock.now < end, !Task.isCancelled else { return nil }
            await Task.pause(for: .milliseconds(50))
        }
        defer { updateAndSend { $0.request.scan = nil } }
        while ContinuousClock.now < end, !Task.isCancelled {
            await scanEnded.wait(until: end)
            if let found = values.withLock({ $0.lastScanResult }), found.id == scan.id {
                return found
            }
        }
        return nil
    }

    /// Has the observer send one ARP request for each target. Returns who answered for which
    /// address; `nil` if it could not send them all.
    func sendARPRequests(
        _ targets: [BridgeRequest.Scan.Target], from sender: IPAddress, on link: String
    ) async
        -> Set<Device.Key>?
    {
        var answers: Set<Device.Key> = []
        for start in stride(from: 0, to: targets.count, by: BridgeRequest.Scan.targetLimit) {
            let request = BridgeRequest.Scan(
                number: .random(in: .min ... .max), link: link, sender: sender,
                targets: Array(targets.dropFirst(start).prefix(BridgeRequest.Scan.targetLimit)))
            guard let scan = await scan(request), scan.problem.isEmpty else { return nil }
            answers.formUnion(scan.answers.map { Device.Key(address: $0.address, mac: $0.mac) })
        }
        return answers
    }

    private func updateAndSend(_ body: (inout Values) -> Void) {
        values.withLock { values in
            body(&values)
            values.connection?.setBridgeRequest(values.request)
        }
    }

    /// Stores a frame's ARP sightings or scan result. Returns `false` for any other kind of frame.
    func receive(_ frame: HostFrame) -> Bool {
        if case .scanResult(let answers) = frame {
            values.withLock { $0.lastScanResult = answers }
            scanEnded.send()
            return true
        }
        guard case .arpSightings(let heard) = frame else { return false }
        values.withLock { values in
            for (bridge, sightings) in heard
            where (values.sightings[bridge]?.count ?? 0) < Self.sightingLimit {
                values.sightings[bridge, default: []].formUnion(sightings)
            }
        }
        signal.send()
        return true
    }

    /// What was heard since the last call, by bridge.
    func drain() -> [String: Set<BridgeSighting>] {
        values.withLock { values in
            defer { values.sightings = [:] }
            return values.sightings
        }
    }
}
