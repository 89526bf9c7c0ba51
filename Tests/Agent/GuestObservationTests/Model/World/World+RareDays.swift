import Inventory

/// What seldom happens to a guest, and leaves an address in use that no guest is known to have.
extension World {
    /// Why an address is spoken for, as far as a listener could know.
    struct Pledge: Equatable {
        enum Reason: String, CaseIterable {
            case imported = "an imported server"
            case newNIC = "a VM with a new NIC"
            case emigrated = "a guest in another cluster"
            case nextStart = "a VM's next start"
        }

        let reason: Reason
        /// The machine that has the address, or will take it.
        let serial: Int
        let time: Int
    }

    /// A time at which nothing that was heard counts any more.
    static let longAgo = -31 * 86_400

    /// Whether the machine of a pledge still has the address, or will take it at its next start.
    func holds(_ pledge: Pledge, for address: IPAddress) -> Bool {
        let guest = guests.values.first { $0.serial == pledge.serial }
        return switch pledge.reason {
        case .nextStart: guest?.next == address
        case .imported, .newNIC: guest?.fixed == address && time < pledge.time + 30 * 86_400
        case .emigrated: time < pledge.time + 30 * 86_400
        }
    }

    /// Whether a container with a MAC address of its own has the address.
    static func isOfMacvlan(_ address: IPAddress) -> Bool { address >= .lan(240) }

    /// Gives an address to something in a guest; `nil` for nobody.
    mutating func serve(_ address: IPAddress, by guest: Machine?) {
        if let former = served[address] { announced[address]?[former]? = Self.longAgo }
        served[address] = guest?.serial
        if isHeard, let guest { announced[address, default: [:]][guest.serial] = time }
    }

    /// Returns `false` if the event is no rare one, or does not fit its moment.
    mutating func performRare(_ event: GuestEvent, on vmid: UInt32) -> Bool {
        guard let guest = guests[vmid] else {
            guard case .isImported = event else { return false }
            importServer(as: vmid)
            return true
        }
        guard guest.fixed?.isInRack != true else { return false }
        return guest.isRunning
            ? performRare(event, onRunning: guest, vmid)
            : performRare(event, onStopped: guest, vmid)
    }

    private mutating func performRare(_ event: GuestEvent, onRunning guest: Machine, _ vmid: UInt32)
        -> Bool
    {
        switch event {
        case .stopsServing:
            note("the load balancers and containers in \(vmid) go")
            for (address, serial) in served where serial == guest.serial { serve(address, by: nil) }
        case .runsMacvlan where [.vm, .agentVM].contains(guest.kind) && guest.evidence.isPlain:
            let address = IPAddress.lan(140 + Int(vmid))
            note("a macvlan container in \(vmid) takes \(address)")
            serve(address, by: guest)
            signs.append(.macvlan(vmid, address))
        case .changesCloudInit where guest.kind != .container && guest.configured != nil:
            let address = IPAddress.lan(130 + Int(vmid))
            guard guest.configured != address else { return false }
            note("cloud-init gives \(vmid) the address \(address) at its next start")
            configure(vmid) { $0.next = address }
            pledged[address] = Pledge(reason: .nextStart, serial: guest.serial, time: time)
        case .takesOver where guest.kind == .agentVM && guest.evidence.isPlain:
            guard !running.contains(where: \.value.hasFloating) else { return false }
            note("\(vmid) takes over the floating address \(Self.floating)")
            if !isHeard { isFailoverUnknown = true }
            guests[vmid]?.hasFloating = true
            poll(vmid)
        default: return false
        }
        return true
    }

    private mutating func performRare(_ event: GuestEvent, onStopped guest: Machine, _ vmid: UInt32)
        -> Bool
    {
        switch (event, guest.fixed) {
        case (.getsNewNIC, let fixed?) where guest.kind != .container && guest.nicChanges < 9:
            note("\(vmid) gets a new NIC")
            if isHeard, guest.evidence.isPlain, guest.addresses[0] == fixed {
                pledged[fixed] = Pledge(reason: .newNIC, serial: guest.serial, time: time)
            }
            configure(vmid) {
                $0.nicChanges += 1
                $0.addresses[0] = nil
                $0.prefixes = []
                $0.evidence = .init()
            }
        case (.emigrates, let fixed?) where isHeard && time > guest.times.power + 5:
            guard users[fixed] == nil else { return false }
            note("\(vmid) runs in another cluster, at \(fixed)")
            signs.append(.arp(fixed, mac: guest.mac(0)))
            pledged[fixed] = Pledge(reason: .emigrated, serial: guest.serial, time: time)
            perform(.isDestroyed, on: vmid)
        case (.becomesTemplate, _):
            note("\(vmid) becomes a template")
            configure(vmid) { $0.isTemplate = true }
            templates[vmid] = guests.removeValue(forKey: vmid)
        default: return false
        }
        return true
    }

    private mutating func importServer(as vmid: UInt32) {
        let address = IPAddress.lan(120 + Int(vmid))
        let server = Machine(kind: .vm, serial: nextSerial(), name: "g\(vmid)")
        note("the server at \(address) is switched off, and imported as \(vmid)")
        signs.append(.arp(address, mac: server.mac(0)))
        if isHeard {
            pledged[address] = Pledge(reason: .imported, serial: server.serial, time: time)
        }
        guests[vmid] = server
        destroyed[vmid] = nil
        configure(vmid) { $0.fixed = address }
    }
}
