import ClusterState
import HostNetwork
import Inventory

extension NICChoice {
    /// The NIC with the evidence beside its addresses: for `guest show`, for notices, and for the
    /// host that the guest moves to.
    func stored(_ judge: HearingJudge) -> GuestInterface {
        var nic = interface
        if !facts.isSeen { nic.guestName = nic.guestName ?? facts.former?.guestName }
        // A heard address waits for its prefix to return only while the link remembers that.
        nic.ended.removeAll { ended in
            ended.cause == .prefixEnded && ended.found.origin == .heard
                && prefixStatus(of: ended.found, judge) == nil
                && interface.addresses.contains { $0.kind == ended.found.kind }
        }
        let lostLeases = (facts.former?.ended ?? []).filter {
            $0.cause != .prefixEnded && guest.runState != .running
        }
        let ended = (nic.ended + lostLeases).filter { !$0.cause.isOfLevelSix } + endedIPv6(judge)
        nic.ended = Array(Set(ended).sorted { $0.found < $1.found }.prefix(EndedAddress.limit))
        nic.leases = leases(judge)
        guard facts.isListenedTo else { return nic }
        let counted = heard.filter { entry in
            nic.addresses.contains { $0.origin == .heard && $0.address.address == entry.address }
        }
        let others = heard.filter { usesPort && !counted.contains($0) && isCurrent($0) }
        nic.heard = (counted.sorted { $0.address < $1.address } + others).prefix(HeardAddress.limit)
            .sorted { $0.address < $1.address }
        nic.lacksDHCPAnswer =
            isOnWire && facts.port.lacksDHCPAnswer && facts.reported.sightings(of: .ipv4).isEmpty
        guard usesPort else { return nic }
        nic.silent = Set(nic.addresses.filter(isSilent).map(\.address.address)).sorted()
        nic.question = question
        nic.doubt = (facts.port.doubts + [openDoubt].compactMap(\.self)).first { [nic] doubt in
            nic.addresses.contains { !$0.isGivenUp && $0.address.address == doubt.old }
                && nic.heard.contains { $0.address == doubt.new } && !nic.has(doubt.new)
        }
        return nic
    }

    /// The guest can answer on this NIC.
    var isOnWire: Bool { guest.runState == .running && !interface.isLinkDown }

    /// The leases of the NIC's present and awaited addresses, with the best that was ever known.
    func leases(_ judge: HearingJudge) -> [Lease] {
        let known = facts.former?.leases ?? []
        let wasStopped = facts.guest.known?.runState == .stopped
        let ofContainer = facts.reported.leases.filter { lease in
            let isNew = wasStopped || facts.former?.has(lease.address) != true
            return judge.mayBeLeased(lease.address, on: interface, to: guest, isNew: isNew)
        }
        var leases = known.map { lease in
            var lease = lease
            if facts.hasJustStarted { lease.isReleased = false }
            return lease
        }
        for var lease in facts.port.leases + ofContainer {
            if !lease.isGranted {
                lease.lengthSeconds = facts.former?.lease(of: lease.address)?.lengthSeconds
                lease.isGranted = facts.former?.isLeased(lease.address) ?? false
            }
            leases = leases.filter { $0.address != lease.address } + [lease]
        }
        let awaited = rules.rechecksIPv6 ? awaitedIPv6(judge).map(\.address.address) : []
        return leases.filter { interface.has($0.address) || awaited.contains($0.address) }
            .sorted { $0.address < $1.address }
    }

    /// Most addresses are asked for. A configured IPv6 address is not, but a VM checks it
    /// for duplicates when it takes it. Each stays silent through a migration, until it is heard.
    private func isSilent(_ found: GuestAddress) -> Bool {
        let address = found.address.address
        let port = facts.port
        guard isOnWire, !found.isGivenUp else { return false }
        let wasSilent = facts.former?.silent.contains(address) == true && port[address] == nil
        guard address.isIPv6, !isChecked(found) else {
            return facts.guest.mayAsk
                && (port.checks[address] == .silent
                    || wasSilent && port.checks[address] != .answered)
        }
        return counts(configured: found) && (wasSilent || facts.hasBootedWithout(address))
    }

    /// The last question. The same answer within an hour is not worth an entry in the log.
    private var question: AddressQuestion? {
        guard let last = facts.port.questions.last, let known = facts.former?.question else {
            return facts.port.questions.last ?? facts.former?.question
        }
        let isSame = (known.old, known.new, known.answer) == (last.old, last.new, last.answer)
        return isSame && last.seconds < known.seconds + 3_600 ? known : last
    }

    /// A doubt from before the observer started or the guest moved, which nothing has ended.
    private var openDoubt: AddressDoubt? {
        guard let doubt = facts.former?.doubt, facts.port[doubt.old] == nil,
            !facts.port.questions.contains(where: { $0.old == doubt.old && $0.answer != .unclear })
        else { return nil }
        return doubt
    }
}
