import ClusterState
import HostNetwork
import Inventory

extension HostView.Values {
    /// Removes and returns what the observer has reported since the last call; `nil` if its reports
    /// do not count.
    ///
    /// - Parameter others: guests that are included even if nothing changed.
    mutating func drainObservations(
        besides others: Set<UInt32>, at now: ContinuousClock.Instant
    ) -> Observations? {
        guard isAuthoritative(at: now) else { return nil }
        defer {
            changed = []
            haveLocationsChanged = false
        }
        return Observations(
            time: now,
            facts: changed.union(others).sorted().map { vmid in
                observed.guests[vmid].map(GuestFact.host) ?? .departure(vmid: vmid)
            },
            observerStatus: .reporting(
                node: observed.node, zones: observed.zones,
                locations: haveLocationsChanged ? observed.locations : nil),
            links: observed.links)
    }
}

extension ReplicatedState {
    /// A site's guests that were last on the selected nodes and whose VMID is no longer in
    /// Proxmox's files. These are proof as long as the Proxmox cluster has a quorum.
    func guests(
        missingFrom locations: GuestLocations, at site: SiteID, lastOn isMeant: (String) -> Bool
    )
        -> [GuestID]
    {
        guard locations.hasQuorum else { return [] }
        return guests.values.filter { entry in
            entry.guest.id.site == site && isMeant(entry.guest.node) && entry.goneAtSeconds == nil
                && locations.nodes[entry.guest.id.vmid.number] == nil
        }.map(\.guest.id).sorted()
    }
}
