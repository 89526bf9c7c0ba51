import ClusterState
import HostNetwork
import Inventory

extension NICAddressSelection {
    /// Returns the NIC to store in the cluster state: its addresses and the evidence for them. The
    /// evidence is used by `guest show`, by notices, and by the next host after a migration.
    func interfaceToStore(_ validator: HeardAddressValidator) -> GuestInterface {
        var nic = interface
        if !facts.isObserved { nic.guestName = nic.guestName ?? facts.stored?.guestName }
        // Forget a replaced heard address once its ended prefix is no longer on record for the
        // link.
        nic.ended.removeAll { ended in
            ended.cause == .prefixEnded && ended.found.origin == .heard
                && prefixStatus(of: ended.found, validator) == nil
                && interface.addresses.contains { $0.kind == ended.found.kind }
        }
        let lostLeases = (facts.stored?.ended ?? []).filter {
            $0.cause != .prefixEnded && guest.runState != .running
        }
        let ended =
            (nic.ended + lostLeases).filter { !$0.cause.endsIPv6 } + endedIPv6(validator)
        nic.ended = Array(Set(ended).sorted { $0.found < $1.found }.prefix(EndedAddress.limit))
        nic.leases = leases(validator)
        guard facts.isCaptured else { return nic }
        let counted = heard.filter { entry in
            nic.addresses.contains { $0.origin == .heard && $0.address.address == entry.address }
        }
        let others = heard.filter { usesCapture && !counted.contains($0) && isCurrent($0) }
        nic.heard = (counted.sorted { $0.address < $1.address } + others).prefix(HeardAddress.limit)
            .sorted { $0.address < $1.address }
        nic.lacksDHCPAnswer =
            isRunningWithLinkUp && facts.port.lacksDHCPAnswer
            && facts.reported.sightings(of: .ipv4).isEmpty
        guard usesCapture else { return nic }
        nic.silent = Set(nic.addresses.filter(isSilent).map(\.address.address)).sorted()
        nic.arpResult = arpResult
        nic.unconfirmedChange =
            (facts.port.unconfirmedChanges + [storedUnconfirmedChange].compactMap(\.self)).first {
                [nic] change in
                nic.addresses.contains { !$0.isGivenUp && $0.address.address == change.old }
                    && nic.heard.contains { $0.address == change.new } && !nic.has(change.new)
            }
        return nic
    }

    var isRunningWithLinkUp: Bool { guest.runState == .running && !interface.isLinkDown }

    /// Returns the leases of the NIC's addresses, and of removed ones that may return. If the
    /// server's reply was not captured, a lease keeps its stored length and granted status.
    func leases(_ validator: HeardAddressValidator) -> [Lease] {
        let known = facts.stored?.leases ?? []
        let wasStopped = facts.guest.stored?.runState == .stopped
        let ofContainer = facts.reported.leases.filter { lease in
            let isNew = wasStopped || facts.stored?.has(lease.address) != true
            return validator.mayBeLeased(lease.address, on: interface, to: guest, isNew: isNew)
        }
        var leases = known.map { lease in
            var lease = lease
            if facts.hasJustStarted { lease.isReleased = false }
            return lease
        }
        for var lease in facts.port.leases + ofContainer {
            if !lease.isGranted {
                lease.lengthSeconds = facts.stored?.lease(of: lease.address)?.lengthSeconds
                lease.isGranted = facts.stored?.isLeased(lease.address) ?? false
            }
            leases = leases.filter { $0.address != lease.address } + [lease]
        }
        let awaited = restorableIPv6(validator).map(\.address.address)
        return leases.filter { interface.has($0.address) || awaited.contains($0.address) }
            .sorted { $0.address < $1.address }
    }

    /// Whether the VM appears not to use an address. Most addresses are checked actively. A
    /// configured IPv6 address is judged by whether the VM ran duplicate address detection for it
    /// at boot. An address stays marked as silent across a migration, until it is heard.
    private func isSilent(_ found: GuestAddress) -> Bool {
        let address = found.address.address
        let port = facts.port
        guard isRunningWithLinkUp, !found.isGivenUp else { return false }
        let wasSilent = facts.stored?.silent.contains(address) == true && port[address] == nil
        guard address.isIPv6, !isVerifiedOnPort(found) else {
            return facts.guest.mayProbe
                && (port.checks[address] == .silent
                    || wasSilent && port.checks[address] != .answered)
        }
        return isInEffect(configured: found) && (wasSilent || facts.hasBootedWithout(address))
    }

    /// The result of the last ARP check. If it repeats within an hour, the stored one is kept, to
    /// avoid a write to the replicated log.
    private var arpResult: ARPCheckResult? {
        guard let last = facts.port.arpResults.last, let known = facts.stored?.arpResult else {
            return facts.port.arpResults.last ?? facts.stored?.arpResult
        }
        let isSame = (known.old, known.new, known.answer) == (last.old, last.new, last.answer)
        return isSame && last.seconds < known.seconds + 3_600 ? known : last
    }

    /// A stored suspicion of an address change that is still unresolved. It may predate an observer
    /// restart or a migration.
    private var storedUnconfirmedChange: UnconfirmedAddressChange? {
        guard let change = facts.stored?.unconfirmedChange, facts.port[change.old] == nil,
            !facts.port.arpResults.contains(where: { $0.old == change.old && $0.answer != .unclear }
            )
        else { return nil }
        return change
    }
}
