import ClusterState
import Control
import Inventory
import Problems

@testable import Monitor
@testable import Operations

/// A world in order has no problem, and each problem's action ends it.
extension Home {
    mutating func checkThatProblemsHaveCauses(_ answers: Answers) throws {
        if answers.problems.isEmpty { exercised.insert("no problem") }
        for problem in answers.problems {
            try require(
                hasCause(problem, answers), .problemsAreRealAndEnd,
                "nothing is wrong, but \(problem.message)")
        }
    }

    private func hasCause(_ problem: Problem, _ answers: Answers) -> Bool {
        let names = problem.words.filter { $0.hasSuffix(".") }
        let addresses = problem.words.compactMap { IPAddress($0) }
        switch problem.code {
        case .recordTargetMissing: return answers.addresses(of: names[0]).isEmpty
        case .recordOutsideZones: return !answers.dns.keys.contains { $0.hasPrefix(names[0]) }
        case .entrySplit:
            return !answers.addresses(of: names[0]).isSuperset(of: addresses.map { "\($0)" })
        case .updateCovered:
            return notebook.covers(names[0]) && books.routers.contains { $0.owner == names[0] }
        case .guestAliasTaken:
            let label = String(names[0].prefix { $0 != "." })
            return claimants(of: label).count > 1 || notebook.covers(names[0])
        case .guestsNotBack: return problem.vmids.allSatisfy { books.missing[$0] != nil }
        case .entryMoved:
            // devices.md: the notice can last until the next day if the device returns.
            return notebook.values(of: "entry \(addresses[0])").contains { mac in
                guard
                    let away = addresses.last(where: { $0 != addresses[0] }).flatMap({
                        world.past[$0]?[mac]
                    })
                else {
                    return false
                }
                return (world.past[addresses[0]]?[mac] ?? 0) < away + 86_400
            }
        case .addressUsedByDevice:
            // devices.md: the notice clears within ten minutes.
            return world.past[addresses[0], default: [:]].values.count { $0 > world.time - 600 } > 1
        case .guestAddressReused: return world.past[addresses[0], default: [:]].count > 1
        default:
            return addresses.contains(where: world.isMuddled)
                || problem.vmids.contains { !isInOrder($0, answers) }
        }
    }

    private func isInOrder(_ vmid: UInt32, _ answers: Answers) -> Bool {
        guard let guest = world.guests[vmid] else {
            return remembered[vmid] == nil && vmid != Rack.docker
        }
        return isRight(guest, vmid, answers) && guest.evidence.isPlain
            && !world.hasLostAddresses(guest)
            && guest.addresses.values.allSatisfy { notebook.domain(of: $0) != nil }
            && !isNameContested(vmid) && !isAddressContested(guest, vmid)
    }

    /// Every conflict of a running guest in the rack is one problem, and an error if both answer.
    mutating func checkThatConflictsAreReported() throws {
        guard let rack = books.rack else { return }
        let problems = pipam.state.conflictProblems.map { (words: $0.words, isError: $0.isError) }
        for number in 1...30 {
            let there = world.guests.values.filter { $0.configured == .rack(number) }
            let running = there.count(where: \.isRunning)
            let isForOther =
                rack.grants.contains {
                    $0.value.number == number && !rack.isThere($0.key, at: number)
                }
                || !rack.uses(of: number).isDisjoint(with: [.reservation, .entry, .sdnEntry])
            let isConflict = running > 0 && (there.count > 1 || number == Rack.host || isForOther)
            let isError = running + (number == Rack.host ? 1 : 0) > 1
            let reported = problems.filter { $0.words.contains("10.0.5.\(number)") }
            try require(
                reported.map(\.isError) == (isConflict ? [isError] : []), .problemsAreRealAndEnd,
                "10.0.5.\(number) has \(rack.uses(of: number)), and \(reported.count) problems"
            )
            if isConflict { exercised.insert("conflict") }
        }
    }

    // MARK: Actions

    mutating func checkThatActionsEndProblems(_ answers: Answers) async throws {
        for problem in answers.problems {
            let before = self
            guard try await act(on: problem) else { continue }
            try pass(2)
            let left = await pipam.problems().filter {
                $0.code == problem.code && $0.action == problem.action
                    && Set($0.allItems).isSuperset(of: problem.allItems)
            }
            try require(left.isEmpty, .problemsAreRealAndEnd, "the problem stays: \(problem)")
            self = before
            exercised.insert("end of \(problem.code.name)")
        }
    }

    /// Presses the problem's button, or runs its `record remove`. Returns `false` without either.
    mutating func act(on problem: Problem) async throws -> Bool {
        switch problem.action {
        case .nameNetwork(let proposed):
            guard !proposed.prefix.hasPrefix("10.") else { return false }
            try await addNetwork(proposed.name, proposed.prefix, proposed.domain)
        case .setAddress, .rename, .hide: return try await act(onGuestOf: problem)
        case .reviewPlan, .approve:
            world.note("the operator runs: plan apply, and plan apply --force")
            try await pipam.operate { try await $0.plans.apply(.init()) }
            try await pipam.operate { try await $0.plans.apply(.init(force: true)) }
        case .forgetMissing:
            books.missing = [:]
            try await edit("guest forget") { try await $0.guestEdits.forget(.init()) }
        case .moveEntry(let old, let new, _):
            var request = EntryRequest(address: old)
            request.newAddress = new
            try await edit(
                "address set \(old) --address \(new)",
                Intention(makes: [.init("entry \(new)", "kept")])
            ) {
                try await $0.entries.set(request)
            }
        case .configureResolver, .moveGuest: return false
        case nil where problem.code == .guestNameTaken:
            // Another guest has its address. In pipam, the remedy offers only to hide it.
            return try await act(onGuestOf: problem)
        case nil:
            guard let command = problem.remedy.firstMatch(of: #/record remove ([^,;&]+)/#) else {
                return false
            }
            let words = command.1.split(separator: " ").map(String.init)
            let request = RecordRemoveRequest(
                name: words[0], type: words.dropFirst().first, data: Array(words.dropFirst(2)))
            try await edit(String(command.0)) { try await $0.records.remove(request) }
        }
        return true
    }

    private mutating func act(onGuestOf problem: Problem) async throws -> Bool {
        let first = problem.allItems[0].split(separator: " ").compactMap { UInt32($0) }.first
        let nic = problem.words.contains("net1") ? 1 : 0
        guard let vmid = first, let guest = world.guests[vmid], let address = guest.addresses[nic]
        else { return false }
        switch problem.action {
        case .rename: try await perform(.renamesGuest(vmid, to: "new\(vmid)"))
        case .hide, nil: try await perform(.hidesGuest(vmid))
        // Nobody would set an address that is not the guest's alone. The page offers to hide it.
        case _ where isAddressContested(guest, vmid) || world.hasLostAddresses(guest):
            try await perform(.hidesGuest(vmid))
        default:
            try await set(vmid, "address \(address)") {
                $0.addresses = ["\(address)"]
                $0.interface = "net\(nic)"
                $0.replace = true
            }
        }
        return true
    }
}
