package import Inventory

/// An exclusive user of an address, so that any other device there is a duplicate.
package enum ExclusiveHolder: Hashable, Sendable {
    case host(HostID)
    /// A running guest on its host. `isObserved`: its guest agent or the kernel sees the address.
    case guest(GuestID, host: HostID, mac: MACAddress, isObserved: Bool)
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
    package let holder: ExclusiveHolder?
    package let holderMAC: MACAddress
    package let deviceMAC: MACAddress
    /// The operator's entry or the gateway that the address is meant for.
    package let purpose: AddressUse?
}

extension ReplicatedState {
    /// Whether the report would change something.
    package func isChange(_ report: DeviceReport, atSeconds now: UInt64) -> Bool {
        let now = max(now, clockSeconds)
        let split = SightingClassifier(self).split(report: report, atSeconds: now)
        return deviceStore.isChange(split, rules, atSeconds: now)
    }

    /// The networks in which not all devices, or addresses behind guests, are recorded; sorted.
    package func deviceOverflows(atSeconds now: UInt64) -> [DeviceTable.Overflow] {
        let all =
            deviceStore.devices.overflows(atSeconds: now)
            + deviceStore.behindGuests.overflows(atSeconds: now)
        return Dictionary(grouping: all, by: \.pool).map { pool, both in
            DeviceTable.Overflow(
                pool: pool, isFlooded: both.contains(where: \.isFlooded),
                proxies: Set(both.flatMap(\.proxies)).sorted())
        }.sorted { $0.pool < $1.pool }
    }

    /// Whether the MAC address is that of a guest's interface, or of an inner one of a guest that
    /// has the address.
    package func isGuestMAC(_ mac: MACAddress, at address: ScopedAddress) -> Bool {
        isGuestNIC(mac)
            || guests(using: address).contains { id in
                guests[id]?.guest.interfaces.contains { interface in
                    interface.addresses.contains { $0.deviceMAC == mac }
                        || interface.heard.contains { $0.otherMAC == mac }
                } ?? false
            }
    }

    /// Whether the MAC address belongs to a guest's NIC. A destroyed guest does not count, since it
    /// may have moved to a host without pipam.
    package func isGuestNIC(_ mac: MACAddress) -> Bool {
        guestIndex.byMAC[mac] != nil
            && (!rules.replay.probesDevices || destroyedSeconds(of: mac) == nil)
    }

    /// When the last guest with the MAC address was destroyed; `nil` if one lives or none is known.
    package func destroyedSeconds(of mac: MACAddress) -> UInt64? {
        let goneTimes = (guestIndex.byMAC[mac] ?? []).map { guests[$0]?.goneAtSeconds }
        return goneTimes.contains(nil) ? nil : goneTimes.compactMap(\.self).max()
    }

    /// Whether a device has only replied for an address and is at others too, as with proxy ARP. A
    /// router is no proxy for being the gateway of several networks.
    package func mayBeProxy(_ device: Device, at address: ScopedAddress) -> Bool {
        device.isReply && deviceStore.devices.hasOtherAddress(device.mac, than: address)
            && !deviceStore.devices.addresses(of: device.mac).allSatisfy {
                addressTable.uses(of: $0).contains(where: \.isGateway)
            }
    }

    /// The exclusive user of an address; `nil` if it has none, or is meant to be shared.
    package func exclusiveHolder(of address: ScopedAddress) -> ExclusiveHolder? {
        if let name = hostAddresses[address] { return .host(name) }
        let running = guests(using: address).compactMap { guests[$0] }
            .filter { $0.guest.runState == .running }
        guard let entry = running.first else {
            let macs = macAddresses(reservedFor: address)
            return macs.count == 1 ? macs.first.map(ExclusiveHolder.claim) : nil
        }
        guard running.count == 1 else { return nil }
        let guest = entry.guest
        for interface in guest.interfaces
        where interface.routingDomain == address.routingDomain && !interface.isLinkDown {
            let found = interface.addresses.filter { $0.address.address == address.address }
            guard let mac = interface.mac, !found.isEmpty else { continue }
            guard !found.contains(where: { $0.deviceMAC != nil || $0.isGivenUp }),
                !isFloating(address.address, on: interface, of: entry),
                !guest.mayHostService(at: address.address, on: interface)
            else { return nil }
            let isObserved = guest.addressProblem == nil && found.contains(where: guest.hasInUse)
            return .guest(guest.id, host: guest.host, mac: mac, isObserved: isObserved)
        }
        return nil
    }

    /// The possible duplicates that a host may ask about, in no particular order.
    package func possibleDuplicateIPs(for host: HostID) -> [PossibleDuplicateIP] {
        let own = (links[host]?.links ?? []).flatMap(\.addresses).map(\.network)
        let near = deviceStore.devices.networks.filter { pool, _ in
            pool.routingDomain == .global
                && own.contains { $0.contains(pool.subnet) || pool.subnet.contains($0) }
        }
        return Set(near.values.flatMap { $0.devices.keys.map(\.address) })
            .compactMap { PossibleDuplicateIP(at: ScopedAddress($0), in: self) }
            .filter { $0.askers[host] != nil }
    }

