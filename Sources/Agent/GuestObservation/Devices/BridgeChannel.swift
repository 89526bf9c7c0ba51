import ClusterState
import HostNetwork
import Inventory
import Synchronization
import Threads

/// Sends listening and ARP scan instructions to `pipam-observer`, and buffers its results.
final class BridgeChannel: Sendable {
    private struct Values {
        var connection: ObserverConnection?
        var orders = BridgeOrders()
        var heard: [String: Set<BridgeSighting>] = [:]
        var scanned: ScanAnswers?
    }

    /// Sightings on a bridge beyond this number are dropped until the earlier ones are read.
    private static let sightingLimit = 8_192
    /// Several times as long as the longest scan that can be ordered.
    private static let scanTimeout = Duration.seconds(30)

    private let values = Mutex(Values())
    /// Sent when something was heard.
    let signal = Signal()
    private let scanEnded = Signal()

    /// Sets the connection to the observer and sends it the current orders; `nil` on disconnect.
    func use(_ connection: ObserverConnection?) {
        change { $0.connection = connection }
    }

    /// Has the observer listen on these bridges, and on no others.
    func listen(on bridges: [String]) {
        change { $0.orders.bridges = bridges }
    }

    /// Has the observer listen on the uplinks of VLAN-aware bridges too, or stop that.
    func hearAllVLANs(_ isWanted: Bool) {
        change { $0.orders.hearsAllVLANs = isWanted }
    }

    /// Has the observer listen for router advertisements, or stop that.
    func hearRouters(_ isWanted: Bool) {
        change { $0.orders.hearsRouters = isWanted }
    }

    /// Whether the observer could begin a scan at once.
    var isIdle: Bool { values.withLock { $0.connection != nil && $0.orders.scan == nil } }

    /// Has the observer carry out a scan, after the one under way; `nil` if it does not.
    func scan(_ scan: BridgeOrders.Scan) async -> ScanAnswers? {
        guard values.withLock({ $0.connection != nil }) else { return nil }
        let end = ContinuousClock.now + Self.scanTimeout
        while true {
            change { $0.orders.scan = $0.orders.scan ?? scan }
            if values.withLock({ $0.orders.scan?.number }) == scan.number { break }
            guard ContinuousClock.now < end, !Task.isCancelled else { return nil }
            await Task.pause(for: .milliseconds(50))
        }
        defer { change { $0.orders.scan = nil } }
        while ContinuousClock.now < end, !Task.isCancelled {
            await scanEnded.wait(until: end)
            if let found = values.withLock({ $0.scanned }), found.number == scan.number {
                return found
            }
        }
        return nil
    }

    /// Has the observer send one ARP request for each target. Returns who answered for which
    /// address; `nil` if it could not send them all.
    func ask(_ targets: [BridgeOrders.Scan.Target], from sender: IPAddress, on link: String) async
        -> Set<Device.Key>?
    {
        var answers: Set<Device.Key> = []
        for start in stride(from: 0, to: targets.count, by: BridgeOrders.Scan.targetLimit) {
            let order = BridgeOrders.Scan(
                number: .random(in: .min ... .max), link: link, sender: sender,
                targets: Array(targets.dropFirst(start).prefix(BridgeOrders.Scan.targetLimit)))
            guard let scan = await scan(order), scan.problem.isEmpty else { return nil }
            answers.formUnion(scan.answers.map { Device.Key(address: $0.address, mac: $0.mac) })
        }
        return answers
    }

    /// Updates the state under the lock, and sends the resulting orders to the observer.
    private func change(_ body: (inout Values) -> Void) {
        values.withLock { values in
            body(&values)
            values.connection?.order(values.orders)
        }
    }

    /// Stores a frame's ARP sightings or scan result. Returns `false` for any other kind of frame.
    func receive(_ frame: HostFrame) -> Bool {
        if case .scanned(let answers) = frame {
            values.withLock { $0.scanned = answers }
            scanEnded.send()
            return true
        }
        guard case .heard(let heard) = frame else { return false }
        values.withLock { values in
            for (bridge, sightings) in heard
            where (values.heard[bridge]?.count ?? 0) < Self.sightingLimit {
                values.heard[bridge, default: []].formUnion(sightings)
            }
        }
        signal.send()
        return true
    }

    /// What was heard since the last call, by bridge.
    func drain() -> [String: Set<BridgeSighting>] {
        values.withLock { values in
            defer { values.heard = [:] }
            return values.heard
        }
    }
}
