import ClusterState
import HostNetwork
import Inventory

// A heard IPv6 address belongs to its link, lasts no longer than its prefix or its lease, and ends
// when the VM no longer answers for it. Of each kind, global and unique local, a NIC gets one that
// the VM has made itself and one from DHCPv6.

// MARK: - What begins

extension NICChoice {
    /// Nothing better than the port tells the NIC's IPv6 addresses.
    private func hearsIPv6(_ judge: HearingJudge) -> Bool {
        guard usesPort, isAwake else { return false }
        return guest.hasBeenObserved
            ? judge.rules.endsAddresses
            : interface.addresses(of: .ipv6).allSatisfy { $0.origin == .heard }
    }

    /// What the port has of IPv6, the latest first. A guest agent that is silent has seen what came
    /// before its last answer.
    private var currentIPv6: [HeardAddress] {
        heard.filter { entry in
            guard entry.address.isIPv6, let since = facts.port[entry.address]?.sinceSeconds
            else { return false }
            return !guest.hasBeenObserved || since >= facts.guest.seenSeconds
        }
        .sorted { ($0.sinceSeconds, $0.address) > ($1.sinceSeconds, $1.address) }
    }

    /// The latest address of each kind that the VM has made itself, where the NIC lacks it. Beside
    /// one in a preferred prefix, only another such counts.
    func laterIPv6(_ judge: inout HearingJudge) -> [GuestAddress] {
        guard hearsIPv6(judge) else { return [] }
        let known = interface.addresses(of: .ipv6).filter { $0.origin != .heard }
        let latest = currentIPv6.filter { entry in
            !entry.isIPv6Lease && !known.contains { $0.address.network.contains(entry.address) }
        }
        let settled = preferredIPv6(judge).map(\.kind)
        return [AddressKind.global, .uniqueLocal].compactMap { kind in
            let candidates = latest.filter { AddressKind(of: $0.address) == kind }.prefix {
                settled.contains(kind) || !interface.has($0.address)
            }
            return accepted(candidates, &judge).first {
                !settled.contains(kind) || prefixStatus(of: $0, judge) == .preferred
            }
        }
    }

    /// The latest DHCPv6 lease of each kind of which the NIC has none.
    func leasedIPv6(_ judge: inout HearingJudge) -> [GuestAddress] {
        guard hearsIPv6(judge) else { return [] }
        let leased = interface.addresses.filter(isIPv6Lease).map(\.kind)
        let lacking = [AddressKind.global, .uniqueLocal].filter { !leased.contains($0) }
        return lacking.compactMap { kind in
            let leases = currentIPv6.filter {
                $0.isIPv6Lease && AddressKind(of: $0.address) == kind
            }
            return accepted(leases, &judge).first
        }
    }

    /// The ended addresses that the VM answers for again, and that an answer alone would not begin:
    /// those from DHCPv6, and those that a guest agent has reported.
    func returningIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        guard rules.rechecksIPv6 else { return [] }
        return awaitedIPv6(judge).filter { found in
            let address = found.address.address
            guard isChecked(found), let heard = facts.port[address],
                facts.port.checks[address] == nil
            else { return false }
            let isLeased = leases(judge).contains { $0.address == address && !$0.isReleased }
            return (isLeased || found.origin == .agent)
                && judge.mayReturn(heard, to: interface, of: guest)
        }
    }

    /// Those of the heard addresses that the NIC lacks and may have.
    private func accepted(_ entries: some Sequence<HeardAddress>, _ judge: inout HearingJudge)
        -> [GuestAddress]
    {
        entries.filter {
            !interface.has($0.address) && judge.objection(to: $0, on: interface, of: guest) == nil
        }
        .compactMap { judge.completed($0, on: interface) }.map { GuestAddress($0, origin: .heard) }
    }

    /// The heard addresses that the VM has made in prefixes that routers prefer.
    func preferredIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        interface.addresses.filter {
            $0.origin == .heard && !isIPv6Lease($0) && prefixStatus(of: $0, judge) == .preferred
        }
    }

    /// Whether a host has heard that the address is from DHCPv6.
    func isIPv6Lease(_ found: GuestAddress) -> Bool {
        found.address.prefixLength == 128
            && (found.origin == .heard || facts.former?.lease(of: found.address.address) != nil)
    }
}

// MARK: - Prefixes

extension NICChoice {
    func prefixStatus(of found: GuestAddress, _ judge: HearingJudge) -> LinkPrefix.Status? {
        var nic = interface
        // A stopped guest is where it last was.
        if nic.attachment == nil, let former = facts.former, nic.hasConfiguredLink(of: former) {
            nic.attachment = former.attachment
        }
        return judge.prefixStatus(of: found.address.address, on: nic, of: guest)
    }

    /// Marks the addresses that the guest reports although their prefix has run out.
    func marked(_ reported: [GuestAddress], _ judge: HearingJudge) -> [GuestAddress] {
        reported.map { found in
            var found = found
            found.outlivesPrefix =
                found.origin.isObserved && prefixStatus(of: found, judge)?.hasRunOut == true
            return found
        }
    }

    func isInEndedPrefix(_ found: GuestAddress, _ judge: HearingJudge) -> Bool {
        let address = found.address.address
        guard !found.origin.isConfigured, !found.isAlsoConfigured else { return false }
        if let status = prefixStatus(of: found, judge) {
            return (status == .ended || status.hasRunOut && !outlastsPrefix(found, judge))
                && !facts.reported.isConfigured(address)
        }
        // The link has forgotten the prefix. Hosts that do not listen would never hear of its
        // return.
        let hasEnded = facts.former?.ended.contains {
            $0.cause == .prefixEnded && $0.found.address.address == address
        }
        return hasEnded == true && (facts.guest.ports != nil || !facts.isSeen)
    }

