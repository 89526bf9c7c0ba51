import ClusterState
import HostNetwork
import Inventory

extension HostView.Values {
    /// Removes and returns what the observer has reported since the last call; `nil` if its reports
    /// do not count.
    ///
    /// - Parameter others: guests that are included even if nothing changed.
    mutating func drainFindings(
        besides others: Set<UInt32>, at now: ContinuousClock.Instant
    ) -> Findings? {
        guard isAuthority(at: now) else { return nil }
        defer {
            changed = []
            changesPlaces = false
        }
        return Findings(
            time: now,
            facts: changed.union(others).sorted().map { vmid in
                picture.guests[vmid].map(GuestFact.host) ?? .departure(vmid: vmid)
            },
            hostNews: .heard(
                node: picture.node, zones: picture.zones,
                places: changesPlaces ? picture.places : nil),
            links: picture.links)
    }
}

extension ReplicatedState {
    /// Guests that were last on the selected nodes and whose VMID is no longer in Proxmox's files.
    /// These are proof as long as the Proxmox cluster has a quorum.
    func guests(missingFrom places: GuestPlaces, lastOn isMeant: (String) -> Bool) -> [GuestID] {
        guard places.isCertain else { return [] }
        return guests.values.filter { entry in
            isMeant(entry.guest.node) && entry.goneAtSeconds == nil
                && places.nodes[entry.guest.id.vmid] == nil
        }.map(\.guest.id).sorted()
    }
}