    /// The duplicate addresses whose holders still have them, sorted. One that no host will ask
    /// about again lasts ten minutes. A device that came with a flood counts only if it answers.
    ///
    /// - Parameter isListening: hosts hear devices, and so ask them without a scan.
    package func deviceConflicts(isListening: Bool, atSeconds now: UInt64) -> [DeviceConflict] {
        let all = deviceStore.devices.networks.flatMap { pool, network in
            network.devices.values.compactMap { device in
                device.conflict?.isConfirmed == false
                    && network.arrivedWithFlood(device, atSeconds: now)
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
        guard let conflict = device.conflict, !conflict.isResolved,
            now < conflict.seconds.adding(Device.Conflict.confirmedLifetimeSeconds),
            !device.mac.isVirtualRouter, !conflict.holderMAC.isVirtualRouter,
            !isGuestMAC(device.mac, at: address), !mayBeProxy(device, at: address)
        else { return nil }
        let isRecent = now < conflict.seconds.adding(Device.Conflict.windowSeconds)
        var holder = exclusiveHolder(of: address)
        if conflict.isConfirmed {
            guard let duplicate = PossibleDuplicateIP(at: address, in: self),
                isRecent || isListening && !duplicate.askers.isEmpty,
                let claimant = duplicate.claimants.first(where: { $0.mac == conflict.holderMAC })
            else { return nil }
            holder = claimant.user
        } else {
            guard isRecent, let holder, (holder.mac ?? conflict.holderMAC) == conflict.holderMAC
            else { return nil }
        }
        return DeviceConflict(
            address: address, pool: pool, holder: holder, holderMAC: conflict.holderMAC,
            deviceMAC: device.mac,
            purpose: addressTable.uses(of: address).first { $0.entry != nil || $0.isGateway })
    }
}

// MARK: - Commands

extension ReplicatedState {
    mutating func record(_ report: DeviceReport, by node: NodeID?) {
        let report = node == nil ? report : own(report, at: site(of: node))
        let split = SightingClassifier(self).split(report: report, atSeconds: clockSeconds)
        let changed = deviceStore.apply(split, rules, atSeconds: clockSeconds)
        claimStore.active.changed.formUnion(changed)
    }

    /// A report without what it says of the ports of other sites' guests.
    private func own(_ report: DeviceReport, at site: SiteID) -> DeviceReport {
        let isOwn = { (device: Device) in (device.port?.vmid.site ?? site) == site }
        let foreign = deviceStore.behindGuests.listings(endedBy: report).map(\.device).filter {
            !isOwn($0) || guestIndex.byMAC[$0.mac]?.contains { $0.site == site } == false
        }
        return DeviceReport(
            report.devices.filter(isOwn), in: report.pool, wasAsked: report.wasAsked,
            scanned: report.scanned,
            silent: Array(Set(report.silent).subtracting(foreign.map(\.key))))
    }

    /// Forgets the sightings that are too old, except those that a VM's port still lists.
    mutating func expireDevices() {
        let listed = rules.replay.keepsSightings ? guestAddresses.heardOrAnswered : AddressIndex()
        let changed = deviceStore.expire(
            atSeconds: leaderClockSeconds, in: configuredNetworks.all, rules
        ) { [guestIndex] address, mac in
            guestIndex.byMAC[mac]?.isDisjoint(with: listed[address]) == false
        }
        claimStore.active.changed.formUnion(changed)
    }

    /// Called after a guest has changed. Ends its sightings that are outdated by that.
    mutating func removeOutdatedSightings(of guest: Guest) {
        let fromGuest = deviceStore.behindGuests.listings(of: guest)
        let fromDevices = rules.replay.keepsSightings ? deviceStore.devices.listings(of: guest) : []
        guard !fromGuest.isEmpty || !fromDevices.isEmpty else { return }
        claimStore.active.changed.formUnion((fromGuest + fromDevices).map(DeviceTable.address))
        deviceStore.behindGuests.remove(
            fromGuest.filter {
                SightingClassifier(self).isOutdated($0.device, in: deviceStore.behindGuests)
            })
        deviceStore.devices.remove(
            fromDevices.filter {
                SightingClassifier(self).isOutdated($0.device, in: deviceStore.devices)
            })
    }

    /// Records what a guest's report shows of addresses that are not its own.
    package mutating func recordAddressesBehind(guest: Guest, after former: Guest?) {
        let reports = SightingClassifier(self).reportsBehind(guest: guest, after: former)
        for report in reports {
            deviceStore.behindGuests.record(report, rules, atSeconds: clockSeconds)
            claimStore.active.changed.formUnion(deviceStore.behindGuests.changes.map(\.address))
        }
    }
}

extension Guest {
    /// Whether the address may be that of the service that the guest's notes name, which several
    /// guests have.
    fileprivate func mayHostService(at address: IPAddress, on interface: GuestInterface) -> Bool {
        settings.service != nil
            && (!interface.isConfigured(address)
                || interface.sightings(of: address.family).count <= 1)
    }
}
