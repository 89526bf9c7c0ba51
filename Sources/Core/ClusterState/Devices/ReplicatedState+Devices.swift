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

/// An address that a device uses beside its holder, or beside another device.
package struct DeviceConflict: Hashable, Sendable {
    package let address: ScopedAddress
    package let pool: ClaimPool
    /// The address's rightful user; `nil` if the conflict is between two devices.
    package let holder: SoleUser?
    package let holderMAC: MACAddress
    package let deviceMAC: MACAddress
    /// The operator's entry or the gateway that the address is meant for.
    package let purpose: AddressUse?
}

extension ReplicatedState {
    /// Whether the report would change something, and the cluster's level keeps devices.
    package func isChange(_ report: DeviceReport, atSeconds now: UInt64) -> Bool {
        guard rules.keepsDevices else { return false }
        let now = max(now, clockSeconds)
        return devices.isChange(devicesPart(of: report), rules, atSeconds: now)
            || behindGuests.isChange(guestsPart(of: report, atSeconds: now), rules, atSeconds: now)
    }

    /// The sightings for the `devices` table: non-guests, and quiet guests that answered a scan.
    private func devicesPart(of report: DeviceReport) -> DeviceReport {
        report.filter { !isOnGuest($0.mac) || report.scanned != nil && isQuietGuests($0.mac) }
    }

    /// The sightings for the `behindGuests` table: guests' NICs at addresses that are not theirs.
    private func guestsPart(of report: DeviceReport, atSeconds now: UInt64) -> DeviceReport {
        report.filter { addressTable.isBehindGuest($0, in: report.pool, atSeconds: now) }
    }

    /// The networks in which not all devices, or addresses behind guests, are recorded; sorted.
    package func deviceOverflows(atSeconds now: UInt64) -> [DeviceTable.Overflow] {
        let all = devices.overflows(atSeconds: now) + behindGuests.overflows(atSeconds: now)
        return Dictionary(grouping: all, by: \.pool).map { pool, both in
            DeviceTable.Overflow(
                pool: pool, isFlooded: both.contains(where: \.isFlooded),
                proxies: Set(both.flatMap(\.proxies)).sorted())
        }.sorted { $0.pool < $1.pool }
    }

    /// Whether the MAC address is that of a guest's interface, or of an inner one of a guest that
    /// has the address.
    package func isGuests(_ mac: MACAddress, at address: ScopedAddress) -> Bool {
        isOnGuest(mac)
            || guests(using: address).contains { id in
                guests[id]?.guest.interfaces.contains { interface in
                    interface.addresses.contains { $0.deviceMAC == mac }
                        || interface.heard.contains { $0.otherMAC == mac }
                } ?? false
            }
    }

    /// Whether the MAC address belongs to a guest's NIC. A destroyed guest does not count, since it
    /// may have moved to a host without pipam.
    func isOnGuest(_ mac: MACAddress) -> Bool {
        guestsByMAC[mac] != nil && (!rules.probesDevices || destroyedSeconds(of: mac) == nil)
    }

    /// Whether the MAC address is that of a running guest's NIC of which no IPv4 address is known
    /// or heard. Its answer to a scan is recorded as a device's, until the NIC changes.
    package func isQuietGuests(_ mac: MACAddress) -> Bool {
        let running = (guestsByMAC[mac] ?? []).compactMap { guests[$0]?.guest }.filter {
            $0.runState == .running
        }
        return rules.endsAddresses && isOnGuest(mac)
            && running.flatMap(\.interfaces).contains { nic in
                nic.mac == mac
                    && (nic.addresses.map(\.address.address) + nic.heard.map(\.address)).allSatisfy
                    { $0.isIPv6 }
            }
    }

    /// When the last guest with the MAC address was destroyed; `nil` if one lives or none is known.
    package func destroyedSeconds(of mac: MACAddress) -> UInt64? {
        let ends = (guestsByMAC[mac] ?? []).map { guests[$0]?.goneAtSeconds }
        return ends.contains(nil) ? nil : ends.compactMap(\.self).max()
    }

