import ClusterState
import Control
import ControlServing
import Inventory
import Records
import SmartProxy
import StateStorage
import Zones

/// Lists the records and addresses that the Smart Proxy has made for Foreman's hosts.
struct ProvisioningOperations: Sendable {
    let store: ControlStore
    let proxyLog: RequestLog

    var routes: [Route] { [Route(RecordAPI.provisioned, list)] }

    func list() async throws(ControlError) -> ProvisionedAnswer {
        let state = await store.state
        let entries = Self.records(state) + state.reservations.map { .init($0) }
        return ProvisionedAnswer(
            index: state.index, time: store.clock(),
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
            let note = state.provisionMetadata(of: key)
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
