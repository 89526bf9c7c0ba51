import ClusterState
import HostNetwork
import Inventory

/// The rules that remove an address from a NIC, in the order in which they are applied.
/// docs/reference/name-rules.md has a row for each. None applies merely because the whole guest is
/// silent.
enum AddressRemovalRule: String, CaseIterable {
    case prefixEnded = "prefix ended"
    case moved
    case notReported = "not reported"
    case reconfigured
    case takenOver = "taken over"
    case leaseOver = "lease over"
    case newLease = "new lease"
    case notAnswering = "not answering"
    case missing
    case outweighed
}

extension NICAddressSelection {
    /// Returns the cause to store with a removed address; `nil` if the address is simply forgotten.
    func storedCause(
        of found: GuestAddress, endedBy rule: AddressRemovalRule, _ validator: HeardAddressValidator
    )
        -> EndedAddress.Cause?
    {
        switch rule {
        case .prefixEnded: .prefixEnded
        case .moved: .moved
        case .leaseOver where isLeasedToOther(found, validator): .leasedToOther
        case .leaseOver: possibleLeasesOfStoppedGuest.contains(found) ? .leaseOver : .leaseRunOut
        case .notAnswering: found.kind == .ipv4 ? nil : .notAnswering
        case .notReported, .reconfigured, .takenOver, .newLease, .missing, .outweighed: nil
        }
    }

    func addresses(endedBy rule: AddressRemovalRule, _ validator: inout HeardAddressValidator)
        -> [GuestAddress]
    {
        switch rule {
        case .prefixEnded: interface.addresses(of: .ipv6).filter { isInEndedPrefix($0, validator) }
        case .moved: addressesOfPreviousLink(validator)
        case .notReported: notReported(validator)
        case .reconfigured: reconfigured
        case .takenOver:
            carriedOver.filter {
                validator.hasFailedOver($0.address.address, on: interface, from: guest)
            }
        case .leaseOver:
            possibleLeasesOfStoppedGuest.filter {
                isLeasedToOther($0, validator) || isReusedAfterLease($0.address.address, validator)
                    || isLeasedToDevice($0.address.address, validator)
            } + ipv6(checkedAs: .leaseRunOut) + refusedLeases
        case .newLease: links.flatMap { $0.displacedByLease() } + displacedIPv6Leases
        case .notAnswering: links.flatMap { $0.notAnswering() } + silentIPv6(validator)
        case .missing: links.flatMap { $0.missing(&validator) } + missingIPv6(validator)
        case .outweighed:
            links.flatMap { $0.outweighed(&validator) } + superseded(&validator)
        }
    }

    private func notReported(_ validator: HeardAddressValidator) -> [GuestAddress] {
        guard facts.isObserved, !carriedOver.isEmpty else { return [] }
        let kept = Set(
            missingWithoutReplacement.filter {
                !facts.guest.overdueFamilies.contains(facts.family(of: $0))
                    || prefixStatus(of: $0, validator) == .deprecated
            })
        return carriedOver.filter { !kept.contains($0) }
    }

    /// The earlier addresses that the guest no longer reports, and has not replaced with one of the
    /// same kind. They get a minute's grace: a starting guest waits for DHCP, and people remove an
    /// address before they add the next.
    private var missingWithoutReplacement: [GuestAddress] {
        guard facts.isObserved, !carriedOver.isEmpty, !guest.isInTransition else { return [] }
        let kinds = Set(
            facts.reported.addresses.filter(\.origin.isObserved).map(\.kind) + [.linkLocal])
        return carriedOver.filter { $0.origin != .neighbour && !kinds.contains($0.kind) }
    }

    /// Returns the families whose one-minute grace period is running. It does not run for an
    /// address whose prefix the router has deprecated.
    func familiesInGracePeriod(_ validator: HeardAddressValidator) -> [AddressFacts.Family] {
        missingWithoutReplacement.filter { prefixStatus(of: $0, validator) != .deprecated }.map(
            facts.family)
    }

