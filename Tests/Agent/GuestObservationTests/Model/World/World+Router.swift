import HostNetwork
import Inventory

/// The router with its leases and its prefix, and the devices that it serves.
extension World {
    mutating func perform(_ event: RouterEvent) {
        switch event {
        case .getsNewPrefix:
            prefix = prefix + 1
            wanReturnsAt = 0
            preferredSeconds = 0
            silentSeconds = nil
            note("the provider replaces the prefix by 2001:db8:1:\(prefix)::/64")
            advertise()
        case .dropsIPv6:
            guard time >= wanReturnsAt + Self.beatSeconds, silentSeconds == nil else { return }
            note("the router stops advertising")
            silentSeconds = 0
        case .losesWAN:
            note("the WAN is down for ten minutes")
            wanReturnsAt = time + 600
        case .forgetsLeases:
            note("the router forgets its leases")
            let leased = running.filter { $0.value.fixed == nil && !$0.value.client.isDead }
            for (vmid, _) in leased { guests[vmid]?.addresses[0] = nil }
            for (vmid, _) in leased { lease(vmid, 1) }
        }
    }

    func hearsRouter(_ guest: Machine) -> Bool { silentSeconds == nil && !guest.isMoved }

    mutating func advertise() {
        guard silentSeconds == nil else { return }
        var preferred: [String: UInt32] = ["fd00::/64": 3_600]
        preferred["2001:db8:1:\(prefix)::/64"] = time >= wanReturnsAt ? 3_600 : 0
        if habits.contains(.routerDeprecates) { preferred["2001:db8:1:\(prefix - 1)::/64"] = 0 }
        signs.append(.advertisement(preferred))
        if isHeard { heardPrefixes.insert(prefix) }
        for (vmid, guest) in running where !guest.isMoved && guest.fixed?.isInRack != true {
            guests[vmid]?.times.advertisement = time
            guard !guest.prefixes.contains(prefix),
                let address = guest.address(in: prefix).flatMap({ IPAddress($0) })
            else { continue }
            guests[vmid]?.prefixes.append(prefix)
            if isHeard { guests[vmid]?.evidence.prefix = prefix }
            let lease = [DHCPv6Message.Kind.request, .reply].map { kind in
                let given = DHCPv6Message.Address(address, validSeconds: .max)
                return PortFrame.dhcpv6(.init(kind, transaction: UInt32(time), addresses: [given]))
            }
            signs.append(
                .frames(
                    vmid, nic: 0,
                    (guest.ipv6 == .leased ? lease : []) + [.neighbourDiscovery(address)]))
            poll(vmid)
        }
    }

    // MARK: Leases

    /// An address that no running machine has. Those of stopped guests come first.
    private mutating func offer(_ choice: Int, nic: Int = 0) -> IPAddress {
        let used = running.flatMap(\.value.addresses.values) + devices.values.compactMap(\.address)
        let kept = guests.values.flatMap(\.addresses.values)
        let free = (100..<110).map { IPAddress.lan($0, nic: nic) }.filter { !used.contains($0) }
        let address = (free.filter(kept.contains) + free)[choice % free.count]
        for (vmid, guest) in guests where guest.addresses[nic] == address {
            guests[vmid]?.addresses[nic] = nil
            guests[vmid]?.lost.insert(address)
        }
        return address
    }

    mutating func lease(_ vmid: UInt32, _ choice: Int, nic: Int = 0, keeps: Bool = false) {
        guard var guest = guests[vmid] else { return }
        let address = (keeps ? guest.addresses[nic] : nil) ?? offer(choice, nic: nic)
        note("\(vmid) leases \(address)")
        let isComplete = guest.nicCount == 1 || guest.times.power == time
        guest.addresses[nic] = address
        guest.times.change = time
        if nic == 0 { guest.fixed = nil }
        let isKnown = isHeard && (isComplete || guest.evidence.wasHeardLeasing)
        guest.evidence = .init(
            wasHeardLeasing: isKnown, tookUnheard: !isKnown && hasUsedAddress(guest),
            isPlain: isKnown && !guest.isSeenInside, prefix: guest.evidence.prefix)
        if isComplete { guest.times.renewal = time }
        guests[vmid] = guest
        exchange(vmid, nic: nic, address, isRenewal: false)
        if !isComplete { renew(vmid) }
        if nic == 0 {
            signs.append(.update(habits.contains(.routerNamesGuests) ? guest.name : nil, address))
        }
        if guest.kind == .container { poll(vmid) }
    }

    mutating func renew(_ vmid: UInt32) {
        guard let guest = guests[vmid], !guest.client.isDead else { return }
        guests[vmid]?.times.renewal = time
        for (nic, address) in guest.leases { exchange(vmid, nic: nic, address, isRenewal: true) }
    }

    private mutating func exchange(_ vmid: UInt32, nic: Int, _ address: IPAddress, isRenewal: Bool)
    {
        let number = UInt32(time)
        let frames: [PortFrame] = [
            .dhcpRequest(address, transaction: number, isRenewal: isRenewal, isFirmware: false),
            .dhcpAck(
                address, transaction: number, prefixLength: 24, seconds: UInt32(leaseSeconds)),
        ]
        signs.append(.frames(vmid, nic: nic, frames))
    }

    /// The router writes the names of devices again, as it does at each renewal.
    mutating func writeLeases() {
        for (name, device) in devices.sorted(by: { $0.key < $1.key }) where device.hasLease {
            if let address = device.address { signs.append(.update(name, address)) }
        }
    }

    // MARK: Devices

    mutating func perform(_ event: DeviceEvent, on name: String) {
        var device = devices[name] ?? Gadget(serial: nextSerial())
        if device.hasLease, let address = device.address { signs.append(.update(nil, address)) }
        switch event {
        case .leases(let choice):
            device.address = offer(choice)
            device.hasLease = true
        case .takes(let number):
            device.address = .lan(number)
            device.hasLease = false
        case .leaves: device.address = nil
        case .changesMAC: device.serial = nextSerial()
        }
        devices[name] = device
        guard let address = device.address else { return note("the \(name) is away") }
        note("the \(name) (\(device.mac)) \(device.hasLease ? "leases" : "takes") \(address)")
        signs.append(.arp(address, mac: device.mac))
        if device.hasLease { signs.append(.update(name, address)) }
    }

    mutating func letDevicesSpeak() {
        for (_, device) in devices.sorted(by: { $0.key < $1.key }) {
            if let address = device.address { signs.append(.arp(address, mac: device.mac)) }
        }
    }
}
