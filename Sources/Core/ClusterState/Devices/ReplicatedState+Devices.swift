package import Inventory

/// An exclusive user of an address, so that any other device there is a duplicate.
package enum SoleUser: Hashable, Sendable {
    case host(String)
    /// A running guest on its node. `isObserved`: its guest agent or the kernel sees the address.
    case guest(GuestID, node: String, mac: MACAddress, isObserved: Bool)
    /// The interface that the address is claimed or reserved for.
    case claim(MACAddress)

    /// The user's MAC address; `nil` for a host, which alone knows its MAC addresses.
    package var mac: MACAddress? {
        switch self {
        case .host: nil
        case .guest(_, _, let mac, _), .claim(let mac): mac
        }
    }
}

/// An address that a device uses beside its holder.
package struct DeviceConflict: Hashable, Sendable {
    package let address: ScopedAddress
    package let pool: ClaimPool
    package let holder: SoleUser
    package let holderMAC: MACAddress
    package let deviceMAC: MACAddress
}

extension ReplicatedState {
    /// Whether the report would change something, and the cluster's level keeps devices.
    package func isChange(_ report: DeviceReport, atSeconds now: UInt64) -> Bool {
        rules.keepsDevices && devices.isChange(report, atSeconds: max(now, clockSeconds))
    }

    /// Whether the MAC address is that of a guest's interface, or of an inner one of a guest that
    /// has the address.
    package func isGuests(_ mac: MACAddress, at address: ScopedAddress) -> Bool {
        guestsByMAC[mac] != nil
            || guests(using: address).contains { id in
                guests[id]?.guest.interfaces.contains { interface in
                    interface.addresses.contains { $0.deviceMAC == mac }
                        || interface.heard.contains { $0.otherMAC == mac }
                } ?? false
            }
    }

    /// Whether the MAC address is that of a running guest's NIC of which no IPv4 address is known
    /// or heard. Its answer to a scan is recorded as a device's, until the NIC changes.
    package func isQuietGuests(_ mac: MACAddress) -> Bool {
        let running = (guestsByMAC[mac] ?? []).compactMap { guests[$0]?.guest }.filter {
            $0.runState == .running
        }
        return rules.endsAddresses
            && running.flatMap(\.interfaces).contains { nic in
                nic.mac == mac
                    && (nic.addresses.map(\.address.address) + nic.heard.map(\.address)).allSatisfy
                    { $0.bitWidth == 128 }
            }
    }

    /// Whether only destroyed guests have the MAC address.
    package func isDestroyedGuests(_ mac: MACAddress) -> Bool {
        guestsByMAC[mac]?.allSatisfy { guests[$0]?.goneAtSeconds != nil } ?? false
    }

    /// The exclusive user of an address; `nil` if it has none, or is meant to be shared.
    package func soleUser(of address: ScopedAddress) -> SoleUser? {
        if let name = hostAddresses[address] { return .host(name) }
        let running = guests(using: address).compactMap { guests[$0] }
            .filter { $0.guest.runState == .running }
        guard let entry = running.first else {
            let macs = macAddresses(keeping: address)
            return macs.count == 1 ? macs.first.map(SoleUser.claim) : nil
        }
        guard running.count == 1, entry.past.moved[published(address)] == nil else { return nil }
        let guest = entry.guest
        for interface in guest.interfaces
        where interface.routingDomain == address.routingDomain && !interface.isLinkDown {
            let found = interface.addresses.filter { $0.address.address == address.address }
            guard let mac = interface.mac, !found.isEmpty else { continue }
            guard !found.contains(where: { guest.shares($0, on: interface) || $0.isGivenUp }) else {
                return nil
            }
            let isObserved = guest.addressProblem == nil && found.contains(where: guest.hasInUse)
            return .guest(guest.id, node: guest.node, mac: mac, isObserved: isObserved)
        }
        return nil
    }

    /// The duplicate addresses of the last ten minutes whose holders still have them, sorted.
    package func deviceConflicts(atSeconds now: UInt64) -> [DeviceConflict] {
        let all = devices.networks.flatMap { pool, network in
            network.devices.values.compactMap { conflict(of: $0, in: pool, atSeconds: now) }
        }
        return all.sorted {
            ($0.address, $0.deviceMAC, $0.pool) < ($1.address, $1.deviceMAC, $1.pool)
        }
    }

    private func conflict(of device: Device, in pool: ClaimPool, atSeconds now: UInt64)
        -> DeviceConflict?
    {
        guard let conflict = device.conflict, !conflict.isOver,
            now < conflict.seconds.adding(Device.Conflict.windowSeconds),
            !device.mac.isVirtualRouter, !conflict.holderMAC.isVirtualRouter
        else { return nil }
        let address = ScopedAddress(device.address, in: pool.routingDomain)
        guard let holder = soleUser(of: address),
            holder.mac ?? conflict.holderMAC == conflict.holderMAC,
            !isGuests(device.mac, at: address),
            !device.isReply || !devices.isElsewhere(device.mac, than: address)
        else { return nil }
        return DeviceConflict(
            address: address, pool: pool, holder: holder, holderMAC: conflict.holderMAC,
            deviceMAC: device.mac)
    }

    // MARK: Commands

    mutating func record(_ report: DeviceReport) {
        guard rules.keepsDevices else { return }
        let foreignDevices = report.devices.filter {
            guestsByMAC[$0.mac] == nil || report.scanned != nil && isQuietGuests($0.mac)
        }
        devices.record(
            DeviceReport(
                foreignDevices, in: report.pool, wasAsked: report.wasAsked,
                scanned: report.scanned),
            atSeconds: clockSeconds)
    }

    mutating func expireDevices() {
        let networks = settings.networks
        devices.expire(atSeconds: advancedSeconds) { domain in
            networks.filter { $0.routingDomain == domain }.flatMap(\.dhcpRanges)
        }
    }
}

extension Guest {
    /// The address may be one that moves between machines, as those of keepalived do.
    fileprivate func shares(_ found: GuestAddress, on interface: GuestInterface) -> Bool {
        let address = found.address.address
        let isConfigured = interface.isConfigured(address)
        let hasAnother = interface.sightings(address.bitWidth).count > 1
        guard settings.service == nil else { return !isConfigured || !hasAnother }
        return found.deviceMAC != nil || !isConfigured && hasAnother && !found.address.showsNetwork
    }
}
