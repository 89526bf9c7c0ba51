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
    mutating func check(given text: String, _ before: Notebook, warning: String?) throws {
        guard let address = IPAddress(text) else { return }
        exercised.insert("given address")
        // devices.md: a key's former address, and the last one, are given with a warning.
        let isWarned = warning?.contains("\(text)") == true
        let isKept = world.guests.values.contains { $0.configured == address }
        try expect(
            (world.users[address] == nil || isWarned) && !isKept && !before.mentions(address),
            "\(address) was given out")
    }

    /// Checks that a claim in the rack got the best address, and was not renumbered without need.
    func check(claimOf name: String, got number: Int?, isChosen: Bool, _ rack: Rack) throws {
        let free = Rack.choices.filter { rack.isFree($0, for: name) }
        guard let number else {
            let isBlocked = rack.grants[name].map { rack.uses(of: $0.number).contains(.guest) }
            return try expect(!isChosen || isBlocked ?? free.isEmpty, "\(name) was refused")
        }
        try expect(
            rack.grants[name]?.number == number || rack.isFree(number, for: name),
            "\(name) got an address with the uses \(rack.uses(of: number))")
        guard isChosen else { return }
        if let former = rack.lastHolders.first(where: { $0.value == name })?.key,
            rack.grants[name] != nil || rack.isFree(former, for: name)
        {
            try expect(number == former, "\(name) was renumbered")
        } else {
            try expect(
                rack.risk(of: number) == free.map(rack.risk).min(), "a safer address was free")
        }
    }

    /// At rest, the table alone knows what is in use: a dry run sends no probe.
    mutating func checkThatNothingInUseIsOffered() async throws {
        var request = AddressClaimRequest(subnet: "lan", key: "stranger")
        request.dryRun = true
        if let answer = try? await pipam.operate({ try await $0.claims.claim(request) }) {
            try check(given: answer.claim.address, notebook, warning: answer.warning)
        }
        if let rack = books.rack { try askAsStrangers(rack) }
        try await checkAddressesBehindGuests()
    }

    /// address-rules.md: an address that a guest has announced is not given out for 30 days, also
    /// if the guest has stopped. It is free once every guest that announced it is destroyed.
    private mutating func checkAddressesBehindGuests() async throws {
        for (address, times) in world.announced.sorted(by: { $0.key < $1.key }) {
            var request = AddressClaimRequest(subnet: "lan", key: "stranger")
            request.range = AddressBounds(first: "\(address)", last: "192.168.1.220")
            request.dryRun = true
            let given = try await pipam.operate { try await $0.claims.claim(request).claim.address }
            let senders = (Array(world.guests.values) + books.missing.values)
                .filter { times[$0.serial] != nil }
            if senders.isEmpty {
                try expect(given == "\(address)", "\(address) outlasts its destroyed guests")
                exercised.insert("freed behind a guest")
            }
            for guest in senders
            where world.served[address] == guest.serial
                && times[guest.serial, default: 0] + 30 * 86_400 > world.time
            {
                try expect(given != "\(address)", "\(address) is given out behind \(guest.name)")
                exercised.insert("behind \(guest.isRunning ? "\(guest.kind)" : "a stopped guest")")
            }
        }
    }

    /// Asks for every address of the rack as each kind of applicant that has nothing yet.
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
            let refusals: [(Applicant, Set<Use>)] = [
                (.chosen(request), Use.taken.union(Use.doubtful)),
                (.byNumber(request), Use.taken), (.foreman([]), Use.taken),
                (.heard(heard, on: nic, of: guest), Use.firm.union([.gateway])),
                (.entry(OwnEntry(address, mac: nic.mac), former: nil), promised),
                (.assigned(to: guest), promised.union([.gateway, .nameServer])),
            ]
            for (applicant, obstacles) in refusals {
                let objection = table.objection(to: address, for: applicant)
                try expect(
                    (objection == nil) == there.isDisjoint(with: obstacles),
                    "\(address) has the uses \(there), and \(objection?.phrase ?? "is free") for "
                        + "the applicant \"\("\(applicant)".prefix { $0 != "(" })\"")
            }
            // Only a use that is alone decides.
            if there.count == 1 { exercised.formUnion(there.map { "use \($0)" }) }
        }
    }
}
