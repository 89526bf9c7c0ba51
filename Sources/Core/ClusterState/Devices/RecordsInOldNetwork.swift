package import Inventory
package import Records
import Zones

/// An address of the operator's records in a network that hosts and devices seem to have left for
/// another on the same wire, as after a change of router.
package struct RecordsInOldNetwork: Sendable {
    package let address: ScopedAddress
    /// The A records that lead there.
    package let records: [RecordSetKey]
    /// The network that has replaced its own.
    package let newNetwork: CIDR

    /// All such addresses, sorted.
    package static func all(in state: ReplicatedState) -> [RecordsInOldNetwork] {
        let hosted = Set(state.links.values.flatMap(\.networkSightings).map(\.pool))
        var found: [ScopedAddress: RecordsInOldNetwork] = [:]
        for old in state.deviceStore.devices.networks.keys.sorted()
        where !hosted.contains(where: old.overlaps) {
            guard let new = newNetwork(of: old, among: hosted, in: state) else { continue }
            for address in state.zones.statics.addresses.addresses
            where address.routingDomain == old.routingDomain && old.subnet.contains(address.address)
            {
                let records = state.zones.statics.addresses[address].filter { $0.type == .a }
                guard !records.isEmpty else { continue }
                found[address] = Self(address: address, records: records, newNetwork: new.subnet)
            }
        }
        return found.values.sorted { $0.address < $1.address }
    }

    /// The network in which a device of the old one appeared after the last sighting there.
    private static func newNetwork(
        of old: ClaimPool, among hosted: Set<ClaimPool>, in state: ReplicatedState
    ) -> ClaimPool? {
        guard let devices = state.deviceStore.devices.networks[old]?.devices.values,
            let end = devices.map(\.lastSeconds).max()
        else { return nil }
        let macs = Set(devices.map(\.mac))
        let arrivals = macs.flatMap(state.deviceStore.devices.addresses(of:)).flatMap(
            state.deviceStore.devices.listings
        )
        .filter { macs.contains($0.device.mac) && $0.device.firstSeconds > end }
        return hosted.intersection(arrivals.map(\.pool)).sorted().first {
            state.networks[old].ports.isSubset(of: state.networks[$0].ports)
        }
    }
}
