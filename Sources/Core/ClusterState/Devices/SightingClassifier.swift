package import Inventory

/// Decides what enters the record of sightings, and what ends there when a guest changes.
/// `AddressTable.sightings(at:)` reads the record. Do not keep this: it retains the state.
package struct SightingClassifier {
    /// The most sightings of one NIC at which reports of its guest still add some.
    private static let sightingsPerNICLimit = 2 * HeardAddress.limit
    /// How long after it was first heard an address in a port's list is surely news.
    private static let freshSeconds: UInt64 = 10

    private let state: ReplicatedState

    package init(_ state: ReplicatedState) { self.state = state }

    // MARK: Reports of hosts

    /// The table that records a sighting of a guest's MAC address; `nil` if the guest's own record
    /// has the address, or if the MAC address is no guest's.
    package func table(ofGuests seen: Device, in pool: ClaimPool, atSeconds now: UInt64)
        -> DeviceTable?
    {
        if isFromStoppedGuestsMAC(seen, atSeconds: now) { return state.deviceStore.devices }
        return isBehindGuest(seen, in: pool, atSeconds: now) ? state.deviceStore.behindGuests : nil
    }

    /// Splits a report into what no running guest of this cluster has sent, and what such guests
    /// have sent from addresses that are not theirs.
    func split(report: DeviceReport, atSeconds now: UInt64) -> DeviceStore.SplitReport {
        let devices = report.filter { seen in
            !state.isGuestNIC(seen.mac) || isFromStoppedGuestsMAC(seen, atSeconds: now)
                || report.scanned != nil && countsAsDevice(seen.mac)
        }
        let behindGuests = report.filter { seen in
            !isFromStoppedGuestsMAC(seen, atSeconds: now)
                && isBehindGuest(seen, in: report.pool, atSeconds: now)
        }
        return DeviceStore.SplitReport(whole: report, devices: devices, behindGuests: behindGuests)
    }

    /// Whether the MAC address is that of a running guest's NIC of which no IPv4 address is known
    /// or heard. Without `keepsSightings`, its answer to a scan is
    /// recorded as a device's.
    package func countsAsDevice(_ mac: MACAddress) -> Bool {
        guard state.rules.replay.avoidsAnsweredAddresses, !state.rules.replay.keepsSightings,
            state.isGuestNIC(mac)
        else {
            return false
        }
        let running = (state.guestIndex.byMAC[mac] ?? []).compactMap { state.guests[$0]?.guest }
            .filter { $0.runState == .running }
        return running.flatMap(\.interfaces).contains { nic in
            nic.mac == mac
                && (nic.addresses.map(\.address.address) + nic.heard.map(\.address))
                    .allSatisfy(\.isIPv6)
        }
    }

    /// Whether a guest has the MAC address and is stopped, so that another machine sent the frame:
    /// a server that is being imported, or the guest's copy in another cluster.
    private func isFromStoppedGuestsMAC(_ seen: Device, atSeconds now: UInt64) -> Bool {
        state.rules.replay.keepsSightings && seen.port == nil && state.isGuestNIC(seen.mac)
            && state.addressTable.guests(with: seen.mac).allSatisfy { entry in
                entry.guest.runState == .stopped
                    && now > (entry.history.stoppedSeconds ?? 0).adding(Device.reportDelaySeconds)
            }
    }

    /// Whether a sighting is that of a guest's NIC, at an address that is not the guest's own and
    /// was not so a moment ago.
    private func isBehindGuest(_ seen: Device, in pool: ClaimPool, atSeconds now: UInt64) -> Bool {
        let address = ScopedAddress(seen.address, in: pool.routingDomain)
        return state.rules.replay.keepsAddressesBehindGuests && state.isGuestNIC(seen.mac)
            && !mayBeProxied(seen, at: address)
            && state.addressTable.guests(with: seen.mac).allSatisfy { entry in
                // Linux sends ARP for one NIC's address on the others too.
                !entry.guest.has(seen.address)
                    && (entry.history.ipv4Losses.recent[address] ?? 0) <= now
            }
    }

    /// Whether it is only a reply for a host or guest, as a router with proxy ARP sends.
    private func mayBeProxied(_ seen: Device, at address: ScopedAddress) -> Bool {
        seen.isReply
            && (state.hostAddresses[address] != nil || !state.guests(using: address).isEmpty)
    }

    // MARK: Changes of guests

    /// Whether a sighting ends, since its guest is destroyed or has the address as its own. What
    /// was heard from elsewhere stays, unless the guest runs with that address.
    func isOutdated(_ seen: Device, in table: DeviceTable) -> Bool {
        let users = state.addressTable.guests(thatSent: seen)
        let isFromHere = table.senders == .guests || seen.port != nil
        guard !users.isEmpty else { return isFromHere }
        return users.contains { $0.has(seen.address) && (isFromHere || $0.runState == .running) }
    }

    /// The IPv4 addresses that a report shows a guest to use, and that are not its own: those that
    /// were heard on its ports, and those that a stopped VM had on a removed NIC.
    ///
    /// - Parameter former: The guest before the report; `nil` for all that were heard.
    func reportsBehind(guest: Guest, after former: Guest?) -> [DeviceReport] {
        let known = Set(former?.unownedAddresses(since: 0).map(\.device.key) ?? [])
        // A port's list is reported anew whenever a guest agent falls silent.
        let mayBeOld = former?.hasBeenObserved ?? false
        let since = mayBeOld ? state.clockSeconds - min(state.clockSeconds, Self.freshSeconds) : 0
        let heard = guest.unownedAddresses(since: since).filter { !known.contains($0.device.key) }
        let all = heard + (former?.addressesOfNICs(removedFrom: guest) ?? [])
        return all.compactMap { nic, seen in
            let address = ScopedAddress(seen.address, in: nic.routingDomain)
            let recorded = state.deviceStore.behindGuests.addresses(of: seen.mac)
            guard recorded.count < Self.sightingsPerNICLimit, !recorded.contains(address),
                !mayBeProxied(seen, at: address)
            else { return nil }
            return pool(around: address, on: nic).map {
                DeviceReport([seen], in: $0, wasAsked: true)
            }
        }
    }

    /// The network of an address on a NIC: the declared one, else the one that the NIC's own
    /// addresses show, else a /24.
    private func pool(around address: ScopedAddress, on nic: GuestInterface) -> ClaimPool? {
        let declared = state.configuredNetworks.index.containing(address).map(\.prefix)
        let observed = nic.addresses.map(\.address).filter(\.impliesSubnet).map(\.network)
        let prefix =
            declared.max { $0.prefixLength < $1.prefixLength }
            ?? observed.first { $0.contains(address.address) }
            ?? CIDR(address.address, prefixLength: AddressFamily.ipv4.usualPrefixLength)
        return prefix.map { ClaimPool($0, in: address.routingDomain) }
    }
}

