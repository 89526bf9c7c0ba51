import ClusterState
import HostNetwork
import Inventory
import Threads

/// A round of ARP requests on one link, each sent to one MAC address alone.
struct UnicastARPRound: Sendable {
    /// How many ARP requests a target gets, about a second apart, before it counts as absent.
    private static let attempts = 3
    /// The pause between attempts. With the observer's one-second wait, it outlasts the kernel's
    /// lock time for a neighbour entry.
    private static let pause = Duration.milliseconds(100)

    let channel: BridgeChannel
    /// The link and source address from which this host sends the requests.
    let asker: ProbeInterface

    /// Sends unicast ARP requests with retries. Returns the IP and MAC address pairs that answered,
    /// or `nil` if the observer could not send them.
    ///
    /// - Parameter targets: what to ask, given the answers so far.
    func run(_ targets: @Sendable (Set<Device.Key>) -> [Device.Key]) async -> Set<Device.Key>? {
        // The kernel believes these answers too, and would send the router's traffic to the other
        // claimant. So the neighbour that it had is asked first, and again if it was displaced.
        let neighbours = neighbours()
        var answers = Set<Device.Key>()
        var sent: [Device.Key: Int] = [:]
        while true {
            let asked = Set(sent.keys.map(\.address))
            let displaced = neighbours.subtracting(self.neighbours())
                .filter { asked.contains($0.address) && (sent[$0] ?? 0) <= Self.attempts }
            let open = displaced.union(
                targets(answers).filter {
                    !answers.contains($0) && (sent[$0] ?? 0) < Self.attempts
                }
            )
            let ordered =
                open.intersection(neighbours).sorted() + open.subtracting(neighbours).sorted()
            let next = Array(ordered.prefix(BridgeRequest.Scan.targetLimit))
            guard !next.isEmpty else { return answers }
            guard let found = await send(next) else { return nil }
            answers.formUnion(found)
            for target in next { sent[target, default: 0] += 1 }
            await Task.pause(for: Self.pause)
        }
    }

    private func neighbours() -> Set<Device.Key> {
        Set(
            HostKernel.neighbours(on: asker.link).map { Device.Key(address: $0.key, mac: $0.value) }
        )
    }

    private func send(_ targets: [Device.Key]) async -> Set<Device.Key>? {
        await channel.sendARPRequests(
            targets.map { .init($0.address, mac: $0.mac) }, from: asker.own.address,
            on: asker.link)
    }
}
