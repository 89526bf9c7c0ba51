import ClusterState
import Control
import HostNetwork
import Inventory

@testable import Operations

/// Nothing in use was given out.
extension Home {
    private func expect(_ holds: Bool, _ finding: @autoclosure () -> String) throws {
        try require(holds, .nothingInUseIsGivenOut, finding())
    }

    /// Checks an address that pipam chose in the home's network.
    mutating func check(given text: String, _ before: Notebook) throws {
        guard let address = IPAddress(text) else { return }
        exercised.insert("given address")
        let isKept = world.guests.values.contains { $0.configured == address }
        try expect(
            world.users[address] == nil && !isKept && !before.mentions(address),
            "\(address) was given out")
    }

    /// Checks that a claim in the rack got the best address, and was not renumbered without need.
    func check(claimOf name: String, got number: Int?, isChosen: Bool, _ rack: Rack) throws {
        let free = Rack.choices.filter { rack.isFree($0, for: name) && !rack.hasDevice(at: $0) }
        guard let number else {
            let isBlocked = rack.grants[name].map { rack.uses(of: $0.number).contains(.guest) }
            return try expect(!isChosen || isBlocked ?? free.isEmpty, "\(name) was refused")
        }
        try expect(
            rack.grants[name]?.number == number || rack.isFree(number, for: name),
            "\(name) got an address with the uses \(rack.uses(of: number))")
        guard isChosen else { return }
        if let former = rack.lastHolders.first(where: { $0.value == name })?.key,
            // A device that was there before the claim ended may be the key's own machine.
            rack.grants[name] != nil
                || rack.isFree(former, for: name)
                    && (number == former || !rack.hasDevice(at: former))
        {
            try expect(number == former, "\(name) was renumbered")
        } else {
            try expect(
                free.contains(number) && rack.risk(of: number) == free.map(rack.risk).min(),
                "a safer address was free")
        }
    }

    /// At rest, the table alone knows what is in use: a dry run sends no probe.
    mutating func checkThatNothingInUseIsOffered() async throws {
        var request = AddressClaimRequest(subnet: "lan", key: "stranger")
        request.dryRun = true
        if let answer = try? await pipam.operate({ try await $0.claims.claim(request) }) {
            try check(given: answer.claim.address, notebook)
        }
        if let rack = books.rack { try askAsStrangers(rack) }
        try await checkAddressesBehindGuests()
        for (address, pledge) in world.pledged.sorted(by: { $0.key < $1.key })
        where world.holds(pledge, for: address) {
            let isGiven = try await isOffered(address)
            try expect(!isGiven, "the address of \(pledge.reason.rawValue) is given out")
            exercised.insert(pledge.reason.rawValue)
        }
        if world.guests.values.count(where: \.hasFloating) > 1 { exercised.insert("failover") }
        let copies = world.running.compactMap(\.value.fixed)
        if world.templates.values.compactMap(\.fixed).contains(where: copies.contains) {
            exercised.insert("template")
        }
    }

    /// Whether a claim for any address from this one on would get it.
    private mutating func isOffered(_ address: IPAddress) async throws -> Bool {
        var request = AddressClaimRequest(subnet: "lan", key: "stranger")
        request.range = AddressBounds(first: "\(address)", last: "192.168.1.253")
        request.dryRun = true
        return try await pipam.operate { try await $0.claims.claim(request).claim.address }
            == "\(address)"
    }

    /// address-rules.md: a scan frees the addresses that running guests no longer answer for.
    mutating func scan() async throws {
        try pass(30)
        world.note("the operator scans the network")
        try pipam.hosts.scan(world.answers)
        let answers = await pipam.answers()
        for (address, times) in world.announced.sorted(by: { $0.key < $1.key })
        where world.served[address] == nil {
            let senders = world.guests.filter { times[$0.value.serial] != nil }
            let others = Array(books.missing.values) + world.templates.values
            guard !senders.isEmpty, !others.contains(where: { times[$0.serial] != nil }),
                senders.allSatisfy({ vmid, guest in
                    guest.isRunning && !world.hasLostAddresses(guest) && !guest.awaitsRouter
                        && isRight(guest, vmid, answers)
                })
            else { continue }
            let isFree = try await isOffered(address)
            try expect(isFree, "a scan has not freed \(address)")
            exercised.insert("freed by a scan")
        }
    }

    /// address-rules.md: an address that a guest has announced is not given out for 30 days, also
    /// if the guest has stopped. It is free once every guest that announced it is destroyed.
    private mutating func checkAddressesBehindGuests() async throws {
        for (address, times) in world.announced.sorted(by: { $0.key < $1.key }) {
            let isGiven = try await isOffered(address)
            let senders =
                (Array(world.guests.values) + books.missing.values + world.templates.values)
                .filter { times[$0.serial] != nil }
            if senders.isEmpty {
                try expect(isGiven, "\(address) outlasts its destroyed guests")
                exercised.insert("freed behind a guest")
            }
            for guest in senders
            where world.served[address] == guest.serial
                && times[guest.serial, default: 0] + 30 * 86_400 > world.time
            {
                try expect(!isGiven, "\(address) is given out behind \(guest.name)")
                if World.isOfMacvlan(address) { exercised.insert("macvlan") }
                exercised.insert("behind \(guest.isRunning ? "\(guest.kind)" : "a stopped guest")")
            }
        }
    }

    /// Asks for every address of the rack as each kind of requester that has nothing yet.
    private mutating func askAsStrangers(_ rack: Rack) throws {
        typealias Use = Rack.Use
        let guest = try pipam.stranger(999)
        let table = pipam.state.addressTable
        let nic = guest.interfaces[0]
        let request = ClaimRequest(
            pool: try pipam.rackPool, key: .token("stranger"), strategy: .sequential)
        for number in 1...30 {
            let address = ScopedAddress(.rack(number))
            let there = rack.uses(of: number)
            let heard = HeardAddress(
                address.address, evidence: .traffic, sinceSeconds: pipam.hosts.now.seconds)
            let promised = Use.promised.union(Rack.edges.contains(number) ? [.range] : [])
            let refusals: [(AddressRequester, Set<Use>)] = [
                (.automatic(request), Use.taken.union(Use.doubtful)),
                (.explicit(request), Use.taken), (.foreman([]), Use.taken),
                (.heard(heard, on: nic, of: guest), Use.firm.union([.gateway])),
                (.entry(ManualEntry(address, mac: nic.mac), former: nil), promised),
                (.assigned(to: guest), promised.union([.gateway, .nameServer])),
            ]
            for (requester, obstacles) in refusals {
                let objection = table.blockingUse(of: address, for: requester)
                try expect(
                    (objection == nil) == there.isDisjoint(with: obstacles),
                    "\(address) has the uses \(there), and \(objection?.phrase ?? "is free") for "
                        + "the requester \"\("\(requester)".prefix { $0 != "(" })\"")
            }
            // Only a use that is alone decides.
            if there.count == 1 { exercised.formUnion(there.map { "use \($0)" }) }
        }
    }
}
