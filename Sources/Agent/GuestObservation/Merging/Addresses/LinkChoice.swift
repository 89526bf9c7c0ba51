import ClusterState
import HostNetwork
import Inventory

/// The part of `AddressChoice` for IPv4 on one link: an interface without a tag, or one of the
/// guest's own VLANs on it. Hearing gives a link one address.
struct LinkChoice {
    private(set) var choice: PortChoice
    private let tag: VLANID?
    /// What may name the link, the best evidence first, and of equal ones the earliest.
    private let candidates: [HeardAddress]

    init(_ choice: PortChoice, tag: VLANID?) {
        (self.choice, self.tag) = (choice, tag)
        // Linux sends ARP for one interface's address on the others too.
        let others = ((choice.facts.known?.interfaces ?? []) + choice.guest.interfaces)
            .filter { $0.key != choice.interface.key }
        candidates = choice.heard.filter { entry in
            entry.address.bitWidth == 32 && entry.tag == tag && entry.evidence > .reply
                && choice.isCurrent(entry)
                && (choice.port[entry.address]?.evidence ?? .reply >= .lease
                    || !others.contains { $0.has(entry.address) })
        }
        .sorted { ($1.weight, $0.sinceSeconds) < ($0.weight, $1.sinceSeconds) }
    }

    private var interface: GuestInterface { choice.interface }
    private var port: HeardPort { choice.port }

    /// The addresses that the link is known by.
    private var present: [GuestAddress] {
        interface.addresses(32).filter { found in
            guard found.deviceMAC == nil, !found.address.address.isLinkLocal else { return false }
            switch found.origin {
            case .heard: return choice.tag(of: found.address.address) == tag
            case .neighbour: return tag == nil
            case .cloudInit, .configured: return tag == nil && choice.counts(configured: found)
            case .agent, .host, .assigned:
                // The name of a VLAN's interface need not have its number.
                let isOnVLAN =
                    found.device.contains(".") || found.device.lowercased().contains("vlan")
                return tag == nil
                    ? !isOnVLAN : candidates.contains { found.address.network.contains($0.address) }
            }
        }
    }

    mutating func choose(by judge: inout HearingJudge) {
        followLease(&judge)
        returnToConfiguration()
        followContest(&judge)
        preferBetterEvidence(&judge)
        if present.isEmpty, let best = best(&judge) { adopt(best, &judge) }
        if let contest = contest(&judge) { choice.contests.append(contest) }
    }

    // MARK: The rules

    /// A lease ends all that was known earlier, even if it does not count itself.
    private mutating func followLease(_ judge: inout HearingJudge) {
        guard let lease = port.addresses.first(where: { $0.tag == tag && $0.evidence >= .lease })
        else { return }
        let isWeighed = choice.former?.heard.contains {
            ($0.address, $0.sinceSeconds) == (lease.address, lease.sinceSeconds)
                && $0.evidence >= .lease
        }
        // What the port has beside the lease was heard after it, or is in use while it is renewed.
        if isWeighed != true, lease.sinceSeconds >= choice.facts.seenSeconds,
            present.allSatisfy({ port[$0.address.address] == nil })
        {
            end(present.map(\.address.address))
        } else if present.contains(where: {
            $0.origin == .heard && $0.address.address == lease.address
        }),
            lease.prefixLength != nil
        {
            // A lease may supply the prefix of an address that was known without one.
            choice.interface.addresses.removeAll { $0.address.address == lease.address }
            adopt(lease, &judge)
        }
    }

    /// A configured address counts again as soon as it is heard or answers.
    private mutating func returnToConfiguration() {
        guard let given = givenUp?.address.address else { return }
        let answers = port.questions.contains {
            $0.old == given && [.old, .both].contains($0.answer)
        }
        guard answers || candidates.contains(where: { $0.address == given && port[given] != nil })
        else { return }
        var returned = choice
        returned.interface.addresses = interface.addresses.filter { !present.contains($0) }
        for index in returned.interface.addresses.indices {
            returned.interface.addresses[index].isGivenUp = false
        }
        if returned.interface.addresses(32).contains(where: returned.counts) { choice = returned }
    }

    /// An address ends if only another one answers. Unless it is configured, it also ends after it
    /// has been missing for five minutes, if another one can take its place.
    private mutating func followContest(_ judge: inout HearingJudge) {
        for found in present where port[found.address.address] == nil {
            let old = found.address.address
            let isAnswered = port.questions.contains {
                $0.old == old && $0.answer == .new && $0.seconds >= choice.facts.seenSeconds
            }
            let successor = best(&judge)
            let isMissing =
                port.missing.contains(old) && !found.origin.isConfigured
                && successor.map { canReplace($0, judge) } ?? false
            guard isAnswered || isMissing else { continue }
            end([old])
            if let successor = best(&judge) { adopt(successor, &judge) }
        }
    }

    /// Among addresses that were only heard, an ARP request goes before a packet's source, that
    /// before an announcement, and an address with a name before one without.
    private mutating func preferBetterEvidence(_ judge: inout HearingJudge) {
        guard present.count == 1, let found = present.first, found.origin == .heard,
            let best = best(&judge), canReplace(best, judge)
        else { return }
        let old = found.address.address
        let evidence = choice.heard.first { $0.address == old }
        let isWeaker = evidence.map {
            $0.weight < best.weight && (!$0.isFirm || $0.evidence < .request)
        }
        guard isWeaker ?? false || !judge.isMapped(old, on: interface) else { return }
        end([old])
        adopt(best, &judge)
    }

