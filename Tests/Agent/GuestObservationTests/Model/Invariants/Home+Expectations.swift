import Inventory

/// What the world and the operator's notebook say of a guest's name.
extension Home {
    var asks: Bool { !world.habits.contains(.hostsDoNotAsk) }

    /// The guests that exist, and those that keep their names for a while.
    var remembered: [UInt32: Machine] {
        world.guests.merging(books.missing) { own, _ in own }.merging(world.justDestroyed) {
            own, _ in own
        }
    }

    func isHidden(_ vmid: UInt32) -> Bool {
        notebook.lines.contains(.init("guest \(vmid)", "hidden"))
    }

    func setAddresses(of vmid: UInt32) -> [String] {
        notebook.values(of: "guest \(vmid)", "address")
    }

    private func label(of vmid: UInt32) -> String {
        notebook.values(of: "guest \(vmid)", "name").first ?? remembered[vmid]?.name ?? ""
    }

    /// The guest's name in the network of one of its NICs.
    func name(of vmid: UInt32, nic: Int = 0) -> String? {
        let place = nic == 0 ? world.guests[vmid]?.configured ?? .lan(1) : .lan(1, nic: 1)
        return notebook.domain(of: place).map { "\(label(of: vmid)).\($0)" }
    }

    /// The guests that may have a name or alias.
    func owners(of wanted: String) -> [UInt32] {
        // guest-notes.md: a guest whose name is refused keeps the one in Proxmox.
        Array(
            Set(claimants(of: wanted)).union(
                remembered.filter { $0.value.name == wanted && isNameContested($0.key) }.keys))
    }

    func claimants(of wanted: String) -> [UInt32] {
        remembered.keys.filter {
            !isHidden($0)
                && (label(of: $0) == wanted
                    || notebook.lines.contains(.init("guest \($0)", "alias \(wanted)")))
        }
    }

    /// The IPv4 addresses that the guest's names should lead to.
    func wanted(of guest: Machine, _ vmid: UInt32) -> Set<String> {
        // names-and-entries.md: an address that is set replaces the others.
        let nics = guest.plugged.filter { $0.key == 0 || setAddresses(of: vmid).isEmpty }
        return Set(nics.map(\.value).filter { notebook.domain(of: $0) != nil }.map { "\($0)" })
    }

    /// The IPv4 addresses that they lead to.
    func found(_ vmid: UInt32, _ answers: Answers) -> Set<String> {
        let names = (0..<(world.guests[vmid]?.nicCount ?? 1)).compactMap { name(of: vmid, nic: $0) }
        // The router answers for its own records.
        let own = names.filter { !answers.routers.contains("\($0) A") }
        // Until it is seen to move, a shared address cannot be told from a VM's second one.
        // name-rules.md: what a guest agent has reported stays through its silence.
        let mayHaveShared = world.guests[vmid].map { $0.hasShared || $0.isAgentDead } ?? false
        return Set(own.flatMap { answers[$0, "A"] })
            .subtracting(mayHaveShared ? ["\(World.shared)"] : [])
            .subtracting(world.guests[vmid]?.hasFloating == true ? ["\(World.floating)"] : [])
    }

    func isRight(_ guest: Machine, _ vmid: UInt32, _ answers: Answers) -> Bool {
        let wanted = wanted(of: guest, vmid)
        return !wanted.isEmpty && found(vmid, answers) == wanted
    }

    func isNameContested(_ vmid: UInt32) -> Bool {
        claimants(of: label(of: vmid)).count > 1
            || [0, 1].compactMap { name(of: vmid, nic: $0) }.contains(where: notebook.covers)
    }

    /// Somebody else has one of the guest's addresses, or was promised it.
    func isAddressContested(_ guest: Machine, _ vmid: UInt32) -> Bool {
        let others = remembered.filter { $0.key != vmid }
        return (guest.addresses.values + [guest.configured].compactMap(\.self)).contains {
            address in
            notebook.mentions(address) || world.devices.values.contains { $0.address == address }
                || address.isInRack && books.rack?.uses(of: Int(address.octets[3])) != [.guest]
                || others.contains { number, other in
                    other.configured == address || other.addresses.values.contains(address)
                        || setAddresses(of: number).contains("\(address)")
                        // Nobody can know that it has left the address.
                        || !other.evidence.isPlain
                            && (0...1).contains { world.past[address]?[other.mac($0)] != nil }
                }
        }
    }

    /// Whether something in the world lets a problem stand in for the right answer.
    func hasObstacle(_ guest: Machine, _ vmid: UInt32, _ answers: Answers) -> Bool {
        // A lease ends the old address, also where another VM seems to have the new one.
        let needsAsking =
            !guest.evidence.wasHeardLeasing
            || !found(vmid, answers).isSuperset(of: wanted(of: guest, vmid))
        let addresses = wanted(of: guest, vmid).union(found(vmid, answers)).compactMap {
            IPAddress($0)
        }
        return addresses.contains(where: world.isMuddled) || guest.evidence.tookUnheard
            || !asks && needsAsking
            || isNameContested(vmid) || isAddressContested(guest, vmid)
            || !setAddresses(of: vmid).isEmpty
    }
}