    /// A prefix that runs out leaves what the guest still reports, and DHCPv6 leases that run.
    private func outlastsPrefix(_ found: GuestAddress, _ judge: HearingJudge) -> Bool {
        let address = found.address.address
        guard !facts.isSeen else {
            // A guest that starts is seen before it has set its addresses.
            let isStarting =
                facts.reported.sightings(of: .ipv4).isEmpty
                && !facts.guest.overdue.contains(facts.family(of: found))
            return found.outlivesPrefix && (facts.reported.has(address) || isStarting)
        }
        guard let lease = leases(judge).first(where: { $0.address == address }) else {
            return found.outlivesPrefix
        }
        let end = facts.guest.known?.stoppedAtSeconds.flatMap(lease.end(afterStopAt:))
        return guest.runState == .running || end ?? .max > facts.guest.nowSeconds
    }
}

// MARK: - What the port ends

extension NICChoice {
    /// Whether the port decides that the VM still has an IPv6 address: it was only heard, or the
    /// guest agent that reported it is gone. A VLAN or bridge in the VM would not get the question.
    func isChecked(_ found: GuestAddress) -> Bool {
        guard found.origin == .agent else { return found.origin == .heard }
        let address = found.address.address
        return rules.rechecksIPv6 && facts.lacksAgent && address.isUsable
            && found.device == facts.former?.guestName && !facts.reported.isConfigured(address)
    }

    /// The ended addresses that may answer again.
    func awaitedIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        endedIPv6(judge).filter { $0.cause != .leaseRunOut }.map(\.found)
    }

    /// The checks of the addresses that the port decides, and of those that may answer again.
    func ipv6Checks(_ judge: HearingJudge) -> [AddressCheck] {
        guard judge.rules.checksIPv6, usesPort, facts.isListenedTo, isOnWire else { return [] }
        let checked = (interface.addresses(of: .ipv6) + awaitedIPv6(judge)).filter(isChecked)
        let leases = leases(judge)
        return checked.prefix(HeardAddress.limit).compactMap {
            var check = AddressCheck(key: interface.key, tag: nil, address: $0.address.address)
            check.mayAsk = facts.guest.mayAsk
            if let lease = leases.first(where: { $0.address == check.address }) {
                // A guest releases its lease when it reboots, too.
                check.delaySeconds =
                    lease.isReleased ? AddressFacts.Boot.lengthSeconds : lease.overdueSeconds
                check.isOfLease = true
            }
            return check.address.isUsable && (check.mayAsk || check.delaySeconds != nil)
                ? check : nil
        }
    }

    func ipv6(checkedAs progress: AddressCheck.Progress) -> [GuestAddress] {
        interface.addresses(of: .ipv6).filter {
            isChecked($0) && facts.port.checks[$0.address.address] == progress
        }
    }

    /// The addresses that the VM no longer answers for, but for the last one that gives it a name.
    func silentIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        let silent = ipv6(checkedAs: .silent)
        guard !silent.isEmpty, !judge.hasMappedAddress(guest, besides: interface) else {
            return silent
        }
        let isMapped = { (found: GuestAddress) in
            judge.isMapped(found.address.address, on: interface)
        }
        let others = interface.addresses.filter {
            !silent.contains($0) && !$0.isGivenUp && $0.address.address.isUsable
        }
        guard !others.contains(where: isMapped) else { return silent }
        let last = silent.first(where: isMapped) ?? (others.isEmpty ? silent.first : nil)
        return silent.filter { $0 != last }
    }

    /// The leases in whose place the VM has got another, even if that does not count itself.
    var displacedIPv6Leases: [GuestAddress] {
        let leased = currentIPv6.filter { facts.port[$0.address]?.isIPv6Lease == true }
        return earlier.filter { found in
            usesPort && isIPv6Lease(found) && facts.port[found.address.address] == nil
                && leased.contains { AddressKind(of: $0.address) == found.kind }
        }
    }

    /// The addresses in whose prefix the VM has booted with another, as after its installer.
    /// This is all that hosts which do not ask can tell.
    func missingIPv6(_ judge: HearingJudge) -> [GuestAddress] {
        guard !facts.guest.mayAsk || !judge.rules.checksIPv6 else { return [] }
        return earlier.filter { found in
            found.kind != .ipv4 && isChecked(found)
                && facts.hasBootedWithout(found.address.address)
                && facts.port.addresses.contains { found.address.network.contains($0.address) }
        }
    }

    /// The addresses that a move, a check or the end of a lease has taken. Each is remembered until
    /// it returns or has a successor, its prefix ends, or the guest starts again.
    func endedIPv6(_ judge: HearingJudge) -> [EndedAddress] {
        let former = (facts.hasJustStarted ? [] : facts.former?.ended ?? []).filter {
            prefixStatus(of: $0.found, judge)?.isValid != false
                && !(facts.isSeen && ($0.found.origin == .heard || $0.cause == .notAnswering))
        }
        return (interface.ended + former).filter { ended in
            ended.cause.isOfLevelSix
                && !interface.addresses.contains {
                    $0.address.address == ended.found.address.address
                        || $0.kind == ended.found.kind
                            && isIPv6Lease($0) == isIPv6Lease(ended.found)
                }
        }
    }
}
