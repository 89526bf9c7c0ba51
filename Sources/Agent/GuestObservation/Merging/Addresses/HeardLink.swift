import ClusterState
import HostNetwork
import Inventory

/// What was heard of IPv4 on one link: a NIC without a tag, or one of the guest's own VLANs on it.
/// Hearing gives a link one address.
struct HeardLink {
    /// How long after a release the VM is asked, unless it has shut down by then.
    private static let releaseSeconds: UInt32 = 60

    private let choice: NICChoice
    private let tag: VLANID?
    /// What may name the link, the best evidence first, and of equal ones the earliest.
    private let candidates: [HeardAddress]

    init(_ choice: NICChoice, tag: VLANID?) {
        self.choice = choice
        self.tag = tag
        // Linux sends ARP for one interface's address on the others too.
        let others = ((choice.facts.guest.known?.interfaces ?? []) + choice.guest.interfaces)
            .filter { $0.key != choice.interface.key }
        candidates = choice.heard.filter { entry in
            entry.address.isIPv4 && entry.tag == tag && entry.evidence > .reply
                && choice.isCurrent(entry)
                && (choice.facts.port[entry.address]?.evidence ?? .reply >= .lease
                    || !others.contains { $0.has(entry.address) })
        }
        .sorted { ($1.weight, $0.sinceSeconds) < ($0.weight, $1.sinceSeconds) }
    }

    private var interface: GuestInterface { choice.interface }
    private var port: HeardPort { choice.facts.port }

    /// The addresses that the link is known by.
    private var present: [GuestAddress] { own(among: interface.addresses(of: .ipv4)) }

    private func own(among addresses: [GuestAddress]) -> [GuestAddress] {
        addresses.filter { found in
            guard found.deviceMAC == nil, !found.address.address.isLinkLocal else { return false }
            switch found.origin {
            case .heard: return choice.tag(of: found.address.address) == tag
            case .neighbour: return tag == nil
            case .cloudInit, .configured: return tag == nil && choice.counts(configured: found)
            case .agent, .host, .assigned:
                return tag == nil
                    ? !NICName.isVLAN(found.device)
                    : candidates.contains { found.address.network.contains($0.address) }
            }
        }
    }

    // MARK: What ends

    /// A lease ends all that was known earlier and does not answer, even if it does not count
    /// itself.
    func displacedByLease() -> [GuestAddress] {
        let lease = port.addresses.first {
            $0.tag == tag && $0.evidence >= .lease && !$0.isIPv6Lease
        }
        guard let lease, lease.sinceSeconds >= choice.facts.guest.seenSeconds else { return [] }
        let isWeighed = choice.facts.former?.heard.contains {
            ($0.address, $0.sinceSeconds) == (lease.address, lease.sinceSeconds)
                && $0.evidence >= .lease
        }
        // What the port has beside the lease was heard after it, or is in use while it is renewed.
        let isAlive = present.map(\.address.address).contains {
            port[$0] != nil || choice.facts.answers(for: $0)
        }
        return isWeighed == true || isAlive ? [] : ending(present)
    }

    /// The addresses in whose place only another one has answered.
    func notAnswering() -> [GuestAddress] {
        let answered = port.questions.filter {
            $0.answer == .new && $0.seconds >= choice.facts.guest.seenSeconds
        }
        return ending(
            unheard.filter { found in answered.contains { $0.old == found.address.address } })
    }

    /// The addresses that are not configured, have been missing for five minutes, and have a
    /// successor.
    func missing(_ judge: inout HearingJudge) -> [GuestAddress] {
        let missing = unheard.filter {
            !$0.origin.isConfigured && port.missing.contains($0.address.address)
        }
        return missing.isEmpty || successor(&judge) == nil ? [] : ending(missing)
    }

    /// Among addresses that were only heard, an ARP request goes before a packet's source, that
    /// before an announcement, and an address with a name before one without.
    func outweighed(_ judge: inout HearingJudge) -> [GuestAddress] {
        guard present.count == 1, let found = present.first, found.origin == .heard,
            let best = successor(&judge)
        else { return [] }
        let old = found.address.address
        let isWeaker = choice.heard.contains {
            $0.address == old && $0.weight < best.weight && (!$0.isFirm || $0.evidence < .request)
        }
        return isWeaker && !stays(old, beside: best, judge) || !judge.isMapped(old, on: interface)
            ? ending([found]) : []
    }

