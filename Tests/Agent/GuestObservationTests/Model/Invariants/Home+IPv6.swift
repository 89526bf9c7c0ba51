import Inventory

/// A name leads to no IPv6 address that is dead, as far as any source could know.
extension Home {
    mutating func checkIPv6(of guest: Machine, _ vmid: UInt32, name: String, _ answers: Answers)
        throws
    {
        // name-rules.md: a prefix ends by its successor, which has to be heard for a while.
        guard world.preferredSeconds >= 60 else { return }
        let found = answers[name, "AAAA"]
        let present = guest.address(in: world.prefix)
        let dead = found.subtracting(working(of: guest)).subtracting(unknowable(of: guest))
        try require(dead.isEmpty, .namesLeadToMachines, "\(name) leads to the dead \(dead)")
        if guest.isRunning, !guest.isSeenInside, asks { exercised.insert("\(guest.ipv6) IPv6") }
        if guest.isMoved { exercised.insert("move") }
        if hasPrefixRunOut { exercised.insert("expired prefix") }
        guard let present, guest.evidence.prefix == world.prefix, guest.addresses[0] != nil,
            world.hearsRouter(guest), guest.ipv6 != .random || guest.isRunning && guest.isSeenInside
        else { return }
        try require(
            found.contains(present) || answers.tell(of: vmid), .namesLeadToMachines,
            "\(name) lacks \(present)")
        if world.prefix > 1 { exercised.insert("new prefix") }
    }

    private var hasPrefixRunOut: Bool { (world.silentSeconds ?? 0) > World.validSeconds + 15 }

    /// What a guest has in the present prefix, or had when it stopped.
    private func working(of guest: Machine) -> [String] {
        // name-rules.md: what a guest reports counts, wherever it is.
        if guest.isMoved { return guest.isRunning && guest.isSeenInside ? guest.ipv6Addresses : [] }
        guard guest.prefixes.contains(world.prefix), !hasPrefixRunOut || guest.ipv6 == .leased
        else { return [] }
        return [guest.address(in: world.prefix)].compactMap(\.self)
    }

    /// The addresses of which no source can tell that the guest has lost them.
    private func unknowable(of guest: Machine) -> [String] {
        let isObserved = guest.isRunning && guest.isSeenInside
        // name-rules.md: what a guest agent or the kernel has reported stays through stops, and
        // through silence unless the VM is asked.
        let isRemembered = !isObserved && [.container, .agentVM].contains(guest.kind)
        let isAsked = asks && guest.isRunning && !world.hasLostAddresses(guest)
        // name-rules.md: a prefix that no host has heard never ends.
        var prefixes = (1...world.prefix).filter {
            !world.heardPrefixes.contains($0) || guest.isMoved && isRemembered
        }
        // name-rules.md: an address that is out of sight stays while its prefix is deprecated.
        let isDeprecated = world.wanReturnsAt > 0 && world.time < world.wanReturnsAt + 75
        if !guest.isMoved, isObserved ? isDeprecated : !isAsked { prefixes.append(world.prefix) }
        // name-rules.md: a prefix that runs out spares DHCPv6 leases.
        return prefixes.flatMap { prefix in
            let hasRunOut = hasPrefixRunOut && prefix == world.prefix && !guest.isMoved
            return (hasRunOut ? [.leased] : Machine.IPv6.allCases).compactMap {
                guest.address(in: prefix, $0)
            }
        }
    }
}