extension Guest {
    fileprivate typealias NICSighting = (nic: GuestInterface, device: Device)

    /// The IPv4 addresses that it does not have, and that were first heard from it since a time.
    fileprivate func unownedAddresses(since: UInt64) -> [NICSighting] {
        interfaces.flatMap { nic in
            nic.heard.filter { $0.address.isIPv4 && $0.otherMAC == nil && !has($0.address) }
                .filter { $0.sinceSeconds >= since }
                .compactMap { sighting(of: $0.address, on: nic, isReply: $0.evidence == .reply) }
        }
    }

    /// The IPv4 addresses that this VM was seen to use on the NICs that it lacks after a change
    /// while it is stopped. Its operating system may set them again on a new NIC.
    fileprivate func addressesOfNICs(removedFrom changed: Guest) -> [NICSighting] {
        guard kind == .qemu, changed.runState == .stopped else { return [] }
        let removed = interfaces.filter { !changed.interfaces.contains(where: $0.isSameNIC) }
        return removed.filter { !$0.isOtherNIC }.flatMap { nic in
            nic.addresses(of: .ipv4).filter { !$0.origin.isConfigured && $0.origin != .assigned }
                .map(\.address.address).filter { $0.isUsable && !changed.has($0) }
                .compactMap { sighting(of: $0, on: nic, isReply: false) }
        }
    }

    private func sighting(of address: IPAddress, on nic: GuestInterface, isReply: Bool)
        -> NICSighting?
    {
        guard let mac = nic.mac else { return nil }
        var device = Device(address, mac: mac, isReply: isReply)
        let tag = nic.heard.first { $0.address == address }?.tag
        device.port = Device.Port(vmid: id.vmid, interface: nic.key, vlan: tag ?? nic.vlan)
        return (nic, device)
    }
}