    /// The best of the addresses that the link does not have and may get.
    private func best(_ judge: inout HearingJudge) -> HeardAddress? {
        let open = candidates.filter { entry in
            !present.contains { $0.address.address == entry.address }
        }
        let usable = open.filter { entry in
            let hasAnswered = port.questions.contains {
                $0.new == entry.address && $0.answer == .new
            }
            if entry.otherMAC != nil {
                let hasOwn = open.contains { $0.otherMAC == nil } || !present.isEmpty
                guard hasAnswered, !hasOwn, !port.filtersMACs else { return false }
            } else if !entry.isFirm, !hasAnswered, open.contains(where: \.isFirm) {
                // Gratuitous ARP may be about a shared address.
                return false
            }
            return judge.objection(
                to: entry, on: interface, of: choice.guest, hasAnswered: hasAnswered) == nil
        }
        let rank = { [judge] (entry: HeardAddress) in
            (judge.isMapped(entry.address, on: interface) ? 0 : 2)
                + (isShared(entry, judge) ? 1 : 0)
        }
        return usable.min { rank($0) < rank($1) }
    }

    /// It is evidence enough to end an address without a lease or an answer.
    private func canReplace(_ entry: HeardAddress, _ judge: HearingJudge) -> Bool {
        entry.isFirm && port[entry.address] != nil && !isShared(entry, judge)
            && judge.isMapped(entry.address, on: interface)
    }

    private func isShared(_ entry: HeardAddress, _ judge: HearingJudge) -> Bool {
        entry.evidence < .lease && judge.isShared(entry.address, on: interface, of: choice.guest)
    }

    /// A configured address in whose place the guest uses another one.
    private var givenUp: GuestAddress? {
        tag == nil ? interface.addresses.first(where: \.isGivenUp) : nil
    }

    // MARK: Changes

    /// A configured address stays on the interface, so that nobody else is given it.
    private mutating func end(_ ended: [IPAddress]) {
        guard !ended.isEmpty else { return }
        choice.interface.addresses.removeAll {
            !$0.origin.isConfigured && ended.contains($0.address.address)
        }
        // What was heard may have stood in the place of the same, configured address.
        choice.interface.keep(choice.configured.filter { !interface.has($0.address.address) })
        for (index, found) in interface.addresses.enumerated()
        where tag == nil && found.origin.isConfigured && found.address.address.bitWidth == 32 {
            choice.interface.addresses[index].isGivenUp = true
        }
    }

    private mutating func adopt(_ entry: HeardAddress, _ judge: inout HearingJudge) {
        guard let address = judge.completed(entry, on: interface) else { return }
        choice.interface.addresses.removeAll { $0.address.address == entry.address }
        choice.interface.keep([GuestAddress(address, origin: .heard)])
    }

    // MARK: What is open

    /// What the observer has to find out; `nil` if nothing competes.
    private func contest(_ judge: inout HearingJudge) -> AddressContest? {
        // The observer ends the connection at a contest about 0.0.0.0 or the like.
        let isUsable = { (address: IPAddress) in AddressClass.rejection(of: address) == nil }
        let known = present.map(\.address.address).filter(isUsable)
        let heard = candidates.filter { port[$0.address] != nil }
        var rivals = heard.filter { !known.contains($0.address) }
        var old = known.first { port[$0] == nil } ?? known.first
        if rivals.isEmpty || old == nil, let givenUp, isUsable(givenUp.address.address) {
            // It may be in use beside the lease that took its place.
            (old, rivals) = (givenUp.address.address, heard)
        }
        guard !rivals.isEmpty else { return nil }
        var contest = AddressContest(
            key: interface.key, tag: tag, old: old, rivals: rivals.map(\.address).sorted())
        contest.networks = Set(([old] + contest.rivals).compactMap { network(of: $0, &judge) })
            .sorted().suffix(HeardAddress.limit)
        contest.seenSeconds = choice.facts.seenSeconds
        contest.isShared = old.map { judge.isShared($0, on: interface, of: choice.guest) } ?? false
        contest.awaitsGrant = known.isEmpty && rivals.contains { $0.isFirm && $0.evidence < .grant }
        return contest
    }

    /// The network of an address; `nil` if its prefix is a guess.
    private func network(of address: IPAddress?, _ judge: inout HearingJudge) -> CIDR? {
        guard let address else { return nil }
        let leases = choice.heard.compactMap { entry in
            entry.prefixLength.flatMap { InterfaceAddress(entry.address, prefixLength: $0) }
        }
        let reported = interface.addresses.filter { $0.origin > .neighbour }.map(\.address)
        let network =
            (leases + reported).map(\.network).first {
                $0.prefixLength < 32 && $0.contains(address)
            }
            ?? judge.prefixLength(of: address, on: interface).flatMap {
                InterfaceAddress(address, prefixLength: $0)?.network
            }
        return network.flatMap { AddressClass.rejection(of: $0.network) == nil ? $0 : nil }
    }
}
