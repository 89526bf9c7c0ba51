import ClusterState
package import Control
import ControlServing
import Inventory
import Records
import SmartProxy
import StateStorage
import Threads
import Zones

/// The records and addresses that the Smart Proxy has made for Foreman's hosts.
extension AgentControl {
    package func provisioned() async throws(ControlError) -> ProvisionedAnswer {
        let (index, entries) = await store.read { state in
            (state.index, Self.records(state) + state.reservations.map { .init($0) })
        }
        return ProvisionedAnswer(
            index: index, time: WallClock.nowSeconds(),
            entries: entries.sorted { ($0.name, $0.type, $0.data) < ($1.name, $1.type, $1.data) },
            requests: proxyLog.counts.sorted { $0.key < $1.key }.map { kind, count in
                ProvisionedAnswer.Requests(module: kind.module, status: kind.status, count: count)
            })
    }

    private static func records(
        _ state: borrowing ReplicatedState
    ) -> [ProvisionedAnswer.Entry] {
        var entries: [ProvisionedAnswer.Entry] = []
        for (key, data) in state.zones.provisioned.data {
            let note = state.provisionNote(of: key)
            let set = RecordSet(owner: key.owner, type: key.type, ttlSeconds: 0, data: data)
            entries += set.presentations.map { text in
                ProvisionedAnswer.Entry(
                    name: "\(key.owner)", type: "\(key.type)", data: text,
                    mac: note?.mac?.description, requester: note?.requester ?? "",
                    since: note?.sinceSeconds ?? 0)
            }
        }
        return entries
    }

    /// The cluster's provisioned records and addresses, and the requests to this host.
    func provisioningMetrics() async -> [MetricFamily] {
        let (records, reservations) = await store.read { state in
            (state.zones.provisioned.count, state.reservations.count)
        }
        return [
            .gauge(
                "pipam_provisioned_record_sets", "Record sets that Foreman's hosts were given.",
                Double(records)),
            .gauge(
                "pipam_reserved_addresses", "Addresses reserved for Foreman's hosts.",
                Double(reservations)),
            MetricFamily(
                "pipam_smart_proxy_requests_total",
                help: "Requests to the Smart Proxy, by module and status.", kind: .counter,
                samples: proxyLog.counts.sorted { $0.key < $1.key }.map { kind, count in
                    .init(
                        Double(count),
                        labels: [.init("module", kind.module), .init("status", "\(kind.status)")])
                }),
        ]
    }
}

extension ProvisionedAnswer.Entry {
    fileprivate init(_ reservation: Reservation) {
        let mac = reservation.key.mac
        self.init(
            name: reservation.option("name") ?? "-", type: mac == nil ? "IPAM" : "DHCP",
            data: "\(reservation.address)", mac: mac?.description,
            requester: reservation.requester, since: reservation.sinceSeconds)
    }
}