    /// Whether a device has only replied for an address and is at others too, as with proxy ARP. A
    /// router is no proxy for being the gateway of several networks.
    func mayBeProxy(_ device: Device, at address: ScopedAddress) -> Bool {
        device.isReply && devices.isElsewhere(device.mac, than: address)
            && !devices.addresses(of: device.mac).allSatisfy {
                addressTable.uses(of: $0).contains(where: \.isGateway)
            }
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

    /// The suspected duplicates that a host may ask about, in no particular order.
    package func suspectedDuplicates(for node: String) -> [SuspectedDuplicate] {
        let own = (links[node]?.links ?? []).flatMap(\.addresses).map(\.network)
        let near = devices.networks.filter { pool, _ in
            pool.routingDomain == .global
                && own.contains { $0.contains(pool.subnet) || pool.subnet.contains($0) }
        }
        return Set(near.values.flatMap { $0.devices.keys.map(\.address) })
            .compactMap { SuspectedDuplicate(at: ScopedAddress($0), in: self) }
            .filter { $0.askers[node] != nil }
    }

    /// The duplicate addresses whose holders still have them, sorted. One that no host will ask
    /// about again lasts ten minutes. A device that came with a flood counts only if it answers.
    ///
    /// - `isListening`: hosts hear devices, and so ask them without a scan.
    package func deviceConflicts(isListening: Bool, atSeconds now: UInt64) -> [DeviceConflict] {
        let all = devices.networks.flatMap { pool, network in
            network.devices.values.compactMap { device in
                device.conflict?.isConfirmed == false
                    && network.cameWithFlood(device, atSeconds: now)
                    ? nil : conflict(of: device, in: pool, isListening, now)
            }
        }
        return all.sorted {
            ($0.address, $0.deviceMAC, $0.pool) < ($1.address, $1.deviceMAC, $1.pool)
        }
    }

    private func conflict(of device: Device, in pool: ClaimPool, _ isListening: Bool, _ now: UInt64)
        -> DeviceConflict?
    {
        let address = ScopedAddress(device.address, in: pool.routingDomain)
        guard let conflict = device.conflict, !conflict.isOver,
            now < conflict.seconds.adding(Device.Conflict.confirmedSeconds),
            !device.mac.isVirtualRouter, !conflict.holderMAC.isVirtualRouter,
            !isGuests(device.mac, at: address), !mayBeProxy(device, at: address)
        else { return nil }
        let isRecent = now < conflict.seconds.adding(Device.Conflict.windowSeconds)
        var holder = soleUser(of: address)
        if conflict.isConfirmed {
            guard let suspect = SuspectedDuplicate(at: address, in: self),
                isRecent || isListening && !suspect.askers.isEmpty,
                let party = suspect.parties.first(where: { $0.mac == conflict.holderMAC })
            else { return nil }
            holder = party.user
        } else {
            guard isRecent, let holder, holder.mac ?? conflict.holderMAC == conflict.holderMAC
            else { return nil }
        }
        return DeviceConflict(
            address: address, pool: pool, holder: holder, holderMAC: conflict.holderMAC,
            deviceMAC: device.mac,
            purpose: addressTable.uses(of: address).first { $0.entry != nil || $0.isGateway })
    }

    // MARK: Commands

    mutating func record(_ report: DeviceReport) {
        guard rules.keepsDevices else { return }
        devices.record(devicesPart(of: report), rules, atSeconds: clockSeconds)
        let further = guestsPart(of: report, atSeconds: clockSeconds)
        behindGuests.record(further, rules, atSeconds: clockSeconds)
        claimTable.touched.formUnion(behindGuests.changes.map(\.address))
    }

    mutating func expireDevices() {
        let networks = statedNetworks.all
        let dhcpRanges = { (domain: RoutingDomain) in
            networks.filter { $0.routingDomain == domain }.flatMap(\.dhcpRanges)
        }
        devices.expire(atSeconds: advancedSeconds, pools: dhcpRanges)
        behindGuests.expire(atSeconds: advancedSeconds, pools: dhcpRanges)
        claimTable.touched.formUnion(behindGuests.changes.map(\.address))
    }

    /// Called after a guest has changed. Forgets the addresses behind NICs that are gone, and those
    /// that have turned out to be the guest's own, which end by the rules for those.
    mutating func reviewAddresses(behind former: GuestEntry) {
        for mac in former.guest.interfaces.compactMap(\.mac) {
            let addresses = behindGuests.addresses(of: mac)
            guard !addresses.isEmpty else { continue }
            claimTable.touched.formUnion(addresses)
            let nics = addressTable.guests(with: mac).flatMap(\.guest.interfaces)
            behindGuests.forget(mac) { address in
                nics.isEmpty || nics.contains { $0.has(address) }
            }
        }
    }
}

extension Guest {
    /// Whether the address may be a floating one that moves between machines, as with keepalived.
    fileprivate func shares(_ found: GuestAddress, on interface: GuestInterface) -> Bool {
        let address = found.address.address
        let isConfigured = interface.isConfigured(address)
        let hasAnother = interface.sightings(of: address.family).count > 1
        guard settings.service == nil else { return !isConfigured || !hasAnother }
        return found.deviceMAC != nil || !isConfigured && hasAnother && !found.address.impliesSubnet
    }
}
