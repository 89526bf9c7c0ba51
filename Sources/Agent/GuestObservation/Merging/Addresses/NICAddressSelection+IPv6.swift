import ClusterState
import HostNetwork
import Inventory

// An IPv6 address learned from traffic is valid only on its link, lasts no longer than its prefix
// or lease, and ends when the VM stops answering for it. For each kind (global and unique local), a
// NIC gets one self-assigned address, as from SLAAC, and one from DHCPv6.

// MARK: - Adding addresses

extension NICAddressSelection {
    /// Whether captured traffic is the best available source of the NIC's IPv6 addresses.
    private var usesCapturedIPv6: Bool {
        guard usesCapture, mayBeRunning else { return false }
        return guest.hasBeenObserved
            || interface.addresses(of: .ipv6).allSatisfy { $0.origin == .heard }
    }

    /// The IPv6 addresses that the port reports, newest first. Those from before the guest agent's
    /// last answer are left out, since that answer already covers them.
    private var currentIPv6: [HeardAddress] {
        heard.filter { entry in
            guard entry.address.isIPv6, let since = facts.port[entry.address]?.sinceSeconds
            else { return false }
            return !guest.hasBeenObserved || since >= facts.guest.agentSeenSeconds
        }
        .sorted { ($0.sinceSeconds, $0.address) > ($1.sinceSeconds, $1.address) }
    }

    /// Returns the newest self-assigned address of each kind, if the NIC lacks it. If the NIC has
    /// an address in a preferred prefix, the new one must be in a preferred prefix too.
    func newSLAACAddresses(_ validator: inout HeardAddressValidator) -> [GuestAddress] {
        guard usesCapturedIPv6 else { return [] }
        let known = interface.addresses(of: .ipv6).filter { $0.origin != .heard }
        let latest = currentIPv6.filter { entry in
            !entry.isIPv6Lease && !known.contains { $0.address.network.contains(entry.address) }
        }
        let settled = preferredSLAACAddresses(validator).map(\.kind)
        return [AddressKind.global, .uniqueLocal].compactMap { kind in
            let candidates = latest.filter { AddressKind(of: $0.address) == kind }.prefix {
                settled.contains(kind) || !interface.has($0.address)
            }
            return acceptableNewAddresses(candidates, &validator).first {
                !settled.contains(kind) || prefixStatus(of: $0, validator) == .preferred
            }
        }
    }

    /// The latest DHCPv6 lease of each kind of which the NIC has none.
    func newDHCPv6Addresses(_ validator: inout HeardAddressValidator) -> [GuestAddress] {
        guard usesCapturedIPv6 else { return [] }
        let leased = interface.addresses.filter(isIPv6Lease).map(\.kind)
        let lacking = [AddressKind.global, .uniqueLocal].filter { !leased.contains($0) }
        return lacking.compactMap { kind in
            let leases = currentIPv6.filter {
                $0.isIPv6Lease && AddressKind(of: $0.address) == kind
            }
            return acceptableNewAddresses(leases, &validator).first
        }
    }

    /// Returns the removed addresses to restore because the VM answers for them again. It covers
    /// those from DHCPv6 or a guest agent, which an answer would not otherwise bring back.
    func ipv6AddressesToRestore(_ validator: HeardAddressValidator) -> [GuestAddress] {
        restorableIPv6(validator).filter { found in
            let address = found.address.address
            guard isVerifiedOnPort(found), let heard = facts.port[address],
                facts.port.checks[address] == nil
            else { return false }
            let isLeased = leases(validator).contains { $0.address == address && !$0.isReleased }
            return (isLeased || found.origin == .agent)
                && validator.mayRegain(heard, to: interface, of: guest)
        }
    }

    /// Those of the heard addresses that the NIC lacks and may have.
    private func acceptableNewAddresses(
        _ entries: some Sequence<HeardAddress>, _ validator: inout HeardAddressValidator
    )
        -> [GuestAddress]
    {
        entries.filter {
            !interface.has($0.address)
                && validator.rejection(of: $0, on: interface, of: guest) == nil
        }
        .compactMap { validator.withPrefixLength($0, on: interface) }.map {
            GuestAddress($0, origin: .heard)
        }
    }