    /// The earlier addresses that the configuration overrides. An observed address ends if it was
    /// removed from the configuration, or a new one of its family was added. One from untagged
    /// traffic or the neighbour table ends if a configured address of its family is in effect.
    private var reconfigured: [GuestAddress] {
        guard !carriedOver.isEmpty else { return [] }
        let follows = facts.followsConfiguration
        let new = facts.newlyConfigured.map(\.family)
        let former = (facts.stored?.addresses ?? []).filter(\.origin.isConfigured).map(
            \.address.address)
        let counting = interface.addresses.filter(isInEffect).map(\.address.address.family)
        return carriedOver.filter { found in
            let address = found.address.address
            guard found.origin.isObserved else {
                return tag(of: address) == nil && counting.contains(address.family)
            }
            return follows && !facts.reported.has(address)
                && (former.contains(address)
                    || !address.isLinkLocal && new.contains(address.family))
        }
    }

    /// The IPv4 addresses whose lease a server has refused, or the VM has declined, unless a better
    /// source than its traffic gives them.
    private var refusedLeases: [GuestAddress] {
        carriedOver.filter { found in
            usesCapture && found.kind == .ipv4
                && (found.origin == .neighbour || isVerifiedOnPort(found))
                && facts.port.checks[found.address.address] == .leaseRunOut
        }
    }

    private var possibleLeasesOfStoppedGuest: [GuestAddress] {
        guard facts.guest.stored?.runState == .stopped, let former = facts.stored else { return [] }
        return carriedOver.filter { found in
            (found.kind == .ipv4 || isIPv6Lease(found))
                && !former.isConfigured(found.address.address)
        }
    }

    private func isLeasedToOther(_ found: GuestAddress, _ validator: HeardAddressValidator) -> Bool
    {
        possibleLeasesOfStoppedGuest.contains(found)
            && validator.isLeasedToOther(found.address.address, on: interface, than: guest)
    }

    private func isReusedAfterLease(_ address: IPAddress, _ validator: HeardAddressValidator)
        -> Bool
    {
        guard let known = facts.guest.stored, let stop = known.stoppedAtSeconds,
            let end = facts.stored?.lease(of: address)?.end(afterStopAt: stop)
        else { return false }
        return end <= facts.guest.nowSeconds
            && validator.isReused(address, on: interface, ofStopped: known)
    }

    /// Whether a device uses an address that the guest had from DHCP for an unknown time. Waiting
    /// for the end of such a lease would leave the name at the device for ever.
    private func isLeasedToDevice(_ address: IPAddress, _ validator: HeardAddressValidator) -> Bool
    {
        guard let known = facts.guest.stored, let former = facts.stored, address.isIPv4
        else { return false }
        let isOfUnknownLength =
            if let lease = former.lease(of: address) {
                // A server's answer without a length grants an infinite lease.
                lease.lengthSeconds == nil && (known.kind == .lxc || !lease.isGranted)
            } else {
                // Of several addresses, one may be fixed inside the guest.
                former.usesDHCP && former.addresses(of: .ipv4).count == 1
            }
        let scoped = ScopedAddress(address, in: interface.routingDomain)
        return isOfUnknownLength && validator.device(at: scoped, afterStopOf: known) != nil
    }

    /// Returns the addresses that have a better replacement: one from the neighbour table if the
    /// table now has another, and a heard IPv6 address outside the preferred prefixes if the NIC
    /// has a newer one, or one in a preferred prefix.
    private func superseded(_ validator: inout HeardAddressValidator) -> [GuestAddress] {
        let preferred = preferredSLAACAddresses(validator)
        let later = newSLAACAddresses(&validator) + [neighbourTableAddress].compactMap(\.self)
        let since = { (found: GuestAddress) in
            heard.first { $0.address == found.address.address }?.sinceSeconds ?? 0
        }
        return interface.addresses.filter { found in
            // A deprecated address does not yield to an older preferred one: while the WAN is down,
            // a former prefix may look better than the current one.
            let better =
                later
                + preferred.filter {
                    since($0) >= since(found) || prefixStatus(of: found, validator) != .deprecated
                }
            return found.origin <= .neighbour && !preferred.contains(found) && !isIPv6Lease(found)
                && better.contains { $0.kind == found.kind && $0 != found }
        }
    }
}
