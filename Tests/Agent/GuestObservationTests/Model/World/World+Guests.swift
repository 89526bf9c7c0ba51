import HostNetwork
import Inventory

/// What guests do, and what is done to them in Proxmox.
extension World {
    mutating func perform(_ event: GuestEvent, on vmid: UInt32) {
        guard templates[vmid] == nil, !performRare(event, on: vmid) else { return }
        switch (event, guests[vmid]) {
        case (.isCreated(let kind, let nics, let number), nil):
            create(
                vmid, kind, nics: nics, configured: kind == .quietVM ? nil : number.map { .lan($0) }
            )
        case (.isCloned(let source), nil):
            guard let original = guests[source] ?? templates[source] else { return }
            create(vmid, original.kind, configured: original.configured)
            note("it is a clone of \(source)")
            guests[vmid]?.fixed = original.fixed
        case (.isRenamed(let name), _?):
            note("\(vmid) is renamed \(name) in Proxmox")
            configure(vmid) { [isHeard] in
                $0.shownName = isHeard ? nil : $0.shownName ?? $0.name
                $0.name = name
            }
        case (.isDestroyed, let guest?):
            if guest.isRunning { stop(vmid, releases: false) }
            note("\(vmid) is destroyed")
            guests[vmid]?.times.power = time
            destroyed[vmid] = guests.removeValue(forKey: vmid)
            destroyed[vmid]?.name = guest.shownName ?? guest.name
            signs.append(.isGone(vmid))
        case (.boots(let choice), let guest?) where !guest.isRunning: boot(vmid, choice)
        case (.stops(let releases), let guest?) where guest.isRunning:
            stop(vmid, releases: releases)
        case (.migrates, let guest?) where guest.isRunning:
            note("\(vmid) migrates")
            signs.append(.migrates(vmid))
            guests[vmid]?.times.port = time
            guard guest.serial.isMultiple(of: 2), !guest.client.isDead else { return }
            send(by: vmid) { [.gratuitousARP($0)] }
        case (.moves, let guest?) where guest.fixed?.isInRack != true: move(vmid, guest)
        case (.bootsAlone, let guest?) where guest.kind == .container && !guest.isRunning:
            note("\(vmid) boots before the router")
            configure(vmid) { [time] in
                $0.isRunning = true
                $0.awaitsRouter = true
                $0.times.power = time
            }
            signs.append(.runs(vmid, true))
            poll(vmid)
        case (.findsRouter, let guest?) where guest.awaitsRouter:
            guests[vmid]?.awaitsRouter = false
            lease(vmid, 0, keeps: true)
        case (_, let guest?) where guest.isRunning && !guest.client.isDead:
            perform(event, inside: guest, vmid)
        default: break
        }
    }

    private mutating func perform(_ event: GuestEvent, inside guest: Machine, _ vmid: UInt32) {
        let speaks = guest.kind == .vm || guest.kind == .agentVM
        switch event {
        case .leases(let choice) where speaks || guest.fixed == nil: lease(vmid, choice)
        case .renews where !guest.leases.isEmpty:
            note("\(vmid) renews its lease")
            renew(vmid)
        case .takes(let number, let announces) where speaks:
            take(.lan(number), by: vmid, announces: announces)
        case .reboots(let way) where guest.fixed?.isInRack != true: reboot(vmid, with: way)
        case .togglesAgent where guest.kind == .agentVM:
            note("the guest agent of \(vmid) \(guest.isAgentDead ? "starts" : "dies")")
            guests[vmid]?.isAgentDead.toggle()
            poll(vmid)
        case .togglesCable where guest.nicCount > 1:
            note("the second cable of \(vmid) is \(guest.isUnplugged ? "plugged in" : "pulled")")
            configure(vmid) { $0.isUnplugged.toggle() }
            renew(vmid)
        case .losesDHCPClient(let keeps) where [.vm, .quietVM].contains(guest.kind):
            guard guest.fixed == nil else { return }
            note("the DHCP client of \(vmid) dies; its addresses \(keeps ? "stay" : "will expire")")
            guests[vmid]?.client = (true, keeps)
        case .getsSharedAddress where speaks:
            note("\(vmid) gets the shared address \(Self.shared)")
            guests[vmid]?.borrowed.insert(Self.shared)
            for other in guests.keys { guests[other]?.hasShared = other == vmid }
            signs.append(.frames(vmid, nic: 0, [.gratuitousARP(Self.shared)]))
        case .serves(let number) where guest.kind != .quietVM && guest.evidence.isPlain:
            let address = IPAddress.lan(number)
            note("a load balancer in \(vmid) announces \(address)")
            serve(address, by: guest)
            signs.append(.frames(vmid, nic: 0, [.gratuitousARP(address)]))
        case .forges(let victim) where speaks && victim != vmid:
            guard let other = guests[victim], other.isRunning, let address = other.addresses[0]
            else { return }
            note("\(vmid) forges \(address)")
            guests[vmid]?.borrowed.insert(address)
            signs.append(.frames(vmid, nic: 0, [.arpRequest(sender: address)]))
        default: break
        }
    }