    /// A name stays with an address that the VM answers for, or is about to be asked for. That does
    /// not hold for one that was only announced or that other guests use, which may be floating.
    private func stays(_ old: IPAddress, beside rival: HeardAddress, _ judge: HearingJudge) -> Bool
    {
        let answers = choice.facts.answers(for: old)
        guard rival.evidence < .lease else { return answers }
        return choice.facts.guest.mayAsk
            && choice.heard.contains { $0.address == old && $0.isFirm && !isShared($0, judge) }
            && (answers || !port.questions.contains { $0.old == old })
    }

    private var unheard: [GuestAddress] { present.filter { port[$0.address.address] == nil } }

    /// A guest that has left an address for another one has given up its configured ones too.
    private func ending(_ ended: [GuestAddress]) -> [GuestAddress] {
        ended.isEmpty || tag != nil
            ? ended : ended + interface.addresses(of: .ipv4).filter(\.origin.isConfigured)
    }

    // MARK: What begins

    /// The address that the link gets, if it has none or one was replaced.
    func beginning(_ judge: inout HearingJudge) -> GuestAddress? {
        guard present.isEmpty || !own(among: choice.replaced).isEmpty, let best = best(&judge)
        else { return nil }
        return judge.completed(best, on: interface).map { GuestAddress($0, origin: .heard) }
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

    /// The best other address, if it is evidence enough to end one without a lease or an answer.
    private func successor(_ judge: inout HearingJudge) -> HeardAddress? {
        guard let best = best(&judge), best.isFirm, port[best.address] != nil,
            !isShared(best, judge),
            judge.isMapped(best.address, on: interface)
        else { return nil }
        return best
    }

    private func isShared(_ entry: HeardAddress, _ judge: HearingJudge) -> Bool {
        entry.evidence < .lease && judge.isShared(entry.address, on: interface, of: choice.guest)
    }

    /// A configured address in whose place the guest uses another one.
    private var givenUp: GuestAddress? {
        tag == nil ? interface.addresses.first(where: \.isGivenUp) : nil
    }

    // MARK: What is open

    /// What the observer has to find out; `nil` if nothing competes.
    func contest(_ judge: inout HearingJudge) -> AddressContest? {
        // The observer ends the connection at a contest about 0.0.0.0 or the like.
        let known = present.map(\.address.address).filter(\.isUsable)
        let heard = candidates.filter { port[$0.address] != nil }
        var rivals = heard.filter { !known.contains($0.address) }
        var old = known.first { port[$0] == nil } ?? known.first
        if rivals.isEmpty || old == nil, let givenUp, givenUp.address.address.isUsable {
            // It may be in use beside the lease that took its place.
            old = givenUp.address.address
            rivals = heard
        }
        guard !rivals.isEmpty else { return nil }
        var contest = AddressContest(
            key: interface.key, tag: tag, old: old, rivals: rivals.map(\.address).sorted())
        contest.networks = Set(([old] + contest.rivals).compactMap { network(of: $0, &judge) })
            .sorted().suffix(HeardAddress.limit)
        contest.seenSeconds = choice.facts.guest.seenSeconds
        contest.isShared = old.map { judge.isShared($0, on: interface, of: choice.guest) } ?? false
        contest.awaitsGrant = known.isEmpty && rivals.contains { $0.isFirm && $0.evidence < .grant }
        contest.mayAsk = choice.facts.guest.mayAsk && choice.guest.runState != .paused
        return contest
    }

    /// The checks of the link's addresses. That of a lease is due when it is not renewed in time,
    /// that of a configured address when the VM has had time to boot.
    func checks(_ judge: inout HearingJudge) -> [AddressCheck] {
        guard choice.facts.guest.mayAsk, choice.isOnWire else { return [] }
        let leases = choice.leases(judge)
        return present.filter(\.address.address.isUsable).prefix(HeardAddress.limit).map { found in
            var check = AddressCheck(key: interface.key, tag: tag, address: found.address.address)
            check.network = network(of: check.address, &judge)
            if let lease = leases.first(where: { $0.address == check.address }) {
                check.delaySeconds = lease.isReleased ? Self.releaseSeconds : lease.overdueSeconds
                check.isOfLease = true
            } else if found.origin.isConfigured {
                check.delaySeconds = AddressFacts.Boot.lengthSeconds
            }
            if choice.facts.former?.silent.contains(check.address) == true {
                check.delaySeconds = 0
            }
            return check
        }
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

extension Lease {
    /// How long after the last renewal the address is gone, a little after the lease has run out.
    var overdueSeconds: UInt32? {
        lengthSeconds.map { UInt32(clamping: Int($0) + min(Int($0) / 8, 120) + 5) }
    }
}