    /// Returns the NIC's heard, self-assigned addresses whose prefix is advertised as preferred.
    func preferredSLAACAddresses(_ validator: HeardAddressValidator) -> [GuestAddress] {
        interface.addresses.filter {
            $0.origin == .heard && !isIPv6Lease($0) && prefixStatus(of: $0, validator) == .preferred
        }
    }

    /// Whether a host has heard that the address is from DHCPv6.
    func isIPv6Lease(_ found: GuestAddress) -> Bool {
        found.address.prefixLength == 128
            && (found.origin == .heard || facts.stored?.lease(of: found.address.address) != nil)
    }
}

// MARK: - Prefixes

extension NICAddressSelection {
    func prefixStatus(of found: GuestAddress, _ validator: HeardAddressValidator) -> LinkPrefix
        .Status?
    {
        var nic = interface
        // A stopped guest has no port, so use the bridge and VLAN that it was last attached to.
        if nic.attachment == nil, let former = facts.stored, nic.hasConfiguredLink(of: former) {
            nic.attachment = former.attachment
        }
        return validator.prefixStatus(of: found.address.address, on: nic, of: guest)
    }

    /// Marks the addresses that the guest reports although their prefix has run out.
    func markingExpiredPrefixes(_ reported: [GuestAddress], _ validator: HeardAddressValidator)
        -> [GuestAddress]
    {
        reported.map { found in
            var found = found
            found.outlivesPrefix =
                found.origin.isObserved && prefixStatus(of: found, validator)?.hasRunOut == true
            return found
        }
    }

    func isInEndedPrefix(_ found: GuestAddress, _ validator: HeardAddressValidator) -> Bool {
        let address = found.address.address
        guard !found.origin.isConfigured, !found.isAlsoConfigured else { return false }
        if let status = prefixStatus(of: found, validator) {
            return (status == .ended || status.hasRunOut && !outlastsPrefix(found, validator))
                && !facts.reported.isConfigured(address)
        }
        // The prefix is no longer on record for the link, so an ended address stays ended. The
        // exception is an observed guest while capture is off, since the hosts would never notice
        // the prefix return.
        let hasEnded = facts.stored?.ended.contains {
            $0.cause == .prefixEnded && $0.found.address.address == address
        }
        return hasEnded == true && (facts.guest.ports != nil || !facts.isObserved)
    }

    /// Whether an address is kept after its prefix has expired: the guest still reports it, or its
    /// DHCPv6 lease is still valid.
    private func outlastsPrefix(_ found: GuestAddress, _ validator: HeardAddressValidator) -> Bool {
        let address = found.address.address
        guard !facts.isObserved else {
            // A starting guest can be observed before it has set its addresses.
            let isStarting =
                facts.reported.sightings(of: .ipv4).isEmpty
                && !facts.guest.overdueFamilies.contains(facts.family(of: found))
            return found.outlivesPrefix && (facts.reported.has(address) || isStarting)
        }
        guard let lease = leases(validator).first(where: { $0.address == address }) else {
            return found.outlivesPrefix
        }
        let end = facts.guest.stored?.stoppedAtSeconds.flatMap(lease.end(afterStopAt:))
        return guest.runState == .running || (end ?? .max) > facts.guest.nowSeconds
    }
}

// MARK: - Checking and removing addresses

extension NICAddressSelection {
    /// Whether an IPv6 address is verified on the port: it was learned from traffic, or the guest
    /// agent that reported it is gone. Addresses on a VLAN or bridge inside the VM are exempt,
    /// since the neighbour solicitation would not reach them.
    func isVerifiedOnPort(_ found: GuestAddress) -> Bool {
        guard found.origin == .agent else { return found.origin == .heard }
        let address = found.address.address
        return facts.lacksAgent && address.isUsable
            && found.device == facts.stored?.guestName && !facts.reported.isConfigured(address)
    }

    /// The ended addresses that may answer again.
    func restorableIPv6(_ validator: HeardAddressValidator) -> [GuestAddress] {
        endedIPv6(validator).filter { $0.cause != .leaseRunOut }.map(\.found)
    }