    mutating func create(
        _ vmid: UInt32, _ kind: Machine.Kind, name: String? = nil, nics: Int = 1,
        configured: IPAddress?
    ) {
        let name = name ?? "g\(vmid)"
        note(
            "\(vmid) (\(name)) is created: \(kind.rawValue)\(nics > 1 ? ", with two NICs" : "")"
                + (configured.map { ", configured with \($0)" } ?? ""))
        guests[vmid] = Machine(kind: kind, serial: nextSerial(), name: name, nicCount: nics)
        destroyed[vmid] = nil
        configure(vmid) {
            $0.configured = configured
            $0.fixed = configured
        }
    }

    mutating func configure(_ vmid: UInt32, _ change: (inout Machine) -> Void) {
        guard var guest = guests[vmid] else { return }
        change(&guest)
        guests[vmid] = guest
        signs.append(.file(vmid, guest))
    }

    /// With the choice 1, a VM ignores cloud-init. With an even one, it gets its leases back.
    private mutating func boot(_ vmid: UInt32, _ choice: Int) {
        note("\(vmid) boots")
        configure(vmid) { [time] in
            $0.isRunning = true
            $0.isUnplugged = false
            $0.client = (false, false)
            $0.prefixes = []
            $0.lost = []
            $0.borrowed = []
            $0.hasFloating = false
            if let next = $0.next.take() { ($0.configured, $0.fixed) = (next, next) }
            $0.times.power = time
            if choice == 1, $0.kind != .container { $0.fixed = nil }
        }
        signs.append(.runs(vmid, true))
        for nic in (0..<(guests[vmid]?.nicCount ?? 0)).reversed() {
            if nic == 0, let fixed = guests[vmid]?.fixed {
                take(fixed, by: vmid, announces: choice.isMultiple(of: 2))
            } else {
                lease(vmid, choice, nic: nic, keeps: choice.isMultiple(of: 2))
            }
        }
        advertise()
        poll(vmid)
    }

    private mutating func reboot(_ vmid: UInt32, with way: Machine.IPv6) {
        note("\(vmid) reboots from inside, with \(way.rawValue)")
        guests[vmid]?.ipv6 = way
        guests[vmid]?.prefixes = []
        guests[vmid]?.evidence.prefix = nil
        if way != .off { signs.append(.frames(vmid, nic: 0, [.linkLocalProbe])) }
        renew(vmid)
        // Without IPv6 and without a lease, only this shows a boot.
        if let fixed = guests[vmid]?.fixed {
            signs.append(.frames(vmid, nic: 0, [.arpProbe(fixed)]))
        }
        advertise()
        poll(vmid)
    }

    /// A running guest keeps its addresses. Back with its router, it makes them anew.
    private mutating func move(_ vmid: UInt32, _ guest: Machine) {
        note("\(vmid) moves to the bridge \(guest.isMoved ? "with" : "without") IPv6")
        configure(vmid) {
            $0.isMoved = !guest.isMoved
            $0.evidence.prefix = nil
        }
        guard guest.isMoved, guest.isRunning else { return }
        guests[vmid]?.prefixes = []
        advertise()
        poll(vmid)
    }

    private mutating func stop(_ vmid: UInt32, releases: Bool) {
        guard var guest = guests[vmid] else { return }
        let released = releases && !guest.client.isDead ? guest.leases : []
        note("\(vmid) stops" + (released.isEmpty ? "" : ", and releases its lease"))
        for (nic, address) in released {
            signs.append(.frames(vmid, nic: nic, [.dhcpRelease(address)]))
        }
        // Another guest may not have shown yet that it has left one of its addresses.
        for (number, other) in running where number != vmid && !other.evidence.isPlain {
            let wasThere = guest.addresses.contains { past[$0.value]?[other.mac($0.key)] != nil }
            if wasThere { guest.evidence.isPlain = false }
        }
        guest.isRunning = false
        guest.hasShared = false
        guest.times.power = time
        guests[vmid] = guest
        signs.append(.runs(vmid, false))
    }

    private mutating func take(_ address: IPAddress, by vmid: UInt32, announces: Bool) {
        guard var guest = guests[vmid] else { return }
        note("\(vmid) takes \(address)\(announces ? ", and announces it" : "")")
        if pledged[address]?.serial != guest.serial { pledged[address] = nil }
        guest.addresses[0] = address
        guest.fixed = address
        guest.times.change = time
        guest.evidence = .init(
            tookUnheard: guest.evidence.tookUnheard && guest.nicCount > 1,
            prefix: guest.evidence.prefix)
        guests[vmid] = guest
        if announces {
            signs.append(.frames(vmid, nic: 0, [.arpProbe(address), .gratuitousARP(address)]))
        }
    }

    /// Shows what the kernel or the guest agent says.
    mutating func poll(_ vmid: UInt32) {
        guard let guest = guests[vmid], [.container, .agentVM].contains(guest.kind) else { return }
        signs.append(.inside(vmid, guest.isSeenInside ? guest.inside : nil))
        guard isHeard, guest.isSeenInside else { return }
        guests[vmid]?.evidence.isPlain = true
        guests[vmid]?.evidence.prefix = guest.prefixes.last
    }

    /// Sends frames about its address on each NIC that is plugged in.
    mutating func send(by vmid: UInt32, _ frames: (IPAddress) -> [PortFrame]) {
        guard let guest = guests[vmid], guest.kind != .container else { return }
        for (nic, address) in guest.plugged {
            signs.append(.frames(vmid, nic: nic, frames(address)))
        }
    }
}
