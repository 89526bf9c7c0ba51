import ClusterState
import HostNetwork
import Inventory

@testable import GuestObservation

/// The hosts' questions about sightings behind their guests. An inquiry takes no time here.
struct AskingHosts {
    /// The addresses that answer only at a MAC address of their own, instead of the NIC's.
    var macvlans: [IPAddress: MACAddress] = [:]
    /// The requests that were sent on ports.
    private(set) var sent: [BridgeRequest.Scan.Target] = []
    private var schedules: [String: SightingSchedule] = [:]
    private var index: UInt64?

    mutating func start(asks: Bool) {
        for node in ListeningHosts.nodes { schedules[node] = SightingSchedule(asks: asks) }
        index = nil
    }

    mutating func stop() { schedules = [:] }

    func nextTurn(after now: Moment) -> ContinuousClock.Instant? {
        schedules.values.compactMap(\.nextDueSeconds).min().map {
            now.instant + .seconds(Int($0) - Int(now.seconds))
        }
    }

    /// Makes the inquiries that are due, and returns what they have to report.
    mutating func ask(
        _ state: ReplicatedState, atSeconds now: UInt64, _ respond: ListeningHosts.Responder
    ) -> [DeviceReport] {
        let hasChanged = exchange(&index, with: state.index) != state.index
        var outcomes: [DeviceReport] = []
        for node in schedules.keys.sorted() {
            if hasChanged {
                schedules[node]?.update(
                    SightingBehindGuest.all(in: state, atSeconds: now) { $0.node == node })
            }
            for var inquiry in schedules[node]?.due(atSeconds: now) ?? [] {
                let route = GuestPortProbeSettings(for: inquiry, among: state.networks.all())
                sent += route.targets(for: inquiry.nextTargets)
                finish(&inquiry, respond)
                schedules[node]?.recordOutcome(inquiry, isReported: true, atSeconds: now)
                outcomes += [inquiry.outcome].compactMap(\.self)
            }
        }
        return outcomes
    }

    /// Asks for every sighting, and returns what there is to report.
    func scan(_ state: ReplicatedState, atSeconds now: UInt64, _ respond: ListeningHosts.Responder)
        -> [DeviceReport]
    {
        let all = SightingBehindGuest.all(in: state, atSeconds: now) { _ in true }
        return SightingCheck.all(among: all) { _ in true }.compactMap { inquiry in
            var inquiry = inquiry
            finish(&inquiry, respond)
            return inquiry.outcome
        }
    }

    private func finish(_ inquiry: inout SightingCheck, _ respond: ListeningHosts.Responder) {
        while !inquiry.isFinished {
            let answers = inquiry.nextTargets.filter {
                $0.mac == (macvlans[$0.address] ?? inquiry.interface.mac)
                    && respond(inquiry.guest.id.vmid.number, $0.address)
            }
            inquiry.record(Set(answers))
        }
    }
}