    /// Returns the IPv6 checks to request, for current addresses and removed ones that may return.
    func ipv6Checks(_ validator: HeardAddressValidator) -> [LivenessCheckRequest] {
        guard usesCapture, facts.isCaptured, isRunningWithLinkUp else { return [] }
        let checked = (interface.addresses(of: .ipv6) + restorableIPv6(validator)).filter(
            isVerifiedOnPort)
        let leases = leases(validator)
        return checked.prefix(HeardAddress.limit).compactMap {
            var check = LivenessCheckRequest(
                key: interface.key, tag: nil, address: $0.address.address)
            check.mayProbe = facts.guest.mayProbe
            if let lease = leases.first(where: { $0.address == check.address }) {
                // Allow time to boot after a release, since a rebooting guest also releases its
                // lease.
                check.delaySeconds =
                    lease.isReleased ? AddressFacts.BootPhase.lengthSeconds : lease.overdueSeconds
                check.isLeased = true
            }
            return check.address.isUsable && (check.mayProbe || check.delaySeconds != nil)
                ? check : nil
        }
    }

    func ipv6(checkedAs progress: LivenessCheckRequest.Progress) -> [GuestAddress] {
        interface.addresses(of: .ipv6).filter {
            isVerifiedOnPort($0) && facts.port.checks[$0.address.address] == progress
        }
    }

    /// Returns the addresses that the VM no longer answers for. One is spared if the VM would
    /// otherwise lose its DNS name.
    func silentIPv6(_ validator: HeardAddressValidator) -> [GuestAddress] {
        let silent = ipv6(checkedAs: .silent)
        guard !silent.isEmpty, !validator.hasMappedAddress(guest, besides: interface) else {
            return silent
        }
        let isMapped = { (found: GuestAddress) in
            validator.isMapped(found.address.address, on: interface)
        }
        let others = interface.addresses.filter {
            !silent.contains($0) && !$0.isGivenUp && $0.address.address.isUsable
        }
        guard !others.contains(where: isMapped) else { return silent }
        let last = silent.first(where: isMapped) ?? (others.isEmpty ? silent.first : nil)
        return silent.filter { $0 != last }
    }

    /// The DHCPv6 addresses replaced by a new lease of their kind, even if that lease is rejected.
    var displacedIPv6Leases: [GuestAddress] {
        let leased = currentIPv6.filter { facts.port[$0.address]?.isIPv6Lease == true }
        return carriedOver.filter { found in
            usesCapture && isIPv6Lease(found) && facts.port[found.address.address] == nil
                && leased.contains { AddressKind(of: $0.address) == found.kind }
        }
    }

    /// Returns the addresses that the VM booted without while taking another in the same prefix, as
    /// on the first boot after installation. This is the only evidence available to hosts that send
    /// no solicitations.
    func missingIPv6(_ validator: HeardAddressValidator) -> [GuestAddress] {
        guard !facts.guest.mayProbe else { return [] }
        return carriedOver.filter { found in
            found.kind != .ipv4 && isVerifiedOnPort(found)
                && facts.hasBootedWithout(found.address.address)
                && facts.port.addresses.contains { found.address.network.contains($0.address) }
        }
    }

    /// Returns the addresses removed by a move, a failed check or an expired lease. Each is
    /// remembered until it returns or is replaced, its prefix ends, or the guest starts again.
    /// Those from a former guest agent do not replace each other, since a NIC may have several.
    func endedIPv6(_ validator: HeardAddressValidator) -> [EndedAddress] {
        let former = (facts.hasJustStarted ? [] : facts.stored?.ended ?? []).filter {
            prefixStatus(of: $0.found, validator)?.isValid != false
                && !(facts.isObserved && ($0.found.origin == .heard || $0.cause == .notAnswering))
        }
        return (interface.ended + former).filter { ended in
            let isReplaceable = ended.found.origin != .agent || facts.isObserved
            return ended.cause.endsIPv6
                && !interface.addresses.contains {
                    $0.address.address == ended.found.address.address
                        || isReplaceable && $0.kind == ended.found.kind
                            && isIPv6Lease($0) == isIPv6Lease(ended.found)
                }
        }
    }
}
