import Inventory

/// The sightings of addresses that hosts have reported. `SightingClassifier` decides which of the
/// two tables records a sighting.
package struct DeviceStore: Sendable {
    /// A host's report, split by the table that records each sighting.
    struct SplitReport {
        let whole: DeviceReport
        let devices: DeviceReport
        let behindGuests: DeviceReport
    }

    /// The devices that are no guests.
    package internal(set) var devices = DeviceTable(of: .devices)
    /// The addresses that guests' MAC addresses use, besides the guests' own.
    package internal(set) var behindGuests = DeviceTable(of: .guests)

    /// Both tables, for a snapshot.
    var records: [SnapshotRecord] { devices.records + behindGuests.records }

    /// Whether applying the report would change something.
    func isChange(_ report: SplitReport, _ rules: DerivationRules, atSeconds now: UInt64) -> Bool {
        devices.isChange(report.devices, rules, atSeconds: now)
            || behindGuests.isChange(report.behindGuests, rules, atSeconds: now)
            || [devices, behindGuests].contains { !$0.listings(endedBy: report.whole).isEmpty }
    }

    /// Records a report's sightings, and ends those that it calls silent.
    ///
    /// - Returns: The addresses whose claims have to be checked again.
    mutating func apply(_ report: SplitReport, _ rules: DerivationRules, atSeconds now: UInt64)
        -> [ScopedAddress]
    {
        devices.record(report.devices, rules, atSeconds: now)
        behindGuests.record(report.behindGuests, rules, atSeconds: now)
        let ended = [devices, behindGuests].map { $0.listings(endedBy: report.whole) }
        devices.remove(ended[0])
        behindGuests.remove(ended[1])
        return changedAddresses(rules) + ended.joined().map(DeviceTable.address)
    }

    /// Forgets the sightings that are too old; sooner inside the networks' DHCP ranges.
    ///
    /// - Parameter isKept: whether an address behind a guest stays however old it is.
    /// - Returns: The addresses whose claims have to be checked again.
    mutating func expire(
        atSeconds now: UInt64, in networks: [Network], _ rules: DerivationRules,
        isKept: (ScopedAddress, MACAddress) -> Bool
    ) -> [ScopedAddress] {
        let dhcpRanges = { (domain: RoutingDomain) in
            networks.filter { $0.routingDomain == domain }.flatMap(\.dhcpRanges)
        }
        devices.expire(atSeconds: now, pools: dhcpRanges) { _, _ in false }
        behindGuests.expire(atSeconds: now, pools: dhcpRanges, isKept: isKept)
        return changedAddresses(rules)
    }

    /// Ties the sightings of a guest's removed NICs to the guest, before the NICs are forgotten.
    mutating func assignSightings(ofNICsIn former: Guest, removedFrom guest: Guest) {
        for nic in former.interfaces where !guest.interfaces.contains(where: nic.isSameNIC) {
            guard let mac = nic.mac else { continue }
            behindGuests.assign(
                behindGuests.listings(of: mac).filter { $0.device.port == nil },
                to: Device.Port(vmid: guest.id.vmid, interface: nic.key))
        }
    }

    mutating func turnClockBack(to now: UInt64) {
        devices.turnClockBack(to: now)
        behindGuests.turnClockBack(to: now)
    }

    /// The addresses of the sightings that the last report or expiry added or removed.
    private func changedAddresses(_ rules: DerivationRules) -> [ScopedAddress] {
        (behindGuests.changes + (rules.replay.keepsSightings ? devices.changes : [])).map(\.address)
    }
}
