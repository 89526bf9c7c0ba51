import ClusterState
import HostNetwork
import Inventory

@testable import GuestObservation

/// What the hosts hear of devices, and their questions about duplicates.
struct ListeningBridges {
    private var uses = AddressUses()
    private var schedules: [String: DuplicateSchedule] = [:]
    private var index: UInt64?

    mutating func hear(
        _ address: IPAddress, from mac: String, in pool: ClaimPool? = nil,
        on hosts: inout ListeningHosts
    )
        throws
    {
        let now = hosts.now.seconds
        let state = hosts.state
        guard let mac = MACAddress(mac),
            let pool = pool
                ?? state.networks.configured(around: ScopedAddress(address)).narrowest?.network.pool
        else { return }
        uses.expire(atSeconds: now)
        uses.record(BridgeSighting(address, mac: mac, isReply: false), in: pool, atSeconds: now)
        for node in ListeningHosts.nodes {
            schedules[node]?.resetBackoff(mac, lastMessageAt: ScopedAddress(address))
            for found in uses.findings(
                on: HostID(node, at: .lone), everywhere: false, in: hosts.state, atSeconds: now)
                + uses.guestMACFindings(in: hosts.state, atSeconds: now)
            {
                try hosts.report(DeviceReport([found.device], in: found.pool))
            }
        }
        uses.finishBatch()
    }

    /// Asks what is due.
    mutating func ask(_ world: World, on hosts: inout ListeningHosts) throws {
        let now = hosts.now.seconds
        let hasChanged = index != hosts.state.index
        index = hosts.state.index
        for node in ListeningHosts.nodes {
            if hasChanged {
                schedules[node, default: .init()].update(
                    hosts.state.possibleDuplicateIPs(for: HostID(node, at: .lone)))
            }
            for suspect in schedules[node]?.due(atSeconds: now) ?? [] {
                let users = world.users.mapValues { $0.map { MACAddress($0) } }
                let answers = (0..<3).reduce(into: Set<Device.Key>()) { answers, _ in
                    let questions = suspect.requests(after: answers)
                    answers.formUnion(
                        questions.filter { users[$0.address]?.contains($0.mac) == true })
                }
                for (pool, device) in suspect.outcome(of: answers, atSeconds: now) {
                    try hosts.report(DeviceReport([device], in: pool, wasAsked: true))
                }
                schedules[node]?.recordOutcome(answers, about: suspect, atSeconds: now)
            }
        }
    }
}

extension ListeningHosts {
    mutating func report(_ report: DeviceReport) throws {
        if state.isChange(report, atSeconds: now.seconds) { try apply(.reportDevices(report)) }
    }
}
